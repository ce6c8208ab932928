/**
 * Kademlia's invariants. B1: each contact is in the bucket for its shared prefix, and no bucket is over capacity. B2:
 * only a stale contact is evicted. B3: if all buckets are full, a lookup finds the closest nodes.
 */
import type { Id } from '../../../../shared/ring/ids'
import type { KademliaView } from '../../../../shared/model/services/kademlia'
import type { EventFields } from '../../../../shared/model/services/words'
import type { BrokenPredicate, GroundTruth, InvariantChecker } from '../service'
import { BUCKET_SIZE } from './buckets'
import { nearestTo, sharedBits } from './xor'

/** A finished lookup, with the nodes that were alive when it began. */
interface Search {
  readonly node: Id
  readonly id: Id
  readonly nearest: readonly string[]
  readonly among: readonly Id[]
}

type Views = ReadonlyMap<Id, KademliaView>

export class KademliaInvariants implements InvariantChecker<KademliaView> {
  /** The state at the last check. */
  #views: Views = new Map()
  #live: readonly Id[] = []
  /** Lookups that began while all buckets were full. */
  readonly #begun = new Map<string, readonly Id[]>()
  #ended: Search[] = []
  readonly #wrong = new Set<Id>()

  onEvent(node: Id, what: string, facts: EventFields): readonly BrokenPredicate[] {
    const list = (name: string): readonly string[] => {
      const fact = facts[name]
      return typeof fact === 'object' ? fact : []
    }
    const id = String(facts['id'])
    const search = `${node} ${id}`
    if (what === 'search' && this.isSettled) this.#begun.set(search, this.#live)
    if (what === 'found') {
      const among = this.#begun.get(search)
      this.#begun.delete(search)
      if (among !== undefined && list('missed').length === 0) {
        this.#ended.push({ node, id, nearest: list('nearest'), among })
      }
    }
    if (what !== 'contacts' || list('out').length === 0) return []
    this.#begun.clear()
    return list('out').every((one) => list('down').includes(one)) ? [] : [{ predicate: 'B2', nodes: [node] }]
  }

  check(views: Views, truth: GroundTruth): readonly BrokenPredicate[] {
    const live = [...truth.live()].sort()
    this.#views = views
    if (live.join() !== this.#live.join()) this.#live = live
    // Skip lookups during which a node joined or left, since either result is valid.
    const judged = this.#ended.filter(({ among }) => among === this.#live)
    this.#ended = []
    for (const { node, id, nearest } of judged) if (nearest.join() !== nearestOf(live, id).join()) this.#wrong.add(node)
    const misplaced = [...views].filter(([node, { buckets }]) => buckets.some((bucket) => !isRight(node, bucket)))
    return [
      ...(misplaced.length > 0 ? [{ predicate: 'B1', nodes: misplaced.map(([node]) => node) }] : []),
      ...(this.#wrong.size > 0 ? [{ predicate: 'B3', nodes: [...this.#wrong] }] : [])
    ]
  }

  /** Whether every bucket of every node is full, or holds all the nodes that belong in it. */
  get isSettled(): boolean {
    return this.#live.every((node) => {
      const buckets = this.#views.get(node)?.buckets
      if (buckets === undefined) return false
      const there = new Map<number, number>()
      for (const one of this.#live) {
        const bits = sharedBits(node, one)
        if (one !== node) there.set(bits, (there.get(bits) ?? 0) + 1)
      }
      const held = new Map(buckets.map(({ bits, nodes }) => [bits, nodes.filter((one) => this.#views.has(one)).length]))
      return [...there].every(([bits, count]) => (held.get(bits) ?? 0) >= Math.min(count, BUCKET_SIZE))
    })
  }
}

/** The nodes closest to an id, by brute force. */
export function nearestOf(ids: readonly Id[], id: Id): Id[] {
  return [...ids].sort(nearestTo(id)).slice(0, BUCKET_SIZE)
}

function isRight(node: Id, { bits, nodes }: KademliaView['buckets'][number]): boolean {
  return nodes.length <= BUCKET_SIZE && nodes.every((one) => sharedBits(node, one) === bits)
}
