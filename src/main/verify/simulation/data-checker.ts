/**
 * Checks the data predicates during a run: which nodes serve a key, which records they drop, what a leaving node leaves
 * behind, and what clients read.
 */
import { type Id, inArc } from '../../../shared/ring/ids'
import { type Arc, common, idBefore, overlaps } from '../../chord/arcs'
import { compareVersions, forgettableMs } from '../../chord/records/records'
import type { StoredRecord, Version } from '../../chord/messages'
import type { ViewName } from '../../chord/replication/view'
import type { Store } from '../../chord/ports'
import { DestroyedData } from './destroyed-data'
import { Histories } from './histories'
import { holds, type AckedWrites } from './acked-writes'
import { hasFalseRefusals } from './planned-fault'
import type { Profile } from './profile'
import type { SimClock } from '../../sim/clock'
import { name, type Slot } from './slot'
import type { ViewChecker } from './view-checker'

export interface DataFault {
  readonly predicate: string
  readonly detail: string
}

/** The parts of the world that the checker reads. */
interface Watched {
  readonly profile: Profile
  readonly clock: SimClock
  readonly ledger: AckedWrites
  readonly slots: readonly Slot[]
  readonly views: ViewChecker
  hash(text: string): Id
}

export class DataChecker {
  readonly #world: Watched
  readonly histories = new Histories()
  /** The first violation found. */
  fault: DataFault | null = null
  /** How often a second node started to serve a range that another still served. */
  doubleOwners = 0
  #overlaps = 0
  /** The newest acknowledged version of each expiring key. */
  readonly #newest = new Map<Id, Version>()
  /** Keys whose newest version is only on the disks of nodes that are down, and may come back from there. */
  readonly #away = new Set<Id>()
  /** Arcs that were restarted while their old view may have continued. */
  readonly #twoLineages: Arc[] = []
  /** The newest collected tombstone of each key. */
  readonly #forgotten = new Map<Id, Version>()
  /** The last record of each key that a node dropped. */
  readonly #dropped = new Map<Slot, Map<string, StoredRecord>>()
  readonly #destroyed = new DestroyedData()
  #isRestarting = false
  /** Whether a store was destroyed or damaged, or a folder declared gone. */
  #hasLostFolder = false

  constructor(world: Watched) {
    this.#world = world
  }

  found(predicate: string, detail: string): void {
    this.fault ??= { predicate, detail }
  }

  /**
   * So many members of a view died that the data which only they held is lost, or presumed lost. With rosters, the
   * folders bring it back, unless one is lost or a running node is taken for dead.
   */
  lossy(start: Id, end: Id): void {
    const { clock, profile } = this.#world
    if (profile.keepsRosters === true && !this.#hasLostFolder && !hasFalseRefusals(profile.faults)) return
    const isAlone = !this.#mayHaveTwoLineages({ start, end })
    if (!isAlone) this.#twoLineages.push({ start, end })
    this.histories.beganAnew({
      atMs: clock.now(),
      has: (key) => inArc(start, this.#world.hash(key), end),
      isAlone
    })
  }

  /** An earlier write of this key may come back and outrank later ones (known-limits.ts), so its checks end here. */
  outranked(keyId: Id, key: string): void {
    this.#twoLineages.push({ start: idBefore(keyId), end: keyId })
    this.histories.beganAnew({ atMs: this.#world.clock.now(), has: (other) => other === key, isAlone: false })
  }

  /** Whether the key's range may have had two lineages. */
  hasForked(keyId: Id): boolean {
    return this.#twoLineages.some(({ start, end }) => inArc(start, keyId, end))
  }

  /** If a refused connection does not prove death, the previous view may continue as well. */
  #mayHaveTwoLineages(arc: Arc): boolean {
    const { profile, views } = this.#world
    return hasFalseRefusals(profile.faults) || views.wasBegunTwice(arc)
  }

  /** From a blackout until the ring serves again. */
  get isRestarting(): boolean {
    return this.#isRestarting
  }

  restartBegins(): void {
    this.#isRestarting = true
    this.#excuseDestroyed()
  }

  restartEnds(): void {
    this.#isRestarting = false
  }

  /** These records and notes no longer exist: a disk is lost or damaged, or a node without one has crashed. */
  destroyed(store: Store): void {
    if (this.#world.profile.keepsRosters !== true) return
    this.#hasLostFolder = true
    this.#destroyed.add(store)
    if (this.#isRestarting) this.#excuseDestroyed()
  }

  /** A node has learned that a folder was declared gone. */
  declaredGone(): void {
    this.#hasLostFolder = true
  }

  #excuseDestroyed(): void {
    const { clock, slots } = this.#world
    for (const keyId of this.#destroyed.takeLost(
      slots.map(({ store }) => store),
      this.#forgotten
    ))
      this.histories.beganAnew({ atMs: clock.now(), has: (key) => this.#world.hash(key) === keyId, isAlone: true })
  }

  /** Whether every note on the collection of the key's tombstone was destroyed. */
  lostDeletion(keyId: Id): boolean {
    return this.#destroyed.lostDeletions.has(keyId)
  }

  /** K3: no two nodes serve the same key as sole members of their views. */
  checkOwners(): void {
    const alone = this.#world.slots.flatMap(({ id, node }) =>
      (node?.views() ?? []).flatMap((view) =>
        view.members.length === 1 && view.state === 'serving' && !this.#world.views.wasLossy(view)
          ? [{ id, start: view.start, end: view.end }]
          : []
      )
    )
    const pairs = alone.flatMap((one, i) =>
      alone
        .slice(i + 1)
        .flatMap((other) => (one.id !== other.id && overlaps(one, other) ? [[one, other] as const] : []))
    )
    if (pairs.length > this.#overlaps) {
      this.doubleOwners++
      const who = pairs.map((pair) => pair.map(({ id, start }) => `${this.#name(id)} from ${start.slice(-4)}`))
      if (pairs.some(([one, other]) => common(one, other).some((arc) => !this.#mayHaveTwoLineages(arc))))
        this.found('K3 one owner', who.map((pair) => pair.join(' and ')).join('; '))
    }
    this.#overlaps = pairs.length
  }

  /** K12: a view begins with every acknowledged write on its coordinator. A later write would soon hide the gap. */
  viewBegan(coordinator: Slot, view: ViewName): void {
    const { profile, views, ledger } = this.#world
    if (profile.withinGuarantee !== true || this.histories.hasRestarts) return
    // A closed ring is still collecting the records from its folders, and serves none.
    if (coordinator.node?.restart?.isClosed === true) return
    const { epoch } = view
    // A view that is announced late may have been replaced already.
    const begun = views.current.filter((one) => one.epoch === epoch).flatMap((one) => common(one, view))
    for (const [keyId, { key, version }] of ledger.debts) {
      const isItsKey =
        begun.some(({ start, end }) => inArc(start, keyId, end)) && coordinator.node?.epochAt(keyId) === epoch
      if (isItsKey && !holds(coordinator.store, keyId, key, version) && !this.wasForgotten(keyId, version))
        this.found(
          'K12 a view begins with every write',
          `${name(coordinator)} begins epoch ${epoch} without the newest ${key}`
        )
    }
  }

  /** A store is about to drop a record; the node reports the cause afterwards. */
  dropping(slot: Slot, record: StoredRecord): void {
    const known = this.#dropped.get(slot) ?? new Map<string, StoredRecord>()
    this.#dropped.set(slot, known.set(record.key, record))
  }

  /** A tombstone was collected: older versions must not come back. */
  droppedAsForgotten(slot: Slot, key: string): void {
    const record = this.#dropped.get(slot)?.get(key)
    if (record === undefined) return
    const known = this.#forgotten.get(record.keyId)
    if (known === undefined || compareVersions(record.version, known) > 0)
      this.#forgotten.set(record.keyId, record.version)
  }

  /** Whether a tombstone at this version or a later one was collected. */
  wasForgotten(keyId: Id, version: Version): boolean {
    const forgotten = this.#forgotten.get(keyId)
    return forgotten !== undefined && compareVersions(forgotten, version) >= 0
  }

  /** A node stored a tombstone that no client requested; it may only cover a write that was already deleted. */
  buried(slot: Slot, { keyId, key, version }: StoredRecord): void {
    const owed = this.#world.ledger.debts.get(keyId)?.version ?? this.#newest.get(keyId)
    if (owed === undefined || compareVersions(version, owed) <= 0 || this.wasForgotten(keyId, owed)) return
    this.found('K1 acknowledged write kept', `${name(slot)} wrote a tombstone for ${key}, which no client deleted`)
  }

  /** K4: a record is not dropped before another node holds it. */
  droppedAsHandedOff(slot: Slot, key: string): void {
    const record = this.#dropped.get(slot)?.get(key)
    if (record === undefined)
      return this.found('K4 drops what it held', `${name(slot)} dropped ${key} without holding it`)
    const { keyId, version } = record
    const now = this.#world.clock.now()
    const holders = this.#holders(slot, record)
    if (holders.some((one) => one.node !== null) || this.#world.views.hasForgotten(keyId, forgettableMs(record))) return
    // `views` hears of horizons from messages, and a sole member raises its horizon without one.
    if (this.wasForgotten(keyId, version)) return
    // The node that confirmed it may have died while the confirmation was in flight.
    if (holders.length > 0) return void this.#away.add(record.keyId)
    if (this.#world.ledger.wasDestroyed(keyId, version, now)) return
    this.found('K4 nothing dropped before another holds it', `${name(slot)} dropped the last copy of ${key}`)
  }

  /** M2: a leaving machine hands off to other machines. Its own virtual nodes leave too, so keys would move twice. */
  handsOver(from: Slot, to: Id): void {
    if (from.leaving && from.together.includes(to))
      this.found('M2 a leaving machine gives to others', `${name(from)} hands off to ${this.#name(to)}`)
  }

  /** K5: a completed leave loses nothing. */
  left(slot: Slot): void {
    for (const record of slot.store.range('', '')) {
      if (this.#holders(slot, record).length > 0 || this.#isGone(record)) continue
      if (this.#isUncommitted(slot, record)) continue
      this.found('K5 a leave loses nothing', `${name(slot)} left with the last copy of ${record.key}`)
    }
  }

  /**
   * Whether the node stored the write as its coordinator, and has neither acknowledged it nor handed its view on. A
   * leave that times out keeps only acknowledged writes. If the acknowledgement is still in flight, K1 finds the loss.
   */
  #isUncommitted({ id, node }: Slot, { keyId, version }: StoredRecord): boolean {
    const acknowledged = this.#world.ledger.debts.get(keyId)?.version
    const isNewer = acknowledged === undefined || compareVersions(version, acknowledged) > 0
    return isNewer && version.writer === id && node?.holds(keyId) === true
  }

  /** The other slots whose stores hold the record, whether they are up or down. */
  #holders(slot: Slot, { keyId, key, version }: StoredRecord): Slot[] {
    return this.#world.slots.filter((one) => one !== slot && holds(one.store, keyId, key, version))
  }

  /** A deleted or expired record need not survive. */
  #isGone({ deleted, expiresAtMs }: StoredRecord): boolean {
    return deleted || (expiresAtMs !== 0 && expiresAtMs <= this.#world.clock.wall())
  }

  /** A process dies: records that only it held are lost with its memory, or unreachable on its disk. */
  dies(slot: Slot): void {
    for (const record of slot.store.range('', '')) {
      const others = this.#holders(slot, record)
      if (others.some((one) => one.node !== null)) continue
      if (slot.hasDisk || others.length > 0) void this.#away.add(record.keyId)
    }
  }

  /** The oldest version that a read of an expiring key may return from now on. */
  newestOf(keyId: Id): Version | undefined {
    return this.#newest.get(keyId)
  }

  acknowledged(keyId: Id, version: Version): void {
    const known = this.#newest.get(keyId)
    if (known === undefined || compareVersions(version, known) > 0) this.#newest.set(keyId, version)
  }

  /** K9: as many nodes as the acknowledgement claims have held the write, on disk if they have one. */
  heldBy(record: Pick<StoredRecord, 'keyId' | 'key' | 'version'>, replicas: number): void {
    const { keyId, key, version } = record
    const holders = this.#world.slots.filter((slot) => {
      const dropped = this.#dropped.get(slot)?.get(key)
      return (
        holds(slot.disk ?? slot.store, keyId, key, version) ||
        (dropped && compareVersions(dropped.version, version) >= 0) === true
      )
    })
    if (holders.length >= replicas) return
    const who = holders.map(name).join(', ')
    this.found('K9 copies as said', `${key} was acknowledged on ${replicas} copies, but held by ${who || 'no node'}`)
  }

  /** K6: replaced and expired values do not come back. `newest` and `sinceMs` refer to the start of the read. */
  readExpiring(record: StoredRecord | null, newest: Version | undefined, sinceMs: number): void {
    if (record === null) return
    const { key, keyId, version, expiresAtMs } = record
    if (expiresAtMs !== 0 && expiresAtMs < sinceMs - 2 * this.#world.profile.skewMs) {
      this.found('K6 expired stays expired', `${key} was read ${sinceMs - expiresAtMs} ms after it had expired`)
    }
    if (newest === undefined || this.#away.has(keyId) || compareVersions(version, newest) >= 0) return
    if (this.#world.ledger.wasDestroyed(keyId, newest, Number.NEGATIVE_INFINITY)) return
    if (this.hasForked(keyId) || this.lostDeletion(keyId)) return
    this.found(
      'K6 replaced stays replaced',
      `${key} was read at ${version.wallMs} after ${newest.wallMs} was acknowledged`
    )
  }

  /** K7: all histories are linearizable. */
  judgeAnswers(): void {
    const wrong = this.histories.wrongAnswers()[0]
    if (wrong !== undefined) this.found('K7 linearizable', wrong.detail)
  }

  #name(id: Id): string {
    const slot = this.#world.slots.find((one) => one.id === id)
    return slot === undefined ? id : name(slot)
  }
}
