/** Hop count by ring size (Stoica et al., ToN §V-C, figure 10). */
import { SimRandom } from '../../sim/random'
import type { Hash } from './figures'
import { PlacedRing } from './placed-ring'
import { TableRing } from './table-ring'

export interface HopsOptions {
  readonly seed: string
  readonly hash: Hash
  /** Successor list length. The paper's figure assumes one successor; the lab keeps eight. */
  readonly successors: number
  /** Lookups per size, divided evenly among the rings. */
  readonly lookups: number
  /** The rings of one size total about this many nodes, which averages out the variance of small rings. */
  readonly nodesPerSize: number
}

export interface HopsRow {
  readonly nodes: number
  readonly rings: number
  readonly lookups: number
  /** Mean forward hops to the key's predecessor. */
  readonly toPredecessor: number
  /** The same plus the hop to the owner, unless the owner started the lookup. */
  readonly toOwner: number
}

/** Mean hops in ideal rings of `nodes` nodes. */
export function hopsRow(nodes: number, options: HopsOptions): HopsRow {
  const rings = Math.max(1, Math.round(options.nodesPerSize / nodes))
  const perRing = Math.ceil(options.lookups / rings)
  let [hops, owners] = [0, 0]
  for (let index = 0; index < rings; index++) {
    const ring = new TableRing(namesOf(nodes, index, options), options.successors)
    const random = new SimRandom(`${options.seed} hops ${nodes} ${index}`)
    for (let i = 0; i < perRing; i++) {
      const origin = random.pick(ring.ids)
      const { owner, route } = ring.lookup(origin, options.hash(`${options.seed} key ${index} ${i}`))
      hops += route.length
      if (owner !== origin) owners++
    }
  }
  const lookups = perRing * rings
  return { nodes, rings, lookups, toPredecessor: hops / lookups, toOwner: (hops + owners) / lookups }
}

/** How many lookups were compared between tables and real nodes, and how many differed. */
export interface Agreement {
  readonly nodes: number
  readonly lookups: number
  readonly different: number
}

/** Runs each lookup on real nodes and on tables alone, and compares the routes and the owners. */
export async function compareWithNodes(nodes: number, options: HopsOptions): Promise<Agreement> {
  const names = namesOf(nodes, 0, options)
  const tables = new TableRing(names, options.successors)
  const ring = new PlacedRing(names, options.successors)
  const random = new SimRandom(`${options.seed} agreement ${nodes}`)
  let different = 0
  for (let i = 0; i < options.lookups; i++) {
    const origin = random.pick(ring.ids)
    const key = options.hash(`${options.seed} compared ${i}`)
    const walked = tables.lookup(origin, key)
    const { owner, path, hops } = await ring.finish(ring.nodes.get(origin)!.lookup(key))
    const same = path.map((hop) => hop.to).join() === walked.route.join() && hops === walked.route.length
    if (!same || owner.id !== walked.owner) different++
  }
  return { nodes, lookups: options.lookups, different }
}

function namesOf(nodes: number, index: number, { seed, hash }: HopsOptions): string[] {
  return Array.from({ length: nodes }, (_, i) => hash(`${seed} size ${nodes} ring ${index} node ${i}`))
}
