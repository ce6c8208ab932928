/**
 * A persistent store with a full copy in memory. Reads are served from memory. Writes go to disk in sequential batches,
 * and the caller awaits `flushed` before acknowledging one. Corrupt records are quarantined and reported, never served.
 */
import type { Id } from '../../shared/ring/ids'
import type { NodeRef } from '../../shared/model/types'
import { ChordError } from '../chord/errors'
import type { Forgotten, StoredRecord } from '../chord/messages'
import type { Cancel, DurableState, Clock } from '../chord/ports'
import { MemoryDurableState } from '../chord/services/durable-state'
import { claimFor, type Disk, type DiskWrite } from './disk'
import { reasonOf } from './disk-error'
import { MemoryStore } from './memory-store'
import { decodeJson, decodeRecord, encodeJson, encodeRecord, diskKeyOf } from './record-codec'

/** Key prefixes of records and of quarantined records. */
export const RECORDS = 'r'
export const DAMAGED = 'x'
/** Key of `Store.forgotten`. */
export const FORGOTTEN = 'forgotten'
/** Key of the identity of the node's ring. */
const RING_ID = 'member-of'
/** Key of the node's last known neighbours. */
const PEERS = 'peers'
/** Key prefix of the services' durable state, and the entry that holds its disk id. */
export const DURABLE_STATE = 'cell/'
const NAME = ''
export const KIND = 'torus-lab node'
/** Delay before retrying a failed write. */
export const RETRY_MS = 1000
/** Number of damaged records that an error message lists. */
const NAMED = 3

/** What a store takes from outside, so that the simulator can run it from a seed. */
export interface StoreEnvironment {
  /** Called with a message when records are damaged or the disk refuses a write. */
  onError: (text: string) => void
  /** Runs a task after a delay; 0 means on a later tick. */
  later: Clock['deadline']
  newDiskId: () => string
}

/** Loads a disk's contents into a store, and reports missing or damaged records. */
export async function loadStore(disk: Disk, environment: StoreEnvironment): Promise<DiskStore> {
  const { onError } = environment
  const store = new DiskStore(disk, environment)
  const damaged: string[] = []
  const moves: DiskWrite[] = []
  for await (const [diskKey, bytes] of disk.entries(RECORDS)) {
    const record = decodeRecord(diskKey, bytes)
    if (record !== null) store.restore(record)
    else {
      damaged.push(diskKey)
      // Quarantine it: the user may want to inspect it, but the store never reads it again.
      moves.push({ type: 'put', key: DAMAGED + diskKey, value: bytes }, { type: 'del', key: RECORDS + diskKey })
    }
  }
  if (damaged.length > 0) {
    const named = damaged.slice(0, NAMED).map((diskKey) => JSON.stringify(diskKey))
    onError(`records damaged on disk and set aside: ${damaged.length}: ${named.join(', ')}`)
  }
  const sum = sumOf(store)
  const isWhole = damaged.length === 0 && (disk.sum === null || disk.sum === sum)
  if (!isWhole) {
    const missing = missingOf(disk.sum ?? sum, store.size + damaged.length, damaged.length === 0)
    if (missing !== null) onError(missing)
    // A missing record no longer implies a deletion, so the notes on collected tombstones are invalid.
    moves.push({ type: 'del', key: FORGOTTEN })
  }
  if (disk.sum !== sum && (!isWhole || store.size > 0)) await disk.write(moves, sum)
  for await (const [rest, bytes] of disk.entries(FORGOTTEN))
    if (rest === '') store.restoreForgotten(decodeJson(FORGOTTEN, bytes) ?? [])
  for await (const [rest, bytes] of disk.entries(RING_ID))
    if (rest === '') store.restoreRingId(decodeJson(RING_ID, bytes) ?? '')
  for await (const [rest, bytes] of disk.entries(PEERS)) if (rest === '') store.restorePeers(decodeJson(PEERS, bytes))
  await store.restoreDurableState()
  return store
}

/** Count and digest of all records. */
const sumOf = ({ tree }: MemoryStore): string => tree.digest('', '')

const FROM_REPLICAS = 'records with copies on other nodes will be restored'

/** Describes the loss relative to the last write's summary. `isSound`: no damaged record explains the difference. */
function missingOf(sum: string, found: number, isSound: boolean): string | null {
  const wanted = Number.parseInt(sum)
  if (found < wanted) return `records missing on disk: ${wanted - found} of ${wanted}; ${FROM_REPLICAS}`
  return isSound
    ? `newest writes missing on disk: its ${found} records differ from the last saved state; ${FROM_REPLICAS}`
    : null
}

export class DiskStore extends MemoryStore {
  readonly #disk: Disk
  readonly #onError: (text: string) => void
  readonly #later: Clock['deadline']
  /** Writes that are not in a batch yet; the newest for each disk key. */
  #waiting = new Map<string, DiskWrite>()
  /** The batch being written, and the next one. */
  #writing: Promise<void> | null = null
  #next: Promise<void> | null = null
  #cancelRetry: Cancel = () => {}
  #ended: Promise<void> | null = null
  #isReleased = false
  #ringId = ''
  #peers: readonly NodeRef[] | null = null
  #durableState: DurableState

  constructor(disk: Disk, { onError, later, newDiskId }: StoreEnvironment) {
    super()
    this.#disk = disk
    this.#onError = onError
    this.#later = later
    this.#durableState = this.#stateOf(newDiskId())
  }

  /** Loads a record from disk without writing it back. */
  restore(record: StoredRecord): void {
    super.set(record)
  }

  restoreForgotten(all: readonly Forgotten[]): void {
    super.forgotten = all
  }

  restoreRingId(id: string): void {
    this.#ringId = id
  }

  /** The identity of the ring that the node was last on; empty if it had none, or the entry is damaged. */
  get ringId(): string {
    return this.#ringId
  }

  set ringId(id: string) {
    if (id === this.#ringId) return
    this.#ringId = id
    this.#enqueue({ type: 'put', key: RING_ID, value: encodeJson(RING_ID, id) })
  }

  restorePeers(peers: readonly NodeRef[] | null): void {
    this.#peers = peers
  }

  /** The node's last known neighbours; null if none were saved, as by 0.4.0 and earlier, or the entry is damaged. */
  get peers(): readonly NodeRef[] | null {
    return this.#peers
  }

  savePeers(peers: readonly NodeRef[]): void {
    if (JSON.stringify(peers) === JSON.stringify(this.#peers)) return
    this.#peers = peers
    this.#enqueue({ type: 'put', key: PEERS, value: encodeJson(PEERS, peers) })
  }

  /** Loads the services' state. If any part is missing or damaged, all of it is discarded and the disk id changes. */
  async restoreDurableState(): Promise<void> {
    const texts = new Map<string, string | null>()
    for await (const [name, bytes] of this.#disk.entries(DURABLE_STATE))
      texts.set(name, decodeJson(DURABLE_STATE + name, bytes))
    const name = texts.get(NAME)
    if (name != null && ![...texts.values()].includes(null))
      this.#durableState = this.#stateOf(name, texts as Map<string, string>)
  }

  #stateOf(diskId: string, texts?: Map<string, string>): DurableState {
    return new MemoryDurableState(diskId, texts, (slot, text) => this.#saveState(slot, text))
  }

  override get durableState(): DurableState {
    return this.#durableState
  }

  #saveState(name: string, text: string): Promise<void> | null {
    for (const [slot, value] of [
      [NAME, this.#durableState.disk],
      [name, text]
    ] as const)
      this.#enqueue({ type: 'put', key: DURABLE_STATE + slot, value: encodeJson(DURABLE_STATE + slot, value) })
    return this.flushed()
  }

  override check(bytes: number): void {
    if (this.refusal !== null) throw new ChordError('full', this.refusal.reason)
    super.check(bytes)
  }

  override get forgotten(): readonly Forgotten[] {
    return super.forgotten
  }

  /** Written atomically with the other changes of the same tick. */
  override set forgotten(all: readonly Forgotten[]) {
    if (this.isClosed) return
    super.forgotten = all
    this.#enqueue({ type: 'put', key: FORGOTTEN, value: encodeJson(FORGOTTEN, all) })
  }

  /** Marks the folder as belonging to this node. */
  claim(node: Id): Promise<void> {
    return this.#disk.write([claimFor(KIND, node)])
  }

  override set(record: StoredRecord): void {
    if (this.isClosed) return
    super.set(record)
    const key = RECORDS + diskKeyOf(record)
    this.#enqueue({ type: 'put', key, value: encodeRecord(record) })
  }

  override delete(keyId: Id, key: string): boolean {
    const had = super.delete(keyId, key)
    if (had) this.#enqueue({ type: 'del', key: RECORDS + diskKeyOf({ keyId, key }) })
    return had
  }

  override clear(): void {
    for (const { keyId, key } of [...this.range('', '')]) this.delete(keyId, key)
    this.forgotten = []
  }

  override flushed(): Promise<void> | null {
    return this.#waiting.size === 0 ? this.#writing : this.#flush()
  }

  /** Flushes pending writes and closes the folder. */
  override end(): Promise<void> {
    this.#ended ??= this.#end()
    return this.#ended
  }

  async #end(): Promise<void> {
    await this.flushed()?.catch(() => undefined)
    // Otherwise a flush retried on a full disk would reopen the folder, and nothing would close it.
    this.#isReleased = true
    await this.#writing?.catch(() => undefined)
    this.#cancelRetry()
    await this.#disk.close()
  }

  #enqueue(write: DiskWrite): void {
    if (this.#ended !== null) return
    this.#waiting.set(write.key, write)
    // Errors reach the callers that await `flushed`.
    this.#flush().catch(() => undefined)
  }

  /** Group commit: one batch takes all writes queued until the previous batch is done and the tick has ended. */
  #flush(): Promise<void> {
    this.#next ??= this.#writeNext()
    return this.#next
  }

  async #writeNext(): Promise<void> {
    await this.#writing?.catch(() => undefined)
    await new Promise<void>((resolve) => this.#later(0, resolve))
    this.#next = null
    if (this.#isReleased) throw new ChordError('cancelled', 'data folder is closed')
    const batch = this.#waiting
    this.#waiting = new Map()
    this.#writing = this.#write(batch, sumOf(this))
    await this.#writing.finally(() => (this.#writing = null))
  }

  async #write(batch: ReadonlyMap<string, DiskWrite>, sum: string): Promise<void> {
    try {
      await this.#disk.write([...batch.values()], sum)
      if (this.refusal === null) return
      this.refusal = null
      this.onRefusal()
    } catch (cause) {
      // Requeue the batch for when the disk recovers, except for keys that have a newer write.
      for (const [key, write] of batch) if (!this.#waiting.has(key)) this.#waiting.set(key, write)
      this.#refused(cause)
      throw new ChordError('full', this.refusal?.reason ?? '', { cause })
    }
  }

  #refused(cause: unknown): void {
    const isNew = this.refusal === null
    const reasonCode = ChordError.from(cause).reasonCode ?? 'disk-refusal'
    this.refusal = { reason: `disk is refusing writes: ${reasonOf(cause)}`, reasonCode }
    if (isNew) this.#onError(this.refusal.reason)
    this.onRefusal()
    this.#cancelRetry()
    this.#cancelRetry = this.#later(RETRY_MS, () => void this.#flush().catch(() => undefined))
  }
}
