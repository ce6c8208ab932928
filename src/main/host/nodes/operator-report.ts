/** What a node tells its operator in the reply to a ping. */
import { MAX_LISTED } from '../../../shared/ring/limits'
import type { IdSpace } from '../../../shared/ring/ids'
import { capitalized } from '../../../shared/util/words'
import { isForFolders } from '../../../shared/model/range-waits'
import { type NodeSetup, silentText, waitsText } from '../../../shared/wording/range-waits'
import type { OperatorReport } from '../../chord/messages'
import type { ChordNode } from '../../chord/node'
import type { Credentials } from '../../rpc/security/credentials'
import { clip } from '../../rpc/wire/frames'
import type { Problem } from '../../../shared/model/reasons'

/** Keeps the reply small, since peers ping too. */
const MAX_SILENT = 8

export interface OperatorReportOptions {
  readonly space: IdSpace
  readonly credentials?: Credentials | undefined
  readonly report?: (() => OperatorReport | undefined) | undefined
}

function setupOf({ self }: ChordNode, { space, credentials }: OperatorReportOptions): NodeSetup {
  return {
    address: self.address,
    bits: space.bits,
    hasToken: Boolean(credentials?.token),
    hasTls: Boolean(credentials?.tls)
  }
}

/** Which of the node's ranges wait, and what its operator can do. The node must have waits. */
export function explainWaits(node: ChordNode, options: OperatorReportOptions): string {
  const forFolders = isForFolders(node.waits) ? node.restart?.rangeProblem : undefined
  return forFolders === undefined ? waitsText(node.waits, setupOf(node, options)) : capitalized(forFolders)
}

/** Omits every part that has nothing to say. `diskRefusal` is the store's. */
export function operatorReportOf(
  node: ChordNode,
  diskRefusal: Problem | null,
  options: OperatorReportOptions
): OperatorReport {
  const { waits, silentPeers, restart } = node
  const silent = silentPeers
    .slice(0, MAX_SILENT)
    .map((peer) => ({ node: peer, notice: silentText([peer], setupOf(node, options)) }))
  const absent = restart?.absent.slice(0, MAX_LISTED) ?? []
  const problem: Problem | null =
    waits.length > 0
      ? { reason: explainWaits(node, options), reasonCode: 'range-wait' }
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
