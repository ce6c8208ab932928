/**
 * Two rings become one again, and a node that nobody answers finds its way back (Stoica et al., §7). A node remembers the
 * peers that it gave up. Now and then it asks whether one of them is there after all, and whether its own ring knows that
 * one; if not, there are two rings, and the node takes its place in both. Every node that remembers somebody does so by
 * itself, so that the rings close like a zip fastener at all places at once.
 */
import { clockwiseFrom, type Id } from '../../../shared/ids'
import type { NodeRef } from '../../../shared/model'
import { ChordError } from '../errors'
import { find, type LookupDeps, resolve } from '../routing/lookup'
import type { Transport } from '../ports'

/** Peers remembered after they were given up; the oldest go first. */
const MAX_LOST = 64
/** Peers that a node asks when nobody of its list answers. */
const MAX_ASKED = 64
/** Peers asked at a time whether they are back. */
const BATCH = 4
/** Those who refused are asked in every so many visits: nearly all of them are dead. */
const SELDOM = 16

export class RingMerge {
  readonly #deps: LookupDeps & { readonly transport: Transport }
  /** Those this node pointed to when all was well. */
  #known: NodeRef[] = []
  /** Those given up since, the longest unasked first. */
  readonly #lost = new Map<Id, NodeRef>()
  /** Those of them that refused when they were asked: dead, or behind a firewall and by now on a ring of their own. */
  readonly #refused = new Set<Id>()
  #visits = 0
  #isolated = false

  constructor(deps: LookupDeps & { readonly transport: Transport }) {
    this.#deps = deps
  }

  /** Whether all successors are silent: this node then keeps its place, for it cannot know that it is alone. */
  get isIsolated(): boolean {
    return this.#isolated
  }

  /** The round went well: those pointed to now are the ones to go back to. */
  remember(): void {
    const { ring, peers, self, routes } = this.#deps
    const ids = new Set([...ring.state.succ, ring.state.pred, ...routes().map((one) => one.id)])
    ids.delete(self.id)
    this.#known = [...ids].map((id) => peers.ref(id)).filter((ref) => ref.address !== '')
  }

  /** Contacts that this node did not come in through may be of another ring, which nobody here would know of. */
  leftOut(contacts: readonly NodeRef[]): void {
    for (const ref of contacts) this.#lose(ref)
  }

  /** A peer was found dead, which may be wrong, or true only as long as the network is parted. */
  gaveUp(id: Id): void {
    const ref = this.#deps.peers.ref(id)
    if (ref.address !== '') this.#lose(ref)
  }

  /** Peers that were found down, and are not proven dead. */
  get silent(): Id[] {
    return [...this.#lost.keys()].filter((id) => !this.#refused.has(id) && !this.#deps.peers.isDead(id))
  }

  #lose(ref: NodeRef): void {
    this.#forget(ref.id)
    this.#lost.set(ref.id, ref)
    if (this.#lost.size > MAX_LOST) this.#forget(this.#lost.keys().next().value as Id)
  }

  #forget(id: Id): void {
    this.#lost.delete(id)
    this.#refused.delete(id)
  }

  /**
   * No successor answers. Those who live become the list again, or those who are merely silent; only if every peer that
   * this node remembers refuses is it the whole ring. Returns whether there is somebody to stabilize with.
   */
  async seek(): Promise<boolean> {
    const { ring, self, peers } = this.#deps
    const by = peers.tracing.current
    const within = <T>(work: () => T): T => peers.tracing.within(by, work)
    // In the end everybody it ever heard of, but those it pointed to first: only so many are asked.
    const everybody = [...this.#known, peers.ref(ring.state.pred), ...this.#lost.values(), ...peers.known()]
      .filter((ref) => ref.address !== '' && ref.id !== self.id)
      .slice(0, MAX_ASKED)
    const asked = await this.#probe(new Map(everybody.map((ref) => [ref.id, ref])).values())
    const clockwise = clockwiseFrom(self.id)
    const those = (found: Found): NodeRef[] =>
      asked
        .filter((one) => one.found === found)
        .map((one) => one.ref)
        .sort((a, b) => clockwise(a.id, b.id))
    const alive = those('alive')
    const silent = those('silent')
    this.#isolated = alive.length === 0 && silent.length > 0
    if (alive.length === 0 && silent.length === 0) {
      // A refusal may be false: alone, it goes on asking.
      for (const { ref } of [...asked].reverse()) this.#lose(ref)
      within(() => ring.becomeAlone())
    } else within(() => ring.replaceList(alive.length > 0 ? alive : silent))
    const [nearest] = alive
    if (nearest === undefined) return false
    // They may all lie far behind this node's own successor.
    await within(() => this.#takePlace(nearest)).catch(() => {})
    return true
  }

  /** Asks some of the lost whether they are back, and joins rings with one that is. Returns whether the list changed. */
  async visitLost(): Promise<boolean> {
    const { ring, peers } = this.#deps
    const { tracing } = peers
    const by = tracing.current
    const asksAll = ring.isAlone || ++this.#visits % SELDOM === 0
    const due = [...this.#lost.values()].filter(({ id }) => asksAll || !this.#refused.has(id))
    const asked = await this.#probe(due.slice(0, BATCH))
    for (const { ref, found } of asked) {
      this.#lose(ref)
      if (found === 'refused') this.#refused.add(ref.id)
    }
    let changed = false
    const meet = (ref: NodeRef): Promise<boolean> => tracing.within(by, () => this.#meet(ref))
    for (const { ref, found } of asked) {
      if (found !== 'alive') continue
      const met = await meet(ref).catch(() => null)
      if (met === null) this.#lose(ref)
      else changed ||= met
    }
    return changed
  }

  /** Joins rings with a peer that lives after all, unless this node's ring knows it. Returns whether the list changed. */
  async #meet(ref: NodeRef): Promise<boolean> {
    const { peers } = this.#deps
    const by = peers.tracing.current
    const isThere = await this.#answers(ref)
    // Not before: the port of a node that stands still takes connections, and it may know views that nobody else knows.
    this.#forget(ref.id)
    if (!isThere) return false
    peers.markAlive(ref)
    const within = <T>(work: () => T): T => peers.tracing.within(by, work)
    // A round waits for this: no longer than for a lookup.
    const owner = await resolve(this.#deps, ref.id, undefined, peers.timeoutMs).catch(() => null)
    const here = owner ?? (await within(() => find(this.#deps, ref.id, [], null, peers.timeoutMs))).owner
    if (here.id === ref.id) return false
    // Until its ring contains this node and this node's ring contains it, it stays remembered.
    this.#lose(ref)
    return within(() => this.#takePlace(ref))
  }

  /** Whether it is the peer that answers; another node may listen there by now. Throws where nobody answers. */
  async #answers(ref: NodeRef): Promise<boolean> {
    const { peers } = this.#deps
    try {
      return (await peers.callAt(ref, 'ping', {}, peers.timeoutMs)).node.id === ref.id
    } catch (cause) {
      if (ChordError.from(cause).code === 'off-ring') return false
      throw cause
    }
  }

  /** Takes this node's place in the ring of `ref`: before the owner of its id there, or of the next id if it is known there. */
  async #takePlace(ref: NodeRef): Promise<boolean> {
    const { self, peers, ring } = this.#deps
    const by = peers.tracing.current
    const within = <T>(work: () => T): T => peers.tracing.within(by, work)
    const { owner, from } = await find(this.#deps, self.id, [], ref, peers.timeoutMs)
    if (owner.id !== self.id) return within(() => ring.joinRingOf(owner))
    const before = await within(() => peers.callUntilDead(from, 'neighbours', {}))
    const successors = before?.successors ?? []
    const next = successors[successors.findIndex((one) => one.id === self.id) + 1]
    return next === undefined || next.address === '' || next.id === self.id
      ? false
      : within(() => ring.joinRingOf(next))
  }

  #probe(refs: Iterable<NodeRef>): Promise<{ ref: NodeRef; found: Found }[]> {
    const { transport, peers } = this.#deps
    return Promise.all([...refs].map(async (ref) => ({ ref, found: await transport.probe(ref, peers.timeoutMs) })))
  }
}

type Found = Awaited<ReturnType<Transport['probe']>>
