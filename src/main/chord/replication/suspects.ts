/**
 * Suspects are peers that are unresponsive but not proven dead. They may know views that no other node does, so each
 * must answer or be proven dead before this node claims a range that seems unserved.
 */
import type { Id } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import { probeLiveness } from '../failure-evidence'
import type { Peers } from '../peers'
import type { Clock } from '../ports'
import type { Prober } from '../prober'
import type { Membership } from '../ring/membership'
import { type LookupDeps, resolve } from '../routing/lookup'
import type { View } from './view'
import { detach } from '../timers'

/** How long to skip a peer that has answered or is dead. */
const SETTLED_MS = 10_000

export interface SuspectsDeps {
  readonly self: { readonly id: Id }
  readonly membership: Membership
  readonly prober: Prober
  readonly peers: Peers
  readonly lookup: LookupDeps
  readonly clock: Clock
  /** Receives the views that a suspect reports. */
  onViews(views: readonly View[]): void
}

export class Suspects {
  readonly #deps: SuspectsDeps
  /** The time until which each peer need not be queried again. */
  readonly #settled = new Map<Id, number>()
  readonly #querying = new Set<Id>()
  /** The suspects that other nodes named when they were last queried. */
  readonly #reports = new Map<Id, readonly NodeRef[]>()

  constructor(deps: SuspectsDeps) {
    this.#deps = deps
  }

  /** All suspects, including those that have answered but are not back on the ring. */
  get all(): NodeRef[] {
    return this.#suspects.sort().map((id) => this.#deps.peers.ref(id))
  }

  /** The suspects that have not been heard from since they timed out. */
  get silent(): NodeRef[] {
    return this.all.filter(({ id }) => this.#deps.peers.isSilent(id))
  }

  /** The suspects of other nodes. */
  get reported(): NodeRef[] {
    return [...this.#reports.values()].flat()
  }

  onReport(peer: Id, suspects: readonly NodeRef[]): void {
    if (suspects.length === 0) this.#reports.delete(peer)
    else this.#reports.set(peer, suspects)
  }

  clearReports(): void {
    this.#reports.clear()
  }

  /** Probes the suspects of other nodes, so that the suspicion outlives those nodes. */
  adoptReported(): void {
    const { peers } = this.#deps
    for (const suspect of this.reported) {
      peers.learn(suspect)
      if (!peers.isSilent(suspect.id) && !peers.isDead(suspect.id)) peers.check(suspect.id)
    }
  }

  /** The peer was found silent again, so its last answer no longer counts. */
  onSilent(id: Id): void {
    this.#settled.delete(id)
  }

  /** Queries the suspects for their views. Returns whether any remain, so that the caller can try again later. */
  probe(): boolean {
    const { clock } = this.#deps
    const open = this.#suspects.filter((id) => (this.#settled.get(id) ?? 0) <= clock.now())
    for (const id of open) detach(this.#deps.clock, this.#query(id))
    return open.length > 0
  }

  /**
   * Asks each suspect for its views once, and resolves when all have answered or timed out. A suspect may be reachable
   * again since it was last tried.
   */
  async queryOnce(): Promise<void> {
    const { peers, self, onViews } = this.#deps
    const request = { start: self.id, end: self.id }
    const calls = this.#suspects.map((id) => peers.callAt(peers.ref(id), 'viewsOf', request, peers.timeoutMs))
    for (const call of await Promise.allSettled(calls)) if (call.status === 'fulfilled') onViews(call.value.views)
  }

  get #suspects(): Id[] {
    const { membership, peers } = this.#deps
    return membership.silent.filter((id) => !peers.gone.has(id))
  }

  async #query(id: Id): Promise<void> {
    const { peers, prober, clock, self, onViews } = this.#deps
    if (this.#querying.has(id)) return
    this.#querying.add(id)
    try {
      const found = await probeLiveness(prober, peers.ref(id), peers.timeoutMs)
      if (found === null) return await this.findElsewhere(id)
      if (found === 'alive') onViews((await peers.call(id, 'viewsOf', { start: self.id, end: self.id })).views)
      for (const [one, untilMs] of this.#settled) if (untilMs <= clock.now()) this.#settled.delete(one)
      this.#settled.set(id, clock.now() + SETTLED_MS)
    } catch {
      // The next probe retries.
    } finally {
      this.#querying.delete(id)
    }
  }

  /**
   * Looks the peer up on the ring, in case it has restarted at a new address; this node would otherwise wait on the old
   * one forever. The lookup may be stale too, and a refused connection there would prove nothing. So the new address is
   * adopted only if the peer answers there.
   */
  async findElsewhere(id: Id): Promise<void> {
    const { peers, lookup } = this.#deps
    const before = peers.ref(id)
    const owner = await resolve(lookup, id, undefined, peers.timeoutMs)
    if (owner.id !== id || owner.address === before.address) return
    const answer = await peers.callAt(owner, 'ping', {}, peers.timeoutMs).catch(() => null)
    // Drop the old address, or a liveness check in flight there would switch back to it.
    if (answer?.node.id === id) peers.markAlive(owner)
    else peers.learnFromRing(before)
  }
}
