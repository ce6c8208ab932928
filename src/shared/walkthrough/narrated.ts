/** Folds a recording into the narration that slow motion would have shown. Pure. */
import type { Narration } from '../model/schemas/narration'
import type { Recorded } from '../model/events'
import { afterPush, afterVote, afterVoteRequest, isVote } from '../narration/exchanges'
import { beginNarration, covers, narrationAfter, withLosses } from '../narration/fold'
import { framed, type World } from '../narration/frame'
import { ringStateOf } from '../narration/ring-state'
import type { Topic } from '../narration/topic'
import { worldAfter } from './replay'
import type { Span } from './span'
import type { Call, EventOf } from './types'

/** The ring just after the event `seq`, with which a span begins. `placement` is that at its origin. */
export function firstWorld(
  { origin, earlier, events, hasGaps }: Span,
  seq: number,
  known: Partial<Pick<World, 'placement' | 'followed'>> = {}
): World {
  const first = events.filter((event) => event.seq === seq)
  return [...earlier, ...first].reduce(worldAfter, { ...ringStateOf(origin), hasGaps, ...known })
}

/** The calls of the vote that chose a view. A recorded call does not name its range, so its trace has to tell. */
export function voteCalls(view: EventOf<'view-changed'>, calls: readonly Call[]): Call[] {
  const proposer = calls.find(({ rpc }) => rpc !== 0 && rpc === view.by?.rpc)?.from ?? view.node
  const own = calls.filter(
    (call) => isVote(call) && call.startedMs <= view.atMs && [proposer, view.node].includes(call.from)
  )
  const traced = own.filter(({ trace }) => trace === (view.by?.trace ?? trace))
  // A hand-off installs the view under a trace of its own.
  return traced.length > 0 || proposer === view.node ? traced : own
}

/** The narration and the ring after `events`. */
export function narrated(
  topic: Topic,
  first: World,
  events: readonly Recorded[],
  { calls, earlier, events: all }: Span
): { last: Narration; world: World } {
  let world = first
  let last = beginNarration(topic, world)
  for (const event of events) {
    if (event.type === 'transfer' && event.phase === 'started' && covers(last, event)) {
      const end = all.find(
        (one) => one.type === 'transfer' && one.transfer === event.transfer && one.phase === 'committed'
      )
      if (end?.type === 'transfer') last = afterPush(framed(last, world), event, end.moved, 0)[0]
    }
    if (event.type === 'view-changed' && covers(last, event)) last = afterVotes(last, voteCalls(event, calls))
    world = worldAfter(world, event)
    last = narrationAfter(last, event, world)[0]
  }
  return { last: withLosses(framed(last, world), [...earlier, ...events]), world }
}

function afterVotes(before: Narration, calls: readonly Call[]): Narration {
  return calls
    .filter(({ to }) => before.members.includes(to))
    .reduce<Narration>(
      (narration, call) => (call.ok ? afterVote(afterVoteRequest(narration, call), call) : narration),
      { ...before, votes: null }
    )
}
