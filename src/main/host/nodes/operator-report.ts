/** What a node tells its operator in the reply to a ping. */
import { type NodeSetup, silentText, waitsText } from '../../../shared/wording/range-waits'
import type { OperatorReport } from '../../chord/messages'
import type { ChordNode } from '../../chord/node'
import { clip } from '../../rpc/wire/frames'

/** Keeps the reply small, since peers ping too. */
const MAX_SILENT = 8

export interface OperatorReportOptions extends NodeSetup {
  readonly report?: (() => OperatorReport | undefined) | undefined
}

/** Omits every part that has nothing to say. `diskRefusal` is the store's. */
export function operatorReportOf(
  { waits, silentPeers }: ChordNode,
  diskRefusal: string | null,
  options: OperatorReportOptions
): OperatorReport {
  const silent = silentPeers.slice(0, MAX_SILENT).map((node) => ({ node, notice: silentText([node], options) }))
  const unserved = waits.length > 0 ? waitsText(waits, options) : diskRefusal && clip(diskRefusal)
  return {
    ...options.report?.(),
    ...(unserved !== null && { unserved }),
    ...(silent.length > 0 && { silent })
  }
}
