/** Applies events to the nodes' views. The recording has whole states only once per batch, which is too coarse for steps. */
import type { Recorded } from '../model/events'
import type { Id } from '../ring/ids'
import type { NodeView } from '../model/types'
import { blankView } from '../model/node-view'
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

function newNode({ node: id, address, after: state, atMs }: EventOf<'node-state'>): NodeView {
  return { ...blankView({ id, address }, state, atMs), successors: [id] }
}
