/**
 * Kademlia experiments: hops by network size and bucket size, and searches under churn checked against a sort of all
 * ids.
 */
import type { Id } from '../../../shared/ring/ids'
import { Table, TABLE_STEPS } from '../../chord/services/kademlia/buckets'
import { nearestOf } from '../../chord/services/kademlia/invariants'
import { nearestTo, sharedBits } from '../../chord/services/kademlia/xor'
import { KademliaRing } from './kademlia-ring'
import { SimRandom } from '../../sim/random'
import type { Hash } from './figures'

interface Draw {
  readonly seed: string
  readonly hash: Hash
}

export interface KademliaRow {
  readonly nodes: number
  /** Mean hops to the nearest node, for each bucket size. */
  readonly hops: readonly number[]
}

export interface Searches {
  readonly nodes: number
  readonly searches: number
  /** How many times nodes crashed and were replaced. */
  readonly churns: number
  /** Searches that did not return the nearest nodes. */
  readonly wrong: number
}

/**
 * Expected bits gained per hop: one, plus the extra prefix that the nearest of k random contacts shares with the key.
 */
export function bitsPerHop(size: number): number {
  let bits = 1
  for (let j = 1; j <= 64; j++) bits += 1 - (1 - 2 ** -j) ** size
  return bits
}

/** Mean hops in networks of `nodes` nodes, with k random contacts per bucket, or all candidates if there are fewer. */
export function kademliaRow(
  nodes: number,
  options: Draw & { readonly sizes: readonly number[]; readonly lookups: number; readonly nodesPerSize: number }
): KademliaRow {
  const { seed, hash, sizes, lookups } = options
  const networks = Math.max(1, Math.round(options.nodesPerSize / nodes))
  const each = Math.ceil(lookups / networks)
  const hops = sizes.map((size) => {
    let sum = 0
    for (let network = 0; network < networks; network++) {
      const name = `${seed} xor ${nodes} ${network}`
      const random = new SimRandom(`${name} ${size}`)
      const ids = Array.from({ length: nodes }, (_, i) => hash(`${name} node ${i}`)).sort()
      const tables = new Map<Id, Table>()
      const tableOf = (id: Id): Table => {
        const table = tables.get(id) ?? fullTable(ids, id, size, random)
        tables.set(id, table)
        return table
      }
      for (let i = 0; i < each; i++) sum += walk(tableOf, random.pick(ids), hash(`${name} key ${i}`))
    }
    return sum / (each * networks)
  })
  return { nodes, hops }
}

/** Counts the hops of a greedy walk: each goes to the nearest contact of the current node. */
function walk(tableOf: (id: Id) => Table, from: Id, key: Id): number {
  const order = nearestTo(key)
  for (let [at, hops] = [from, 0]; ; hops++) {
    const next = tableOf(at).nearest(key)[0]?.id
    if (next === undefined || order(at, next) <= 0) return hops
    at = next
  }
}

/**
 * Runs searches on the lab's Kademlia code. Periodically an eighth of the nodes are replaced, and all buckets refill.
 */
export async function searchesUnderChurn({
  seed,
  hash,
  nodes,
  searches,
  churns
}: Draw & Omit<Searches, 'wrong'>): Promise<Searches> {
  const ring = new KademliaRing()
  const random = new SimRandom(`${seed} churn`)
  const come = (count: number, when: number): void =>
    ring.add(...Array.from({ length: count }, (_, i) => hash(`${seed} churn ${when} node ${i}`)))
  come(nodes, 0)
  let wrong = 0
  for (let i = 0; i < searches; i++) {
    if (i % Math.ceil(searches / (churns + 1)) === 0) {
      for (let gone = 0; i > 0 && gone < nodes / 8; gone++) ring.crash(random.pick(ring.ids))
      if (i > 0) come(nodes / 8, i)
      await ring.settle()
    }
    const id = hash(`${seed} searched ${i}`)
    const { nearest } = await ring.find(random.pick(ring.ids), id)
    if (nearest.map(({ node }) => node).join() !== nearestOf(ring.ids, id).join()) wrong++
  }
  return { nodes, searches, churns, wrong }
}

/**
 * The table of `self` with k random contacts per bucket. `ids` is sorted, so each bucket's candidates are contiguous.
 */
function fullTable(ids: readonly Id[], self: Id, size: number, random: SimRandom): Table {
  const table = new Table(self, size, TABLE_STEPS, () => {})
  let [from, to] = [0, ids.length]
  while (to - from > 1) {
    const bits = sharedBits(ids[from] as Id, ids[to - 1] as Id)
    // The first id that shares a longer prefix with the last one.
    const middle = firstWhere(from, to, (i) => sharedBits(ids[i] as Id, ids[to - 1] as Id) > bits)
    const isUpper = (ids[middle] as Id) <= self
    const [low, high] = isUpper ? [from, middle] : [middle, to]
    const left = Math.min(size, high - low)
    for (const chosen = new Set<number>(); chosen.size < left;) {
      const i = low + random.int(high - low)
      if (!chosen.has(i)) table.named({ id: ids[i] as Id, address: '' })
      chosen.add(i)
    }
    ;[from, to] = isUpper ? [middle, to] : [from, middle]
  }
  return table
}

function firstWhere(from: number, to: number, holds: (i: number) => boolean): number {
  let [low, high] = [from, to]
  while (low < high) {
    const middle = (low + high) >>> 1
    if (holds(middle)) high = middle
    else low = middle + 1
  }
  return low
}
