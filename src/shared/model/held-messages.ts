/** Commands and helpers for held messages and breakpoints. */
import { z } from 'zod'
import { conditionSchema } from './condition'
import type { Id } from '../ring/ids'
import { MAX_HELD, MAX_LATENCY_MS } from '../ring/limits'
import type { HeldChange, HeldView } from './schemas/faults'

export type { BreakView, HeldChange, HeldView } from './schemas/faults'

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

export type Decision = 'deliver' | 'drop' | 'duplicate' | 'delay'

/** Selects held messages: all that match, or the oldest `count` of them. */
export interface HeldWhich {
  readonly method?: string | undefined
  readonly from?: Id | undefined
  readonly to?: Id | undefined
  readonly answers?: boolean | undefined
  readonly count?: number | undefined
}

/** The names of the matching messages that still await a decision, oldest first. */
export function heldThatFit(held: readonly HeldView[], which: HeldWhich): string[] {
  const { method, from, to, answers, count } = which
  const fits = (one: HeldView): boolean =>
    one.deliverAtMs === null &&
    (method === undefined || method === one.method) &&
    (from === undefined || from === one.from) &&
    (to === undefined || to === one.to) &&
    (answers === undefined || answers === one.isAnswer)
  return held
    .filter(fits)
    .slice(0, count)
    .map((one) => one.held)
}

/** Applies a change to the list of held messages, oldest first. */
export function foldHeld(held: HeldView[], change: HeldChange | undefined): HeldView[] {
  if (change === undefined) return held
  const byName = new Map(held.map((one) => [one.held, one]))
  for (const one of change.added) byName.set(one.held, one)
  for (const name of change.gone) byName.delete(name)
  return [...byName.values()]
}
