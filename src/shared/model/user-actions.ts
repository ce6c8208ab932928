/** The actions that `user` events report, and what each means to captions, replays, lessons and forks. */
import type { Id } from '../ring/ids'

/**
 * What an action changes.
 *
 * - `nothing`: it only reads.
 * - `clock`: the rate of the nodes' clock. `flight`: the fate of one message in slow motion.
 * - `keys`: the stored keys. `activity`: what the nodes do, but not which of them answer.
 * - `new-nodes`: it adds or restarts nodes. `ring`: any other change of the nodes or the network.
 * - `whole-ring`: it replaces the ring, so captions and histories begin again.
 */
type Change = 'nothing' | 'clock' | 'flight' | 'keys' | 'activity' | 'new-nodes' | 'ring' | 'whole-ring'

interface Meaning {
  readonly changes: Change
  /** What it does to all of its nodes at once. A fork repeats that at one instant. */
  readonly atOnce?: 'crash' | 'hang' | 'resume' | 'join'
}

const MEANINGS = {
  'lab.start': { changes: 'ring' },
  'lab.routing': { changes: 'ring' },
  'lab.reset': { changes: 'whole-ring' },
  'lab.reopen': { changes: 'whole-ring' },
  'snapshot.restore': { changes: 'whole-ring' },
  'fork.restore': { changes: 'whole-ring' },
  'ring.attach': { changes: 'ring' },

  'node.add': { changes: 'new-nodes' },
  'node.addMany': { changes: 'new-nodes' },
  'node.restart': { changes: 'new-nodes', atOnce: 'join' },
  'node.crash': { changes: 'ring', atOnce: 'crash' },
  'node.hang': { changes: 'ring', atOnce: 'hang' },
  'node.resume': { changes: 'ring', atOnce: 'resume' },
  'node.leave': { changes: 'ring' },
  'node.cut': { changes: 'ring' },
  'node.declareGone': { changes: 'ring' },
  'node.forget': { changes: 'ring' },
  'node.forgetAll': { changes: 'ring' },
  'node.order': { changes: 'activity' },

  'key.get': { changes: 'nothing' },
  'key.lookup': { changes: 'nothing' },
  'key.put': { changes: 'keys' },
  'key.delete': { changes: 'keys' },
  'key.generate': { changes: 'keys' },
  'key.import': { changes: 'keys' },
  'losses.acknowledge': { changes: 'nothing' },

  'clock.set': { changes: 'clock' },
  'clock.step': { changes: 'clock' },
  'clock.decide': { changes: 'flight' },

  'fault.set': { changes: 'ring' },
  'fault.preset': { changes: 'ring' },
  'fault.clear': { changes: 'ring' },
  'fault.seed': { changes: 'ring' },
  'held.decide': { changes: 'activity' },
  'break.set': { changes: 'activity' },

  'scenario.run': { changes: 'ring' },
  'scenario.stop': { changes: 'ring' },
  'scenario.end': { changes: 'ring' },
  'load.start': { changes: 'activity' },
  'load.stop': { changes: 'activity' },
  'settings.set': { changes: 'activity' }
} as const satisfies Record<string, Meaning>

/** An action must have a row in the table above before a command can log it. */
export type UserAction = keyof typeof MEANINGS

/** The event that a command logs before its effects. `clock.decide` also says what became of which message. */
export type UserEvent = {
  type: 'user'
  action: UserAction
  text: string
  nodes: Id[]
  isDrop?: boolean
  method?: string
  /** As in LookupView. */
  isSample?: true
}

const isUserEvent = (event: { type: string }): event is UserEvent => event.type === 'user'

/** A recording of another version can have actions that this one does not know. */
export const meaningOf = (action: UserAction): Meaning =>
  Object.hasOwn(MEANINGS, action) ? MEANINGS[action] : { changes: 'activity' }

/** Whether the event reports an action that makes one of these changes. */
export const isActionOn = (event: { type: string }, ...changes: readonly Change[]): boolean =>
  isUserEvent(event) && changes.includes(meaningOf(event.action).changes)

/** Whether the user dropped a message in flight. In older files, only the text tells. */
export const isDrop = (event: { type: string }): boolean =>
  isUserEvent(event) && isActionOn(event, 'flight') && event.isDrop === true
