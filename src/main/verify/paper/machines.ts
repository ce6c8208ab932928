/**
 * Keys per machine with virtual nodes (Stoica et al., SIGCOMM 2001 §6.2), on real nodes: the ranges that they report
 * serving, over many rings, and the owners that lookups find in the first ring.
 */
import { arcShare, type Id, SPACE_160 } from '../../../shared/ring/ids'
import { drawVirtualNodes, newMachines } from '../../../shared/ring/machines'
import { SimRandom } from '../../sim/random'
import type { Hash } from './figures'
import { gammaCdf } from './gamma'
import { PlacedRing } from './placed-ring'

/** Length of the lab's successor lists. */
const SUCCESSORS = 8

export interface MachinesOptions {
  readonly seed: string
  readonly hash: Hash
  readonly machines: number
  /** Virtual nodes per machine, and the number of rings with that many. */
  readonly series: readonly (readonly [virtualNodes: number, rings: number])[]
  /** Keys that are looked up in the first ring. */
  readonly keys: number
}

export interface MachinesRow {
  readonly virtualNodes: number
  /** Total machines in all rings. */
  readonly machines: number
  /** Variance of the shares of the circle, in multiples of the mean: measured, and (M − 1) ∕ (Mv + 1). */
  readonly variance: number
  readonly expected: number
  /** The largest distance between the distribution of the shares and Gamma(v, 1/v). */
  readonly distance: number
  /** Keys of the emptiest and the fullest machine of the first ring, in multiples of the mean. */
  readonly least: number
  readonly most: number
}

/** One row for each number of virtual nodes. */
export async function machinesRows({ series, ...options }: MachinesOptions): Promise<MachinesRow[]> {
  const rows: MachinesRow[] = []
  for (const [virtualNodes, rings] of series) rows.push(await machinesRow(virtualNodes, rings, options))
  return rows
}

async function machinesRow(
  virtualNodes: number,
  rings: number,
  options: Omit<MachinesOptions, 'series'>
): Promise<MachinesRow> {
  const { seed, machines, keys } = options
  const random = new SimRandom(`${seed}/machines/${virtualNodes}`)
  const shares: number[] = []
  let held: number[] = []
  for (let i = 0; i < rings; i++) {
    const drawn = drawVirtualNodes(newMachines([], machines, virtualNodes), [], {
      space: SPACE_160,
      successors: SUCCESSORS,
      random: () => random.next()
    })
    const machineOf = new Map(drawn.map(({ id, machine = '' }) => [id, machine]))
    const ring = new PlacedRing(machineOf.keys(), SUCCESSORS)
    const served = [...ring.nodes].map(([id, node]): [Id, number] => {
      const { servedFrom } = node.beliefs()
      return [id, servedFrom === null ? 0 : machines * arcShare(SPACE_160, servedFrom, id)]
    })
    shares.push(...sums(served, machineOf))
    if (i === 0) held = sums(await owners(ring, keys, options), machineOf)
    ring.crash([...ring.nodes.keys()])
  }
  const mean = keys / machines
  return {
    virtualNodes,
    machines: shares.length,
    variance: shares.reduce((sum, share) => sum + (share - 1) ** 2, 0) / shares.length,
    expected: (machines - 1) / (machines * virtualNodes + 1),
    distance: distanceTo(virtualNodes, shares),
    least: Math.min(...held) / mean,
    most: Math.max(...held) / mean
  }
}

/** Looks up keys from the nodes in rotation; returns one entry per key, with its owner. */
async function owners(ring: PlacedRing, keys: number, { seed, hash }: Pick<MachinesOptions, 'seed' | 'hash'>) {
  const origins = [...ring.nodes.values()]
  const taken: [Id, number][] = []
  for (let i = 0; i < keys; i++) {
    const found = origins[i % origins.length]?.lookup(hash(`${seed} key ${i}`), true)
    if (found !== undefined) taken.push([(await ring.finish(found)).owner.id, 1])
  }
  return taken
}

/** Sums the parts per machine. */
function sums(parts: readonly (readonly [Id, number])[], machineOf: ReadonlyMap<Id, string>): number[] {
  const totals = new Map([...machineOf.values()].map((machine) => [machine, 0]))
  for (const [id, part] of parts) {
    const machine = machineOf.get(id) ?? ''
    totals.set(machine, (totals.get(machine) ?? 0) + part)
  }
  return [...totals.values()]
}

/** The Kolmogorov–Smirnov distance to Gamma(v, 1/v). */
function distanceTo(v: number, values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b)
  const gaps = sorted.map((value, i) => {
    const expected = gammaCdf(v, value)
    return Math.max(Math.abs(expected - i / sorted.length), Math.abs(expected - (i + 1) / sorted.length))
  })
  return Math.max(...gaps)
}
