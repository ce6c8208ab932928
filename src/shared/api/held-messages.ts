/** Commands on held messages and breakpoints. */
import { z } from 'zod'
import { conditionSchema } from '../model/condition'
import { MAX_HELD, MAX_LATENCY_MS } from '../ring/limits'

export const heldCommands = {
  'held.list': z.object({}),
  /**
   * Decides on the named messages (by default all) and delivers them in the order given. `duplicate` delivers twice;
   * `delay` delivers after `ms`.
   */
  'held.decide': z.object({
    held: z.array(z.string().max(32)).min(1).max(MAX_HELD).optional(),
    decision: z.enum(['deliver', 'drop', 'duplicate', 'delay']),
    ms: z.number().min(0).max(MAX_LATENCY_MS).optional()
  }),
  /** Holds every message and stops the nodes' clocks, deadlines included. `clock.set` ends that. */
  'held.stepThrough': z.object({}),
  /** While stepping, delivers the oldest messages, and runs maintenance, until a pointer, a view or a key changes. */
  'held.next': z.object({}),
  /** Pauses the protocol clock the first time that the condition becomes true. */
  'break.set': z.object({ when: conditionSchema, hold: z.boolean().default(true) }),
  /** Clears one breakpoint, or all. */
  'break.clear': z.object({ name: z.string().max(32).optional() })
} as const
