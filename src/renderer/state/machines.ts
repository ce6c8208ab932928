/** Machines with several places, as the window shows them: how many keys each has, and what other numbers of places would do. */
import type { Id } from '../../shared/ids'
import { machineNumber } from '../../shared/machines'
import { LIVE_STATES, type NodeView } from '../../shared/model'

export interface Machine {
  name: string
  virtualNodes: readonly NodeView[]
  /** Keys that its places own. */
  keys: number
  /** Its share of all keys, by how many places it has among the live ones. */
  fair: number
}

/** `Machine 2`, as `m2` is called in sentences. */
export const machineTitle = (name: string): string => `Machine ${machineNumber(name) ?? name}`

/** All machines with several places, in the order of their numbers. */
export function machinesOf(nodes: readonly NodeView[]): Machine[] {
  const live = nodes.filter(({ state }) => LIVE_STATES.includes(state))
  const all = live.reduce((sum, { keys }) => sum + keys, 0)
  const byName = new Map<string, NodeView[]>()
  for (const node of nodes)
    if (node.machine !== undefined) byName.set(node.machine, [...(byName.get(node.machine) ?? []), node])
  return [...byName]
    .map(([name, places]): Machine => {
      const up = places.filter((one) => live.includes(one))
      const keys = up.reduce((sum, one) => sum + one.keys, 0)
      return { name, virtualNodes: places, keys, fair: live.length === 0 ? 0 : (all * up.length) / live.length }
    })
    .sort((a, b) => (machineNumber(a.name) ?? 0) - (machineNumber(b.name) ?? 0))
}

/** The machine whose places are exactly these nodes; null when there is none. */
export function machineOfAll(chosen: readonly NodeView[], nodes: readonly NodeView[]): string | null {
  const name = chosen[0]?.machine
  if (name === undefined || chosen.some(({ machine }) => machine !== name)) return null
  return nodes.filter(({ machine }) => machine === name).length === chosen.length ? name : null
}

/** The places of the machine that is selected, by one of them or by all; none where each machine has one. */
export function virtualNodesShown(
  nodes: readonly NodeView[],
  selected: Id | null,
  chosen: ReadonlySet<Id>
): NodeView[] {
  const marked = nodes.filter(({ id }) => (chosen.size === 0 ? id === selected : chosen.has(id)))
  const name = chosen.size === 0 ? marked[0]?.machine : machineOfAll(marked, nodes)
  return name == null ? [] : nodes.filter(({ machine }) => machine === name)
}

/** Places on the circle that are as good as any: the same each time, so that the figures stand still. */
function spreadTurns(count: number, seed: number): number[] {
  let state = seed
  return Array.from({ length: count }, () => (state = (state * 48_271) % 2_147_483_647) / 2_147_483_647)
}

/** Keys of the emptiest and of the fullest of so many machines, had each so many places; `density` is that of the keys now. */
export function withVirtualNodes(
  density: readonly number[],
  machines: number,
  places: number
): { least: number; most: number } {
  const owners = spreadTurns(machines * places, 7 + places)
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
