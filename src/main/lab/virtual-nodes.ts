/** Machines that are about to come: how many places each has, and where these go. */
import { type Id, idSpace } from '../../shared/ids'
import { drawVirtualNodes, newMachines, type VirtualNode } from '../../shared/machines'
import { plural } from '../../shared/util/words'
import type { HostRequest } from '../host/protocol'
import { SecureRandom } from '../host/secure-random'
import type { LabModel } from './state/model'

/** So many machines, each with so many places for each unit of weight. */
export interface NewMachines {
  count: number
  places: number
  weight: number
}

/** Places of one machine; a small one has one all the same. */
export const virtualNodeCount = ({ places, weight }: NewMachines): number => Math.max(1, Math.round(places * weight))

/** How many nodes that makes. */
export const nodesOf = (machines: NewMachines): number => machines.count * virtualNodeCount(machines)

/** `3 nodes`, or `3 machines with 4 places each`. */
export function machineWords(machines: NewMachines): string {
  const places = virtualNodeCount(machines)
  return places === 1
    ? plural(machines.count, 'node')
    : `${plural(machines.count, 'machine')} with ${places} places${machines.count === 1 ? '' : ' each'}`
}

/**
 * What the host is asked for. Nodes of machines with one place are like any others, and stand where their hash puts them. `ids`
 * are for the first places, one of each machine after the other.
 */
export function startOf(model: LabModel, machines: NewMachines, ids: readonly Id[] = []): HostRequest<'start'> {
  const { settings, nodes } = model
  const places = virtualNodeCount(machines)
  if (places === 1) return { count: machines.count, ids: [...ids] }
  const there = [...nodes.values()]
  const names = newMachines(Object.values(machinesOf(there)), machines.count, places)
  const chosen = ids.map((id, i): VirtualNode => ({ id, machine: names[i] }))
  const random = new SecureRandom()
  const drawn = drawVirtualNodes(names.slice(ids.length), [...there, ...chosen], {
    space: idSpace(settings.bits),
    successors: settings.successors,
    random: () => random.next()
  })
  const all = [...chosen, ...drawn]
  return { count: all.length, ids: all.map(({ id }) => id), machines: machinesOf(all) }
}

/** Which machine each node is a place of, by its id. */
export function machinesOf(nodes: readonly VirtualNode[]): Record<Id, string> {
  return Object.fromEntries(nodes.flatMap(({ id, machine }) => (machine === undefined ? [] : [[id, machine]])))
}
