/** The ids that a scenario's seed gives its nodes. */
import type { Scenario } from '../../shared/formats/scenario'
import { type Id, idSpace, parseId, toId } from '../../shared/ring/ids'
import { DEFAULT_SUCCESSORS } from '../../shared/ring/limits'
import { assignVirtualNodes, type VirtualNode } from '../../shared/ring/machines'
import { SeededRandom } from '../faults/seeded-random'
import { hashId } from '../rpc/wire/hash'
import { DEFAULT_BITS } from './driver'
import { capacityError } from './names'

/** The source of a scenario's ids. */
export const randomOf = ({ seed }: Scenario): SeededRandom => new SeededRandom(`${seed}/scenario`)

/** The ids of the initial ring, clockwise: those in the file, or evenly spread with random jitter. */
export function startIds(scenario: Scenario, random = randomOf(scenario)): Id[] {
  const { settings, places = 1 } = scenario
  const space = idSpace(settings.bits ?? DEFAULT_BITS)
  if (typeof scenario.nodes !== 'number') return scenario.nodes.map((id) => parseId(space, id)).sort()
  const nodes = scenario.nodes * places
  const error = capacityError(space.bits, 0, nodes)
  if (error !== null) throw new Error(error)
  const size = 1n << BigInt(space.bits)
  // Each id lies in the first half of its share of the circle, so the ids are distinct and the arcs differ.
  const share = size / BigInt(nodes)
  const shift = share > 1n ? share / 2n : 1n
  return Array.from({ length: nodes }, (_, i) => toId(space, BigInt(i) * share + (anyNumber(random) % shift))).sort()
}

/** Like `startIds`, but a count gets distinct ids that are drawn uniformly, as the theory of Chord assumes. */
export function measuredIds({ nodes, places = 1, settings, steps, seed }: Scenario): Id[] {
  const space = idSpace(settings.bits ?? DEFAULT_BITS)
  if (typeof nodes !== 'number') return nodes.map((id) => parseId(space, id)).sort()
  const added = new Set(steps.flatMap(({ add }) => (Array.isArray(add) ? add.map((id) => parseId(space, id)) : [])))
  // Without room for both, the step that adds a taken id fails.
  if (nodes * places + added.size > 2 ** space.bits) added.clear()
  const random = new SeededRandom(`${seed}/measured ids`)
  const ids = new Set<Id>()
  while (ids.size < nodes * places) {
    const id = hashId(space, String(random.next()))
    if (!added.has(id)) ids.add(id)
  }
  return [...ids].sort()
}

/** The initial nodes, assigned to machines. */
export function placed(
  { places, settings, seed }: Scenario,
  ids: readonly Id[],
  random: SeededRandom
): readonly VirtualNode[] {
  if (places === undefined) return ids.map((id) => ({ id }))
  // Naming machines of one node must not change the ids of added nodes.
  const dealer = places === 1 ? new SeededRandom(`${seed}/machines`) : random
  return assignVirtualNodes(ids, places, settings.successors ?? DEFAULT_SUCCESSORS, () => dealer.next())
}

/** `count` random ids that are not among `listed`. Throws if there is no room for them. */
export function freshIds({ settings }: Scenario, listed: readonly Id[], count: number, random: SeededRandom): Id[] {
  const space = idSpace(settings.bits ?? DEFAULT_BITS)
  const taken = new Set(listed)
  const error = capacityError(space.bits, taken.size, count)
  if (error !== null) throw new Error(error)
  const ids: Id[] = []
  while (ids.length < count) {
    const id = toId(space, anyNumber(random) % (1n << BigInt(space.bits)))
    if (taken.has(id)) continue
    taken.add(id)
    ids.push(id)
  }
  return ids
}

function anyNumber(random: SeededRandom): bigint {
  let value = 0n
  for (let i = 0; i < 5; i++) value = (value << 32n) | BigInt(Math.floor(random.next() * 2 ** 32))
  return value
}
