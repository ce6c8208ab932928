/** How much the nodes of one process hold together, and when that is enough. */
import { MAX_STORED_BYTES } from '../../../shared/limits'
import { ChordError } from '../../chord/errors'
import type { StoredRecord } from '../../chord/messages'

/** What a record costs beside its key and value, bytes. */
const RECORD_OVERHEAD_BYTES = 256

/** Bytes of keys and values. */
export class StoreBudget {
  readonly #whole: number
  #limit: number
  #held = 0

  constructor(limit = MAX_STORED_BYTES) {
    this.#whole = this.#limit = limit
  }

  /** So many threads have the room together, each with a budget of its own. */
  share(threads: number): void {
    this.#limit = Math.floor(this.#whole / threads)
  }

  /** A store took `record` in the place of `before`, or dropped it when there is none. */
  changed(before: StoredRecord | undefined, record: StoredRecord | undefined): void {
    this.#held += sizeOf(record) - sizeOf(before)
  }

  /** Throws ChordError `full` when there is no room for this many more bytes. There is always room for none. */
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
