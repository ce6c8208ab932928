/** Messages in hand: what waits in the tray, what may be done with it, and breaks that stop the clock at a moment. */
import { z } from 'zod'
import type { RequestRef } from '../request-path'
import { type Condition, conditionSchema } from '../formats/condition'
import type { Id } from '../ids'
import type { TraceKind } from '../recording/trace'
import { MAX_HELD, MAX_LATENCY_MS } from '../limits'

/** A message that waits. */
export interface HeldView {
  held: string
  from: Id
  to: Id
  method: string
  isAnswer: boolean
  /** What it belongs to; null where nobody said so. */
  trace: { trace: number; kind: TraceKind } | null
  /** The request of a person that it belongs to; left out for all else, and by older writers. */
  request?: RequestRef
  /** What it says, as plain data: bytes as text where they are text, and shortened. */
  fields: Record<string, unknown>
  sinceMs: number
  /** Whoever sent it waits as long as it is held. Otherwise it may come when nobody waits for it any more. */
  frozen: boolean
  /** The break, or the group of faults, that waited for it; null for one that a fault holds. */
  caughtBy: string | null
  /** Waits no longer for a person, only for this moment, ms. */
  deliverAtMs: number | null
}

/** A break: the protocol clock stops at the moment at which its condition comes true. */
export interface BreakView {
  name: string
  when: Condition
  /** The message that it waits for is held as well. */
  hold: boolean
  state: 'armed' | 'hit'
  hitAtMs: number | null
  /** What happened, in words, when it was hit. */
  text: string | null
}

export const heldCommands = {
  'held.list': z.object({}),
  /**
   * Decides over held messages, in the order in which they are named: that is the order in which they are delivered. A
   * duplicate arrives twice; a delayed one goes on its way after `ms`. All of them when none is named.
   */
  'held.decide': z.object({
    held: z.array(z.string().max(32)).min(1).max(MAX_HELD).optional(),
    decision: z.enum(['deliver', 'drop', 'duplicate', 'delay']),
    ms: z.number().min(0).max(MAX_LATENCY_MS).optional()
  }),
  /** Stops the protocol clock when the condition comes true, once. */
  'break.set': z.object({ when: conditionSchema, hold: z.boolean().default(true) }),
  /** Takes back one break, or all. */
  'break.clear': z.object({ name: z.string().max(32).optional() })
} as const

export type Decision = 'deliver' | 'drop' | 'duplicate' | 'delay'

export interface HeldResponses {
  'held.list': { held: HeldView[]; breaks: BreakView[] }
  'held.decide': { decided: number }
  'break.set': { break: BreakView }
  'break.clear': { cleared: number }
}

/** What a batch says of the tray: what came into it, and what left it. */
export interface HeldChange {
  added: HeldView[]
  gone: string[]
}

/** Messages in hand by what they are: all that fit, or the oldest `count` of them. */
export interface HeldWhich {
  readonly method?: string | undefined
  readonly from?: Id | undefined
  readonly to?: Id | undefined
  readonly answers?: boolean | undefined
  readonly count?: number | undefined
}

/** The names of those that fit and that nobody has decided over yet, oldest first. */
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

/** The tray after a change, oldest first. */
export function foldHeld(held: HeldView[], change: HeldChange | undefined): HeldView[] {
  if (change === undefined) return held
  const byName = new Map(held.map((one) => [one.held, one]))
  for (const one of change.added) byName.set(one.held, one)
  for (const name of change.gone) byName.delete(name)
  return [...byName.values()]
}
