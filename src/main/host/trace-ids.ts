/** Generates trace and call ids that are unlikely to collide with those of another process. */
import type { Random } from '../chord/ports'
import type { Numbers } from '../chord/tracing'

/** The high bits are random per process and the low bits are a counter. All ids are below 2^53. */
const COUNTED = 2 ** 32
const DRAWN = 2 ** 21

/** Counts up from a random base. */
export function processNumbers(random: Random): Numbers {
  const first = Math.floor(random.next() * DRAWN) * COUNTED
  let count = 0
  return () => first + (++count % COUNTED)
}
