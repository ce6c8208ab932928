/** Chooses ports for new nodes, so that their hashes are apart in the picture and a join is worth watching. */
import { type Id, type IdSpace, idSpace, inArc, turnOf } from '../../shared/ring/ids'
import { idealNeighbours } from '../../shared/model/ideal-ring'
import { hasSpaceAfter, MAX_SPACED, minGap } from '../../shared/ring/spacing'
import type { Random } from '../chord/ports'
import { failureOf } from '../host/protocol/failure'
import type { HostResponse } from '../host/protocol/operations'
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

/** The share of a turn from `id` to the nearest of the `others`. */
function gapAround(space: IdSpace, id: Id, others: readonly Id[]): number {
  const turn = turnOf(space, id)
  const distances = others.map((other) => Math.abs(turn - turnOf(space, other)))
  return Math.min(1 / 2, ...distances.map((distance) => Math.min(distance, 1 - distance)))
}

/** Higher is better: the keys that `id` takes over. An id that crowds a neighbour rates below all that do not. */
export function rateJoin(space: IdSpace, { live, listed, density }: RingOutline, id: Id): number {
  const turn = turnOf(space, id)
  const behind = (other: Id): number => (turn - turnOf(space, other) + 1) % 1
  const gap = gapAround(space, id, listed)
  if (gap < minGap(listed.length + 1)) return gap - 1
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
/** How many ports to draw at most, while none takes the followed key. The arc that does can be narrow. */
const MAX_DRAWN_FOR_KEY = 4096
/** How many ports to draw for one node at most, while all of them crowd a neighbour. */
const MAX_DRAWN = 256
const LOOPBACK = '127.0.0.1'
/** How many of the best ports to try, since another program may be using them. */
const PORTS_TRIED = 4

const drawPort = (random: Random): number => DYNAMIC_PORTS.first + Math.floor(random.next() * DYNAMIC_PORTS.count)

/** Ports for `count` new nodes whose hashes crowd no other node. It may return fewer; the others get any port. */
export function spacedPorts({ model, random }: LabContext, count: number): number[] {
  const ids = [...model.nodes.keys()]
  const total = ids.length + count
  if (total > MAX_SPACED) return []
  const space = idSpace(model.settings.bits)
  const ports: number[] = []
  for (let drawn = 0; ports.length < count && drawn < MAX_DRAWN * count; drawn++) {
    const port = drawPort(random)
    const id = hashId(space, `${LOOPBACK}:${port}`)
    if (gapAround(space, id, ids) < minGap(total)) continue
    ids.push(id)
    ports.push(port)
  }
  return ports
}

interface Position {
  port: number
  id: Id
}

/** The best of a few random positions, best first: those that take the followed key if there is room, then by their rating. None on an empty ring, where every position is as good. */
function bestPositions({ model, random }: LabContext, pending: ReadonlySet<Id>): Position[] {
  const nodes = [...model.nodes.values()]
  const host = nodes.find(({ outside }) => outside !== true)?.address.replace(/:\d+$/, '')
  if (host === undefined) return []
  const space = idSpace(model.settings.bits)
  const ring = {
    live: model.live().map(({ id }) => id),
    listed: [...new Set([...model.nodes.keys(), ...pending])],
    density: model.state().density
  }
  const sorted = [...new Set([...ring.live, ...pending])].sort()
  const followed = model.followed?.slice(0, 1).find(({ id }) => hasSpaceAfter(space, id, sorted))
  const takesKey = (id: Id): boolean =>
    followed !== undefined && inArc(idealNeighbours(sorted, id, 1).predecessor, followed.id, id)
  const rated: (Position & { rating: number; isPreferred: boolean })[] = []
  // The search goes on while the key can only be taken by crowding a neighbour, to find the widest gap.
  let [isApart, isPreferred] = [false, false]
  for (let drawn = 0; drawn < (followed === undefined ? MAX_DRAWN : MAX_DRAWN_FOR_KEY); drawn++) {
    const hasEnough = drawn >= PORTS_COMPARED && isApart
    if (hasEnough && (followed === undefined || isPreferred)) break
    const port = drawPort(random)
    const id = hashId(space, `${host}:${port}`)
    if (nodes.some((node) => node.port === port) || ((hasEnough || drawn >= MAX_DRAWN) && !takesKey(id))) continue
    const rating = rateJoin(space, ring, id)
    rated.push({ port, id, rating, isPreferred: takesKey(id) })
    isApart ||= rating >= 0
    isPreferred ||= rating >= 0 && takesKey(id)
  }
  return rated
    .sort((a, b) => Number(b.isPreferred) - Number(a.isPreferred) || b.rating - a.rating)
    .slice(0, PORTS_TRIED)
}

/** The nodes that each lab is adding. It may not list them yet when a double click adds the next one. */
const pendingIds = new WeakMap<LabContext, Set<Id>>()

/** Adds a node at the best port that is free, or else at any port. */
export async function addWithMostKeys(lab: LabContext): Promise<HostResponse<'add'>> {
  const pending = pendingIds.get(lab) ?? new Set<Id>()
  pendingIds.set(lab, pending)
  for (const { port, id } of bestPositions(lab, pending)) {
    pending.add(id)
    try {
      return await lab.host.call('add', { id: null, port })
    } catch (cause) {
      if (failureOf(cause).code !== 'conflict') throw cause
    } finally {
      pending.delete(id)
    }
  }
  return lab.host.call('add', { id: null, port: 0 })
}
