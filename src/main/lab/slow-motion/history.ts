/**
 * Remembers the changes since a repair began, so that the narration can turn to a range whose keys are lost. By then the
 * nodes that knew that range's holders are dead. Pure.
 */
import type { Narration } from '../../../shared/model/schemas/narration'
import type { Recorded } from '../../../shared/model/events'
import { type Id, idSpace, inArc } from '../../../shared/ring/ids'
import { beginNarration, narrationAfter } from '../../../shared/narration/fold'
import { areKeysLost, type World } from '../../../shared/narration/frame'
import { rangeEnd, type Topic } from '../../../shared/narration/topic'
import { replayed } from '../../../shared/walkthrough/replay'
import type { EventOf } from '../../../shared/walkthrough/types'
import { hashId } from '../../rpc/wire/hash'

export interface History {
  /** The first action, the ring at its first moment, and a lab time just before it. */
  readonly topic: Topic
  readonly world: World
  readonly atMs: number
  readonly events: readonly Recorded[]
  /** The losses since the present narration began. */
  readonly losses: readonly EventOf<'keys-lost'>[]
}

const CHANGES: ReadonlySet<Recorded['type']> = new Set([
  'node-state',
  'successors-changed',
  'predecessor-changed',
  'peer-dead',
  'transfer',
  'view-changed',
  'keys-lost',
  'keys-found'
])

export const newHistory = (topic: Topic, world: World, atMs: number): History => ({
  topic,
  world,
  atMs,
  events: [],
  losses: []
})

export function historyAfter(history: History, event: Recorded): History {
  if (!CHANGES.has(event.type)) return history
  const isLoss = event.type === 'keys-lost' && event.cause !== 'hung'
  return {
    ...history,
    events: [...history.events, event],
    losses: isLoss ? [...history.losses, event] : history.losses
  }
}

/** The narration of a range that has lost keys, preferably a followed one. Null if `shown` is about a loss, or none happened. */
export function narrationOfLoss(
  shown: Narration,
  history: History,
  followed: readonly Id[],
  bits: number
): Narration | null {
  const loss = history.losses.at(-1)
  if (loss === undefined || areKeysLost(shown)) return null
  const lost = history.losses.flatMap(({ sample }) => sample.map((key) => hashId(idSpace(bits), key)))
  const isShown = (id: Id): boolean => inArc(shown.start, id, shown.subject)
  const last = lost.at(-1)
  if (last === undefined || lost.some(isShown)) return null
  const candidates = followed.filter((id) => !isShown(id)).map((id) => refolded(history, id, loss.node))
  return candidates.find(({ survivors }) => survivors.length === 0) ?? refolded(history, last, loss.node)
}

/** The narration of the range that contains `id`, up to the action at `actor`. */
function refolded({ topic, world: first, events }: History, id: Id, actor: Id): Narration {
  let world = first
  let narration = beginNarration({ kind: 'crash', actor, subject: rangeEnd(id, topic.actor, world) }, world)
  for (const event of events) {
    world = { ...world, ring: replayed(world.ring, [event]) }
    narration = narrationAfter(narration, event, world)[0]
  }
  return narration
}
