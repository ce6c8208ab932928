/** Stepping through a ring: all messages are held and the nodes' clocks stand still, except during a step. */
import type { LabEvent } from './events'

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

/** Whether an event ends a step: a pointer, a view or a key changed, or a request finished. */
export const endsStep = ({ type }: LabEvent): boolean => CHANGES.has(type)
