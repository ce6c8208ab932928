/** Limits the total size and number of the records that the nodes of one process hold. */
import { MAX_STORED_BYTES, MAX_STORED_KEYS, MAX_STORED_RECORDS } from '../../../shared/ring/limits'
import { ChordError } from '../../chord/errors'
import type { StoredRecord } from '../../chord/messages'

/** The size of a record beyond its key and value. The structures around it are bounded by the number of records. */
const RECORD_OVERHEAD_BYTES = 256

/** A node that is full, and holds half as many tombstones again, needs 1.8 GiB of heap. */
const HEAP_FOR_TOMBSTONES_BYTES = 3 * 2 ** 30

export class StoreBudget {
  readonly #maxBytes: number
  #threads = 1
  #bytes = 0
  #records = 0
  #tombstones = 0
  #tombstoneBytes = 0
  #exemptsTombstones = false

  constructor(maxBytes = MAX_STORED_BYTES) {
    this.#maxBytes = maxBytes
  }

  /** Divides the limits between threads, each of which has its own budget. */
  share(threads: number): void {
    this.#threads = threads
  }

  /**
   * Lets tombstones take up to half of each limit in addition, if the heap allows. Those that were kept for an absent
   * folder cannot be collected for a week after a range has restarted, and must not make a put fail meanwhile.
   */
  exemptTombstones(heapLimitBytes: number): void {
    this.#exemptsTombstones = heapLimitBytes >= HEAP_FOR_TOMBSTONES_BYTES
  }

  /** A store replaced `before` with `record`, or dropped it if `record` is undefined. */
  changed(before: StoredRecord | undefined, record: StoredRecord | undefined): void {
    this.#bytes += sizeOf(record) - sizeOf(before)
    this.#records += Number(record !== undefined) - Number(before !== undefined)
    if (before?.deleted === true) this.#countTombstone(before, -1)
    if (record?.deleted === true) this.#countTombstone(record, 1)
  }

  #countTombstone(record: StoredRecord, sign: number): void {
    this.#tombstones += sign
    this.#tombstoneBytes += sign * sizeOf(record)
  }

  /** Throws ChordError `full` if `bytes` more exceed a limit; zero or fewer always fit. `keys` counts distinct keys. */
  check(bytes: number, keys: number): void {
    if (bytes <= 0) return
    this.#checkOne('bytes', this.#bytes, this.#tombstoneBytes, bytes, this.#maxBytes)
    this.#checkOne('replicas', this.#records, this.#tombstones, 1, MAX_STORED_RECORDS)
    // Each thread may hold a replica of every key, so this limit is not divided.
    this.#checkOne('keys', keys, this.#tombstones, 1, MAX_STORED_KEYS * this.#threads)
  }

  /** Whether half of any limit is used up. */
  isHalfFull(keys: number): boolean {
    const share = this.#threads * Math.max(this.#bytes / this.#maxBytes, this.#records / MAX_STORED_RECORDS)
    return Math.max(share, keys / MAX_STORED_KEYS) >= 0.5
  }

  #checkOne(unit: string, held: number, tombstones: number, more: number, processLimit: number): void {
    const limit = Math.floor(processLimit / this.#threads)
    const exempt = this.#exemptsTombstones ? Math.min(tombstones, limit / 2) : 0
    if (held - exempt + more > limit)
      throw new ChordError('full', `nodes of this process are full: ${held} ${unit} (limit ${limit})`)
  }
}

/** The budget of this process. */
export const STORED = new StoreBudget()

function sizeOf(record: StoredRecord | undefined): number {
  if (record === undefined) return 0
  const { key, value } = record
  // One character outside Latin-1 makes a string take two bytes per character.
  return value.length + key.length * (/[\u0100-\uffff]/.test(key) ? 2 : 1) + RECORD_OVERHEAD_BYTES
}
