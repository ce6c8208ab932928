/** Selects held messages, and applies changes to their list. */
import type { Id } from '../ring/ids'
import type { HeldChange, HeldView } from './schemas/faults'

export type { BreakView, HeldChange, HeldView } from './schemas/faults'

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
