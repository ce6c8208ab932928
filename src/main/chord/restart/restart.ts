/**
 * A ring that restarts from data folders serves nothing until every folder is back, has left, or is declared gone
 * (docs/internals/restarts.md). A node that finds a ring joins it at once. Otherwise no ring starts until all holders of
 * the roster wait for it, and that ring is *closed* until each has handed in its records.
 */
import type { Id } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import { absentText, blockedText, type MissingNode, restartText } from '../../../shared/wording/restart-wait'
import { ChordError } from '../errors'
import type { RequestOf, ResponseOf, SilentPeer } from '../messages'
import type { Peers } from '../peers'
import type { Clock, DurableState, Store } from '../ports'
import type { Prober } from '../prober'
import type { RangeManager } from '../replication/range-manager'
import { JOIN_TIMEOUT_MS, type Membership } from '../ring/membership'
import type { Ring } from '../ring/ring'
import { detach, pause, withTimeout } from '../timers'
import type { RestartGate, RestartOptions } from './ports'
import * as steps from './restart-steps'
import type { Contact, Phase, Standing } from './restart-steps'
import type { Folder } from './roster'
import { RosterExchange } from './roster-exchange'
import { RosterKeeper } from './roster-keeper'

/** The pause between two rounds of calls. It grows with the ring, in which every node calls every other. */
const POLL_MS = 200
const POLL_MS_PER_NODE = 10
/** The pause between two attempts to hand in the records. */
const HAND_IN_MS = 50
/** How long a join is retried before the node looks again whether its ring still runs. */
const JOIN_MS = 1000
/** The most that one failed attempt counts towards the deadline of a join, since the process may have been suspended. */
const MAX_ATTEMPT_MS = 5000
/** How many silent neighbours a node reports. */
const MAX_SILENT = 64

export interface RestartDeps {
  readonly self: NodeRef
  readonly life: string
  readonly clock: Clock
  readonly peers: Peers
  readonly prober: Prober
  readonly ring: Ring
  readonly store: Store
  readonly membership: Membership
  readonly ranges: RangeManager
  readonly durableState: DurableState
  reachabilityChanged(): void
}

/** The two ways onto a ring. */
export interface Entrances {
  join(through: readonly NodeRef[], timeoutMs: number): Promise<void>
  /** `hasDisks`: other nodes may bring records. */
  start(hasDisks: boolean): void
}

export class Restart implements RestartGate {
  /** Whether the node's ring may lack records, so that the node must serve no request. */
  isClosed: boolean
  readonly #deps: RestartDeps
  readonly #options: RestartOptions
  readonly #keeper: RosterKeeper
  readonly #exchange: RosterExchange
  /** Whether the ring counted on the node's folder before this start. */
  readonly #wasHolder: boolean
  /** Whether the folder had never handed its records to this ring before this start. */
  readonly #wasUnknown: boolean
  #missing: readonly MissingNode[] = []
  /** The only node of the ring that answers, while the missing nodes keep this one from joining it. */
  #isolated: NodeRef | null = null
  /** Null until the first round of calls has ended. */
  #silent: readonly NodeRef[] | null = null
  /** The folders whose records the node has searched for deleted keys. */
  readonly #searched = new Set<string>()
  #isWatching = false
  #isHandingIn = false

  constructor(deps: RestartDeps, options: RestartOptions) {
    this.#deps = deps
    this.#options = options
    const folder = options.hasFolder ? deps.durableState : undefined
    const keeper = new RosterKeeper({ ...deps, ...options, folder, onChange: (changed) => this.#onChange(changed) })
    this.#keeper = keeper
    this.#wasHolder = keeper.own?.state === 'holds'
    this.#wasUnknown = (keeper.own?.era ?? 0) === 0
    this.isClosed = keeper.roster.awaited.length > 0
    this.#exchange = new RosterExchange({ ...deps, ...options, keeper, standing: () => this.#standing })
  }

  /** The nodes that the ring or this node's join waits for, and that do not answer with their folders. */
  get missing(): readonly MissingNode[] {
    return this.#missing
  }

  /** Why the node serves no request, and what to do about it; undefined if it does, or is about to. */
  get problem(): string | undefined {
    if (this.#isolated !== null) return blockedText(this.#missing, this.#isolated.address, this.#options)
    if (!this.isClosed && this.#missing.length === 0) return undefined
    return restartText(this.#missing, this.#deps.self.address, this.#options)
  }

  /** The holders in this node's range. No node of the ring has their folders, so the next restart would wait for them. */
  get absent(): SilentPeer[] {
    const { ring, self } = this.#deps
    if (!ring.isOnRing || this.isClosed) return []
    const absent = this.#keeper.others.filter(({ node }) => ring.owns(node.id))
    return absent.map(({ node }) => ({ node, notice: absentText(node, self.address, this.#options) }))
  }

  get #standing(): Omit<Standing, 'isSaved'> {
    const silent = (this.#silent ?? []).slice(0, MAX_SILENT)
    const { setsReplicas = false } = this.#options
    return { phase: this.#phase, disk: this.#keeper.disk, replicas: this.#deps.ring.replicas, setsReplicas, silent }
  }

  get #phase(): Phase {
    const { ring, membership } = this.#deps
    if (ring.isOnRing) return this.isClosed ? 'closed' : 'serving'
    if (this.#keeper.takesPart || membership.state !== 'starting') return 'entering'
    return this.#silent?.length === 0 && this.#unsearched.length === 0 ? 'waiting' : 'starting'
  }

  /**
   * Joins the ring or starts it, however long that takes. `contacts` are nodes that have answered, or called. Resolves to
   * whether the node has joined. Throws ChordError.
   */
  async enter(contacts: () => readonly NodeRef[], entrances: Entrances): Promise<boolean> {
    const { membership, clock } = this.#deps
    const keeper = this.#keeper
    // Until its first write, the folder would get another disk id at the next start.
    while (keeper.disk !== '' && !(await keeper.save())) await membership.pause(POLL_MS)
    let failure = new ChordError('timeout', 'join unfinished: no contact answers')
    for (let spentMs = 0; spentMs < JOIN_TIMEOUT_MS;) {
      const sinceMs = clock.now()
      let waits = false
      const found = await this.#poll(contacts())
      if (found.some(steps.isOnRing)) {
        const failed = await this.#join(found, entrances)
        if (failed === null) return true
        failure = failed
        waits = await this.#isBlocked(contacts())
      } else if (this.#startsRing(found)) {
        this.#start(entrances)
        return false
      } else {
        const willStart = keeper.roster.holders.length > 0 && found.some(steps.standingOf)
        waits = this.#missing.length > 0 || willStart
        await membership.pause(POLL_MS + POLL_MS_PER_NODE * found.length)
      }
      spentMs = waits ? 0 : spentMs + Math.min(clock.now() - sinceMs, MAX_ATTEMPT_MS)
    }
    throw failure
  }

  /** Whether silent nodes explain a failed join: an isolated node keeps its place, and so has none for this node. */
  async #isBlocked(contacts: readonly NodeRef[]): Promise<boolean> {
    const { membership, self } = this.#deps
    // A second member settles the question, so the next attempt need not wait for a silent node.
    let members = 0
    const isSecond = (contact: Contact): boolean => steps.isOnRing(contact) && ++members > 1
    const found = await membership.unlessStopped(this.#exchange.round(this.#knownWith(contacts), isSecond))
    const [member, ...more] = found.filter(steps.isOnRing)
    const silent = found.filter(({ node, reply }) => reply === 'silent' && node.id !== self.id)
    const isBlocked = member !== undefined && more.length === 0 && silent.length > 0
    this.#setMissing(
      isBlocked ? silent.map(({ node }) => ({ node, why: 'silent' })) : [],
      isBlocked ? member.node : null
    )
    return isBlocked
  }

  #knownWith(contacts: readonly NodeRef[]): NodeRef[] {
    return [...contacts, ...this.#options.formerPeers, ...this.#keeper.others.map(({ node }) => node)]
  }

  /** Calls every node that may run the ring or have a part of it, including those that the replies name. */
  async #poll(contacts: readonly NodeRef[]): Promise<Contact[]> {
    const { membership, ring } = this.#deps
    const { formerPeers, isFirst, setsReplicas } = this.#options
    const keeper = this.#keeper
    for (;;) {
      const called = this.#knownWith(contacts)
      const found = await membership.unlessStopped(this.#exchange.round(called, steps.isOnRing))
      if (found.some(steps.isOnRing)) return found
      if (keeper.others.some(({ node }) => !called.some(({ address }) => address === node.address))) continue
      await membership.unlessStopped(this.#restoreTombstones(found))
      // Any holder may start the ring, but the number of copies comes from the first node.
      if (setsReplicas !== true)
        ring.changeReplicas(steps.replicasAmong(found, isFirst ? [] : contacts, keeper.roster.holders) || ring.replicas)
      this.#silent = steps.silentAmong(formerPeers, keeper.roster.folders, found)
      const reported = found.flatMap((one) => steps.standingOf(one)?.silent ?? [])
      const silent = [...this.#silent, ...reported].map((node): MissingNode => ({ node, why: 'silent' }))
      this.#setMissing([...this.#missingAmong(keeper.others, found), ...silent])
      return found
    }
  }

  /** No round calls this node's own address, at which an earlier process may have had another folder. */
  #missingAmong(folders: readonly Folder[], found: readonly Contact[]): MissingNode[] {
    const own = { node: this.#deps.self, reply: { ...this.#standing, isSaved: true } }
    return steps.missingAmong(folders, [own, ...found])
  }

  #startsRing(contacts: readonly Contact[]): boolean {
    const own = { ...this.#standing, isSaved: true }
    const { holders } = this.#keeper.roster
    return this.#missing.length === 0 && steps.startsRing({ own, holders, contacts, isFirst: this.#options.isFirst })
  }

  /** The holders that may have keys which this folder knows to be deleted, although it has no tombstones for them. */
  get #unsearched(): Folder[] {
    if (this.#deps.store.forgotten.length === 0) return []
    return this.#keeper.others.filter(({ disk }) => !this.#searched.has(disk))
  }

  /** Must precede the ring's start: a hand-off discards the notes on collected tombstones. */
  async #restoreTombstones(contacts: readonly Contact[]): Promise<void> {
    const { ranges, peers } = this.#deps
    const search = async ({ disk }: Folder): Promise<void> => {
      const node = contacts.find((one) => disk !== '' && steps.standingOf(one)?.disk === disk)?.node
      if (node === undefined) return
      peers.markAlive(node)
      await ranges.restoreTombstones(node.id)
      this.#searched.add(disk)
    }
    await Promise.allSettled(this.#unsearched.map(search))
  }

  /** Resolves to the error if the join has timed out. */
  async #join(found: readonly Contact[], { join }: Entrances): Promise<ChordError | null> {
    const { membership } = this.#deps
    const keeper = this.#keeper
    const through = found.filter(steps.isOnRing).map(({ node }) => node)
    // A blocked node would otherwise log its reason again after each attempt.
    if (this.#isolated === null) this.#setMissing([])
    keeper.takesPart = true
    keeper.merge([])
    // Another folder must list this one before it gets records.
    const isListed = (contact: Contact): boolean =>
      steps.isOnRing(contact) && steps.standingOf(contact)?.isSaved === true
    if (keeper.disk !== '') {
      const known = [...through, ...keeper.others.map(({ node }) => node)]
      await membership.unlessStopped(this.#exchange.round(known, isListed))
    }
    try {
      await join(through, JOIN_MS)
    } catch (cause) {
      const error = ChordError.from(cause)
      keeper.isRefused = error.code === 'invalid' && this.#wasUnknown && !this.isClosed
      if (error.code !== 'timeout') throw error
      keeper.takesPart = false
      return error
    }
    this.#setMissing([])
    this.#onChange([])
    return null
  }

  #start({ start }: Entrances): void {
    const keeper = this.#keeper
    const hasDisks = keeper.roster.holders.length > 0
    keeper.merge([], keeper.roster.era + 1)
    keeper.takesPart = true
    keeper.merge([])
    start(hasDisks)
    this.#onChange([])
  }

  /** Serves a peer's call. */
  answer(request: RequestOf<'roster'>): Promise<ResponseOf<'roster'>> {
    return this.#exchange.answer(request)
  }

  /** Called in each maintenance round, for new neighbours and those that a call did not reach. */
  check(): void {
    detach(this.#deps.clock, this.#keeper.save())
    this.#exchange.spread()
  }

  #onChange(changed: readonly Folder[]): void {
    const { clock, ring, reachabilityChanged } = this.#deps
    for (const { state, node } of changed) if (state === 'gone') this.#options.onGone(node)
    const wasClosed = this.isClosed
    this.isClosed = this.#keeper.roster.awaited.length > 0
    if (wasClosed !== this.isClosed) reachabilityChanged()
    if (!ring.isOnRing) return
    if (!this.isClosed) this.#setMissing([])
    else if (!this.#isWatching) detach(clock, this.#watchAwaited())
    if (this.#keeper.isAwaited && !this.#isHandingIn) detach(clock, this.#handIn())
    this.#exchange.spreadChange()
  }

  #setMissing(missing: readonly MissingNode[], isolated: NodeRef | null = null): void {
    const distinct = [...new Map(missing.map((one) => [one.node.address, one])).values()]
    distinct.sort((a, b) => (a.node.address < b.node.address ? -1 : 1))
    if (JSON.stringify([distinct, isolated]) === JSON.stringify([this.#missing, this.#isolated])) return
    this.#missing = distinct
    this.#isolated = isolated
    this.#deps.reachabilityChanged()
    this.#options.onWait()
  }

  /** Finds out which of the awaited nodes have stopped again. */
  async #watchAwaited(): Promise<void> {
    const { ring, clock } = this.#deps
    const keeper = this.#keeper
    const awaited = (): Folder[] => keeper.roster.awaited.filter((folder) => folder !== keeper.own)
    this.#isWatching = true
    while (this.isClosed && ring.isOnRing) {
      const queried = awaited()
      const found = await this.#exchange.round(queried.map(({ node }) => node))
      const still = awaited().filter((folder) => queried.includes(folder))
      if (ring.isOnRing) this.#setMissing(this.#missingAmong(still, found))
      await pause(clock, POLL_MS + POLL_MS_PER_NODE * found.length)
    }
    this.#isWatching = false
  }

  async #handIn(): Promise<void> {
    const { ring, clock, ranges, membership } = this.#deps
    const keeper = this.#keeper
    this.#isHandingIn = true
    while (keeper.isAwaited && ring.isOnRing) {
      const { era, awaited } = keeper.roster
      const expected = awaited.map(({ node }) => node.id)
      if (membership.state === 'running' && (await ranges.handIn(expected).catch(() => false))) keeper.handedIn(era)
      else await pause(clock, this.#missing.length > 0 ? POLL_MS : HAND_IN_MS)
    }
    this.#isHandingIn = false
  }

  /** The node stops before it has entered a ring, which may already list its new folder. */
  async giveUp(): Promise<void> {
    if (!this.#wasHolder || this.#keeper.isRefused) await this.withdraw()
  }

  /** Tells the ring not to wait for this node's folder, if that is empty. Call it once the node is on no ring. */
  async withdraw(): Promise<void> {
    const { clock, peers } = this.#deps
    const keeper = this.#keeper
    const { own } = keeper
    if (own?.state !== 'holds' || keeper.holdsRecords) return
    keeper.takesPart = false
    keeper.merge([steps.released(own)])
    const reported = this.#exchange.round([...this.#exchange.neighbours, ...keeper.others.map(({ node }) => node)])
    // A silent peer must not block the leave.
    await withTimeout(clock, reported, peers.timeoutMs * 2)
  }

  /** Serves an operator's request to give up the missing folder of the node at an address. Throws ChordError. */
  async declareGoneAt({ address, confirm }: RequestOf<'declareGone'>): Promise<ResponseOf<'declareGone'>> {
    const keeper = this.#keeper
    const isThere = ({ node }: Pick<Folder, 'node'>): boolean => node.address === address
    const listed = (): Folder[] => {
      const folders = keeper.others.filter(isThere)
      return folders.length > 0 ? folders : this.#missing.filter(isThere).map(({ node }) => this.#standInFor(node))
    }
    const found = await this.#exchange.round(listed().map(({ node }) => node))
    const lost = listed().filter((folder) => this.#missingAmong([folder], found).length > 0)
    const [missing] = this.#missingAmong(lost, found)
    if (missing === undefined) {
      const answers = address === this.#deps.self.address || found.some(steps.standingOf)
      throw new ChordError(
        'invalid',
        `${answers ? 'node runs, and no folder is missing' : 'ring waits for no node'} at: ${address}`
      )
    }
    if (missing.why === 'other-release')
      throw new ChordError('invalid', `node runs another release, so stop it and start this one at: ${address}`)
    if (confirm) {
      keeper.merge(lost.map(steps.declaredGone))
      await keeper.save()
    }
    return { why: missing.why, isServing: this.#phase === 'serving' }
  }

  #standInFor(node: NodeRef): Folder {
    return this.#keeper.roster.folders.find((one) => one.disk === '' && one.node.id === node.id) ?? steps.standIn(node)
  }

  /** An operator has declared a silent node gone. Its folder is lost with it. */
  declareGone(id: Id): void {
    const keeper = this.#keeper
    keeper.merge(keeper.others.filter(({ node }) => node.id === id).map(steps.declaredGone))
  }
}
