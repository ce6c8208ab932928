/** Chooses how many threads a ring runs in. */
import { availableParallelism } from 'node:os'
import { NODES_ALONE } from '../../../shared/ring/limits'

/** In a smaller id space, two threads could give two nodes the same id. */
const LEAST_BITS = 64

/** The thread count for a ring of this size; `wanted` is the user's choice. */
export function threadsFor(wanted: number | 'auto' | undefined, nodes: number, bits: number): number {
  if (wanted === undefined || bits < LEAST_BITS) return 1
  if (wanted !== 'auto') return Math.max(1, Math.min(wanted, nodes))
  return nodes <= NODES_ALONE ? 1 : Math.min(availableParallelism(), Math.ceil(nodes / NODES_ALONE))
}
