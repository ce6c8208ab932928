/**
 * A node's life on the ring: joining, keeping its place, and coming back when all its successors are gone (ring-merge.ts).
 * Its states are those of membership-steps.ts. `stopped` is final, so every await is followed by a look at it.
 */
import type { Id } from '../../../shared/ids'
import type { NodeRef, NodeState } from '../../../shared/model'
import type { NodeEvent } from '../../../shared/events'
import { ChordError } from '../errors'
import { find, type Found, type LookupDeps } from '../routing/lookup'
import type { Neighbours, RequestOf } from '../messages'
import type { Peers } from '../peers'
import type { Clock, Transport } from '../ports'
import { type MemberInput, type MembershipState, nextState } from './membership-steps'
import type { Activity } from '../tracing'
import { type Deferred, deferred, withTimeout, pause } from '../timers'
import { RingMerge } from './ring-merge'
import type { Ring } from './ring'

/** A join gives up after this, ms of real time. */
const JOIN_TIMEOUT_MS = 20_000
/** First and last pause between attempts of a join, ms; it doubles in between. */
const FIRST_RETRY_MS = 1
const LAST_RETRY_MS = 100

export interface MembershipDeps {
  readonly self: NodeRef
  readonly lookup: LookupDeps
  readonly ring: Ring
  readonly peers: Peers
  readonly transport: Transport
  readonly clock: Clock
  emit(event: NodeEvent): void
  wake(): void
}

export class Membership {
  readonly #deps: MembershipDeps
  #state: MembershipState = 'starting'
  #whenServing: Deferred<void> | null = null
  readonly #reunion: RingMerge
  #saysGoodbye = false
  /** The join, the leave or the round under way; they follow on each other. */
  #by: Activity | null = null

  constructor(deps: MembershipDeps) {
    this.#deps = deps
    this.#reunion = new RingMerge({ ...deps.lookup, transport: deps.transport })
  }

  get state(): MembershipState {
    return this.#state
  }

  /** Whether the node takes part in the ring with a range: it has one or waits for it. */
  get takesPart(): boolean {
    return this.#state === 'joining' || this.#state === 'running'
  }

  /** Silent peers, which may still come back. */
  get silent(): Id[] {
    return this.#reunion.silent
  }

  bootstrap(): void {
    this.#deps.ring.bootstrap()
    this.enter('placed')
  }

  /** Starts in the middle of a ring's life, at a place that was worked out elsewhere. */
  place(predecessor: NodeRef, successors: readonly NodeRef[]): void {
    this.#deps.ring.place(predecessor, successors)
    this.enter('placed')
  }

  async join(contacts: readonly NodeRef[]): Promise<void> {
    const { clock } = this.#deps
    this.#begin()
    const deadlineMs = clock.now() + JOIN_TIMEOUT_MS
    let last = new ChordError('unavailable', 'no contact given')
    const others = contacts.filter((ref) => ref.id !== this.#deps.self.id)
    for (let retryMs = FIRST_RETRY_MS; clock.now() < deadlineMs; retryMs = Math.min(retryMs * 2, LAST_RETRY_MS)) {
      for (const contact of others) {
        try {
          if (!(await this.#joinThrough(contact))) continue
          this.#reunion.leftOut(others.filter((ref) => ref !== contact))
          return this.#within(() => this.enter('joined'))
        } catch (cause) {
          last = ChordError.from(cause)
          if (last.code === 'invalid' || last.code === 'cancelled') throw last
        }
      }
      await this.pause(retryMs)
    }
    throw new ChordError('timeout', `join unfinished after ${JOIN_TIMEOUT_MS} ms: ${last.message}`)
  }

  /** Finds the member before this node's place and takes the place; false when the ring moved meanwhile. */
  async #joinThrough(contact: NodeRef): Promise<boolean> {
    const { self, lookup, peers, ring, transport } = this.#deps
    const search = (): Promise<Found> => find(lookup, self.id, [], contact, JOIN_TIMEOUT_MS, { near: true })
    const found = await this.unlessStopped(this.#within(search))
    if (found.owner.id === self.id && found.owner.address !== self.address) {
      if ((await this.unlessStopped(transport.probe(found.owner, peers.timeoutMs))) === 'alive') {
        throw new ChordError('invalid', `id already on the ring: ${self.id} at ${found.owner.address}`)
      }
    }
    const member = found.predecessor
    if (member === self.id) return false
    const answer: Neighbours | null = await this.unlessStopped(this.#placeBefore(found))
    if (answer === null) return false
    peers.learn(answer.node)
    return this.#within(() => {
      const hasPlace = ring.joinAfter(answer.node.id, answer)
      // The member has a new neighbour, or still believes in an earlier life of this node: have it look.
      peers.send(answer.node.id, 'nudge', {})
      return hasPlace
    })
  }

  /** What the member before our place says. Who named it, or the owner behind it, knows its address if we do not. */
  async #placeBefore({ owner, predecessor: member, from }: Found): Promise<Neighbours | null> {
    const { peers } = this.#deps
    if (peers.ref(member).address === '') {
      const named = await this.#ask(from)
      if (named !== null) peers.learn(...named.successors)
    }
    const told = peers.ref(member).address === '' ? null : await this.#ask(member)
    if (told !== null) return told
    peers.learn(owner)
    const answer = await this.#ask(owner.id)
    if (answer === null || answer.predecessor.id === owner.id) return answer
    peers.learn(answer.predecessor)
    return this.#ask(answer.predecessor.id)
  }

  #ask(id: Id): Promise<Neighbours | null> {
    return this.#within(() => this.#deps.peers.callUntilDead(id, 'neighbours', {}))
  }

  #begin(): void {
    this.#by = this.#deps.peers.tracing.current ?? this.#by
  }

  #within<T>(work: () => T): T {
    return this.#deps.peers.tracing.within(this.#by, work)
  }

  /** Resolves when this node serves its range; rejects when it stops before. */
  ready(): Promise<void> {
    if (this.#state === 'running') return Promise.resolve()
    if (this.#state === 'stopped') return Promise.reject(this.#stopped())
    if (this.#whenServing === null) {
      this.#whenServing = deferred()
      // Not everybody who asked is still waiting when the node stops.
      this.#whenServing.promise.catch(() => {})
    }
    return this.#whenServing.promise
  }

  /** A round of the ring protocol. Returns whether the list changed. */
  async stabilize(): Promise<boolean> {
    const { ring } = this.#deps
    // Whoever says goodbye is not there any more: it must not offer itself as a predecessor again.
    if (this.#state === 'stopped' || this.#saysGoodbye) return false
    this.#by = this.#deps.peers.tracing.current
    if (this.#reunion.isIsolated && !(await this.#reunion.seek())) return false
    const changed = await this.unlessStopped(this.#within(() => this.#stabilizeRing()))
    if (!ring.isAlone && !this.#reunion.isIsolated) this.#reunion.remember()
    return changed
  }

  async #stabilizeRing(): Promise<boolean> {
    try {
      return await this.#deps.ring.stabilize()
    } catch (cause) {
      if (ChordError.from(cause).code !== 'unavailable' || this.#state === 'stopped') throw cause
      await this.#within(() => this.#reunion.seek())
      return true
    }
  }

  /** What can wait for a quiet round: whether somebody who was given up is back. Returns whether the list changed. */
  visitLost(): Promise<boolean> {
    return this.#state === 'stopped' ? Promise.resolve(false) : this.#reunion.visitLost()
  }

  /** A peer was found dead. */
  gaveUp(id: Id): void {
    this.#reunion.gaveUp(id)
  }

  /** This node serves its range. */
  serves(): void {
    if (this.#state === 'joining') this.enter('serves')
    this.#whenServing?.resolve()
    this.#whenServing = null
  }

  /** Says goodbye to everybody who may point here: the neighbours, and all with whom there is a connection. */
  async farewell(): Promise<void> {
    const { ring, peers, self, clock } = this.#deps
    const successors = ring.state.succ.map((id) => peers.ref(id))
    const request = { node: self, predecessor: peers.ref(ring.state.pred), successors }
    const linked = peers.known().filter(({ id }) => peers.isLinked(id))
    const everybody = new Set([ring.state.pred, ...ring.state.succ, ...linked.map((ref) => ref.id)])
    everybody.delete(self.id)
    this.#begin()
    this.#saysGoodbye = true
    ring.exit()
    const told = [...everybody].filter((id) => peers.ref(id).address !== '' && !peers.isDown(id))
    const tell = (id: Id): Promise<unknown> => peers.call(id, 'leaving', request).catch(() => null)
    // Some of them may be silent, which is no reason to stay.
    const all = this.#within(() => Promise.all(told.map(tell)))
    await this.unlessStopped(withTimeout(clock, all, peers.leastTimeoutMs))
  }

  /** A node leaves: for the ring it is dead from now on. */
  onFarewell({ node, predecessor, successors }: RequestOf<'leaving'>): void {
    const { peers, ring, self, wake } = this.#deps
    const others = [predecessor, ...successors].filter(({ id, address }) => id !== self.id && address !== '')
    peers.learn(...others)
    // The leaver may be the only one of its ring who knows this node.
    if (ring.isAlone) this.#reunion.leftOut(others.filter(({ id }) => id !== node.id))
    peers.onGoodbye(node.id)
    ring.dropLeaver(node.id)
    wake()
  }

  stop(): void {
    this.#state = 'stopped'
    this.#deps.ring.exit()
    this.#whenServing?.reject(this.#stopped())
    this.#whenServing = null
  }

  /** Goes on by the table; throws where the input does not fit. */
  enter(input: MemberInput): void {
    const { self, emit } = this.#deps
    const before = this.#state
    const after = nextState(before, input)
    if (before === 'stopped') throw this.#stopped()
    if (after === null) throw new ChordError('refused', `node is ${before}: ${self.id}`)
    if (after === before) return
    this.#state = after
    emit({ type: 'node-state', node: self.id, address: self.address, before, after: after as NodeState })
  }

  /** What was awaited, unless the node stopped meanwhile: then throws `cancelled`. */
  async unlessStopped<T>(awaited: Promise<T>): Promise<T> {
    const value = await awaited
    if (this.#state === 'stopped') throw this.#stopped()
    return value
  }

  /** Waits; throws `cancelled` when the node stopped meanwhile. */
  pause(ms: number): Promise<void> {
    return this.unlessStopped(pause(this.#deps.clock, ms))
  }

  #stopped(): ChordError {
    return new ChordError('cancelled', `node stopped: ${this.#deps.self.id}`)
  }
}
