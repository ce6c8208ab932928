/** Folds a recording into the narration that slow motion would have shown. Pure. */
import type { Narration } from '../model/schemas/narration'
import type { Recorded } from '../model/events'
import type { Id } from '../ring/ids'
import { afterPush, afterVote, afterVoteRequest, isVote } from '../narration/exchanges'
import { beginNarration, covers, type Folded, narrationAfter } from '../narration/fold'
import type { World } from '../narration/frame'
import { withKeys } from '../narration/keys'
import type { Topic } from '../narration/topic'
import { replayed, type Ring } from './replay'
import type { KeySample, Span } from './span'
import type { Call, EventOf } from './types'

/** The ring at the first moment of a span, when `actor` has just changed its state. Every node still has its views. */
export function firstRing({ ring, states, events }: Span, actor: Id | null): Ring {
  const views = new Map(states[0].nodes.map((node) => [node.id, node.views ?? []]))
  const before = new Map([...ring].map(([id, node]) => [id, { ...node, views: views.get(id) ?? [] }]))
  return replayed(before, events.filter((event) => event.type === 'node-state' && event.node === actor).slice(0, 1))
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

/** The narration after `events`, and at each of its beats. */
export function narrated(
  topic: Topic,
  keys: KeySample | null,
  first: World,
  events: readonly Recorded[],
  calls: readonly Call[]
): { last: Narration; beats: Narration[] } {
  let world = first
  let last = beginNarration(topic, world)
  if (keys !== null) last = withKeys(last, { total: keys.total, rows: keys.keys, followed: keys.followed ?? [] }, world)
  const beats: Narration[] = []
  const take = ([narration, beat]: Folded): void => {
    last = narration
    if (beat !== undefined) beats.push({ ...narration, beat })
  }
  for (const event of events) {
    if (event.type === 'transfer' && event.phase === 'committed' && covers(last, event))
      take(afterPush(last, event, event.moved, 0))
    if (event.type === 'view-changed' && covers(last, event)) last = afterVotes(last, voteCalls(event, calls))
    world = { ...world, ring: replayed(world.ring, [event]) }
    take(narrationAfter(last, event, world))
  }
  return { last, beats }
}

function afterVotes(before: Narration, calls: readonly Call[]): Narration {
  return calls
    .filter(({ to }) => before.members.includes(to))
    .reduce<Narration>(
      (narration, call) => (call.ok ? afterVote(afterVoteRequest(narration, call), call) : narration),
      { ...before, votes: null }
    )
}
