/**
 * The records of a node: reads, writes with their versions, and copies from others. Who may read and write here is decided in
 * replication/request-router.ts; the served arc (servedFrom, self] is only told to neighbours and windows.
 */
import { type Id, inArc } from '../../../shared/ids'
import type { NodeEvent, RecordCause } from '../../../shared/events'
import type { DataReply, Forgotten, ReplacedWrite, StoredRecord, Version, WriteRequest } from '../messages'
import type { Clock, Store } from '../ports'
import { RecentWrites } from './recent-writes'
import { ChordError } from '../errors'
import { buried, forgettableMs, isExpired, isVisible, nextVersion, replaces } from './records'
import { replaced, RETRY_MS } from './dedup-log'

/** How long a tombstone is kept at least, ms: longer than any change of a view, or retry. */
export const TOMBSTONE_MS = 10 * 60_000
/** Arcs of which deletions are remembered. */
const MAX_FORGOTTEN = 64
const NO_BYTES = new Uint8Array(0)

type StoredListener = (record: StoredRecord, past: ReplacedWrite | null) => void

export class Storage {
  readonly store: Store
  /** Writes that were replaced in the last seconds, the *past* of their keys. Their retries are recognised by it. */
  readonly recent = new RecentWrites()
  readonly #self: Id
  readonly #clock: Clock
  readonly #emit: (event: NodeEvent) => void
  /** Records that were loaded at the start. They have no past, so an older copy of one is noted as replaced. */
  readonly #fromDisk: Set<StoredRecord>
  readonly #startedMs: number
  #servedFrom: Id | null = null
  #lastVersion: Version
  /** The latest wall time of a version that was ever kept here; null before somebody asks for the first time. */
  #latestMs: number | null = null
  #onServed: () => void = () => {}
  #onKept: StoredListener = () => {}

  constructor(self: Id, store: Store, clock: Clock, emit: (event: NodeEvent) => void) {
    this.#self = self
    this.store = store
    this.#clock = clock
    this.#emit = emit
    // An arc from an id to itself is the whole circle.
    this.#fromDisk = new Set(store.range(self, self))
    this.#startedMs = clock.now()
    this.#lastVersion = { wallMs: 0, counter: 0, writer: self }
  }

  /** `listener` is told after each change of the served arc. */
  onServed(listener: () => void): void {
    this.#onServed = listener
  }

  /** `listener` is told of each record that is kept from now on, whoever wrote it, and of what a write here replaced. */
  onStored(listener: StoredListener): void {
    this.#onKept = listener
  }

  /** Start of the arc that ends at this node and that it coordinates without a gap; null while there is none. */
  get servedFrom(): Id | null {
    return this.#servedFrom
  }

  /** Sets `servedFrom`, and tells of a change. */
  serve(from: Id | null, cause: string): void {
    if (from === this.#servedFrom) return
    this.#emit({ type: 'served-changed', node: this.#self, before: this.#servedFrom, after: from, cause })
    this.#servedFrom = from
    this.#onServed()
  }

  /** The latest wall time that the next version of a key could have. */
  nextWallMs(keyId: Id, key: string): number {
    const held = this.store.get(keyId, key)
    return Math.max(Math.floor(this.#clock.wall()), this.#lastVersion.wallMs, held?.version.wallMs ?? 0)
  }

  /** The wall time of the last version that was given here. */
  get givenMs(): number {
    return this.#lastVersion.wallMs
  }

  /** No record that was ever kept here has a version of a later wall time. */
  get latestMs(): number {
    if (this.#latestMs === null) {
      this.#latestMs = 0
      for (const { version } of this.store.range(this.#self, this.#self))
        this.#latestMs = Math.max(this.#latestMs, version.wallMs)
    }
    return this.#latestMs
  }

  /** No version given from now on has a wall time of `wallMs` or less. Returns the time that they all lie above. */
  raiseClock(wallMs: number): number {
    const floorMs = Math.max(wallMs, this.#lastVersion.wallMs, Math.floor(this.#clock.wall()))
    this.#lastVersion = { wallMs: floorMs + 1, counter: 0, writer: this.#self }
    return floorMs
  }

  /** Reads a key that this node serves. */
  read(keyId: Id, key: string): DataReply {
    const record = this.store.get(keyId, key)
    return { kind: 'found', record: isVisible(record, this.#clock.wall()) ? record : null }
  }

  /**
   * Writes a key that this node serves: at once, unless the store has a disk to write to. `partedMs` is copied from the view
   * into the record; `wallMs` is the time for its version. Throws ChordError `full` when the store cannot take it.
   */
  write(request: WriteRequest, partedMs = 0, wallMs = this.#clock.wall()): DataReply | Promise<DataReply> {
    const { keyId, key, value, operation } = request
    const held = this.store.get(keyId, key)
    // Maps find the id that is stored sooner than an equal text from the wire.
    const done = operation === '' ? undefined : this.#doneBefore(operation, held?.keyId ?? keyId, held)
    if (done !== undefined) return this.#acknowledge(done)
    this.store.check(held === undefined ? key.length + value.length : value.length - held.value.length)
    const nowMs = this.#clock.now()
    if (this.recent.isDoubtful(keyId, request.ageMs, nowMs)) return { kind: 'doubtful' }
    if (held !== undefined && this.recent.replaced.isFull(nowMs))
      throw new ChordError('full', `too many keys were written again in the last ${RETRY_MS / 1000} s: ${key}`)
    return this.#acknowledge(this.#apply(request, held, Math.max(partedMs, held?.partedMs ?? 0), wallMs))
  }

  /** A retry waits for the disk, too: its first attempt may not be there. */
  #acknowledge({ version, existed }: Written): DataReply | Promise<DataReply> {
    const reply: DataReply = { kind: 'written', version, existed, copies: 0, members: 0 }
    const flushed = this.store.flushed()
    return flushed === null ? reply : flushed.then(() => reply)
  }

  /** What came of this write when it was done before; undefined when it was not. */
  #doneBefore(operation: string, keyId: Id, held: StoredRecord | undefined): Written | undefined {
    return held?.operation === operation ? held : this.recent.replaced.find(operation, keyId, held)
  }

  #apply(request: WriteRequest, held: StoredRecord | undefined, partedMs: number, wallMs: number): StoredRecord {
    const { value, expiresAtMs, deleted, operation } = request
    // The versions of a key share its texts.
    const { keyId, key } = held ?? request
    const version = nextVersion(this.#self, Math.floor(wallMs), this.#lastVersion, held?.version)
    this.#lastVersion = version
    const existed = isVisible(held, this.#clock.wall())
    const record: StoredRecord = { keyId, key, value, version, expiresAtMs, deleted, operation, existed, partedMs }
    this.#keep(record, held, deleted ? 'delete' : 'put')
    return record
  }

  /**
   * Keeps a copy that another node gave. Returns the stored record, or null if the one here is as new. Where the key was
   * deleted long ago, it stores and returns a tombstone instead.
   */
  keepCopy(record: StoredRecord): StoredRecord | null {
    const held = this.store.get(record.keyId, record.key)
    if (held !== undefined && !replaces(record, held)) {
      if (this.#fromDisk.has(held) && replaces(held, record)) this.#noteReplaced(record, held)
      return null
    }
    const kept = held === undefined && this.#isLongDeleted(record) ? buried(record, this.#self) : record
    this.#keep(kept, held, 'copy')
    return kept
  }

  /** Keeps a record that comes from outside of its view, if it is newer than the one here. */
  storeOrphan(record: StoredRecord): void {
    const held = this.store.get(record.keyId, record.key)
    if (!replaces(record, held)) return
    if (held !== undefined) this.#noteReplaced(held, record)
    this.keepCopy(record)
  }

  /** Remembers that `by` replaced `record`, so that a retry of `record` is not applied again. */
  #noteReplaced(record: StoredRecord, by: StoredRecord): void {
    this.recent.replaced.add(replaced(record, by.version), this.#clock.now())
  }

  /** Remembers of an arc: a record that is as old as this, and is not held here, was deleted. */
  forgot(arc: Forgotten): void {
    const { forgotten } = this.store
    const others = forgotten.filter(({ start, end }) => start !== arc.start || end !== arc.end)
    this.store.forgotten = [...others, arc].slice(-MAX_FORGOTTEN)
  }

  /** Whether a record that is missing here was deleted so long ago that its tombstone is gone. */
  #isLongDeleted(record: StoredRecord): boolean {
    return !record.deleted && this.#knownDeleted(record).length > 0
  }

  /** What is remembered of deletions, as far as it covers a record of this id and age. */
  #knownDeleted(record: StoredRecord): readonly Forgotten[] {
    const { forgotten } = this.store
    if (forgotten.length === 0) return forgotten
    // A note of the whole circle is from a node that was alone. The ring that it is on now may be another one.
    const covers = ({ start, end }: Forgotten): boolean => start !== end && inArc(start, record.keyId, end)
    return forgotten.filter((one) => forgettableMs(record) <= one.wallMs && covers(one))
  }

  #keep(record: StoredRecord, before: StoredRecord | undefined, cause: RecordCause): void {
    // A copy may replace a write that no majority ever held. That write was never done, so it is not remembered as done.
    const past = cause !== 'copy' && before !== undefined ? replaced(before, record.version) : null
    if (past !== null) this.recent.replaced.add(past, this.#clock.now())
    this.store.set(record)
    if (this.#latestMs !== null) this.#latestMs = Math.max(this.#latestMs, record.version.wallMs)
    this.#onKept(record, past)
    const { keyId, key, deleted } = record
    this.#emit({ type: 'record-written', node: this.#self, keyId, key, size: record.value.length, deleted, cause })
  }

  drop(record: StoredRecord, cause: 'handed-off' | 'collected'): void {
    // Another node holds the record from now on. That it is missing here no longer means that it was deleted.
    const untrue = cause === 'handed-off' && !record.deleted ? this.#knownDeleted(record) : []
    if (untrue.length > 0) this.store.forgotten = this.store.forgotten.filter((one) => !untrue.includes(one))
    // After a jump of the clock a tombstone may be dropped while a retry of its deletion is still on its way.
    if (cause === 'collected') this.recent.replaced.add(replaced(record, null), this.#clock.now())
    if (this.store.delete(record.keyId, record.key)) this.#dropped(record, cause)
  }

  #dropped({ keyId, key }: StoredRecord, cause: 'handed-off' | 'expired' | 'collected'): void {
    this.#emit({ type: 'record-dropped', node: this.#self, keyId, key, cause })
  }

  /** Number of records that a reader would see. */
  liveKeys(): number {
    const wallMs = this.#clock.wall()
    let count = 0
    for (const record of this.store.range(this.#self, this.#self)) if (isVisible(record, wallMs)) count++
    return count
  }

  /** Expired records become tombstones of the same version, which outrank every older copy. */
  sweep(): void {
    if (this.#clock.now() > this.#startedMs + RETRY_MS) this.#fromDisk.clear()
    const wallMs = this.#clock.wall()
    for (const record of [...this.store.range(this.#self, this.#self)]) {
      if (record.deleted || !isExpired(record, wallMs)) continue
      this.store.set({ ...record, value: NO_BYTES, deleted: true })
      this.#dropped(record, 'expired')
    }
  }
}

/** What the answer to a write says of it. */
type Written = Pick<StoredRecord, 'version' | 'existed'>
