/** Limits the total size of the records that the nodes of one process hold. */
import { MAX_STORED_BYTES } from '../../../shared/limits'
import { ChordError } from '../../chord/errors'
import type { StoredRecord } from '../../chord/messages'

/** The cost of a record beyond its key and value. */
const RECORD_OVERHEAD_BYTES = 256

/** Counts the bytes of keys and values. */
export class StoreBudget {
  readonly #whole: number
  #limit: number
  #held = 0

  constructor(limit = MAX_STORED_BYTES) {
    this.#whole = this.#limit = limit
  }

  /** Divides the limit between threads, each of which has its own budget. */
  share(threads: number): void {
    this.#limit = Math.floor(this.#whole / threads)
  }

  /** A store replaced `before` with `record`, or dropped it if `record` is undefined. */
  changed(before: StoredRecord | undefined, record: StoredRecord | undefined): void {
    this.#held += sizeOf(record) - sizeOf(before)
  }

  /** Throws ChordError `full` if `bytes` more would exceed the limit. Zero or fewer bytes always fit. */
  check(bytes: number): void {
    if (bytes <= 0 || this.#held + bytes <= this.#limit) return
    throw new ChordError('full', `nodes of this process are full: ${this.#held} bytes (limit ${this.#limit})`)
  }
}

/** The budget of this process. */
export const STORED = new StoreBudget()

function sizeOf(record: StoredRecord | undefined): number {
  return record === undefined ? 0 : record.value.length + record.key.length + RECORD_OVERHEAD_BYTES
}
