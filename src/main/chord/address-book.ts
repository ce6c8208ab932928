import type { Id } from '../../shared/ring/ids'
import type { NodeRef } from '../../shared/model/types'

/** Capacity, with LRU eviction. An evicted address is relearned from the next reply that mentions it. */
export const ADDRESS_BOOK_SIZE = 4096

/**
 * Maps peer ids to addresses. Either a reported or a stored address may belong to an earlier incarnation, so an
 * alternate address is kept in case the primary fails.
 */
export class AddressBook {
  readonly #self: NodeRef
  /** Whether a node is acceptable as a peer. */
  readonly isGenuine: (ref: NodeRef) => boolean
  readonly #addresses = new Map<Id, string>()
  /** Alternate addresses. */
  readonly #alternates = new Map<Id, string>()
  #isPinned: (id: Id) => boolean = () => false

  constructor(self: NodeRef, isGenuine: (ref: NodeRef) => boolean) {
    this.#self = self
    this.isGenuine = isGenuine
    this.#addresses.set(self.id, self.address)
  }

  /** Protects the matching addresses from eviction. */
  keep(isPinned: (id: Id) => boolean): void {
    this.#isPinned = isPinned
  }

  has(id: Id): boolean {
    return this.#addresses.has(id)
  }

  ref(id: Id): NodeRef {
    return { id, address: this.#addresses.get(id) ?? '' }
  }

  /** Every known node except this one. */
  others(): NodeRef[] {
    return [...this.#addresses].filter(([id]) => id !== this.#self.id).map(([id, address]) => ({ id, address }))
  }

  /** Records a second-hand address. It becomes the alternate if the peer has a primary and is not down. */
  learn(ref: NodeRef, isDown: (id: Id) => boolean): void {
    const known = this.#addresses.get(ref.id)
    if (known === ref.address || ref.address === '' || !this.isGenuine(ref)) return
    if (known === undefined || isDown(ref.id)) this.#note(ref)
    else if (ref.id !== this.#self.id) this.#alternates.set(ref.id, ref.address)
  }

  /** Records an address from a node in contact with the peer. The previous address becomes the alternate. */
  learnFromRing(ref: NodeRef): void {
    const known = this.#addresses.get(ref.id)
    if (known === ref.address || ref.address === '' || ref.id === this.#self.id || !this.isGenuine(ref)) return
    this.#note(ref)
    if (known !== undefined) this.#alternates.set(ref.id, known)
  }

  /** Records an address that the peer itself confirmed. */
  met(ref: NodeRef): void {
    this.#note(ref)
    this.#alternates.delete(ref.id)
  }

  /** Marks the address as recently used. */
  used({ id, address }: NodeRef): void {
    if (this.#addresses.size >= ADDRESS_BOOK_SIZE && this.#addresses.delete(id)) this.#addresses.set(id, address)
  }

  /** Promotes the peer's alternate address to primary; false if it has none. */
  promoteAlternate(id: Id): boolean {
    const alternate = this.#alternates.get(id)
    if (alternate === undefined) return false
    this.#alternates.delete(id)
    this.#addresses.set(id, alternate)
    return true
  }

  dropAlternate(id: Id): void {
    this.#alternates.delete(id)
  }

  #note({ id, address }: NodeRef): void {
    if (address === '' || id === this.#self.id) return
    this.#addresses.set(id, address)
    if (this.#addresses.size > ADDRESS_BOOK_SIZE) this.#forgetOldest()
  }

  #forgetOldest(): void {
    for (const id of this.#addresses.keys()) {
      if (id === this.#self.id || this.#isPinned(id)) continue
      this.#addresses.delete(id)
      this.#alternates.delete(id)
      return
    }
  }
}
