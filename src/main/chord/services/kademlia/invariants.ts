/**
 * What an observer of all nodes holds Kademlia to. B1: each contact is in the bucket of the bits that it shares, and no bucket
 * has too many. B2: no contact goes that answers. B3: a search finds the nearest nodes, where all buckets are full.
 */
import type { Id } from '../../../../shared/ids'
import type { KademliaView } from '../../../../shared/services/kademlia'
import type { EventFields } from '../../../../shared/services/words'
import type { BrokenPredicate, GroundTruth, InvariantChecker } from '../service'
import { BUCKET_SIZE } from './buckets'
import { nearestTo, sharedBits } from './xor'

/** A search, with the nodes that there were when it began. */
interface Search {
  readonly node: Id
  readonly id: Id
  readonly nearest: readonly string[]
  readonly among: readonly Id[]
}

type Views = ReadonlyMap<Id, KademliaView>

export class KademliaInvariants implements InvariantChecker<KademliaView> {
  /** As somebody looked last. */
  #views: Views = new Map()
  #live: readonly Id[] = []
  /** Searches that began when all buckets were full. */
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
    // Who came or went meanwhile may have been found or not.
    const judged = this.#ended.filter(({ among }) => among === this.#live)
    this.#ended = []
    for (const { node, id, nearest } of judged) if (nearest.join() !== nearestOf(live, id).join()) this.#wrong.add(node)
    const misplaced = [...views].filter(([node, { buckets }]) => buckets.some((bucket) => !isRight(node, bucket)))
    return [
      ...(misplaced.length > 0 ? [{ predicate: 'B1', nodes: misplaced.map(([node]) => node) }] : []),
      ...(this.#wrong.size > 0 ? [{ predicate: 'B3', nodes: [...this.#wrong] }] : [])
    ]
  }

  /** Whether each bucket of each node holds as many nodes as it can, or all that there are. */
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

/** The nodes nearest to an id, by sorting all of them. */
export function nearestOf(ids: readonly Id[], id: Id): Id[] {
  return [...ids].sort(nearestTo(id)).slice(0, BUCKET_SIZE)
}

function isRight(node: Id, { bits, nodes }: KademliaView['buckets'][number]): boolean {
  return nodes.length <= BUCKET_SIZE && nodes.every((one) => sharedBits(node, one) === bits)
}
