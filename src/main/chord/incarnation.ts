import type { Id } from '../../shared/ring/ids'

/** One run of a node's process. A node that restarts with the same id is a new incarnation. */
export interface Incarnation {
  readonly id: Id
  /** Identifies the run: at least 96 random bits in lower-case hex. */
  readonly life: string
}

/** An incarnation id has 96 random bits; the first half identifies the machine. */
export const INCARNATION_DIGITS = 24
export const MACHINE_DIGITS = 12

/** The machine part of an incarnation id; null if the id is unknown (empty). */
export function machineOf(life: string): string | null {
  return life === '' ? null : life.slice(0, MACHINE_DIGITS)
}

export function sameIncarnation(a: Incarnation, b: Incarnation): boolean {
  return a.id === b.id && a.life === b.life
}
