/** Chooses a port for a new node whose hash gives a join worth watching. */
import { type Id, type IdSpace, idSpace, turnOf } from '../../shared/ids'
import { failureOf } from '../host/failure'
import type { HostResponse } from '../host/protocol'
import { hashId } from '../rpc/wire/hash'
import type { LabContext } from './lab-context'

/** The ring that a node is about to join. */
interface RingOutline {
  /** The nodes that serve keys. */
  live: Id[]
  /** All listed nodes, since those that are down are still drawn. */
  listed: Id[]
  /** The number of keys in each of equal parts of the ring, clockwise from 0. */
  density: number[]
}

/** A node crowds a neighbour that is closer than this fraction of the mean gap between nodes. */
const CROWDED = 1 / 4

/** Higher is better: the keys that `id` takes over. An id that crowds a neighbour rates below all that do not. */
export function rateJoin(space: IdSpace, { live, listed, density }: RingOutline, id: Id): number {
  const turn = turnOf(space, id)
  const behind = (other: Id): number => (turn - turnOf(space, other) + 1) % 1
  const gap = Math.min(1 / 2, ...listed.map((other) => Math.min(behind(other), 1 - behind(other))))
  if (gap < CROWDED / (listed.length + 1)) return gap - 1
  const start = turn - Math.min(1, ...live.map(behind))
  let keys = 0
  for (let bin = Math.floor(turn * density.length); bin > Math.floor(start * density.length); bin--)
    keys += density.at(bin) ?? 0
  // The gap is less than one key, so it only breaks ties, as on a ring without keys.
  return keys + gap
}

/** The ports that IANA leaves unassigned for private use. */
const DYNAMIC_PORTS = { first: 49_152, count: 16_384 }
const PORTS_COMPARED = 16
/** How many of the best ports to try, since another program may be using them. */
const PORTS_TRIED = 4

/** The best of a few random ports, best first. None on an empty ring, where every position is as good. */
function bestPorts({ model, random }: LabContext): number[] {
  const nodes = [...model.nodes.values()]
  const host = nodes.find(({ outside }) => outside !== true)?.address.replace(/:\d+$/, '')
  if (host === undefined) return []
  const space = idSpace(model.settings.bits)
  const ring = {
    live: model.live().map(({ id }) => id),
    listed: [...model.nodes.keys()],
    density: model.state().density
  }
  return Array.from(
    { length: PORTS_COMPARED },
    () => DYNAMIC_PORTS.first + Math.floor(random.next() * DYNAMIC_PORTS.count)
  )
    .filter((port) => !nodes.some((node) => node.port === port))
    .map((port) => ({ port, rating: rateJoin(space, ring, hashId(space, `${host}:${port}`)) }))
    .sort((a, b) => b.rating - a.rating)
    .slice(0, PORTS_TRIED)
    .map(({ port }) => port)
}

/** Adds a node at the best port that is free, or else at any port. */
export async function addWithMostKeys(lab: LabContext): Promise<HostResponse<'add'>> {
  for (const port of bestPorts(lab)) {
    try {
      return await lab.host.call('add', { id: null, port })
    } catch (cause) {
      if (failureOf(cause).code !== 'conflict') throw cause
    }
  }
  return lab.host.call('add', { id: null, port: 0 })
}
