/**
 * Whom a node knows, in buckets: one for each number of first bits that a contact shares with the node, so that it knows a few
 * nodes of each distance and most of those that are near (Maymounkov and Mazières, §2.2). Whoever has been there for long
 * will be there for longer: a full bucket keeps those who answer.
 */
import type { Id, IdSpace } from '../../../../shared/ids'
import type { NodeRef } from '../../../../shared/model'
import type { Random } from '../../ports'
import { idSharing, nearestTo, sharedBits } from './xor'

/** Nodes of a bucket at most, and nodes that a search finds: k. */
export const BUCKET_SIZE = 4

export interface Bucket {
  /** Whoever was heard of longest ago comes first. */
  readonly contacts: readonly NodeRef[]
  /** Comes in when a contact goes; null for nobody. */
  readonly newcomer: NodeRef | null
}

const EMPTY: Bucket = { contacts: [], newcomer: null }

/** A node asked or answered. It waits outside of a full bucket: the oldest contact is to be asked first. */
export function withContact({ contacts, newcomer }: Bucket, node: NodeRef, size: number): Bucket {
  const others = contacts.filter(({ id }) => id !== node.id)
  const hasRoom = others.length < size
  return hasRoom ? { contacts: [...others, node], newcomer } : { contacts, newcomer: node }
}

/** Somebody named a node: it is asked before those who were heard. */
export function named(bucket: Bucket, node: NodeRef, size: number): Bucket {
  const { contacts } = bucket
  if (contacts.length >= size || contacts.some(({ id }) => id === node.id)) return bucket
  return { ...bucket, contacts: [node, ...contacts] }
}

/** A node did not answer. */
export function missed({ contacts, newcomer }: Bucket, node: Id): Bucket {
  const left = contacts.filter(({ id }) => id !== node)
  const waiting = newcomer?.id === node ? null : newcomer
  if (left.length === contacts.length || waiting === null) return { contacts: left, newcomer: waiting }
  return { contacts: [...left, waiting], newcomer: null }
}

/** The steps that can be wrong: mutants have others. */
export const TABLE_STEPS = { withContact, named, missed, nearestTo }
export type TableSteps = typeof TABLE_STEPS

export class Table {
  readonly #self: Id
  readonly #steps: TableSteps
  readonly #size: number
  /** Hears who came into a bucket and who went. */
  readonly #onChange: (came: readonly Id[], went: readonly Id[]) => void
  readonly #buckets: Bucket[] = []

  constructor(self: Id, size: number, steps: TableSteps, onChange: (came: readonly Id[], went: readonly Id[]) => void) {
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

  /** The nearest contacts of an id, as many as a bucket holds. */
  nearest(id: Id): NodeRef[] {
    const bits = sharedBits(this.#self, id)
    const order = this.#steps.nearestTo(id)
    const nearest: NodeRef[] = []
    const add = (from: number, to: number): void => {
      const contacts = this.#buckets.slice(from, to).flatMap((bucket) => bucket.contacts)
      nearest.push(...contacts.sort((a, b) => order(a.id, b.id)))
    }
    add(bits, bits + 1)
    // Whoever shares more bits with this node than the id does is as near to the id as this node is.
    if (nearest.length < this.#size) add(bits + 1, this.#buckets.length)
    for (let i = bits - 1; i >= 0 && nearest.length < this.#size; i--) add(i, i + 1)
    return nearest.slice(0, this.#size)
  }

  /** The contacts of each bucket that has some, with the number of bits that they share with this node. */
  buckets(): { bits: number; nodes: Id[] }[] {
    const rows = this.#buckets.map(({ contacts }, bits) => ({ bits, nodes: contacts.map(({ id }) => id) }))
    return rows.filter(({ nodes }) => nodes.length > 0)
  }

  /** A question for each bucket, down to the first one behind all contacts: whether its oldest contact lives, and whom that one knows there. */
  questions(random: Random, space: IdSpace): { to: NodeRef; id: Id }[] {
    const most = 4 * this.#self.length
    // The first digit may have bits that no id sets: whoever is asked for such an id refuses.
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
    const came = without(after, before)
    const went = without(before, after)
    if (came.length + went.length > 0) this.#onChange(came, went)
  }
}

/** The contacts of one bucket that the other one does not have. */
function without({ contacts }: Bucket, other: Bucket): Id[] {
  return contacts.filter(({ id }) => !other.contacts.some((one) => one.id === id)).map(({ id }) => id)
}
