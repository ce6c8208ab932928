/** What ends a step of slow motion. */
import type { LabEvent } from './events'
import type { Id } from '../ring/ids'
import type { NodeView } from './types'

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
