/**
 * Returns a restarted node to its ring, or warns that it may be apart from it (docs/run/ring-identity.md). A node with a
 * folder knows its former peers. The first node of a ring may know nothing, so the other nodes look for it.
 */
import { setTimeout as pause } from 'node:timers/promises'
import type { NodeEvent } from '../../../shared/model/events'
import type { NodeRef } from '../../../shared/model/types'
import type { ChordNode } from '../../chord/node'
import type { RestartOptions } from '../../chord/restart/ports'
import type { Caller } from '../../rpc/link/link-proof'
import type { RingIdentity } from '../../rpc/link/ring-identity'
import type { DiskStore } from '../../store/disk-store'
import { mayDial, membershipOf } from './contacts'
import { isSkipped, MissingPeers, neighboursOf } from './missing-peers'
import type { RestartMessages } from './restart-messages'

/** How long a node that may be the first of a running ring waits for that ring's call. */
const WAIT_MS = 1000
/** How often to check that another ring that called is still running. */
const RECHECK_MS = 2000
/** Callers that are checked at once. */
const MAX_CHECKS = 16

export interface RejoinOptions {
  readonly caller: Caller
  readonly ring: RingIdentity
  readonly store: DiskStore | undefined
  /** The peers that the folder names, if it belongs to this ring. */
  readonly formerPeers: readonly NodeRef[]
  /** The ring's seed and the nodes that `--join` named. */
  readonly seeds: readonly NodeRef[]
  /** Whether the node has no `--join`. */
  readonly isFirst: boolean
  readonly setsReplicas: boolean
  /** Whether the node has a fixed address and no `--join`, like the first node of a ring. */
  readonly mayBeFirst: boolean
  readonly messages: RestartMessages
  log(message: string): void
}

export class Rejoin {
  readonly #options: RejoinOptions
  readonly #missing: MissingPeers
  /** Null until the node serves. */
  #node: ChordNode | null = null
  /** The former peers that have not been seen since the start. */
  #former: readonly NodeRef[]
  /** Whether the folder names no peers, and its node seems to have left a ring. */
  #hasLeftUnknownRing = false
  /** A node of another ring that expects one of its own at this node's address. */
  #otherRing: NodeRef | null = null
  readonly #checks = new Map<string, Promise<void>>()
  /** The last node of this ring that has called. */
  #caller: NodeRef | null = null
  readonly #called = Promise.withResolvers<void>()

  constructor(options: RejoinOptions) {
    this.#options = options
    this.#former = options.formerPeers
    options.ring.onSought = (peer) => this.#onCaller(peer)
    this.#missing = new MissingPeers({ isMissing: (peer) => this.#isMissing(peer), visit: (peer) => this.#visit(peer) })
  }

  /** Why the node may be apart from its ring, and what to do about it. */
  get warning(): string | undefined {
    const { messages } = this.#options
    if (this.#otherRing !== null) return messages.otherRing(this.#otherRing)
    return this.#hasLeftUnknownRing ? messages.noSavedPeers() : undefined
  }

  /** What the protocol core needs to keep the roster of data folders. */
  restartOptions(onWait: () => void): RestartOptions {
    const { caller, ring, store, formerPeers, isFirst, setsReplicas, messages, log } = this.#options
    return {
      hasFolder: store !== undefined,
      isFirst,
      setsReplicas,
      formerPeers,
      bits: caller.space.bits,
      hasToken: Boolean(caller.credentials?.token),
      hasTls: Boolean(caller.credentials?.tls),
      ringId: () => ring.id,
      mayDial,
      onGone: (node) => log(messages.gone(node)),
      onWait
    }
  }

  /** The node of this ring that has called, if one has. */
  get callers(): NodeRef[] {
    return this.#caller === null ? [] : [this.#caller]
  }

  /** Waits briefly for a call from the node's ring. */
  async awaitRing(): Promise<void> {
    if (!this.#options.mayBeFirst) return
    const waited = pause(WAIT_MS, null, { ref: false }).then(() => Promise.all(this.#checks.values()))
    await Promise.race([this.#called.promise, waited])
  }

  /** Call this once the node is on its ring. A new folder gets records from then on, and must be able to name their ring. */
  entered(): void {
    const { store, ring } = this.#options
    if (store?.ringId === '') store.ringId = ring.id
  }

  /** Call this once the node serves. `keys` is the number of keys in its folder. */
  start(node: ChordNode, hasJoined: boolean, keys: number): void {
    const { store, messages, log } = this.#options
    this.#node = node
    if (!hasJoined && store?.peers === null) {
      // A node that left has handed over its keys. One that still has keys was alone, or crashed and will be probed.
      this.#hasLeftUnknownRing = keys === 0
      log(messages.noSavedPeers())
    }
    this.#update()
  }

  onEvent(event: NodeEvent): void {
    if (event.type === 'successors-changed' || event.type === 'predecessor-changed') this.#update()
    // A ring looks only for its seeds and former peers, but it also probes any node that has crashed.
    else if (event.type === 'other-ring' && !event.isDialled) this.#onCaller({ id: event.peer, address: event.address })
  }

  /** Saves the node's neighbours, and looks for the peers that are missing among them. */
  #update(): void {
    const node = this.#node
    if (node === null) return
    const neighbours = neighboursOf(node)
    this.#former = this.#former.filter(({ id }) => isSkipped(node, id))
    if (neighbours.length > 0) this.#hasLeftUnknownRing = false
    if (!this.#hasLeftUnknownRing) this.#options.store?.savePeers(neighbours.length > 0 ? neighbours : this.#former)
    this.#missing.seek(this.#sought)
  }

  get #sought(): NodeRef[] {
    return [...this.#options.seeds, ...this.#former]
  }

  #isMissing(peer: NodeRef): boolean {
    const node = this.#node
    if (node?.state !== 'running' || !this.#sought.some(({ address }) => address === peer.address)) return false
    // A node may have returned with another id.
    const isTaken = [node.self, ...neighboursOf(node)].some(({ address }) => address === peer.address)
    return !isTaken && isSkipped(node, peer.id)
  }

  /** Tells a missing peer about this ring. One that already serves needs a merge from this side. */
  async #visit(peer: NodeRef): Promise<void> {
    const { caller, ring } = this.#options
    const membership = await membershipOf(caller, ring.id, peer, true)
    // Without an identity, an unrelated ring at that address would look the same.
    if (membership === 'member' && ring.id !== '') this.#node?.mergeWith(peer)
  }

  #onCaller(peer: NodeRef): void {
    if (!this.#options.mayBeFirst || this.#checks.has(peer.address) || this.#checks.size >= MAX_CHECKS) return
    this.#checks.set(
      peer.address,
      this.#check(peer).finally(() => this.#checks.delete(peer.address))
    )
  }

  /** A hello can claim any address, so this asks the node at that address which ring it is on. */
  async #check(peer: NodeRef): Promise<void> {
    const { caller, ring, messages, log } = this.#options
    const membership = await membershipOf(caller, ring.id, peer)
    if (membership === 'member') {
      this.#caller = peer
      this.#called.resolve()
      this.#node?.mergeWith(peer)
    } else if (membership === 'other-ring' && this.#otherRing === null) {
      this.#otherRing = peer
      log(messages.otherRing(peer))
      void this.#watchOtherRing(peer)
    }
  }

  /** Ends the warning when the peer stops or enters this ring. Another node of its ring may then raise it again. */
  async #watchOtherRing(peer: NodeRef): Promise<void> {
    const { caller, ring } = this.#options
    do await pause(RECHECK_MS, null, { ref: false })
    while (this.#node?.state !== 'stopped' && (await membershipOf(caller, ring.id, peer)) === 'other-ring')
    this.#otherRing = null
  }
}
