/**
 * Folds the calls about a narration's range into it: the votes, and the pushes that copy its keys. Slow motion finds
 * these calls in flight, and the replay in the recording. Pure.
 */
import type { FlightView } from '../model/schemas/slow-motion'
import type { Narration } from '../model/schemas/narration'
import type { Id } from '../ring/ids'
import { covers, type Folded, including } from './fold'
import { keyCount } from './keys'

/** A call from `from` to `to`. */
interface RangeCall {
  readonly from: Id
  readonly to: Id
  readonly method: string
}

export const isVote = ({ method }: { method: string }): boolean => method === 'prepare' || method === 'accept'

/** Whether a message is a request about the narration's range. A reply does not name its range. */
export function isAboutRange(narration: Narration, { fields, isAnswer }: FlightView): boolean {
  const { start, end } = (fields['view'] ?? fields) as { start?: Id; end?: Id }
  return !isAnswer && start !== undefined && end !== undefined && covers(narration, { start, end })
}

/** A proposer has asked for a vote. It counts its own before it asks for the others. */
export function afterVoteRequest(narration: Narration, { from, method }: RangeCall): Narration {
  if (!narration.members.includes(from) || narration.keys === null) return narration
  const fresh = { proposer: from, of: narration.members.length, promised: [from], accepted: [] }
  const votes = narration.votes?.proposer === from ? narration.votes : fresh
  return { ...narration, votes: method === 'accept' ? { ...votes, accepted: including(votes.accepted, from) } : votes }
}

/** The called node has granted the request. */
export function afterVote(narration: Narration, { from, to, method }: RangeCall): Narration {
  const { votes } = narration
  if (votes?.proposer !== from) return narration
  const phase = method === 'prepare' ? 'promised' : 'accepted'
  return { ...narration, votes: { ...votes, [phase]: including(votes[phase], to) } }
}

/** A push has left with `keys` keys. It is worth a beat if it gives another node a copy. */
export function afterPush(
  narration: Narration,
  { from, to }: Omit<RangeCall, 'method'>,
  keys: number,
  sentMs: number
): Folded {
  if (keys === 0 || narration.holders.includes(to)) return [narration]
  const push = { from, to, sentMs, isWhole: keys >= keyCount(narration) }
  return [
    { ...narration, push },
    { kind: 'copying', node: from, peer: to }
  ]
}
