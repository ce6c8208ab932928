/** Peers that know no links: somebody's own nodes, and those of Torus. How one is asked is found out once, when it is met. */
import type { NodeRef } from '../../../shared/model'
import type { Transport } from '../../chord/ports'

/** Those of one kind. */
export interface ForeignPeers extends Pick<Transport, 'call'> {
  knows(address: string): boolean
  /** Resolves when the node is known to be of this kind; rejects with ChordError where it is not. */
  meet(to: NodeRef): Promise<void>
  /** Nobody lives there any more. */
  forget(address: string): void
}

export class ForeignPeerKinds {
  readonly #kinds: ForeignPeers[]

  constructor(...kinds: ForeignPeers[]) {
    this.#kinds = kinds
  }

  add(kind: ForeignPeers): void {
    this.#kinds.push(kind)
  }

  /** How the node at an address is asked; undefined for one that was not met. */
  at(address: string): ForeignPeers | undefined {
    return this.#kinds.find((one) => one.knows(address))
  }

  /** Rejects as the first kind does where the node is of none. */
  async meet(to: NodeRef): Promise<void> {
    let why: unknown
    for (const kind of this.#kinds) {
      try {
        return await kind.meet(to)
      } catch (cause) {
        why ??= cause
      }
    }
    throw why
  }

  forget(address: string): void {
    for (const kind of this.#kinds) kind.forget(address)
  }
}
