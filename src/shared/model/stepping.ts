/** Stepping through a ring: all messages are held and the nodes' clocks stand still, except during a step. */
import type { LabEvent } from './events'
import type { Id } from '../ring/ids'
import type { NodeView } from './types'

/** What `HeldView.caughtBy` says of a message that is held for stepping. */
export const STEPPING = 'stepping'

const CHANGES: ReadonlySet<LabEvent['type']> = new Set([
  'predecessor-changed',
  'successors-changed',
  'fingers-changed',
  'view-changed',
  'record-written',
  'record-dropped',
  'lookup'
])

/**
 * Whether an event ends a step: a pointer, a view or a key changed, or a request finished. The fingers that a node
 * collects before it is on the ring do not count.
 */
export function endsStep(event: LabEvent, nodes: ReadonlyMap<Id, NodeView>): boolean {
  return CHANGES.has(event.type) && !(event.type === 'fingers-changed' && nodes.get(event.node)?.state === 'starting')
}
