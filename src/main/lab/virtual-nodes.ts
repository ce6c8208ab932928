/** Plans new machines: how many virtual nodes each gets, and their positions on the ring. */
import type { Accepted } from '../../shared/api/contract'
import { type Id, idSpace } from '../../shared/ring/ids'
import {
  drawVirtualNodes,
  isWeightLost,
  newMachines,
  type VirtualNode,
  weightedCount
} from '../../shared/ring/machines'
import { plural } from '../../shared/util/words'
import { LabFailure } from '../host/protocol/failure'
import type { HostRequest } from '../host/protocol/operations'
import type { Random } from '../chord/ports'
import type { LabModel } from './state/model'

/** `count` machines. The contract's `places` is the number of virtual nodes per unit of `weight`. */
export type NewMachines = Pick<Accepted<'node.addMany'>, 'count' | 'places' | 'weight'>

/** Virtual nodes per machine, at least one. */
export const virtualNodeCount = ({ places, weight }: NewMachines): number => weightedCount(places, weight)

/** The total number of nodes. Throws LabFailure if the weight would have no effect. */
export function nodesOf(machines: NewMachines): number {
  const { count, places, weight } = machines
  if (isWeightLost(places, weight))
    throw new LabFailure(
      'invalid',
      `weight has no effect on ${plural(places, 'virtual node')}, raise \`places\`: ${weight}`
    )
  return count * virtualNodeCount(machines)
}

/** `3 nodes`, or `3 machines with 4 virtual nodes each`. */
export function machineWords(machines: NewMachines): string {
  const virtualNodes = virtualNodeCount(machines)
  return virtualNodes === 1
    ? plural(machines.count, 'node')
    : `${plural(machines.count, 'machine')} with ${virtualNodes} virtual nodes${machines.count === 1 ? '' : ' each'}`
}

/**
 * Builds the host's start request. A machine with one virtual node is an ordinary node, positioned by its hash. `ids`
 * are assigned to the first virtual nodes, round-robin across the machines.
 */
export function startOf(
  { model, random }: { model: LabModel; random: Random },
  machines: NewMachines,
  ids: readonly Id[] = []
): HostRequest<'start'> {
  const { settings, nodes } = model
  const virtualNodes = virtualNodeCount(machines)
  if (virtualNodes === 1) return { count: machines.count, ids: [...ids] }
  const there = [...nodes.values()]
  const names = newMachines(Object.values(machinesOf(there)), machines.count, virtualNodes)
  const chosen = ids.map((id, i): VirtualNode => ({ id, machine: names[i] }))
  const drawn = drawVirtualNodes(names.slice(ids.length), [...there, ...chosen], {
    space: idSpace(settings.bits),
    successors: settings.successors,
    random: () => random.next()
  })
  const all = [...chosen, ...drawn]
  return { count: all.length, ids: all.map(({ id }) => id), machines: machinesOf(all) }
}

/** Maps each virtual node's id to its machine. */
export function machinesOf(nodes: readonly VirtualNode[]): Record<Id, string> {
  return Object.fromEntries(nodes.flatMap(({ id, machine }) => (machine === undefined ? [] : [[id, machine]])))
}
