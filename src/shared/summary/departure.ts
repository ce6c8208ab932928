/** Follows a node that crashed, hung or began to leave, and how the other nodes react. Pure. */
import { type LabEvent, nodeMsOf, type Recorded } from '../model/events'
import { type Id, inArc } from '../ring/ids'

export interface Departure {
  readonly node: Id
  /** When it went down or began to leave. */
  readonly sinceMs: number
  /** The same on the nodes' clock, like the times below, so that no duration includes a pause. */
  readonly beganAtMs: number
  /** It had not finished joining, so it counts as having no range that another node could take over. */
  readonly wasJoining: boolean
  /** Keys that it owned. */
  readonly keys: number | null
  /** The first node that found it down. */
  readonly noticed: { readonly by: Id; readonly atMs: number } | null
  /** The node that took over its range. */
  readonly newOwner: Id | null
  /** Keys whose newest write was lost with it and has not come back. */
  readonly lost: number
  /** Whether a crash has lost keys since, of this node or of another. */
  readonly hasSeenLoss: boolean
  /** `back`: it resumed, restarted, or gave up leaving. `down`: another departure of the node followed. */
  readonly end: 'left' | 'back' | 'down' | null
  readonly endedAtMs: number | null
}

/** The departure that a change of state begins. `hang` is the one that it ends, if the node was hung. */
export function departureOf(event: Recorded<Extract<LabEvent, { type: 'node-state' }>>, hang?: Departure): Departure {
  const { node, before, atMs: sinceMs, keys = null } = event
  const wasJoining = hang?.wasJoining ?? (before === 'joining' || before === 'starting')
  const reactions = { noticed: null, newOwner: null, lost: 0, hasSeenLoss: false, end: null, endedAtMs: null }
  return { node, sinceMs, beganAtMs: nodeMsOf(event), wasJoining, keys: wasJoining ? null : keys, ...reactions }
}

/** The departure after a later event; the same object if the event does not concern it. */
export function afterEvent(before: Departure, event: Recorded): Departure {
  const one = event.type === 'keys-lost' && event.cause !== 'hung' ? { ...before, hasSeenLoss: true } : before
  if (one.end === 'back' || one.end === 'down') return one
  const { node } = one
  const needsOwner = one.newOwner === null && !one.wasJoining
  switch (event.type) {
    case 'node-state':
      return event.node === node && one.end === null
        ? { ...one, end: endOf(event.after), endedAtMs: nodeMsOf(event) }
        : one
    case 'peer-dead':
      return event.peer === node && one.noticed === null
        ? { ...one, noticed: { by: event.node, atMs: nodeMsOf(event) } }
        : one
    case 'served-changed': {
      const covers = (start: Id | null): boolean => start !== null && inArc(start, node, event.node)
      const isNewOwner = needsOwner && event.node !== node && covers(event.after) && !covers(event.before)
      return isNewOwner ? { ...one, newOwner: event.node } : one
    }
    case 'view-changed':
      // This is the only sign of a takeover by a node whose other ranges do not adjoin this one.
      return needsOwner && event.node !== node && inArc(event.start, node, event.end)
        ? { ...one, newOwner: event.node }
        : one
    case 'keys-lost':
      return event.node === node ? { ...one, lost: one.lost + event.keys } : one
    case 'keys-found':
      return event.node === node ? { ...one, lost: Math.max(0, one.lost - event.keys) } : one
    default:
      return one
  }
}

function endOf(state: Extract<LabEvent, { type: 'node-state' }>['after']): Departure['end'] {
  if (state === 'left') return 'left'
  return state === 'crashed' || state === 'hung' || state === 'failed' ? 'down' : 'back'
}
