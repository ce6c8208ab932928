/** Machines with several virtual nodes: their key counts, and estimates for other numbers of virtual nodes. */
import type { Id } from '../../../shared/ring/ids'
import { machineNumber } from '../../../shared/ring/machines'
import { LIVE_STATES, type NodeView } from '../../../shared/model/types'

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
  const byName = new Map<string, NodeView[]>()
  for (const node of nodes)
    if (node.machine !== undefined) byName.set(node.machine, [...(byName.get(node.machine) ?? []), node])
  return [...byName]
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

/** Pseudo-random positions on the circle. They are deterministic so that the estimates do not flicker. */
function spreadTurns(count: number, seed: number): number[] {
  let state = seed
  return Array.from({ length: count }, () => (state = (state * 48_271) % 2_147_483_647) / 2_147_483_647)
}

/** Estimates the fewest and most keys per machine with that many virtual nodes, from the current `density`. */
export function withVirtualNodes(
  density: readonly number[],
  machines: number,
  virtualNodes: number
): { least: number; most: number } {
  const owners = spreadTurns(machines * virtualNodes, 7 + virtualNodes)
    .map((turn, i) => ({ bin: turn * density.length, machine: i % machines }))
    .sort((a, b) => a.bin - b.bin)
  const keys = Array.from({ length: machines }, () => 0)
  let at = 0
  density.forEach((count, bin) => {
    while (at < owners.length && (owners[at]?.bin ?? 0) < bin) at++
    const { machine = 0 } = owners[at % owners.length] ?? {}
    keys[machine] = (keys[machine] ?? 0) + count
  })
  return { least: Math.min(...keys), most: Math.max(...keys) }
}
