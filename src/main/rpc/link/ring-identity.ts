/**
 * The identity of a ring: a random string that both ends of a link compare. A node's id is not enough, because it is the
 * hash of an address that a node of another ring may take over.
 */
import type { NodeRef } from '../../../shared/model/types'
import { ChordError } from '../../chord/errors'

export interface RingIdentityOptions {
  /** Empty if the ring has none, like that of a Torus node or of a folder that stores none. */
  readonly id: string
  /** For a node without an identity: the one that it gives to joining nodes, and then adopts from their first link. */
  readonly offer?: string | undefined
  /** Called when a node without an identity has adopted that of a peer. */
  readonly onAdopted?: ((id: string) => void) | undefined
}

/** One node's view of the identity. It changes at most once, from none to that of a peer. */
export class RingIdentity {
  /**
   * The node that started the ring, if this node knows it and is another one. Its command names no peer, so joining
   * nodes learn of it and look for it when it is missing.
   */
  seed: NodeRef | null = null
  /** Called when a peer says that this node is missing from the peer's ring. The claim is not verified. */
  onSought: (by: NodeRef) => void = () => undefined
  #id: string
  readonly #offer: string
  readonly #onAdopted: RingIdentityOptions['onAdopted']

  constructor({ id, offer = '', onAdopted }: RingIdentityOptions = { id: '' }) {
    this.#id = id
    this.#offer = offer
    this.#onAdopted = onAdopted
  }

  get id(): string {
    return this.#id
  }

  /** The identity that a node adopts if it joins through this one. */
  get forJoiners(): string {
    return this.#id === '' ? this.#offer : this.#id
  }

  /** Whether a peer with this identity is on another ring. That cannot be known unless both ends have one. */
  differsFrom(theirs: string): boolean {
    return this.#id !== '' && theirs !== '' && theirs !== this.#id
  }

  /** Adopts a peer's identity if this node has none. */
  learn(theirs: string): void {
    if (this.#id !== '' || theirs === '') return
    this.#id = theirs
    this.#onAdopted?.(theirs)
  }
}

/** The peer of a link is on another ring. */
export class RingMismatch extends ChordError {
  constructor(self: NodeRef, peer: NodeRef, isDialled: boolean) {
    // The listener answers `refused`, which the dialler takes as proof that its peer is gone (link-ends.ts).
    super(
      isDialled ? 'off-ring' : 'refused',
      `nodes of two rings: ${peer.address} is not on the ring of ${self.address}`,
      { reasonCode: 'other-ring' }
    )
    this.name = 'RingMismatch'
  }
}

/** A link that failed because its ends are on different rings. */
export type OtherRing =
  /** This node dialled `peer`, whose id and address now belong to a node of another ring. */
  | { readonly isDialled: true; readonly peer: NodeRef }
  /** `peer` dialled this node from the ring with the identity `ring`. */
  | { readonly isDialled: false; readonly peer: NodeRef; readonly ring: string }
