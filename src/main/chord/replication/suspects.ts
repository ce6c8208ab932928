/**
 * Silent peers may know of views that nobody else knows. Before a node claims a range that nobody seems to serve, each of them
 * has to answer, or to be dead.
 */
import type { Id } from '../../../shared/ids'
import { probeLiveness } from '../failure-evidence'
import type { Peers } from '../peers'
import type { Clock, Transport } from '../ports'
import type { Membership } from '../ring/membership'
import { type LookupDeps, resolve } from '../routing/lookup'
import type { View } from './view'

/** A peer that answered, or is dead, is not asked again before this, ms. */
const SETTLED_MS = 10_000

export interface SuspectsDeps {
  readonly self: { readonly id: Id }
  readonly membership: Membership
  readonly transport: Transport
  readonly peers: Peers
  readonly lookup: LookupDeps
  readonly clock: Clock
  /** Views that one of them knows. */
  onViews(views: readonly View[]): void
}

export class Suspects {
  readonly #deps: SuspectsDeps
  /** Until when each of them need not be asked again, ms. */
  readonly #settled = new Map<Id, number>()
  readonly #asking = new Set<Id>()
  /** Those that a person declared gone, until they speak. */
  readonly #gone = new Set<Id>()

  constructor(deps: SuspectsDeps) {
    this.#deps = deps
  }

  /** Somebody knows that the peer will never answer again: nobody waits for that any more. */
  declareGone(id: Id): void {
    this.#gone.add(id)
  }

  /** The peer is there: if it falls silent again it may know something again. */
  spoke(id: Id): void {
    this.#gone.delete(id)
  }

  /** Asks the silent peers for the views that they know. Returns whether there are any, for the caller to come again. */
  probe(): boolean {
    const { membership, clock } = this.#deps
    const open = membership.silent.filter((id) => !this.#gone.has(id) && (this.#settled.get(id) ?? 0) <= clock.now())
    for (const id of open) void this.#ask(id)
    return open.length > 0
  }

  async #ask(id: Id): Promise<void> {
    const { peers, transport, clock, self, onViews: heard } = this.#deps
    if (this.#asking.has(id)) return
    this.#asking.add(id)
    try {
      const found = await probeLiveness(transport, peers.ref(id), peers.timeoutMs)
      if (found === null) return await this.findElsewhere(id)
      if (found === 'alive') heard((await peers.call(id, 'viewsOf', { start: self.id, end: self.id })).views)
      for (const [one, untilMs] of this.#settled) if (untilMs <= clock.now()) this.#settled.delete(one)
      this.#settled.set(id, clock.now() + SETTLED_MS)
    } catch {
      // It is asked again.
    } finally {
      this.#asking.delete(id)
    }
  }

  /**
   * The peer may have come back at another address while this node heard only of those before: it would wait for an answer
   * from there for ever. The ring knows where its nodes are. What it says may be out of date as well, and a refusal there
   * would prove nothing: so the peer is asked there the next time if it answers there, and else where it was asked before.
   */
  async findElsewhere(id: Id): Promise<void> {
    const { peers, lookup } = this.#deps
    const before = peers.ref(id)
    const owner = await resolve(lookup, id, undefined, peers.timeoutMs)
    if (owner.id !== id || owner.address === before.address) return
    const answer = await peers.callAt(owner, 'ping', {}, peers.timeoutMs).catch(() => null)
    // The old address is dropped, or a verdict that is under way there would turn back to it.
    if (answer?.node.id === id) peers.markAlive(owner)
    else peers.learnFromRing(before)
  }
}
