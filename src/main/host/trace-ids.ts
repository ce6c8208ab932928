/** Numbers of traces and calls that another process will hardly give as well. */
import type { Random } from '../chord/ports'
import type { Numbers } from '../chord/tracing'

/** Numbers of one process: the high bits are drawn at random, the low ones counted. All are below 2^53. */
const COUNTED = 2 ** 32
const DRAWN = 2 ** 21

/** Counts from a place that is drawn at random. */
export function processNumbers(random: Random): Numbers {
  const first = Math.floor(random.next() * DRAWN) * COUNTED
  let count = 0
  return () => first + (++count % COUNTED)
}
