/**
 * Leaving with copies: a node goes when no view needs it any more. It gives the ranges that it coordinates to its
 * successors and asks the coordinators of its other views to go on without it; what else lies here goes home. Where that
 * takes too long, others hold every record that this node holds, or the node stays and says what is at stake.
 */
import { majorityOf } from '../../../shared/consistency'
import { clockwiseFrom, type Id } from '../../../shared/ids'
import type { Storage } from '../records/storage'
import { isVisible } from '../records/records'
import type { Peers } from '../peers'
import type { Clock } from '../ports'
import type { Membership } from '../ring/membership'
import type { Ring } from '../ring/ring'
import type { Takeover } from './takeover'
import type { ViewReconciler } from './reconciler'
import type { RequestRouter } from './request-router'
import type { Orphans } from './orphans'
import type { Replica } from './replica'
import { coordinatorOf, type ViewMember, type View } from './view'

/** What a leave may cost. */
export interface LeaveOptions {
  /** Go even if the last copies of some keys go as well. */
  readonly abandonKeys?: boolean
  /** Nodes that leave at the same time: they take nothing over. */
  readonly together?: readonly Id[]
}

/** How a leave ended. Unless it is complete or keys were abandoned, the node still runs. */
export interface LeaveOutcome {
  readonly complete: boolean
  /** Live keys that are in other hands now. */
  readonly handedOver: number
  /** Live keys that only this node holds as far as it knows; those that are lost if it goes. */
  readonly keysAtRisk: number
  /** Whether the node is still on the ring. */
  readonly stays: boolean
  readonly reason?: string
}

/** Pause before it is looked at again, ms. */
const PAUSE_MS = 20
/** Everybody who may count on this node hears this often that it leaves, ms: their memory of it is short. */
const TELL_MS = 250
/** Coordinators behind which this node lies, at most, that are told: as many as there may be copies. */
const COORDINATORS = 8

export interface DecommissionDeps {
  readonly replica: Replica
  readonly ring: Ring
  readonly peers: Peers
  readonly storage: Storage
  readonly membership: Membership
  readonly upkeep: ViewReconciler
  readonly claims: Takeover
  readonly orphans: Orphans
  readonly serving: RequestRouter
  readonly clock: Clock
  wake(): void
}

export class Decommission {
  readonly #deps: DecommissionDeps
  #leaves = false
  #together: readonly Id[] = []
  #toldAtMs = Number.NEGATIVE_INFINITY
  /** The next node when they were told last: a new one has to hear it before it gets a range. */
  #toldHead: Id | null = null

  constructor(deps: DecommissionDeps) {
    this.#deps = deps
  }

  /** Whether this node is on its way out. */
  get leaves(): boolean {
    return this.#leaves
  }

  /** Whether another node leaves together with this one. */
  isWithIt(id: Id): boolean {
    return this.#together.includes(id)
  }

  async leave(timeoutMs: number, { abandonKeys = false, together = [] }: LeaveOptions): Promise<LeaveOutcome> {
    this.#together = together
    try {
      return await this.#leave(timeoutMs, abandonKeys)
    } finally {
      this.#together = []
    }
  }

  async #leave(timeoutMs: number, abandonKeys: boolean): Promise<LeaveOutcome> {
    const { membership, storage, clock, ring, peers, serving, wake } = this.#deps
    const before = storage.liveKeys()
    const deadlineMs = clock.now() + timeoutMs
    await this.#begun(clock.now() + timeoutMs / 2)
    membership.enter('leaves')
    this.#leaves = true
    this.#toldAtMs = Number.NEGATIVE_INFINITY
    let reason = this.#reason()
    while (reason !== null && !ring.isAlone && clock.now() + PAUSE_MS < deadlineMs) {
      this.#giveAway()
      await membership.pause(PAUSE_MS)
      reason = this.#reason()
    }
    const shared = reason === null ? [] : await membership.unlessStopped(this.#sharedViews())
    // It may have been let go while the others were asked.
    reason = this.#reason()
    const keysAtRisk = reason === null ? 0 : this.#keysAtRisk(shared)
    const handedOver = Math.max(0, before - keysAtRisk)
    // Tombstones count as well. Who is alone because the others are silent is not the last one.
    const others = !ring.isAlone || peers.hasSilent
    if (reason !== null && !abandonKeys && (keysAtRisk > 0 || (others && !this.#isHeldByOthers(shared)))) {
      this.#leaves = false
      membership.enter('stays')
      wake()
      return { complete: false, handedOver, keysAtRisk, stays: true, reason }
    }
    // The goodbye takes a while. What was written here meanwhile would go with this node.
    serving.close()
    await membership.farewell()
    const outcome = { complete: keysAtRisk === 0, handedOver, keysAtRisk, stays: false }
    return reason === null || keysAtRisk === 0 ? outcome : { ...outcome, reason }
  }

  /**
   * Right after a restart what came back from the disk may lie in a range that nobody serves until this node begins it anew:
   * as long as it is there nobody else does.
   */
  async #begun(untilMs: number): Promise<void> {
    const { membership, replica, orphans: strays, ring, clock } = this.#deps
    while (!strays.none && replica.state.acceptors.length === 0 && !ring.isAlone && clock.now() < untilMs)
      await membership.pause(PAUSE_MS)
  }

  #giveAway(): void {
    const { replica, upkeep, claims, orphans: strays, ring, clock } = this.#deps
    if (clock.now() >= this.#toldAtMs + TELL_MS || ring.head !== this.#toldHead) {
      this.#toldAtMs = clock.now()
      this.#toldHead = ring.head
      this.#tell()
    }
    upkeep.check(false)
    claims.check()
    if (replica.state.acceptors.length === 0) void strays.sendHome()
  }

  /**
   * Whoever gets a range must not give it back, and a coordinator that went on without this node must not take it for one
   * that could have copies again. Another member that leaves must not count on this one.
   */
  #tell(): void {
    const { replica, peers, ring } = this.#deps
    const { acceptors, known } = replica.state
    const behind = [...known].sort((a, b) => clockwiseFrom(replica.incarnation.id)(b.end, a.end))
    const coordinators = [...acceptors, ...behind.slice(0, COORDINATORS)].map(({ view }) => coordinatorOf(view).id)
    const members = acceptors.flatMap(({ view }) => view.members.map(({ id }) => id))
    for (const id of new Set([...coordinators, ...members, ...ring.state.succ])) {
      if (id !== replica.incarnation.id) peers.send(id, 'retire', { from: replica.incarnation })
    }
  }

  /** What stands in the way, or null when nothing does. */
  #reason(): string | null {
    const { replica, ring, orphans: strays, storage } = this.#deps
    if (ring.isAlone) return storage.store.size === 0 ? null : 'no other node to hand over to'
    const [acceptor] = replica.state.acceptors
    if (acceptor !== undefined) return `a view still needs this node: (${acceptor.view.start}, ${acceptor.view.end}]`
    return strays.none ? null : 'not all records found their owner in time'
  }

  #isHeldByOthers(shared: readonly View[]): boolean {
    const { replica, orphans: strays } = this.#deps
    return strays.none && replica.state.acceptors.every(({ view }) => shared.includes(view))
  }

  /**
   * Views of which so many others answer, and stay, that one of them holds whatever was acknowledged there. They are told of the view
   * with the question: this node may be the only one who has heard of it.
   */
  async #sharedViews(): Promise<readonly View[]> {
    const { replica, peers, upkeep } = this.#deps
    const views = replica.state.acceptors.map(({ view }) => view)
    const areShared = await Promise.all(
      views.map(async (view) => {
        const others = view.members.filter((one) => one.id !== replica.incarnation.id && !upkeep.retires(one.id))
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

  /** Live keys of which nobody else is known to hold a copy. */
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
