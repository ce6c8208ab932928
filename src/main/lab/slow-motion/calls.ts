/** Adds the messages in flight to a narration: the calls that it draws, the keys on their way, and the votes. Pure. */
import type { FlightView } from '../../../shared/model/schemas/slow-motion'
import type { Beat, Narration } from '../../../shared/model/schemas/narration'
import type { Recorded } from '../../../shared/model/events'
import { MAX_REPLICAS } from '../../../shared/ring/limits'
import { type Cue, endsOf, isCued } from '../../../shared/model/slow-motion'
import { afterPush, afterVote, afterVoteRequest, isAboutRange, isVote } from '../../../shared/narration/exchanges'
import { including } from '../../../shared/narration/fold'
import { keyCount } from '../../../shared/narration/keys'
import { columnOf, needsNewOwner, stalePointers } from '../../../shared/narration/frame'
import { isLive } from '../../../shared/narration/ring-state'

/** What a narration remembers about calls. Each call is named by its method and its two nodes. */
export interface Calls {
  /** The cues that have been drawn, once for each time. A repetition only fills a wait. */
  readonly drawn: readonly string[]
  /** The calls whose votes count. A reply does not name its range. */
  readonly ballots: readonly string[]
  /** The messages of the present vote, both requests and replies. */
  readonly voteFlights: readonly string[]
  /** The drawn call whose reply is drawn too. */
  readonly awaited: string | null
  /** The call that the user dropped, until its caller makes it again. */
  readonly dropped: (Required<Omit<Cue, 'isLost'>> & { readonly hasTimedOut: boolean }) | null
}

export const NO_CALLS: Calls = { drawn: [], ballots: [], voteFlights: [], awaited: null, dropped: null }

/** A narration with its calls, and a new beat if the last change is worth a caption. */
export interface Tracked {
  readonly narration: Narration
  readonly calls: Calls
  readonly beat?: Beat | undefined
}

/** How often a cue is drawn, by method; once by default. A longer lookup teaches nothing more, nor do repeated votes. */
const MAX_DRAWN: Partial<Record<string, number>> = { push: Infinity, route: 2, accept: 2 }

/** A request and a reply for each holder. */
const MAX_VOTE_FLIGHTS = 2 * MAX_REPLICAS

const nameOf = ({ from, to, method }: Cue): string => `${method} ${from} ${to}`

/** The calls that will bring the narration a step further. */
function nextCalls(narration: Narration): Cue[] {
  const own = narration.nodes.flatMap(({ id: from, state }, i): Cue[] => {
    if (state === 'starting') return [{ from, method: 'route' }]
    const to = narration.nodes[i - 1]?.id
    return state === 'leaving' && to !== undefined ? [{ from, to, method: 'leaving' }] : []
  })
  const stale = stalePointers(narration)
  const repairs = stale.flatMap(({ node, kind, target, ideal }): Cue[] => {
    const lost: Cue[] = columnOf(narration, target) === undefined ? [] : [{ from: node, to: target, isLost: true }]
    if (kind === 'predecessor') return [...lost, { from: ideal, to: node, method: 'notify' }]
    // Asking the successor is worth drawing once that knows better.
    const knowsBetter = narration.pointers.some(
      (one) => one.node === target && one.kind === 'predecessor' && !one.isStale
    )
    if (!knowsBetter) return lost
    return [
      { from: node, to: target, method: 'neighbours' },
      { from: target, to: node, method: 'changed' }
    ]
  })
  const { votes, push, members, survivors } = narration
  const pushes = keyCount(narration) === 0 || push !== null ? [] : survivors.map((from) => ({ from, method: 'push' }))
  const voters = members.filter((id) => id !== votes?.proposer && isLive(columnOf(narration, id)))
  const ballots =
    votes === null || !isKeyVote(narration) ? [] : voters.map((to) => ({ from: votes.proposer, to, method: 'accept' }))
  return [...own, ...repairs, ...pushes, ...ballots]
}

export const hasNewCopy = ({ holders, members, spares = [] }: Narration): boolean =>
  holders.some((id) => !members.includes(id) && !spares.includes(id))

/** Whether a vote chooses the owner, or admits a copy for an owner that stays. After a new owner, that would only confuse. */
export const isKeyVote = (narration: Narration): boolean =>
  needsNewOwner(narration) || (narration.members[0] === narration.firstMembers[0] && hasNewCopy(narration))

/** The calls at which a fast clock must stop, so that the narration can draw them from their start. */
export function cuesOf({ narration, calls: { drawn, dropped } }: Tracked): Cue[] {
  const isLeft = (cue: Cue): boolean =>
    drawn.filter((name) => name === nameOf(cue)).length < (MAX_DRAWN[cue.method ?? ''] ?? 1)
  const retry = dropped?.hasTimedOut === true ? [{ from: dropped.from, to: dropped.to, method: dropped.method }] : []
  return [...nextCalls(narration).filter(isLeft), ...retry]
}

/** The narration after a message has left. */
export function afterDeparture(tracked: Tracked, flight: FlightView): Tracked {
  const { narration, calls } = tracked
  const [node, peer] = endsOf(flight)
  const { method, isAnswer, isLost } = flight
  const call = nameOf({ from: node, to: peer, method })
  if (isAnswer && call === calls.awaited)
    return { narration: { ...narration, drawn: [flight.flight] }, calls: { ...calls, awaited: null } }
  const voted = isVote(flight) ? afterBallot(tracked, flight, call) : tracked
  const cue = cuesOf(tracked).find((one) => isCued(one, flight))
  // Two nodes exchange these calls about several ranges.
  const isOtherRange = (isVote(flight) || method === 'push') && !isAboutRange(narration, flight)
  if (cue === undefined || isOtherRange) return voted
  const isRetry = isLost !== true && calls.dropped !== null && call === nameOf(calls.dropped)
  const draw = (beat: Beat, next = voted.narration, beside: readonly string[] = []): Tracked => ({
    narration: { ...next, drawn: [...beside, flight.flight] },
    calls: {
      ...voted.calls,
      drawn: cue.method === 'push' ? calls.drawn : [...calls.drawn, nameOf(cue)],
      awaited: isLost !== true && (method === 'route' || method === 'neighbours') ? call : null,
      dropped: isRetry ? null : calls.dropped
    },
    beat
  })
  if (isLost !== true && method === 'push') {
    const [pushing, beat] = afterPush(narration, flight, flight.keys, flight.sentMs)
    return beat === undefined ? voted : draw(beat, pushing)
  }
  // A proposer asks all voters at once.
  const isBesideVotes = narration.push === null && narration.drawn.every((one) => calls.voteFlights.includes(one))
  if (method === 'accept' && isLost !== true && !isRetry && isBesideVotes && calls.awaited === null)
    return draw({ kind: 'voting', node }, voted.narration, narration.drawn)
  // The caption has room for one call at a time.
  if (narration.drawn.length > 0 || calls.awaited !== null || narration.push !== null) return voted
  if (isLost === true) return narration.beat.kind === 'skipping' ? voted : draw({ kind: 'unanswered', node, peer })
  return draw({ kind: isRetry ? 'retry' : 'call', node, peer, method })
}

/** The narration after the user has dropped a message. */
export function afterDrop({ narration, calls }: Tracked, flight: FlightView): Tracked {
  const [node, peer] = endsOf(flight)
  const { method, isAnswer } = flight
  const isPush = method === 'push' && narration.push?.from === node && narration.push.to === peer
  return {
    narration: { ...narration, push: isPush ? null : narration.push },
    calls: { ...calls, dropped: { from: node, to: peer, method, hasTimedOut: false } },
    beat: { kind: 'dropped', node, peer, method, isAnswer }
  }
}

/** The narration after an event, which may be the timeout of the dropped call. */
export function afterTimeout(tracked: Tracked, event: Recorded): Tracked {
  const { narration, calls } = tracked
  const { dropped } = calls
  if (dropped === null || dropped.hasTimedOut || event.type !== 'rpc' || event.error !== 'timeout') return tracked
  if (nameOf(event) !== nameOf(dropped) || !isLive(columnOf(narration, event.from) ?? { state: 'running' }))
    return tracked
  return {
    narration,
    calls: { ...calls, dropped: { ...dropped, hasTimedOut: true } },
    beat: { kind: 'timeout', node: event.from, peer: event.to, method: event.method }
  }
}

function afterBallot(tracked: Tracked, flight: FlightView, call: string): Tracked {
  const { narration, calls } = tracked
  const [from, to] = endsOf(flight)
  const { method, isAnswer, fields } = flight
  if (!(isAnswer ? calls.ballots.includes(call) : isAboutRange(narration, flight))) return tracked
  const voteFlights = [...calls.voteFlights, flight.flight].slice(-MAX_VOTE_FLIGHTS)
  const ballots = isAnswer ? calls.ballots.filter((one) => one !== call) : including(calls.ballots, call)
  const { verdict } = (fields['answer'] ?? fields) as { verdict?: string }
  const count = !isAnswer ? afterVoteRequest : verdict === 'granted' ? afterVote : null
  return { narration: count?.(narration, { from, to, method }) ?? narration, calls: { ...calls, ballots, voteFlights } }
}
