/**
 * Watches what becomes of records and answers while a run goes on: who answers, who drops what, what a leaver leaves behind,
 * and what clients were told.
 */
import { type Id, inArc } from '../../../shared/ids'
import { type Arc, common, overlaps } from '../../chord/arcs'
import { compareVersions, forgettableMs } from '../../chord/records/records'
import type { StoredRecord, Version } from '../../chord/messages'
import { Histories } from './histories'
import { holds, type AckedWrites } from './acked-writes'
import type { Profile } from './profile'
import type { SimClock } from '../../sim/clock'
import { name, type Slot } from './slot'
import type { ViewChecker } from './view-checker'

export interface DataFault {
  readonly predicate: string
  readonly detail: string
}

/** What is watched. */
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
  /** What is wrong, first things first. */
  fault: DataFault | null = null
  /** How often a second node began to serve what another one served. */
  doubleOwners = 0
  #overlaps = 0
  /** The newest acknowledged version of each expiring key. */
  readonly #newest = new Map<Id, Version>()
  /** Keys of which it may come back from a disk that nobody runs on. */
  readonly #away = new Set<Id>()
  /** Arcs that began anew while their old view may have gone on. */
  readonly #twoLines: Arc[] = []
  /** The newest tombstone of each key that went. */
  readonly #forgotten = new Map<Id, Version>()
  /** The last record of each key that a node dropped. */
  readonly #dropped = new Map<Slot, Map<string, StoredRecord>>()

  constructor(world: Watched) {
    this.#world = world
  }

  found(predicate: string, detail: string): void {
    this.fault ??= { predicate, detail }
  }

  /** So many members of a view died that what only they held is gone, or was taken for gone. */
  lossy(start: Id, end: Id): void {
    const { clock } = this.#world
    const isAlone = !this.#mayHaveTwoLines({ start, end })
    if (!isAlone) this.#twoLines.push({ start, end })
    this.histories.beganAnew({
      atMs: clock.now(),
      has: (key) => inArc(start, this.#world.hash(key), end),
      isAlone
    })
  }

  /** Where a refusal proves nothing the view before may go on as well. */
  #mayHaveTwoLines(arc: Arc): boolean {
    const { profile, views } = this.#world
    return profile.faults.some(({ kind }) => kind === 'false-refusal') || views.wasBegunTwice(arc)
  }

  /** All nodes have stopped. Versions of the next ring lie above those on the disks only as far as the clocks agree. */
  blackout(): void {
    const { clock, profile } = this.#world
    const agree = profile.skewMs === 0 && !profile.faults.some(({ kind }) => kind === 'clock-set-right')
    this.histories.beganAnew({ atMs: clock.now(), has: () => true, isAlone: agree })
  }

  /** No two nodes answer for one key without asking anybody. */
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
      if (pairs.some(([one, other]) => common(one, other).some((arc) => !this.#mayHaveTwoLines(arc))))
        this.found('K3 one owner', who.map((pair) => pair.join(' and ')).join('; '))
    }
    this.#overlaps = pairs.length
  }

  /** A store lets go of a record; the node says why afterwards. */
  dropping(slot: Slot, record: StoredRecord): void {
    const known = this.#dropped.get(slot) ?? new Map<string, StoredRecord>()
    this.#dropped.set(slot, known.set(record.key, record))
  }

  /** A tombstone went: whatever is older must not come back. */
  droppedAsForgotten(slot: Slot, key: string): void {
    const record = this.#dropped.get(slot)?.get(key)
    if (record === undefined) return
    const known = this.#forgotten.get(record.keyId)
    if (known === undefined || compareVersions(record.version, known) > 0)
      this.#forgotten.set(record.keyId, record.version)
  }

  /** Whether a write was deleted, by that deletion or a later one, and the tombstone went. */
  wasForgotten(keyId: Id, version: Version): boolean {
    const forgotten = this.#forgotten.get(keyId)
    return forgotten !== undefined && compareVersions(forgotten, version) >= 0
  }

  /** A node stored a tombstone that no client asked for: it may bury only what was deleted. */
  buried(slot: Slot, { keyId, key, version }: StoredRecord): void {
    const owed = this.#world.ledger.debts.get(keyId)?.version
    if (owed === undefined || compareVersions(version, owed) <= 0 || this.wasForgotten(keyId, owed)) return
    this.found('K1 acknowledged write kept', `${name(slot)} buried ${key}, which nobody deleted`)
  }

  /** Nothing is dropped before another node holds it. */
  droppedAsHandedOff(slot: Slot, key: string): void {
    const record = this.#dropped.get(slot)?.get(key)
    if (record === undefined) return this.found('K4 drops what it held', `${name(slot)} dropped ${key} without it`)
    const { keyId, version } = record
    const now = this.#world.clock.now()
    const holders = this.#holders(slot, record)
    if (holders.some((one) => one.node !== null) || this.#world.views.hasForgotten(keyId, forgettableMs(record))) return
    // Whoever had confirmed it may have died while the confirmation was on its way.
    if (holders.length > 0) return void this.#away.add(record.keyId)
    if (this.#world.ledger.wasDestroyed(keyId, version, now)) return
    this.found('K4 nothing dropped before another holds it', `${name(slot)} dropped the last copy of ${key}`)
  }

  /** A machine that leaves gives what it has to others: its own places leave as well, and keys would move twice. */
  handsOver(from: Slot, to: Id): void {
    if (from.leaving && from.together.includes(to))
      this.found('M2 a leaving machine gives to others', `${name(from)} gives to ${this.#name(to)}`)
  }

  /** A leave that is not cut short loses nothing. */
  left(slot: Slot): void {
    for (const record of slot.store.range('', '')) {
      if (this.#holders(slot, record).length > 0 || this.#isGone(record)) continue
      this.found('K5 a leave loses nothing', `${name(slot)} left with the last copy of ${record.key}`)
    }
  }

  /** Others whose disks have the record, whether they are up or not. */
  #holders(slot: Slot, { keyId, key, version }: StoredRecord): Slot[] {
    return this.#world.slots.filter((one) => one !== slot && holds(one.store, keyId, key, version))
  }

  /** Expired and deleted long ago: nobody needs to know of it any more. */
  #isGone({ deleted, expiresAtMs }: StoredRecord): boolean {
    return deleted || (expiresAtMs !== 0 && expiresAtMs <= this.#world.clock.wall())
  }

  /** A process dies: what only it held is lost with its memory, or out of reach with its disk. */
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

  /** A write is on as many copies as its acknowledgement says: so many nodes have had it, on their disks if they have any. */
  heldBy(record: Pick<StoredRecord, 'keyId' | 'key' | 'version'>, copies: number): void {
    const { keyId, key, version } = record
    const holders = this.#world.slots.filter((slot) => {
      const dropped = this.#dropped.get(slot)?.get(key)
      return (
        holds(slot.disk ?? slot.store, keyId, key, version) ||
        (dropped && compareVersions(dropped.version, version) >= 0) === true
      )
    })
    if (holders.length >= copies) return
    const who = holders.map(name).join(', ')
    this.found('K9 copies as said', `${key} was acknowledged on ${copies} copies, and held by ${who || 'nobody'}`)
  }

  /** What replaced it stays, and what expired stays expired: `newest` and `sinceMs` are of when the read began. */
  readExpiring(record: StoredRecord | null, newest: Version | undefined, sinceMs: number): void {
    if (record === null) return
    const { key, keyId, version, expiresAtMs } = record
    if (expiresAtMs !== 0 && expiresAtMs < sinceMs - 2 * this.#world.profile.skewMs) {
      this.found('K6 expired stays expired', `${key} was read ${sinceMs - expiresAtMs} ms after it had expired`)
    }
    if (newest === undefined || this.#away.has(keyId) || compareVersions(version, newest) >= 0) return
    if (this.#world.ledger.wasDestroyed(keyId, newest, Number.NEGATIVE_INFINITY)) return
    if (this.#twoLines.some(({ start, end }) => inArc(start, keyId, end))) return
    this.found(
      'K6 replaced stays replaced',
      `${key} was read at ${version.wallMs} after ${newest.wallMs} was acknowledged`
    )
  }

  /** Every answer is explained by an order of the operations. */
  judgeAnswers(): void {
    const wrong = this.histories.wrongAnswers()[0]
    if (wrong !== undefined) this.found('K7 linearizable', wrong.detail)
  }

  #name(id: Id): string {
    const slot = this.#world.slots.find((one) => one.id === id)
    return slot === undefined ? id : name(slot)
  }
}
