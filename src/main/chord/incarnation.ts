import type { Id } from '../../shared/ids'

/** A node in one of its lives: a process that starts again under the same id is another party. */
export interface Incarnation {
  readonly id: Id
  /** At least 96 random bits in lower-case hex. */
  readonly life: string
}

/** 96 random bits name a life; the first half of them names its machine. */
export const LIFE_DIGITS = 24
export const MACHINE_DIGITS = 12

/** The machine of a life; null for one that is not known. */
export function machineOf(life: string): string | null {
  return life === '' ? null : life.slice(0, MACHINE_DIGITS)
}

/** Whether both are the same process. */
export function sameIncarnation(a: Incarnation, b: Incarnation): boolean {
  return a.id === b.id && a.life === b.life
}
