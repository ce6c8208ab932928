/** Adds the messages in flight to a narration: the calls that it draws, the keys on their way, and the votes. Pure. */
import type { FlightView } from '../../../shared/api/slow-motion'
import type { Beat, Narration } from '../../../shared/api/narration'
import type { Recorded } from '../../../shared/events'
import type { Id } from '../../../shared/ids'
import { type Cue, endsOf, isCued } from '../../../shared/slow-motion'
import { covers, including } from '../../../shared/narration/fold'
import { columnOf, isLive, stalePointers } from '../../../shared/narration/frame'

/** What a narration remembers about calls. Each call is named by its method and its two nodes. */
export interface Calls {
  /** The cues that have been drawn, once for each time. A repetition only fills a wait. */
  readonly drawn: readonly string[]
  /** The calls whose votes count. A reply does not name its range. */
  readonly ballots: readonly string[]
  /** The drawn call whose reply is drawn too. */
  readonly awaited: string | null
  /** The call that the user dropped, until its caller makes it again. */
  readonly dropped: (Required<Omit<Cue, 'isLost'>> & { readonly hasTimedOut: boolean }) | null
}

export const NO_CALLS: Calls = { drawn: [], ballots: [], awaited: null, dropped: null }

/** A narration with its calls, and a new beat if the last change is worth a caption. */
export interface Tracked {
  readonly narration: Narration
  readonly calls: Calls
  readonly beat?: Beat | undefined
}

/** A longer lookup teaches nothing more. */
const MAX_DRAWN_HOPS = 2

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
  const pushes = (narration.keys?.total ?? 0) === 0 || narration.push !== null ? [] : narration.survivors
  return [...own, ...repairs, ...pushes.map((from) => ({ from, method: 'push' }))]
}

/** The calls at which a fast clock must stop, so that the narration can draw them from their start. */
export function cuesOf({ narration, calls: { drawn, dropped } }: Tracked): Cue[] {
  const isLeft = (cue: Cue): boolean =>
    cue.method === 'push' ||
    drawn.filter((name) => name === nameOf(cue)).length < (cue.method === 'route' ? MAX_DRAWN_HOPS : 1)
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
  const voted = method === 'prepare' || method === 'accept' ? afterVote(tracked, flight, call) : tracked
  const cue = cuesOf(tracked).find((one) => isCued(one, flight))
  if (cue === undefined) return voted
  const isRetry = isLost !== true && calls.dropped !== null && call === nameOf(calls.dropped)
  const draw = (beat: Beat, push = narration.push): Tracked => ({
    narration: { ...voted.narration, push, drawn: [flight.flight] },
    calls: {
      ...voted.calls,
      drawn: cue.method === 'push' ? calls.drawn : [...calls.drawn, nameOf(cue)],
      awaited: isLost !== true && (method === 'route' || method === 'neighbours') ? call : null,
      dropped: isRetry ? null : calls.dropped
    },
    beat
  })
  if (isLost !== true && method === 'push') {
    if (!isInRange(narration, flight) || flight.keys === 0 || narration.holders.includes(peer)) return tracked
    const push = { from: node, to: peer, sentMs: flight.sentMs, isWhole: flight.keys >= (narration.keys?.total ?? 0) }
    return draw({ kind: 'copying', node, peer }, push)
  }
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

function afterVote(tracked: Tracked, flight: FlightView, call: string): Tracked {
  const { narration, calls } = tracked
  const { from, to, method, isAnswer, fields } = flight
  if (!isAnswer) {
    if (!isInRange(narration, flight) || !narration.members.includes(from) || narration.keys === null) return tracked
    const fresh = { proposer: from, of: narration.members.length, promised: [from], accepted: [] }
    const before = narration.votes?.proposer === from ? narration.votes : fresh
    // A proposer counts its own vote before it asks for the others.
    const votes = method === 'accept' ? { ...before, accepted: including(before.accepted, from) } : before
    return { narration: { ...narration, votes }, calls: { ...calls, ballots: including(calls.ballots, call) } }
  }
  const { verdict } = (fields['answer'] ?? fields) as { verdict?: string }
  const { votes } = narration
  const answered = { ...calls, ballots: calls.ballots.filter((one) => one !== call) }
  if (!calls.ballots.includes(call) || votes?.proposer !== to || verdict !== 'granted')
    return { narration, calls: answered }
  const phase = method === 'prepare' ? 'promised' : 'accepted'
  return { narration: { ...narration, votes: { ...votes, [phase]: including(votes[phase], from) } }, calls: answered }
}

/** Whether a request is about the narration's range. */
function isInRange(narration: Narration, { fields }: FlightView): boolean {
  const { start, end } = (fields['view'] ?? fields) as { start?: Id; end?: Id }
  return start !== undefined && end !== undefined && covers(narration, { start, end })
}
