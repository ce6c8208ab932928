/**
 * Merges rings after a partition, and reconnects a node whose successors have all failed (Stoica et al., §7). A node
 * remembers the peers that it gave up on, and probes them periodically. If one is alive but unknown to the node's ring,
 * there are two rings, and the node joins the other one too. Every node does this independently, so the rings merge at
 * many points at once.
 */
import { clockwiseFrom, type Id } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import { ChordError } from '../errors'
import { find, type LookupDeps, resolve } from '../routing/lookup'
import type { ProbeOutcome } from '../ports'
import type { Prober } from '../prober'

/** Maximum number of lost peers to remember; the oldest are evicted first. */
const MAX_LOST = 64
/** Maximum number of peers to probe when no successor replies. */
const MAX_PROBED = 64
/** Lost peers to probe per visit. */
const BATCH = 4
/** Peers that refused a connection are almost always dead, so they are probed only once in this many visits. */
const REFUSED_EVERY = 16

export class RingMerge {
  readonly #deps: LookupDeps & { readonly prober: Prober }
  /** The peers that this node pointed to after its last successful round. */
  #known: NodeRef[] = []
  /** The peers given up on, least recently probed first. */
  readonly #lost = new Map<Id, NodeRef>()
  /** Lost peers that refused a connection: dead, or behind a firewall and now on a separate ring. */
  readonly #refused = new Set<Id>()
  #visits = 0
  #isolated = false

  constructor(deps: LookupDeps & { readonly prober: Prober }) {
    this.#deps = deps
  }

  /** Whether all successors are silent. The node cannot know that it is alone, so it keeps its position. */
  get isIsolated(): boolean {
    return this.#isolated
  }

  /** Saves the current pointers as fallback contacts, after a successful round. */
  remember(): void {
    const { ring, peers, self, routes } = this.#deps
    const ids = new Set([...ring.state.succ, ring.state.pred, ...routes().map((one) => one.id)])
    ids.delete(self.id)
    this.#known = [...ids].map((id) => peers.ref(id)).filter((ref) => ref.address !== '')
  }

  /** Remembers contacts that the join did not use: they may be on another ring, unknown to this one. */
  leftOut(contacts: readonly NodeRef[]): void {
    // They are suspects until they answer, and a suspect is queried at its known address.
    this.#deps.peers.learn(...contacts)
    for (const ref of contacts) this.#lose(ref)
  }

  /** Remembers a peer that was found down. The verdict may be wrong, or caused by a partition. */
  gaveUp(id: Id): void {
    const ref = this.#deps.peers.ref(id)
    if (ref.address !== '') this.#lose(ref)
  }

  /** Peers that were found down but are not proven dead. */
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
   * Rebuilds the successor list when no successor replies: from the live peers, or else from the silent ones. The node
   * becomes a ring of one only if every probed peer is dead. Returns whether it found a live peer.
   */
  async seek(): Promise<boolean> {
    const { ring, self, peers } = this.#deps
    const activity = peers.tracing.current
    const within = <T>(work: () => T): T => peers.tracing.within(activity, work)
    // Any known peer will do, but the number of probes is limited, so recent pointers come first.
    const candidates = [...this.#known, peers.ref(ring.state.pred), ...this.#lost.values(), ...peers.known()]
      .filter((ref) => ref.address !== '' && ref.id !== self.id)
      .slice(0, MAX_PROBED)
    const distinct = new Map(candidates.map((ref) => [ref.id, ref]))
    const probed = await Promise.all(
      [...distinct.values()].map(async (ref) => ({ ref, found: await this.#probeCandidate(ref) }))
    )
    const clockwise = clockwiseFrom(self.id)
    const withResult = (found: ProbeOutcome): NodeRef[] =>
      probed
        .filter((one) => one.found === found)
        .map((one) => one.ref)
        .sort((a, b) => clockwise(a.id, b.id))
    const alive = withResult('alive')
    const silent = withResult('silent')
    this.#isolated = alive.length === 0 && silent.length > 0
    if (alive.length === 0 && silent.length === 0) {
      // A refusal can be misleading, so the lone node keeps probing these peers.
      for (const { ref } of [...probed].reverse()) this.#lose(ref)
      within(() => ring.becomeAlone())
    } else within(() => ring.replaceList(alive.length > 0 ? alive : silent))
    const [nearest] = alive
    if (nearest === undefined) return false
    // The live peers may all lie far beyond this node's true successor.
    await within(() => this.#joinVia(nearest)).catch(() => {})
    return true
  }

  /** Like a probe, but an open port counts as refused if its node is declared gone, or still says that it is off the ring. */
  async #probeCandidate(ref: NodeRef): Promise<ProbeOutcome> {
    const { prober, peers } = this.#deps
    const activity = peers.tracing.current
    const found = await prober.probe(ref, peers.timeoutMs)
    if (peers.gone.has(ref.id)) return 'refused'
    if (found !== 'alive' || !peers.isDead(ref.id)) return found
    return peers.callAt(ref, 'neighbours', {}, peers.timeoutMs, activity).then(
      () => found,
      (cause) => (ChordError.from(cause).code === 'off-ring' ? 'refused' : found)
    )
  }

  /** Probes some lost peers and merges with the ring of any that is back. Returns whether the list changed. */
  async visitLost(): Promise<boolean> {
    const { ring, peers } = this.#deps
    const { tracing } = peers
    const activity = tracing.current
    const probesAll = ring.isAlone || ++this.#visits % REFUSED_EVERY === 0
    const due = [...this.#lost.values()].filter(({ id }) => probesAll || !this.#refused.has(id))
    const probed = await this.#probe(due.slice(0, BATCH))
    for (const { ref, found } of probed) {
      this.#lose(ref)
      if (found === 'refused') this.#refused.add(ref.id)
    }
    let changed = false
    const merge = (ref: NodeRef): Promise<boolean> => tracing.within(activity, () => this.#mergeWith(ref))
    for (const { ref, found } of probed) {
      if (found !== 'alive') continue
      const met = await merge(ref).catch(() => null)
      if (met === null) this.#lose(ref)
      else changed ||= met
    }
    return changed
  }

  /** Merges with the ring of a live peer, unless this ring already contains it. Returns whether the list changed. */
  async #mergeWith(ref: NodeRef): Promise<boolean> {
    const { peers, ring } = this.#deps
    const activity = peers.tracing.current
    const isThere = await this.#isAtAddress(ref)
    // It may be restarting, and a lone node has no other way back to a ring.
    if (!isThere && !ring.isAlone) this.#forget(ref.id)
    if (!isThere) return false
    peers.markAlive(ref)
    const within = <T>(work: () => T): T => peers.tracing.within(activity, work)
    // A maintenance round is waiting for this, so use the same timeout as for a lookup.
    const owner = await resolve(this.#deps, ref.id, undefined, peers.timeoutMs).catch(() => null)
    const here = owner ?? (await within(() => find(this.#deps, ref.id, [], null, peers.timeoutMs))).owner
    if (here.id !== ref.id) return within(() => this.#joinVia(ref))
    // Until this ring contains the peer, no pointer leads to it, and it may know views that no other node does.
    this.#forget(ref.id)
    return false
  }

  /** Whether this peer still listens at its address, and not another node. Throws if there is no reply. */
  async #isAtAddress(ref: NodeRef): Promise<boolean> {
    const { peers } = this.#deps
    try {
      return (await peers.callAt(ref, 'ping', {}, peers.timeoutMs)).node.id === ref.id
    } catch (cause) {
      if (ChordError.from(cause).code === 'off-ring') return false
      throw cause
    }
  }

  /** Joins the ring of `ref` before the owner of this node's id there or, if already listed, before the next node. */
  async #joinVia(ref: NodeRef): Promise<boolean> {
    const { self, peers, ring } = this.#deps
    const activity = peers.tracing.current
    const within = <T>(work: () => T): T => peers.tracing.within(activity, work)
    const { owner, from } = await find(this.#deps, self.id, [], ref, peers.timeoutMs)
    if (owner.id !== self.id) return within(() => ring.joinRingOf(owner))
    const before = await within(() => peers.callUntilDead(from, 'neighbours', {}))
    const successors = before?.successors ?? []
    const next = successors[successors.findIndex((one) => one.id === self.id) + 1]
    return next === undefined || next.address === '' || next.id === self.id
      ? false
      : within(() => ring.joinRingOf(next))
  }

  #probe(refs: Iterable<NodeRef>): Promise<{ ref: NodeRef; found: ProbeOutcome }[]> {
    const { prober, peers } = this.#deps
    return Promise.all([...refs].map(async (ref) => ({ ref, found: await prober.probe(ref, peers.timeoutMs) })))
  }
}
