/**
 * Remembers what has happened since the ring was last at rest. Every narration takes its keys from this, and one can turn
 * to a range whose keys are lost. Pure.
 */
import type { Narration } from '../../../shared/model/schemas/narration'
import type { Recorded } from '../../../shared/model/events'
import { clockwiseFrom, type Id, idSpace, inArc } from '../../../shared/ring/ids'
import { type Placement, placementAfter, placementOf, type KeyListing } from '../../../shared/narration/placement'
import { beginNarration, narrationAfter, ofLastAction, withLosses } from '../../../shared/narration/fold'
import { areKeysLost, nodesInUse, type World } from '../../../shared/narration/frame'
import { isLive, isSimple, type Sides } from '../../../shared/narration/ring-state'
import { rangeEnd } from '../../../shared/narration/topic'
import { worldAfter } from '../../../shared/walkthrough/replay'
import type { EventOf } from '../../../shared/walkthrough/types'
import { hashId } from '../../rpc/wire/hash'

export interface History {
  /** The node of the first action, and the ring at that action's first moment. */
  readonly actor: Id
  readonly world: World
  /** A lab time just before the action, and the events from then up to the action. */
  readonly atMs: number
  readonly earlier: readonly Recorded[]
  /** The sides of the ring before the action; null if the ring was not at rest. */
  readonly sides: Sides | null
  /** The action's own event, and all since. */
  readonly events: readonly Recorded[]
  /** The losses since the present narration began. */
  readonly losses: readonly EventOf<'keys-lost'>[]
}

const ROUTINE: ReadonlySet<Recorded['type']> = new Set(['rpc', 'rpc-started', 'stabilized', 'fingers-changed'])

export function historyAfter(history: History, event: Recorded): History {
  if (ROUTINE.has(event.type)) return history
  const isLoss = event.type === 'keys-lost' && event.cause !== 'hung'
  return {
    ...history,
    events: [...history.events, event],
    losses: isLoss ? [...history.losses, event] : history.losses
  }
}

/** Marks a narration whose action overlaps another. */
export const withOverlap = (narration: Narration, { events, sides }: History): Narration =>
  sides !== null && isSimple(events, sides) ? narration : { ...narration, isOverlapping: true }

/** Adds the action's losses and stopped nodes, which can be far outside the close-up. */
export function withTotals(narration: Narration, { events }: History, { ring }: World): Narration {
  const { beat, nodes, start } = narration
  const state = beat.kind === 'began' ? ring.get(beat.node)?.state : undefined
  const acted = ofLastAction(events).flatMap((event) => (event.type === 'node-state' ? [event.node] : []))
  const changed = new Set([...acted, beat.node, ...nodesInUse(narration)])
  const stopped = [...changed].filter((id) => ring.get(id)?.state === state).sort(clockwiseFrom(nodes[0]?.id ?? start))
  const hasStopped = (state === 'crashed' || state === 'hung') && stopped.includes(beat.node)
  return { ...withLosses(narration, events), ...(hasStopped && { beat: { ...beat, stopped } }) }
}

/** The placement in `world`, which is the ring after the event `seq`. `listing` is from the history's start. */
export function placementAt({ earlier, events }: History, listing: KeyListing, world: World, seq: number): Placement {
  return [...earlier, ...events]
    .filter((event) => event.seq <= seq)
    .reduce((placement, event) => placementAfter(placement, event, world), placementOf(listing))
}

/** The narration of a range that has lost keys, preferably a followed one. Null if `shown` is about a loss, or none happened. */
export function narrationOfLoss(
  shown: Narration,
  history: History,
  { followed, ring }: World,
  bits: number
): Narration | null {
  const loss = history.losses.at(-1)
  if (loss === undefined || areKeysLost(shown)) return null
  const lost = history.losses.flatMap(({ sample }) => sample.map((key) => hashId(idSpace(bits), key)))
  const isShown = (id: Id): boolean => inArc(shown.start, id, shown.subject)
  const last = lost.at(-1)
  if (last === undefined || lost.some(isShown)) return null
  const candidates = followed.filter(({ id }) => !isShown(id)).map(({ id }) => refolded(history, id, loss.node))
  const isLost = ({ firstMembers }: Narration): boolean => !firstMembers.some((id) => isLive(ring.get(id)))
  return candidates.find(isLost) ?? refolded(history, last, loss.node)
}

/** The narration of the range that contains `id`, up to the action at `actor`. */
function refolded({ actor: firstActor, world: first, events }: History, id: Id, actor: Id): Narration {
  let world = first
  let narration = beginNarration({ kind: 'crash', actor, subject: rangeEnd(id, firstActor, world) }, world)
  for (const event of events) {
    world = worldAfter(world, event)
    narration = narrationAfter(narration, event, world)[0]
  }
  return narration
}
