/** Reports the calls that a node rejects, with a rate limit: the first at once, then periodic totals. */
import type { NodeEvent } from '../../../shared/model/events'
import type { Id } from '../../../shared/ring/ids'
import type { Clock } from '../../chord/ports'
import type { Refused } from '../../rpc/server/admission'

/** Rejections within this window are reported together. */
const TOGETHER_MS = 1000

/** Returns the callback for rejected calls. It emits at most one event per second. */
export function rejectionLog(node: Id, clock: Clock, emit: (event: NodeEvent) => void): (refused: Refused) => void {
  let waiting: { last: Refused; count: number } | null = null
  let isQuiet = true
  const report = ({ details, path, peer }: Refused, count: number): void => {
    isQuiet = false
    emit({ type: 'call-refused', node, from: peer, method: path, reason: details, count })
    clock.deadline(TOGETHER_MS, () => {
      isQuiet = true
      const sum = waiting
      waiting = null
      if (sum !== null) report(sum.last, sum.count)
    })
  }
  return (refused) => {
    if (isQuiet) report(refused, 1)
    else waiting = { last: refused, count: (waiting?.count ?? 0) + 1 }
  }
}
