/** Applies events to the nodes' views. The recording has whole states only once per batch, which is too coarse for steps. */
import type { Recorded } from '../model/events'
import type { Id } from '../ring/ids'
import type { NodeView } from '../model/types'
import { blankView } from '../model/node-view'
import { placementAfter } from '../narration/placement'
import type { World } from '../narration/frame'
import type { View } from '../narration/ring-state'
import type { EventOf } from './types'

export type Ring = ReadonlyMap<Id, NodeView>

const CHANGES_RING: ReadonlySet<Recorded['type']> = new Set([
  'node-state',
  'successors-changed',
  'predecessor-changed',
  'fingers-changed',
  'served-changed'
])

/** The ring after `events`, which must be in order. */
export function replayed(before: Ring, events: readonly Recorded[]): Ring {
  if (!events.some(({ type }) => CHANGES_RING.has(type))) return before
  const ring = new Map(before)
  const update = (id: Id, change: Partial<NodeView>): void => {
    const node = ring.get(id)
    if (node !== undefined) ring.set(id, { ...node, ...change })
  }
  for (const event of events) {
    if (event.type === 'node-state') {
      if (event.after === 'starting' || !ring.has(event.node)) ring.set(event.node, newNode(event))
      update(event.node, { state: event.after, sinceMs: event.atMs })
    } else if (event.type === 'successors-changed') update(event.node, { successors: event.after })
    else if (event.type === 'predecessor-changed') update(event.node, { predecessor: event.after })
    else if (event.type === 'fingers-changed') update(event.node, { fingers: event.after })
    else if (event.type === 'served-changed') update(event.node, { servedFrom: event.after })
  }
  return ring
}

/** The pointers, the sides, the views and the keys after an event. */
export function worldAfter(world: World, event: Recorded): World {
  const { ring, sides, views, placement } = world
  const isOther = ({ start, end }: View): boolean =>
    event.type !== 'view-changed' || start !== event.start || end !== event.end
  return {
    ...world,
    atMs: Math.max(world.atMs, event.atMs),
    ring: replayed(ring, [event]),
    sides: event.type === 'health-changed' ? (event.sides ?? []) : sides,
    views: event.type === 'view-changed' ? [event, ...views.filter(isOther)] : views,
    placement: placement && placementAfter(placement, event, world)
  }
}

function newNode({ node: id, address, after: state, atMs }: EventOf<'node-state'>): NodeView {
  return { ...blankView({ id, address }, state, atMs), successors: [id] }
}
