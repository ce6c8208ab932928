/**
 * The number of states that each check of the correct protocol visits. The first two match an independent model
 * (docs/internals/protocol.md §2); the others come from this checker. docs/internals/correctness.md has the same table.
 */
import type { Guard, Network } from './ring-model'

const COUNTS: ReadonlyMap<string, number> = new Map([
  ['5/2/0,1,3/principals/slot', 777_771],
  ['5/2/0,1,3/window/slot', 184_136],
  ['5/2/0,1,3/invariant/slot', 970_356],
  ['5/2/0/joins/slot', 434_444],
  ['5/2/0,1,3/window/queue', 9_758_572],
  ['6/2/0,1,3/window/slot', 19_482_846],
  ['6/3/0,1,3,4/window/slot', 5_214_093],
  ['6/3/0,1,3,4/principals/slot', 15_214_017]
])

/** The known state count of this configuration, or undefined if none is on record. */
export function knownCount(
  ids: number,
  r: number,
  start: readonly number[],
  guard: Guard,
  network: Network
): number | undefined {
  return COUNTS.get(`${ids}/${r}/${start.join()}/${guard}/${network}`)
}
