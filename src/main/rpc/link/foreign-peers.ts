/** Peers without links: custom nodes and Torus nodes. A peer's kind is detected once, on first contact. */
import type { NodeRef } from '../../../shared/model/types'
import type { Transport } from '../../chord/ports'
import { ChordError } from '../../chord/errors'

/** The link failed because the peer does not implement links. */
export class NoLinks extends ChordError {
  constructor(message: string) {
    super('unavailable', message)
    this.name = 'NoLinks'
  }
}

/** The peers of one kind. */
export interface ForeignPeers extends Pick<Transport, 'call'> {
  knows(address: string): boolean
  /** Resolves if the node is of this kind, and rejects with ChordError otherwise. */
  meet(to: NodeRef): Promise<void>
  /** Drops the peer at `address`, which is gone. */
  forget(address: string): void
  /** Called when the links close. */
  close?(): void
}

export class ForeignPeerKinds {
  readonly #kinds: ForeignPeers[] = []

  add(kind: ForeignPeers): void {
    this.#kinds.push(kind)
  }

  /** The kind of the node at `address`; undefined if the node is not known. */
  at(address: string): ForeignPeers | undefined {
    return this.#kinds.find((one) => one.knows(address))
  }

  /** Detects the node's kind. If none matches, rejects with the error of the first kind. */
  async meet(to: NodeRef): Promise<void> {
    let why: unknown
    for (const kind of this.#kinds) {
      try {
        return await kind.meet(to)
      } catch (cause) {
        why ??= cause
      }
    }
    throw why ?? new NoLinks(`peer has no links: ${to.address}`)
  }

  forget(address: string): void {
    for (const kind of this.#kinds) kind.forget(address)
  }

  close(): void {
    for (const kind of this.#kinds) kind.close?.()
  }
}
