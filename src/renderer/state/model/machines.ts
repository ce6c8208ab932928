/** Machines with several virtual nodes: their key counts, and estimates for other numbers of virtual nodes. */
import type { Id } from '../../../shared/ring/ids'
import { machineNumber } from '../../../shared/ring/machines'
import { LIVE_STATES, type NodeView } from '../../../shared/model/types'
import { mean } from './statistics'

export interface Machine {
  name: string
  virtualNodes: readonly NodeView[]
  /** The keys that its virtual nodes own. */
  keys: number
  /** Its fair share of the keys, in proportion to its live virtual nodes. */
  fair: number
}

/** The display name: `Machine 2` for `m2`. */
export const machineTitle = (name: string): string => `Machine ${machineNumber(name) ?? name}`

/** All machines with several virtual nodes, sorted by number. */
export function machinesOf(nodes: readonly NodeView[]): Machine[] {
  const live = nodes.filter(({ state }) => LIVE_STATES.includes(state))
  const all = live.reduce((sum, { keys }) => sum + keys, 0)
  return [...Map.groupBy(nodes, ({ machine }) => machine)]
    .filter((group): group is [string, NodeView[]] => group[0] !== undefined)
    .map(([name, virtualNodes]): Machine => {
      const up = virtualNodes.filter((one) => live.includes(one))
      const keys = up.reduce((sum, one) => sum + one.keys, 0)
      return { name, virtualNodes, keys, fair: live.length === 0 ? 0 : (all * up.length) / live.length }
    })
    .sort((a, b) => (machineNumber(a.name) ?? 0) - (machineNumber(b.name) ?? 0))
}

/** The machine whose virtual nodes are exactly `chosen`, or null. */
export function machineOfAll(chosen: readonly NodeView[], nodes: readonly NodeView[]): string | null {
  const name = chosen[0]?.machine
  if (name === undefined || chosen.some(({ machine }) => machine !== name)) return null
  return nodes.filter(({ machine }) => machine === name).length === chosen.length ? name : null
}

/** The virtual nodes of the machine that has one or all of them selected; empty without virtual nodes. */
export function virtualNodesShown(
  nodes: readonly NodeView[],
  selected: Id | null,
  chosen: ReadonlySet<Id>
): NodeView[] {
  const marked = nodes.filter(({ id }) => (chosen.size === 0 ? id === selected : chosen.has(id)))
  const name = chosen.size === 0 ? marked[0]?.machine : machineOfAll(marked, nodes)
  return name == null ? [] : nodes.filter(({ machine }) => machine === name)
}

/** Enough that a lucky placement does not hide the trend. */
const PLACEMENTS = 32

/** Random placements of virtual nodes, as the machine that owns each bin. They are seeded, so estimates do not flicker. */
export function randomPlacements(bins: number, machines: number, virtualNodes: number): Uint16Array[] {
  let state = 123_456_789
  const random = (): number => (state = (state * 48_271) % 2_147_483_647) / 2_147_483_647
  return Array.from({ length: PLACEMENTS }, () => {
    const owners = Array.from({ length: machines * virtualNodes }, (_, i) => ({
      bin: random() * bins,
      machine: i % machines
    }))
    owners.sort((a, b) => a.bin - b.bin)
    let at = 0
    return Uint16Array.from({ length: bins }, (_, bin) => {
      while (at < owners.length && (owners[at]?.bin ?? 0) < bin) at++
      return owners[at % owners.length]?.machine ?? 0
    })
  })
}

/** The fewest and most keys per machine for the current `density`, averaged over the placements. */
export function meanExtremes(
  density: readonly number[],
  machines: number,
  placements: readonly Uint16Array[]
): { least: number; most: number } {
  const samples = placements.map((owners) => {
    const keys = Array.from({ length: machines }, () => 0)
    owners.forEach((machine, bin) => (keys[machine] = (keys[machine] ?? 0) + (density[bin] ?? 0)))
    return keys
  })
  return {
    least: Math.round(mean(samples.map((keys) => Math.min(...keys)))),
    most: Math.round(mean(samples.map((keys) => Math.max(...keys))))
  }
}
