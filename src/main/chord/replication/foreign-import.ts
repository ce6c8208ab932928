/**
 * Ranges that plain nodes bring (proto/own-node.proto, BringHome): one that joined before this node gives it what is its own,
 * and one that leaves gives it everything. Nobody can ask them for it, or decide with them: the last call is the decision.
 */
import { type Id, inArc } from '../../../shared/ids'
import type { NodeRef } from '../../../shared/model'
import { keepNewest } from '../../../shared/util/bounded-map'
import { type Arc, overlaps } from '../arcs'
import type { Storage } from '../records/storage'
import { ChordError } from '../errors'
import type { GivenRange, RequestOf, ResponseOf } from '../messages'
import type { Incarnation } from '../incarnation'
import type { Clock } from '../ports'
import type { Ring } from '../ring/ring'
import { withTimeout } from '../timers'
import { discoverViews, type ViewDiscoveryDeps } from './view-discovery'
import type { RequestRouter } from './request-router'
import { epochAfterForeign, type ViewMember, NO_PAST } from './view'

export interface ForeignImportDeps extends ViewDiscoveryDeps {
  readonly self: NodeRef
  readonly ring: Ring
  readonly storage: Storage
  readonly serving: RequestRouter
  readonly clock: Clock
  leaves(): boolean
  /** The plain node gave all that it had, for it leaves: it must not get it back. */
  gaveAll(party: Incarnation): void
}

type Gift = RequestOf<'bringHome'> & { readonly range: GivenRange }

/** A range of which nothing came for so long is brought no more, ms. */
const COMING_MS = 10_000
/** How long the last call waits for the neighbours' views, ms: a giver that gets no answer in time brings everything again. */
const AROUND_MS = 300
/** How long a leaver counts as gone, ms. Not for ever: a node of Torus comes back in the same life. */
export const GONE_MS = 10_000
/** Leavers that are remembered. */
const MAX_LEFT = 64

export class ForeignImport {
  readonly #deps: ForeignImportDeps
  /** What is being brought, by its end, and when the last of it came. Both neighbours may bring a range at once. */
  readonly #coming = new Map<Id, Arc & { readonly atMs: number }>()
  /** When the range of a leaver was taken, by its life, ms. */
  readonly #left = new Map<string, number>()

  constructor(deps: ForeignImportDeps) {
    this.#deps = deps
  }

  /** The ranges that are being brought: what lies here of them is nobody else's to have. */
  get incoming(): Arc[] {
    const sinceMs = this.#deps.clock.now() - COMING_MS
    for (const [end, { atMs }] of this.#coming) if (atMs <= sinceMs) this.#coming.delete(end)
    return [...this.#coming.values()]
  }

  /** Keeps what is brought; with the last of it the range is served here. Throws ChordError `unavailable` to be asked again. */
  async take({ from, records, range }: Gift, timeoutMs: number): Promise<ResponseOf<'bringHome'>> {
    const { replica, serving, storage, self, clock } = this.#deps
    this.#checkStays()
    // The answer to the last call was lost, and the range may have gone on from here.
    if (range.end === from.id && clock.now() < (this.#left.get(from.life) ?? -Infinity) + GONE_MS)
      return { refused: [] }
    const acceptor = replica.acceptorAt(range.end)
    // The answer to the last call was lost, or somebody else had this range before: what is older does not replace anything.
    if (acceptor !== undefined && replica.coordinates(acceptor)) {
      const { refused } = await serving.bringHome({ from, records, range: null }, timeoutMs)
      // The giver drops what it has an answer for, and the range may be on its way to it.
      if (refused.length > 0 || acceptor.promised !== null)
        throw new ChordError('unavailable', `range is changing hands: ${range.end}`)
      if (range.end === from.id && range.whole) this.#deps.gaveAll(from)
      return { refused }
    }
    // Only a refusal makes the giver look for its new successor: after any other error it asks here again.
    if (!this.#isForUs(range.end, from)) throw new ChordError('refused', `range does not lie beside mine: ${range.end}`)
    this.#coming.set(range.end, { start: range.start, end: range.end, atMs: clock.now() })
    for (const record of records) {
      if (!inArc(range.start, record.keyId, range.end))
        throw new ChordError('invalid', `record is outside of the arc: ${record.keyId}`)
      storage.keepCopy(record)
    }
    await storage.store.flushed()
    if (range.whole) {
      if (range.end !== self.id) this.#deps.gaveAll(from)
      await this.#begin(range)
      this.#coming.delete(range.end)
      if (range.end === from.id) keepNewest(this.#left.set(from.life, clock.now()), MAX_LEFT)
    }
    return { refused: [] }
  }

  /** The giver drops what this node takes, so a node that has said goodbye takes nothing. */
  #checkStays(): void {
    const { ring, self } = this.#deps
    if (!ring.isOnRing) throw new ChordError('unavailable', `node is not on the ring: ${self.id}`)
  }

  /** This node's own range, unless it leaves: its heir would give back what it got. Or that of its predecessor, which leaves. */
  #isForUs(end: Id, from: Incarnation): boolean {
    const { ring, self } = this.#deps
    if (this.incoming.some((arc) => arc.end === end)) return true
    if (end === self.id) return !this.#deps.leaves()
    return end === from.id && (ring.state.pred === from.id || ring.owns(end))
  }

  async #begin(arc: Arc): Promise<void> {
    const { replica, self, storage, peers, audience } = this.#deps
    // Others may know of views from before the plain node had the range: this one has to come after them.
    await withTimeout(this.#deps.clock, discoverViews(this.#deps, arc), AROUND_MS)
    this.#checkStays()
    // The giver has asked again meanwhile, and that call came first.
    if (replica.acceptorAt(arc.end) !== undefined) return
    const known = replica.state.known.map(({ view }) => view)
    const partedMs = Math.max(0, ...known.filter((one) => overlaps(one, arc)).map((one) => one.partedMs))
    const epoch = epochAfterForeign(this.#deps.clock.wall(), known)
    const member: ViewMember = { ...replica.incarnation, address: self.address }
    const floorMs = storage.raiseClock(Math.max(replica.ceilingMs, storage.latestMs))
    const { start, end } = arc
    const view = { start, end, epoch, members: [member], ...NO_PAST, floorMs, partedMs }
    replica.install([view])
    for (const id of new Set(audience())) if (id !== self.id) peers.send(id, 'install', { views: [view] })
  }
}
