/**
 * Kademlia's routing table (Maymounkov and Mazières, §2.2). There is one k-bucket for each length of prefix shared with
 * this node, so it knows a few nodes at every distance and most of the close ones. Long-lived nodes tend to stay up, so
 * a full bucket retains the contacts that still answer.
 */
import type { Id, IdSpace } from '../../../../shared/ids'
import type { NodeRef } from '../../../../shared/model'
import type { Random } from '../../ports'
import { idSharing, nearestTo, sharedBits } from './xor'

/** k, the capacity of a bucket and the number of nodes that a lookup finds. */
export const BUCKET_SIZE = 4

export interface Bucket {
  /** Least recently seen first. */
  readonly contacts: readonly NodeRef[]
  /** The replacement for the next contact to be evicted; null for none. */
  readonly newcomer: NodeRef | null
}

const EMPTY: Bucket = { contacts: [], newcomer: null }

/** A node sent a request or a reply. If the bucket is full, it waits until a contact fails to answer. */
export function withContact({ contacts, newcomer }: Bucket, node: NodeRef, size: number): Bucket {
  const others = contacts.filter(({ id }) => id !== node.id)
  const hasSpace = others.length < size
  return hasSpace ? { contacts: [...others, node], newcomer } : { contacts, newcomer: node }
}

/** Adds a node known only second-hand. It goes first, so that it is probed before the contacts seen directly. */
export function named(bucket: Bucket, node: NodeRef, size: number): Bucket {
  const { contacts } = bucket
  if (contacts.length >= size || contacts.some(({ id }) => id === node.id)) return bucket
  return { ...bucket, contacts: [node, ...contacts] }
}

/** Evicts a node that did not answer. */
export function missed({ contacts, newcomer }: Bucket, node: Id): Bucket {
  const left = contacts.filter(({ id }) => id !== node)
  const waiting = newcomer?.id === node ? null : newcomer
  if (left.length === contacts.length || waiting === null) return { contacts: left, newcomer: waiting }
  return { contacts: [...left, waiting], newcomer: null }
}

/** The steps that mutation tests replace. */
export const TABLE_STEPS = { withContact, named, missed, nearestTo }
export type TableSteps = typeof TABLE_STEPS

export class Table {
  readonly #self: Id
  readonly #steps: TableSteps
  readonly #size: number
  /** Called with the contacts added to and removed from a bucket. */
  readonly #onChange: (added: readonly Id[], removed: readonly Id[]) => void
  readonly #buckets: Bucket[] = []

  constructor(
    self: Id,
    size: number,
    steps: TableSteps,
    onChange: (added: readonly Id[], removed: readonly Id[]) => void
  ) {
    this.#self = self
    this.#size = size
    this.#steps = steps
    this.#onChange = onChange
  }

  onContact(node: NodeRef): void {
    this.#change(node.id, (bucket) => this.#steps.withContact(bucket, node, this.#size))
  }

  named(node: NodeRef): void {
    this.#change(node.id, (bucket) => this.#steps.named(bucket, node, this.#size))
  }

  missed(node: Id): void {
    this.#change(node, (bucket) => this.#steps.missed(bucket, node))
  }

  /** The k contacts closest to an id. */
  nearest(id: Id): NodeRef[] {
    const bits = sharedBits(this.#self, id)
    const order = this.#steps.nearestTo(id)
    const nearest: NodeRef[] = []
    const add = (from: number, to: number): void => {
      const contacts = this.#buckets.slice(from, to).flatMap((bucket) => bucket.contacts)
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
      const to = this.#buckets[bits]?.contacts[0] ?? this.nearest(id)[0]
      return to === undefined ? [] : [{ to, id }]
    }).flat()
  }

  #change(node: Id, step: (bucket: Bucket) => Bucket): void {
    if (node === this.#self) return
    const bits = sharedBits(this.#self, node)
    const before = this.#buckets[bits] ?? EMPTY
    const after = step(before)
    while (this.#buckets.length < bits) this.#buckets.push(EMPTY)
    this.#buckets[bits] = after
    const added = without(after, before)
    const removed = without(before, after)
    if (added.length + removed.length > 0) this.#onChange(added, removed)
  }
}

/** The contacts of one bucket that are not in the other. */
function without({ contacts }: Bucket, other: Bucket): Id[] {
  return contacts.filter(({ id }) => !other.contacts.some((one) => one.id === id)).map(({ id }) => id)
}
