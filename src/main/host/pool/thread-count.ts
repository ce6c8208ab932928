/** How many threads a ring is worth. */
import { availableParallelism } from 'node:os'
import { NODES_ALONE } from '../../../shared/limits'

/** On a smaller circle two threads could give two nodes the same place. */
const LEAST_BITS = 64

/** Threads for a ring of so many nodes; `wanted` is what somebody asked for. */
export function threadsFor(wanted: number | 'auto' | undefined, nodes: number, bits: number): number {
  if (wanted === undefined || bits < LEAST_BITS) return 1
  if (wanted !== 'auto') return Math.max(1, Math.min(wanted, nodes))
  return nodes <= NODES_ALONE ? 1 : Math.min(availableParallelism(), Math.ceil(nodes / NODES_ALONE))
}
