/** Generates ids of traces, calls and disks that are unlikely to collide with those of another process. */
import type { Random } from '../../chord/ports'
import type { Numbers } from '../../chord/tracing'

/** The high bits are random per process and the low bits are a counter. All ids are below 2^53. */
const COUNTED = 2 ** 32
const DRAWN = 2 ** 21

/** Counts up from a random base. */
export function processNumbers(random: Random): Numbers {
  const first = Math.floor(random.next() * DRAWN) * COUNTED
  let count = 0
  return () => first + (++count % COUNTED)
}

/** A version 4 UUID. */
export function randomUuid(random: Random): string {
  return 'xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx'.replace(/x/g, () => Math.floor(random.next() * 16).toString(16))
}
