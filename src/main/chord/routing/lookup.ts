/**
 * Iterative lookup (Stoica et al., §4.3): the origin queries successively closer nodes until one names its successor as
 * the owner. The origin records the path, routes around dead peers, and learns fingers as it goes.
 */
import { between, type Id, keyLabel, exactLabel } from '../../../shared/ring/ids'
import type { Hop, NodeRef } from '../../../shared/model/types'
import { ChordError, endOf } from '../errors'
import { closestPreceding, type Route } from './fingers'
import type { RouteReply } from '../messages'
import type { Peers } from '../peers'
import type { Clock } from '../ports'
import type { Ring } from '../ring/ring'
import type { Activity } from '../tracing'
import { detach } from '../timers'

/** Number of next hops that a node returns, best first. */
const CANDIDATES = 3
/** Hard limit on the length of a lookup. log2 N is 9 for the largest ring. */
const MAX_CONTACTS = 64
/** Maximum hops of a recursive lookup. */
const MAX_RESOLVE_HOPS = 32
/** A forwarding node waits for the rest of the path, so its timeout is this multiple of the RPC timeout. */
const RESOLVE_TIMEOUT_FACTOR = 8

/** The result of a lookup. */
export interface Found {
  owner: NodeRef
  /** The node that named the owner: the key's predecessor, or the owner itself. */
  from: Id
  /** Start of the owner's arc, according to `from`. */
  predecessor: Id
  path: Hop[]
  /** Hops to the key's predecessor. */
  hops: number
  /** Number of failed calls. */
  timeouts: number
}

interface Candidate {
  id: Id
  from: Id
  exponent: number
}

export interface LookupDeps {
  readonly self: NodeRef
  readonly ring: Ring
  readonly peers: Peers
  readonly clock: Clock
  routes(): readonly Route[]
  /** With `fingersOnly`, the successor list only replaces a dead successor and shortens no path (§4.3 as published). */
  readonly policy: { fingersOnly: boolean }
  /** Called with each peer that replied, which may make a better finger. */
  met(id: Id): void
}

/** One routing step from local state: the owner of `id`, or closer nodes. Serves local and remote lookups. */
export function route(deps: LookupDeps, id: Id, avoid: readonly Id[], near: boolean): RouteReply {
  const { self, ring, peers } = deps
  const { pred, succ } = ring.state
  if (ring.owns(id) && !avoid.includes(self.id)) {
    return { kind: 'owner', owner: self, predecessor: pred, via: 'owner' }
  }
  const successor = nextAlive(deps, succ, avoid)
  // The caller could not reach this node's successor. Probe it now, so that its arc is served again sooner.
  if (avoid.includes(ring.head)) peers.check(ring.head)
  if (ring.isAlone) return { kind: 'owner', owner: self, predecessor: self.id, via: 'owner' }
  if (successor !== null && (id === successor || between(self.id, id, successor))) {
    return { kind: 'owner', owner: peers.ref(successor), predecessor: self.id, via: 'successor' }
  }
  const { fingersOnly } = deps.policy
  const listed = near && !fingersOnly ? ownerInList(deps, id, avoid) : null
  if (listed !== null) return listed
  const skip = (one: Id): boolean => avoid.includes(one) || peers.isDown(one)
  const routes = fingersOnly ? deps.routes().filter(({ exponent }) => exponent >= 0) : deps.routes()
  const closer = closestPreceding(self.id, routes, id, skip, CANDIDATES)
  if (closer.length === 0 && successor !== null) {
    return { kind: 'closer', nodes: [peers.ref(successor)], exponents: [-1] }
  }
  return { kind: 'closer', nodes: closer.map((one) => peers.ref(one.id)), exponents: closer.map((one) => one.exponent) }
}

/** The owner of an id that lies between two consecutive entries of the successor list. */
function ownerInList({ self, ring, peers }: LookupDeps, id: Id, avoid: readonly Id[]): RouteReply | null {
  let before = self.id
  for (const one of ring.state.succ) {
    if (avoid.includes(one) || !peers.isKnown(one)) return null
    if (id === one || between(before, id, one)) {
      return { kind: 'owner', owner: peers.ref(one), predecessor: before, via: 'successor' }
    }
    before = one
  }
  return null
}

/** The first successor that is not in `avoid`, preferring one that this node does not believe to be down. */
function nextAlive({ peers }: LookupDeps, succ: readonly Id[], avoid: readonly Id[]): Id | null {
  const usable = succ.filter((one) => !avoid.includes(one) && peers.isKnown(one))
  return usable.find((one) => !peers.isDown(one)) ?? usable[0] ?? null
}

/**
 * Recursive lookup: forwards the query, over an open connection if one of the best next hops has one. Throws ChordError
 * if there is no route; the caller then falls back to an iterative lookup.
 */
export async function resolve(
  deps: LookupDeps,
  target: Id,
  hopsLeft = MAX_RESOLVE_HOPS,
  timeoutMs = RESOLVE_TIMEOUT_FACTOR * deps.peers.timeoutMs
): Promise<NodeRef> {
  const { peers } = deps
  const reply = route(deps, target, [], true)
  if (reply.kind === 'owner') return reply.owner
  const next = reply.nodes.find(({ id }) => peers.isLinked(id)) ?? reply.nodes[0]
  if (next === undefined || hopsLeft === 0)
    throw new ChordError('unavailable', `no route to the owner: ${exactLabel(target, keyLabel)}`)
  const request = { id: target, hopsLeft: Math.min(hopsLeft, MAX_RESOLVE_HOPS) - 1 }
  const { owner } = await peers.call(next.id, 'resolve', request, timeoutMs)
  peers.learn(owner)
  return owner
}

/**
 * Finds the owner of `target`, starting from the local tables or, for a node not yet on the ring, from `start`. Peers
 * that fail are appended to `avoid`. With `confirm` the owner is pinged, and skipped if dead. With `near` nodes answer
 * from their whole successor lists. Throws ChordError `unavailable` when no candidate is left.
 */
export async function find(
  deps: LookupDeps,
  target: Id,
  avoid: Id[],
  start: NodeRef | null,
  timeoutMs: number,
  { confirm = false, near = false } = {}
): Promise<Found> {
  const search = new Search(deps, target, avoid, near)
  const deadlineMs = deps.clock.now() + timeoutMs
  const activity = deps.peers.tracing.current
  const heldMs = deps.peers.heldMs(activity)
  const leftMs = (): number => {
    const left = deadlineMs + deps.peers.heldMs(activity) - heldMs - deps.clock.now()
    if (left <= 0) throw new ChordError('timeout', `lookup unfinished after ${timeoutMs} ms: ${keyLabel(target)}`)
    return left
  }
  // A late reply can raise the RPC timeout to the whole deadline. A silent node must leave time to route around it.
  const hopMs = Math.max(deps.peers.leastTimeoutMs, timeoutMs / 2)
  search.begin(start)
  try {
    for (;;) {
      const candidate = search.nextCandidate()
      if (candidate === null) throw new ChordError('unavailable', `no node left to ask for: ${keyLabel(target)}`)
      const found = await search.query(candidate, Math.min(leftMs(), hopMs))
      if (found !== null && (!confirm || (await search.reaches(found, leftMs())))) return found
    }
  } catch (cause) {
    throw Object.assign(ChordError.from(cause), { path: search.path })
  }
}

class Search {
  readonly #deps: LookupDeps
  readonly #target: Id
  readonly #avoid: Id[]
  readonly #near: boolean
  /** The tracing context of the lookup. */
  readonly #activity: Activity | null
  /** The next hops from the closest node that replied, best last. */
  #candidates: Candidate[] = []
  /** Nodes that replied, closest last. If all their candidates fail, they are queried again with `avoid`. */
  readonly #answered: Candidate[] = []
  readonly #visited = new Set<Id>()
  /** Every call so far. */
  readonly path: Hop[] = []
  #timeouts = 0
  #contacts = 0

  constructor(deps: LookupDeps, target: Id, avoid: Id[], near: boolean) {
    this.#deps = deps
    this.#target = target
    this.#avoid = avoid
    this.#near = near
    this.#activity = deps.peers.tracing.current
  }

  /** Starts at `start`, or from the local tables. */
  begin(start: NodeRef | null): void {
    if (start !== null) this.#deps.peers.learn(start)
    const { self } = this.#deps
    this.#candidates.push({ id: start === null ? self.id : start.id, from: self.id, exponent: -1 })
  }

  /** The next node to query; null if none is left. */
  nextCandidate(): Candidate | null {
    if (this.#contacts++ >= MAX_CONTACTS) return null
    for (;;) {
      const candidate = this.#candidates.pop() ?? this.#answered.pop()
      if (candidate === undefined) return null
      if (!this.#avoid.includes(candidate.id)) return candidate
    }
  }

  async query(candidate: Candidate, leftMs: number): Promise<Found | null> {
    const { peers, self } = this.#deps
    if (candidate.id === self.id) return this.#onReply(candidate, this.#localReply())
    const request = { id: this.#target, avoid: this.#avoid, near: this.#near }
    const via = candidate.exponent < 0 ? 'successor' : 'finger'
    const hop: Hop = { from: candidate.from, to: candidate.id, via, tookMs: 0, ok: true }
    if (candidate.exponent >= 0) hop.exponent = candidate.exponent
    const reply = await this.#contact(hop, () =>
      peers.call(candidate.id, 'route', request, Math.min(leftMs, peers.timeoutMs), this.#activity)
    )
    if (reply === null) return null
    this.#visited.add(candidate.id)
    peers.tracing.within(this.#activity, () => this.#deps.met(candidate.id))
    return this.#onReply(candidate, reply)
  }

  #localReply(): RouteReply {
    return route(this.#deps, this.#target, this.#avoid, this.#near)
  }

  /** Pings the owner. If it does not reply, it is avoided from now on. */
  async reaches({ owner, from }: Found, leftMs: number): Promise<boolean> {
    const { peers, self } = this.#deps
    if (owner.id === self.id) return true
    const hop: Hop = { from, to: owner.id, via: 'owner', tookMs: 0, ok: true }
    const inMs = Math.min(leftMs, peers.timeoutMs)
    const reply = await this.#contact(hop, () => peers.call(owner.id, 'ping', {}, inMs, this.#activity))
    return reply !== null
  }

  /** Makes one call and records it in the path; null if the call failed. */
  async #contact<T>(hop: Hop, call: () => Promise<T>): Promise<T | null> {
    const { peers, clock } = this.#deps
    const startedMs = clock.now()
    this.path.push(hop)
    try {
      const reply = await call()
      hop.tookMs = clock.now() - startedMs
      return reply
    } catch (cause) {
      const error = ChordError.from(cause)
      if (error.code === 'cancelled' || error.code === 'invalid') throw error
      hop.tookMs = clock.now() - startedMs
      hop.ok = false
      Object.assign(hop, endOf(error))
      this.#timeouts++
      this.#avoid.push(hop.to)
      // The failure detector runs in the background while the lookup tries the next candidate.
      detach(this.#deps.clock, peers.suspect(hop.to, error, this.#activity))
      return null
    }
  }

  /** Processes a reply: the owner, or candidates strictly between the responder and the target. */
  #onReply(responder: Candidate, reply: RouteReply): Found | null {
    // Earlier candidates are farther from the target than this responder, so they are discarded.
    const avoided = this.#avoid.length
    this.#candidates = reply.kind === 'closer' ? this.#usable(responder.id, reply) : []
    if (reply.kind === 'closer' && this.#candidates.length === 0 && this.#avoid.length === avoided) {
      // A dead end: it would give the same reply again, so no other node may route there.
      this.#avoid.push(responder.id)
      return null
    }
    this.#answered.push(responder)
    if (reply.kind === 'closer') return null
    this.#deps.peers.learn(reply.owner)
    const { owner, predecessor } = reply
    const hops = this.#visited.size
    return { owner, from: responder.id, predecessor, path: this.path, hops, timeouts: this.#timeouts }
  }

  #usable(from: Id, { nodes, exponents }: RouteReply & { kind: 'closer' }): Candidate[] {
    const { self, ring, peers } = this.#deps
    peers.learn(...nodes)
    const closer: Candidate[] = []
    nodes.forEach(({ id, address }, i) => {
      if (address === '' || (id === self.id && !ring.isOnRing)) return
      if (from !== self.id && !between(from, id, this.#target)) return
      // Skip a peer recently found down, and make the next hops skip it too.
      if (peers.isDown(id)) this.#avoid.push(id)
      else closer.push({ id, from, exponent: exponents[i] ?? -1 })
    })
    return closer.reverse()
  }
}
