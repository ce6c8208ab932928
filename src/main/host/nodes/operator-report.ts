/** What a node tells its operator in the reply to a ping. */
import { type NodeSetup, silentText, waitsText } from '../../../shared/wording/range-waits'
import type { OperatorReport } from '../../chord/messages'
import type { ChordNode } from '../../chord/node'

/** Keeps the reply small, since peers ping too. */
const MAX_SILENT = 8

export interface OperatorReportOptions extends NodeSetup {
  readonly warning?: (() => string | undefined) | undefined
}

/** Omits every part that has nothing to say. */
export function operatorReportOf({ waits, silentPeers }: ChordNode, options: OperatorReportOptions): OperatorReport {
  const warning = options.warning?.()
  const silent = silentPeers.slice(0, MAX_SILENT).map((node) => ({ node, notice: silentText([node], options) }))
  return {
    ...(warning !== undefined && { warning }),
    ...(waits.length > 0 && { unserved: waitsText(waits, options) }),
    ...(silent.length > 0 && { silent })
  }
}
