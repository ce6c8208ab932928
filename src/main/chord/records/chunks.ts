/** Records on their way to another node: many in a message, and no message too large. */
import type { StoredRecord } from '../messages'

/** Bounds of one message. The record that crosses one of them still goes along. */
export const CHUNK_RECORDS = 256
export const CHUNK_BYTES = 256 * 1024

/** The records in their order, as many at a time as one message takes. Reads on only when the next ones are asked for. */
export function* chunksOf(all: Iterable<StoredRecord>): Generator<StoredRecord[], void> {
  let records: StoredRecord[] = []
  let bytes = 0
  for (const record of all) {
    records.push(record)
    bytes += record.value.length + record.key.length
    if (records.length < CHUNK_RECORDS && bytes < CHUNK_BYTES) continue
    yield records
    records = []
    bytes = 0
  }
  if (records.length > 0) yield records
}
