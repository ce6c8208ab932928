/**
 * What may be stored, checked where it enters: whatever is accepted must be answerable, transferable and encodable, and
 * no record may carry a version that its owner could not go beyond. Every check throws ChordError `invalid` with the value.
 */
import type { Id } from '../../../shared/ids'
import {
  MAX_COUNTER,
  MAX_OPERATION_CHARS,
  MAX_TTL_MS,
  MAX_VALUE_BYTES,
  MAX_VERSION_AHEAD_MS
} from '../../../shared/limits'
import { keyError } from '../../../shared/values'
import { ChordError } from '../errors'
import type { StoredRecord } from '../messages'

/** A ceiling lies a little above the versions that it bounds, ms. */
const CEILING_MARGIN_MS = 60_000

/** A key is 1 to 1,024 bytes of UTF-8, without halves of surrogate pairs, which UTF-8 cannot carry. */
export function checkKey(key: string): void {
  const flaw = keyError(key)
  if (flaw !== null) throw new ChordError('invalid', flaw)
}

/** A value is at most 1 MiB. */
export function checkValue(value: Uint8Array): void {
  if (value.length > MAX_VALUE_BYTES) throw invalid(`value is longer than ${MAX_VALUE_BYTES} bytes`, value.length)
}

/** 0 is for ever. */
export function checkTtl(ttlMs: number): void {
  if (!Number.isInteger(ttlMs) || ttlMs < 0 || ttlMs > MAX_TTL_MS) {
    throw invalid(`time to live not in 0..${MAX_TTL_MS} ms`, ttlMs)
  }
}

/** An absolute expiry that a time to live could have given; 0 is never. `wallMs` is the time here. */
export function checkExpiry(expiresAtMs: number, wallMs: number): void {
  const latestMs = wallMs + MAX_TTL_MS + MAX_VERSION_AHEAD_MS
  if (!Number.isInteger(expiresAtMs) || expiresAtMs < 0 || expiresAtMs > latestMs) {
    throw invalid('expiry is no time that can be stored', expiresAtMs)
  }
}

/** The key and its id, by which others find it: an id is never taken on another's word. */
export function checkKeyAndId(keyId: Id, key: string, hash: (text: string) => Id): void {
  checkKey(key)
  if (hash(key) !== keyId) throw invalid('id is not the hash of its key', keyId)
}

/** A record that another node wrote. `wallMs` is the time here. */
export function checkRecord(record: StoredRecord, hash: (text: string) => Id, wallMs: number): void {
  const { version } = record
  checkKeyAndId(record.keyId, record.key, hash)
  checkValue(record.value)
  checkExpiry(record.expiresAtMs, wallMs)
  checkOperation(record.operation)
  if (!Number.isInteger(version.wallMs) || version.wallMs < 0 || version.wallMs > wallMs + MAX_VERSION_AHEAD_MS) {
    throw invalid('version is too far ahead of the clock here', version.wallMs)
  }
  if (record.partedMs > wallMs + MAX_VERSION_AHEAD_MS) {
    throw invalid('time of the parting is too far ahead of the clock here', record.partedMs)
  }
  if (!Number.isInteger(version.counter) || version.counter < 0 || version.counter > MAX_COUNTER) {
    throw invalid(`counter of the version not in 0..${MAX_COUNTER}`, version.counter)
  }
}

/**
 * A ceiling of versions as far as it can matter: 0 for one that comes from a clock far ahead. Its versions are refused anyway, and
 * a view that began above it could write nothing.
 */
export function plausibleCeiling(ceilingMs: number, wallMs: number): number {
  return ceilingMs > wallMs + MAX_VERSION_AHEAD_MS + CEILING_MARGIN_MS ? 0 : ceilingMs
}

/** The name of a write, by which its retry is known; empty for none. */
export function checkOperation(operation: string): void {
  if (operation.length > MAX_OPERATION_CHARS) {
    throw invalid(`operation is longer than ${MAX_OPERATION_CHARS} characters`, operation.length)
  }
}

function invalid(what: string, value: unknown): ChordError {
  return new ChordError('invalid', `${what}: ${String(value)}`)
}
