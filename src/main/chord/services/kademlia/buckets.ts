/**
 * Kademlia's routing table (Maymounkov and Mazières, §2.2). There is one k-bucket for each length of prefix shared with
 * this node, so it knows a few nodes at every distance and most of the close ones. Long-lived nodes tend to stay up, so
 * a full bucket retains the contacts that still answer. A silent contact is dropped only for a replacement (§4.1), so
 * a node that is cut off for a while keeps its table.
 */
import type { Id, IdSpace } from '../../../../shared/ring/ids'
import type { NodeRef } from '../../../../shared/model/types'
import type { Random } from '../../ports'
import { idSharing, nearestTo, sharedBits } from './xor'

/** k, the capacity of a bucket and the number of nodes that a lookup finds. */
export const BUCKET_SIZE = 4

/** A contact is a suspect after one missed request, and stale after this many in a row. */
const STALE_MISSES = 5

export interface Bucket {
  /** Least recently seen or tried first. */
  readonly contacts: readonly NodeRef[]
  /** How many requests in a row each suspect has missed. */
  readonly misses: Readonly<Record<Id, number>>
  /** The replacement for the next stale contact; null for none. */
  readonly newcomer: NodeRef | null
}

const EMPTY: Bucket = { contacts: [], misses: {}, newcomer: null }

const isStale = ({ misses }: Bucket, node: Id): boolean => (misses[node] ?? 0) >= STALE_MISSES

function forgiven({ misses }: Bucket, node: Id): Bucket['misses'] {
  return node in misses ? Object.fromEntries(Object.entries(misses).filter(([id]) => id !== node)) : misses
}

/** A node sent a request or a reply. If the bucket is full, it waits until a contact is stale. */
export function withContact(bucket: Bucket, node: NodeRef, size: number): Bucket {
  const others = bucket.contacts.filter(({ id }) => id !== node.id)
  if (others.length >= size) return { ...bucket, newcomer: node }
  return { ...bucket, contacts: [...others, node], misses: forgiven(bucket, node.id) }
}

/** Adds a node known only second-hand. It goes first, so that it is probed before the contacts seen directly. */
export function named(bucket: Bucket, node: NodeRef, size: number): Bucket {
  const { contacts } = bucket
  if (contacts.length >= size || contacts.some(({ id }) => id === node.id)) return bucket
  return { ...bucket, contacts: [node, ...contacts] }
}

/** Counts a missed request. The contact moves to the end, so that stale contacts are probed in turn. */
export function missed(bucket: Bucket, node: Id): Bucket {
  const { contacts, misses, newcomer } = bucket
  const contact = contacts.find(({ id }) => id === node)
  if (contact === undefined) return newcomer?.id === node ? { ...bucket, newcomer: null } : bucket
  return {
    contacts: [...contacts.filter((one) => one !== contact), contact],
    misses: isStale(bucket, node) ? misses : { ...misses, [node]: (misses[node] ?? 0) + 1 },
    newcomer
  }
}

/** Replaces a stale contact, if there is a replacement. */
function replaced(bucket: Bucket): Bucket {
  const { contacts, newcomer } = bucket
  const stale = newcomer === null ? undefined : contacts.find(({ id }) => isStale(bucket, id))
  if (newcomer === null || stale === undefined) return bucket
  const left = contacts.filter((one) => one !== stale)
  return { contacts: [...left, newcomer], misses: forgiven(bucket, stale.id), newcomer: null }
}

/** Reports a bucket's added and removed contacts, and those that were stale. A change in misses has neither. */
type OnChange = (added: readonly Id[], removed: readonly Id[], stale: readonly Id[]) => void

/** The steps that mutation tests replace. */
export const TABLE_STEPS = { withContact, named, missed, nearestTo }
export type TableSteps = typeof TABLE_STEPS

export class Table {
  readonly #self: Id
  readonly #steps: TableSteps
  readonly #size: number
  readonly #onChange: OnChange
  readonly #buckets: Bucket[] = []

  constructor(self: Id, size: number, steps: TableSteps, onChange: OnChange) {
    this.#self = self
    this.#size = size
    this.#steps = steps
    this.#onChange = onChange
  }

  onContact(node: NodeRef): void {
    this.#change(node.id, (bucket) => this.#steps.withContact(bucket, node, this.#size))
    this.#change(node.id, replaced)
  }

  named(node: NodeRef): void {
    this.#change(node.id, (bucket) => this.#steps.named(bucket, node, this.#size))
  }

  missed(node: Id): void {
    this.#change(node, (bucket) => this.#steps.missed(bucket, node))
    this.#change(node, replaced)
  }

  /** Whether this node would replace a stale contact if it answered. */
  isReplacement(node: Id): boolean {
    const bucket = this.#buckets[sharedBits(this.#self, node)] ?? EMPTY
    return bucket.contacts.some(({ id }) => isStale(bucket, id)) && !bucket.contacts.some(({ id }) => id === node)
  }

  /**
   * The k closest contacts that answer, and up to k suspects that are no farther. A suspect may be reachable again, so
   * a lookup must try it, but it must not displace a contact that answers.
   */
  candidates(id: Id): { nodes: NodeRef[]; suspects: NodeRef[] } {
    const nodes = this.nearest(id)
    const order = this.#steps.nearestTo(id)
    const last = nodes[this.#size - 1]
    const suspects = this.#buckets
      .flatMap(({ contacts, misses }) => contacts.filter((one) => one.id in misses))
      .filter((one) => last === undefined || order(one.id, last.id) < 0)
    return { nodes, suspects: suspects.sort((a, b) => order(a.id, b.id)).slice(0, this.#size) }
  }

  /** Whether a suspect has neither answered again nor become stale. */
  get hasUndecided(): boolean {
    return this.#buckets.some(({ misses }) => Object.values(misses).some((count) => count < STALE_MISSES))
  }

  contacts(): NodeRef[] {
    return this.#buckets.flatMap(({ contacts }) => contacts)
  }

  stale(): Id[] {
    return this.#buckets.flatMap(staleIn)
  }

  /** The suspects to probe in a refresh round: all that are not yet stale, and one stale contact of each bucket. */
  probes(): NodeRef[] {
    return this.#buckets.flatMap((bucket) => {
      const [stale] = staleIn(bucket)
      return bucket.contacts.filter(({ id }) => id === stale || (id in bucket.misses && !isStale(bucket, id)))
    })
  }

  /** The k contacts closest to an id, without suspects. */
  nearest(id: Id): NodeRef[] {
    const bits = sharedBits(this.#self, id)
    const order = this.#steps.nearestTo(id)
    const nearest: NodeRef[] = []
    const add = (from: number, to: number): void => {
      const contacts = this.#buckets.slice(from, to).flatMap(responsiveIn)
      nearest.push(...contacts.sort((a, b) => order(a.id, b.id)))
    }
    add(bits, bits + 1)
    // Contacts that share a longer prefix with this node than the id does are as close to the id as this node is.
    if (nearest.length < this.#size) add(bits + 1, this.#buckets.length)
    for (let i = bits - 1; i >= 0 && nearest.length < this.#size; i--) add(i, i + 1)
    return nearest.slice(0, this.#size)
  }

  /** The non-empty buckets, each with the length of the prefix that its contacts share with this node. */
  buckets(): { bits: number; nodes: Id[] }[] {
    const rows = this.#buckets.map(({ contacts }, bits) => ({ bits, nodes: contacts.map(({ id }) => id) }))
    return rows.filter(({ nodes }) => nodes.length > 0)
  }

  /**
   * One refresh request per bucket, up to one past the last bucket used. It probes the oldest contact, and asks it for
   * nodes in that bucket.
   */
  questions(random: Random, space: IdSpace): { to: NodeRef; id: Id }[] {
    const most = 4 * this.#self.length
    // The first hex digit may have bits outside the id space, and a peer refuses an id that sets them.
    const first = most - space.bits
    const count = Math.min(this.#buckets.length + 1, most) - first
    return Array.from({ length: Math.max(0, count) }, (_, i) => {
      const bits = first + i
      const id = idSharing(this.#self, bits, random)
      const to = responsiveIn(this.#buckets[bits] ?? EMPTY)[0] ?? this.nearest(id)[0]
      return to === undefined ? [] : [{ to, id }]
    }).flat()
  }

  #change(node: Id, step: (bucket: Bucket) => Bucket): void {
    if (node === this.#self) return
    const bits = sharedBits(this.#self, node)
    const before = this.#buckets[bits] ?? EMPTY
    const after = step(before)
    if (after === before) return
    while (this.#buckets.length < bits) this.#buckets.push(EMPTY)
    this.#buckets[bits] = after
    const added = without(after, before)
    const removed = without(before, after)
    if (added.length + removed.length > 0 || after.misses !== before.misses)
      this.#onChange(added, removed, staleIn(before))
  }
}

const responsiveIn = ({ contacts, misses }: Bucket): NodeRef[] => contacts.filter(({ id }) => !(id in misses))

const staleIn = (bucket: Bucket): Id[] => bucket.contacts.map(({ id }) => id).filter((id) => isStale(bucket, id))

/** The contacts of one bucket that are not in the other. */
function without({ contacts }: Bucket, other: Bucket): Id[] {
  return contacts.filter(({ id }) => !other.contacts.some((one) => one.id === id)).map(({ id }) => id)
}
