/**
 * Graceful leave: a node goes once no view needs it. It gives the ranges that it coordinates to its successors, asks
 * the coordinators of its other views to replace it, and hands off its orphans. On timeout, it leaves if other nodes
 * hold all its records; otherwise it stays and reports how many keys are at risk.
 */
import { majorityOf } from '../../../shared/ring/consistency'
import { clockwiseFrom, type Id, exactLabel, idLabel } from '../../../shared/ring/ids'
import type { Storage } from '../records/storage'
import { isVisible } from '../records/records'
import type { Peers } from '../peers'
import type { Clock } from '../ports'
import type { RestartGate } from '../restart/ports'
import type { Membership } from '../ring/membership'
import type { Ring } from '../ring/ring'
import type { Takeover } from './takeover'
import type { ViewReconciler } from './reconciler'
import type { RequestRouter } from './request-router'
import type { Orphans } from './orphans'
import type { Replica } from './replica'
import { coordinatorOf, type ViewMember, type View } from './view'
import { detach } from '../timers'

/** Options for a leave. */
export interface LeaveOptions {
  /** Leave even if that loses the last replica of some keys. */
  readonly abandonKeys?: boolean
  /** Nodes that leave at the same time, and so cannot take anything over. */
  readonly together?: readonly Id[]
  /** While the leave makes progress, its timeout starts again, up to this total. By default the timeout is the total. */
  readonly maxMs?: number
}

/** The result of a leave. The node keeps running unless the leave is complete or keys were abandoned. */
export interface LeaveOutcome {
  readonly complete: boolean
  /** The number of live keys that other nodes now hold. */
  readonly handedOver: number
  /** The number of live keys with no other known replica, which are lost if this node goes. */
  readonly keysAtRisk: number
  /** Whether the node is still on the ring. */
  readonly stays: boolean
  readonly reason?: string
}

/** The usual `maxMs`, for a caller that has no deadline of its own. */
export const MAX_LEAVE_MS = 120_000
/** The polling interval. */
const PAUSE_MS = 20
/** How often the leave is announced to the nodes that may rely on this one. An announcement expires quickly. */
const ANNOUNCE_MS = 250
/** How many preceding coordinators are notified: the maximum replication factor. */
const COORDINATORS = 8

export interface DecommissionDeps {
  readonly replica: Replica
  readonly ring: Ring
  readonly peers: Peers
  readonly storage: Storage
  readonly membership: Membership
  readonly reconciler: ViewReconciler
  readonly takeover: Takeover
  readonly orphans: Orphans
  readonly router: RequestRouter
  readonly clock: Clock
  wake(): void
  restart(): RestartGate | undefined
}

export class Decommission {
  readonly #deps: DecommissionDeps
  #leaves = false
  #together: readonly Id[] = []
  #announcedAtMs = Number.NEGATIVE_INFINITY
  /** The successor at the last announcement. A new successor must be notified before it receives a range. */
  #announcedHead: Id | null = null

  constructor(deps: DecommissionDeps) {
    this.#deps = deps
  }

  /** Whether this node is leaving. */
  get leaves(): boolean {
    return this.#leaves
  }

  /** Whether another node is leaving together with this one. */
  leavesWith(id: Id): boolean {
    return this.#together.includes(id)
  }

  async leave(timeoutMs: number, options: LeaveOptions): Promise<LeaveOutcome> {
    const { abandonKeys = false, together = [], maxMs = timeoutMs } = options
    this.#together = together
    try {
      return await this.#leave(timeoutMs, maxMs, abandonKeys)
    } finally {
      this.#together = []
    }
  }

  async #leave(timeoutMs: number, maxMs: number, abandonKeys: boolean): Promise<LeaveOutcome> {
    const { membership, storage, clock, router, wake } = this.#deps
    const before = storage.liveKeys()
    const startedMs = clock.now()
    await this.#awaitFirstView(startedMs + timeoutMs / 2)
    membership.enter('leaves')
    this.#leaves = true
    this.#announcedAtMs = Number.NEGATIVE_INFINITY
    await this.#handOver(startedMs, timeoutMs, maxMs)
    const shared = this.#reason() === null ? [] : await membership.unlessStopped(this.#sharedViews())
    // The node may have been released during those calls.
    const reason = this.#reason()
    const keysAtRisk = reason === null ? 0 : this.#keysAtRisk(shared)
    const handedOver = Math.max(0, before - keysAtRisk)
    // Tombstones count too, even on a lone node: its peers may be cut off, or return with the deleted keys on disk.
    if (reason !== null && !abandonKeys && (keysAtRisk > 0 || !this.#isHeldByOthers(shared))) {
      this.#leaves = false
      membership.enter('stays')
      wake()
      return { complete: false, handedOver, keysAtRisk, stays: true, reason }
    }
    // The farewell takes a while, and any write accepted meanwhile would be lost with this node.
    router.close()
    // The last node stays in the roster, so that one node has the right to start the ring again.
    const restart = this.#deps.ring.isAlone ? undefined : this.#deps.restart()
    this.#passOnCutOffViews(membership.farewellRecipients())
    await membership.farewell()
    if (restart !== undefined) await membership.unlessStopped(restart.withdraw())
    const outcome = { complete: keysAtRisk === 0, handedOver, keysAtRisk, stays: false }
    return reason === null || keysAtRisk === 0 ? outcome : { ...outcome, reason }
  }

  /**
   * Gives everything away, or runs out of time. Each view change and hand-off takes several round trips, and starts
   * again when a neighbour joins or leaves, so on slow links a healthy leave outlasts any fixed timeout.
   */
  async #handOver(startedMs: number, timeoutMs: number, maxMs: number): Promise<void> {
    const { membership, ring, clock } = this.#deps
    let deadlineMs = startedMs + timeoutMs
    // Across a partial cut, a range can circle the ring and come back. A repeated state is no progress.
    const seen = new Set([this.#progress()])
    while (this.#reason() !== null && !ring.isAlone && clock.now() + PAUSE_MS < deadlineMs) {
      this.#giveAway()
      await membership.pause(PAUSE_MS)
      const progress = this.#progress()
      if (!seen.has(progress)) deadlineMs = Math.min(clock.now() + timeoutMs, startedMs + maxMs)
      seen.add(progress)
    }
  }

  /** Changes with the ranges and members of this node's views, and when it has handed off orphans. */
  #progress(): string {
    const { replica, storage } = this.#deps
    const { acceptors } = replica.state
    const views = acceptors.map(({ view: { start, end, members } }) =>
      [start, end, ...members.map(({ id }) => id)].join()
    )
    return views.length === 0 ? String(storage.store.size) : views.sort().join(' ')
  }

  /**
   * Waits for a first view. Just after a restart, records from disk may lie in a range that stays unserved until this
   * node takes it over; no other node will while this one is on the ring.
   */
  async #awaitFirstView(untilMs: number): Promise<void> {
    const { membership, replica, orphans, ring, clock } = this.#deps
    while (!orphans.none && replica.state.acceptors.length === 0 && !ring.isAlone && clock.now() < untilMs)
      await membership.pause(PAUSE_MS)
  }

  #giveAway(): void {
    const { replica, reconciler, takeover, orphans, ring, clock } = this.#deps
    if (clock.now() >= this.#announcedAtMs + ANNOUNCE_MS || ring.head !== this.#announcedHead) {
      this.#announcedAtMs = clock.now()
      this.#announcedHead = ring.head
      this.#announce()
    }
    reconciler.check(false)
    takeover.check()
    if (replica.state.acceptors.length === 0) detach(this.#deps.clock, orphans.handOff())
  }

  /**
   * Announces the leave. A recipient must not give a range back, a coordinator that has removed this node must not add
   * it again, and another leaving member must not rely on it.
   */
  #announce(): void {
    const { replica, peers, ring } = this.#deps
    const { acceptors, known } = replica.state
    const behind = [...known].sort((a, b) => clockwiseFrom(replica.incarnation.id)(b.end, a.end))
    const coordinators = [...acceptors, ...behind.slice(0, COORDINATORS)].map(({ view }) => coordinatorOf(view).id)
    const members = acceptors.flatMap(({ view }) => view.members.map(({ id }) => id))
    for (const id of new Set([...coordinators, ...members, ...ring.state.succ])) {
      if (id !== replica.incarnation.id) peers.send(id, 'retire', { from: replica.incarnation })
    }
    this.#passOnCutOffViews([ring.head])
  }

  /** This node may be the last one that knows who holds a range on the other side of a partition. */
  #passOnCutOffViews(recipients: readonly Id[]): void {
    const { replica, peers } = this.#deps
    const isCutOff = ({ members }: View): boolean => {
      const others = members.filter(({ id }) => id !== replica.incarnation.id)
      return others.length > 0 && others.every(({ id }) => peers.isSilent(id))
    }
    const views = [...new Set(replica.state.known.map(({ view }) => view).filter(isCutOff))]
    if (views.length > 0) for (const id of recipients) peers.send(id, 'install', { views })
  }

  /** Why the node cannot leave yet; null if it can. */
  #reason(): string | null {
    const { replica, ring, orphans, storage, peers } = this.#deps
    if (ring.isAlone) return storage.store.size === 0 ? null : 'no other node to hand over to'
    const [acceptor] = replica.state.acceptors
    if (acceptor === undefined && orphans.none) return null
    const clocks = peers.clockConflicts.among(ring.state.succ)
    if (clocks !== undefined) return clocks
    if (acceptor === undefined) return 'not all records reached their owner in time'
    return `a view still needs this node: (${exactLabel(acceptor.view.start, idLabel)}, ${exactLabel(acceptor.view.end, idLabel)}]`
  }

  #isHeldByOthers(shared: readonly View[]): boolean {
    const { replica, orphans } = this.#deps
    return orphans.none && replica.state.acceptors.every(({ view }) => shared.includes(view))
  }

  /**
   * The views in which enough other members answer, and are staying, that one of them holds each acknowledged write.
   * The query installs the view, because this node may be the only one that knows it.
   */
  async #sharedViews(): Promise<readonly View[]> {
    const { replica, peers, reconciler } = this.#deps
    const views = replica.state.acceptors.map(({ view }) => view)
    const areShared = await Promise.all(
      views.map(async (view) => {
        const others = view.members.filter((one) => one.id !== replica.incarnation.id && !reconciler.retires(one.id))
        const knows = ({ id, life }: ViewMember): Promise<boolean> =>
          peers.call(id, 'install', { views: [view] }).then(
            (answer) => answer.life === life,
            () => false
          )
        const answers = await Promise.all(others.map(knows))
        return answers.filter((isThere) => isThere).length > view.members.length - majorityOf(view.members.length)
      })
    )
    return views.filter((_, i) => areShared[i])
  }

  /** Counts the live keys with no other known replica. */
  #keysAtRisk(shared: readonly View[]): number {
    const { replica, storage, clock } = this.#deps
    let count = 0
    for (const record of storage.store.range(replica.incarnation.id, replica.incarnation.id)) {
      const view = replica.acceptorAt(record.keyId)?.view
      if ((view === undefined || !shared.includes(view)) && isVisible(record, clock.wall())) count++
    }
    return count
  }
}
