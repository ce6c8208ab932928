/** Tells of calls that a node turned away: the first at once, and then a sum now and then, however many a stranger makes. */
import type { NodeEvent } from '../../shared/events'
import type { Id } from '../../shared/ids'
import type { Clock } from '../chord/ports'
import type { Refused } from '../rpc/server/admission'

/** Calls within so long are told together, ms. */
const TOGETHER_MS = 1000

/** What to call with each refusal; `emit` is told no more than one event each second. */
export function refusals(node: Id, clock: Clock, emit: (event: NodeEvent) => void): (refused: Refused) => void {
  let waiting: { last: Refused; count: number } | null = null
  let isQuiet = true
  const tell = ({ details, path, peer }: Refused, count: number): void => {
    isQuiet = false
    emit({ type: 'call-refused', node, from: peer, method: path, reason: details, count })
    clock.deadline(TOGETHER_MS, () => {
      isQuiet = true
      const sum = waiting
      waiting = null
      if (sum !== null) tell(sum.last, sum.count)
    })
  }
  return (refused) => {
    if (isQuiet) tell(refused, 1)
    else waiting = { last: refused, count: (waiting?.count ?? 0) + 1 }
  }
}
