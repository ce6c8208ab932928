/**
 * A record as the disk has it: 16 bytes of checksum over everything else and the place it lies at, two bytes with the
 * length of a JSON head, the head, the value. What was torn, or moved to another place, does not pass for a record.
 */
import { createHash } from 'node:crypto'
import type { StoredRecord } from '../chord/messages'

const CHECKSUM_BYTES = 16
const LENGTH_BYTES = 2

/** Everything of a record but its place and its value. */
type Head = [
  wallMs: number,
  counter: number,
  writer: string,
  expiresAtMs: number,
  deleted: 0 | 1,
  operation: string,
  idDigits: number,
  /** This and what follows is left out by older writers. */
  existed?: 0 | 1,
  partedMs?: number
]

/** Where a record lies on the disk: its id, then its key. */
export function diskKeyOf({ keyId, key }: Pick<StoredRecord, 'keyId' | 'key'>): string {
  return `${keyId}${key}`
}

export function encodeRecord(record: StoredRecord): Uint8Array {
  const { version, value } = record
  const fields: Head = [
    version.wallMs,
    version.counter,
    version.writer,
    record.expiresAtMs,
    record.deleted ? 1 : 0,
    record.operation,
    record.keyId.length,
    record.existed ? 1 : 0,
    record.partedMs
  ]
  const head = Buffer.from(JSON.stringify(fields))
  const bytes = Buffer.alloc(CHECKSUM_BYTES + LENGTH_BYTES + head.length + value.length)
  bytes.writeUInt16BE(head.length, CHECKSUM_BYTES)
  head.copy(bytes, CHECKSUM_BYTES + LENGTH_BYTES)
  bytes.set(value, CHECKSUM_BYTES + LENGTH_BYTES + head.length)
  bytes.set(checksumOf(diskKeyOf(record), bytes.subarray(CHECKSUM_BYTES)))
  return bytes
}

/** The record at a place of the disk, or null when these bytes are not what was written there. */
export function decodeRecord(place: string, stored: Uint8Array): StoredRecord | null {
  const bytes = Buffer.from(stored.buffer, stored.byteOffset, stored.byteLength)
  const rest = bytes.subarray(CHECKSUM_BYTES)
  if (rest.length < LENGTH_BYTES || !checksumOf(place, rest).equals(bytes.subarray(0, CHECKSUM_BYTES))) return null
  const end = LENGTH_BYTES + rest.readUInt16BE(0)
  const fields = JSON.parse(rest.subarray(LENGTH_BYTES, end).toString()) as Head
  const [wallMs, counter, writer, expiresAtMs, deleted, operation, idDigits, existed = 0, partedMs = 0] = fields
  return {
    keyId: place.slice(0, idDigits),
    key: place.slice(idDigits),
    // A copy: what the disk answered with is a part of something larger.
    value: Uint8Array.from(rest.subarray(end)),
    version: { wallMs, counter, writer },
    expiresAtMs,
    deleted: deleted === 1,
    operation,
    existed: existed === 1,
    partedMs
  }
}

/** What a store keeps beside the records, as it lies at a place of the disk. */
export function encodeJson(place: string, value: unknown): Uint8Array {
  const rest = Buffer.from(JSON.stringify(value))
  return Buffer.concat([checksumOf(place, rest), rest])
}

/** The same from the disk; null when these bytes are not what was written there. */
export function decodeJson<T>(place: string, stored: Uint8Array): T | null {
  const bytes = Buffer.from(stored.buffer, stored.byteOffset, stored.byteLength)
  const rest = bytes.subarray(CHECKSUM_BYTES)
  if (!checksumOf(place, rest).equals(bytes.subarray(0, CHECKSUM_BYTES))) return null
  return JSON.parse(rest.toString()) as T
}

function checksumOf(place: string, rest: Uint8Array): Buffer {
  return createHash('sha256').update(place).update('\0').update(rest).digest().subarray(0, CHECKSUM_BYTES)
}
