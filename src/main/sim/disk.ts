/**
 * A simulated disk under the real store (store/disk-store.ts). A write takes time and becomes durable at a random point
 * in between; a crash before that point loses it. The disk can also refuse writes and corrupt records.
 */
import type { Id } from '../../shared/ring/ids'
import { compareVersions } from '../chord/records/records'
import type { StoredRecord } from '../chord/messages'
import type { Cancel } from '../chord/ports'
import type { Disk, DiskWrite } from '../store/disk'
import { FORGOTTEN, RECORDS } from '../store/disk-store'
import { MemoryStore } from '../store/memory-store'
import { decodeJson, decodeRecord, diskKeyOf } from '../store/record-codec'
import type { Process } from './process'
import type { SimRandom } from './random'

/** Bounds on the duration of a write. */
const LEAST_MS = 0.05
const MOST_MS = 20
export const NO_SPACE = 'no space left on device'
export const IO_ERROR = 'input/output error'
/** An error that fails no write, but blocks each until it is cleared. */
export const STALLED = 'stalled'

/** The kinds of damage to a record: a flipped bit, its loss, or a rollback to its previous value. */
const DAMAGES = ['changed', 'gone', 'older'] as const

export class SimDisk implements Disk {
  sum: string | null = null
  /** Why the disk refuses writes: one entry per active fault. */
  readonly errors = new Set<{ readonly why: string }>()
  /** Fails only the next write. */
  failsOnce = false
  /** The fraction of records that the next process will find damaged. */
  damage = 0
  readonly #random: SimRandom
  readonly #entries = new Map<string, Uint8Array>()
  /** The previous value of each key. */
  readonly #older = new Map<string, Uint8Array>()
  /** The process that uses the disk. While it is null, writes complete immediately. */
  #process: Process | null = null

  constructor(random: SimRandom) {
    this.#random = random
  }

  /** Attaches the disk to a process, or detaches it. */
  runs(process: Process | null): void {
    this.#process = process
  }

  /** A timer on the clock of the attached process. */
  later(delayMs: number, task: () => void): Cancel {
    return this.#process?.deadline(delayMs, task) ?? (() => {})
  }

  write(batch: readonly DiskWrite[], sum?: string): Promise<void> {
    if (this.#process === null) {
      this.#keep(batch, sum)
      return Promise.resolve()
    }
    if ([...this.errors].some(({ why }) => why === STALLED))
      return new Promise<void>((resolve) => this.later(MOST_MS, resolve)).then(() => this.write(batch, sum))
    const tookMs = this.#random.magnitude(LEAST_MS, MOST_MS)
    return new Promise((resolve, reject) => {
      const durableMs = tookMs * this.#random.next()
      this.later(durableMs, () => {
        const why = this.#refusal()
        // A write whose sync failed may still have reached the disk.
        if (why === null || (why === IO_ERROR && this.#random.chance(0.5))) this.#keep(batch, sum)
        // Armed only now, because a process's timers may overtake each other.
        this.later(tookMs - durableMs, () => (why === null ? resolve() : reject(new Error(why))))
      })
    })
  }

  #refusal(): string | null {
    const error = [...this.errors].find(({ why }) => why !== STALLED)
    if (error !== undefined) return error.why
    if (!this.failsOnce) return null
    this.failsOnce = false
    return IO_ERROR
  }

  #keep(batch: readonly DiskWrite[], sum: string | undefined): void {
    for (const write of batch) {
      const before = this.#entries.get(write.key)
      if (before === undefined) this.#older.delete(write.key)
      else this.#older.set(write.key, before)
      if (write.type === 'put') this.#entries.set(write.key, write.value)
      else this.#entries.delete(write.key)
    }
    this.sum = sum ?? this.sum
  }

  async *entries(prefix: string): AsyncIterable<[string, Uint8Array]> {
    for (const key of [...this.#entries.keys()].sort())
      if (key.startsWith(prefix)) yield [key.slice(prefix.length), this.#entries.get(key) as Uint8Array]
  }

  close(): Promise<void> {
    return Promise.resolve()
  }

  /** The records and `forgotten` notes as the next process would find them. */
  image(): MemoryStore {
    const image = new MemoryStore()
    for (const key of this.#entries.keys()) {
      const record = this.#recordAt(key)
      if (record !== null) image.set(record)
    }
    const notes = this.#entries.get(FORGOTTEN)
    if (notes !== undefined) image.forgotten = decodeJson(FORGOTTEN, notes) ?? []
    return image
  }

  /** The durable record of a key. */
  get(keyId: Id, key: string): StoredRecord | undefined {
    return this.#recordAt(RECORDS + diskKeyOf({ keyId, key })) ?? undefined
  }

  #recordAt(key: string): StoredRecord | null {
    const bytes = this.#entries.get(key)
    return key.startsWith(RECORDS) && bytes !== undefined ? decodeRecord(key.slice(RECORDS.length), bytes) : null
  }

  /** Applies the pending damage. Returns the records that were lost or rolled back. */
  spoil(): MemoryStore {
    const lost = new MemoryStore()
    if (this.damage === 0) return lost
    for (const key of [...this.#entries.keys()].sort()) {
      const record = this.#recordAt(key)
      if (record === null || !this.#random.chance(this.damage)) continue
      this.#spoilOne(key)
      // A rollback loses nothing if the version is the same, as after a repeated write or an expiry.
      const left = this.#recordAt(key)
      if (left === null || compareVersions(left.version, record.version) !== 0) lost.set(record)
    }
    this.damage = 0
    return lost
  }

  #spoilOne(key: string): void {
    const damage = this.#random.pick(DAMAGES)
    const [now, older] = [this.#entries.get(key), this.#older.get(key)]
    if (damage === 'changed' && now !== undefined) {
      const bytes = Uint8Array.from(now)
      const at = this.#random.int(bytes.length)
      bytes[at] = (bytes[at] as number) ^ (1 << this.#random.int(8))
      this.#entries.set(key, bytes)
    } else if (damage === 'older' && older !== undefined) this.#entries.set(key, older)
    else this.#entries.delete(key)
  }
}
