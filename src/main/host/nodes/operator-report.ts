/** What a node tells its operator in the reply to a ping. */
import { MAX_LISTED } from '../../../shared/ring/limits'
import { type NodeSetup, silentText, waitsText } from '../../../shared/wording/range-waits'
import type { OperatorReport } from '../../chord/messages'
import type { ChordNode } from '../../chord/node'
import { clip } from '../../rpc/wire/frames'
import type { Problem } from '../../../shared/model/reasons'

/** Keeps the reply small, since peers ping too. */
const MAX_SILENT = 8

export interface OperatorReportOptions extends NodeSetup {
  readonly report?: (() => OperatorReport | undefined) | undefined
}

/** Omits every part that has nothing to say. `diskRefusal` is the store's. */
export function operatorReportOf(
  { waits, silentPeers, restart }: ChordNode,
  diskRefusal: Problem | null,
  options: OperatorReportOptions
): OperatorReport {
  const silent = silentPeers.slice(0, MAX_SILENT).map((node) => ({ node, notice: silentText([node], options) }))
  const absent = restart?.absent.slice(0, MAX_LISTED) ?? []
  const problem: Problem | null =
    waits.length > 0
      ? { reason: waitsText(waits, options), reasonCode: 'range-wait' }
      : diskRefusal && { ...diskRefusal, reason: clip(diskRefusal.reason) }
  // Either problem also keeps a node from handing in its records, so it comes before a wait for no missing node.
  const unserved = (restart?.missing.length === 0 ? problem : null) ?? restart?.problem ?? problem
  return {
    ...options.report?.(),
    ...(unserved !== null && { unserved: unserved.reason, unservedCode: unserved.reasonCode }),
    ...(silent.length > 0 && { silent }),
    ...(absent.length > 0 && { absent })
  }
}
