/**
 * Validates data where it enters a node. Anything accepted must be safe to return, transfer and encode, and no record
 * may carry a version that its owner could not exceed. Every check throws ChordError `invalid`, naming the value.
 */
import type { Id } from '../../../shared/ring/ids'
import {
  MAX_COUNTER,
  MAX_OPERATION_CHARS,
  MAX_TTL_MS,
  MAX_VALUE_BYTES,
  MAX_VERSION_AHEAD_MS
} from '../../../shared/ring/limits'
import { keyError } from '../../../shared/ring/values'
import { ChordError } from '../errors'
import type { StoredRecord } from '../messages'

/** Allows for a version ceiling being slightly above the versions that it bounds. */
const CEILING_MARGIN_MS = 60_000

/** A key is 1 to 1,024 bytes of UTF-8, without lone surrogates, which UTF-8 cannot encode. */
export function checkKey(key: string): void {
  const error = keyError(key)
  if (error !== null) throw new ChordError('invalid', error)
}

/** A value is at most 1 MiB. */
export function checkValue(value: Uint8Array): void {
  if (value.length > MAX_VALUE_BYTES) throw invalid(`value is longer than ${MAX_VALUE_BYTES} bytes`, value.length)
}

/** 0 means no expiry. */
export function checkTtl(ttlMs: number): void {
  if (!Number.isInteger(ttlMs) || ttlMs < 0 || ttlMs > MAX_TTL_MS) {
    throw invalid(`time to live not in 0..${MAX_TTL_MS} ms`, ttlMs)
  }
}

/** Checks that an absolute expiry could come from a valid time to live; 0 means none. `wallMs` is the local time. */
export function checkExpiry(expiresAtMs: number, wallMs: number): void {
  const latestMs = wallMs + MAX_TTL_MS + MAX_VERSION_AHEAD_MS
  if (!Number.isInteger(expiresAtMs) || expiresAtMs < 0) throw invalid('expiry is out of range', expiresAtMs)
  if (expiresAtMs > latestMs) throw tooFarAhead('expiry', expiresAtMs, wallMs)
}

/** Checks a key and recomputes its id, because a wrong id would hide the record. */
export function checkKeyAndId(keyId: Id, key: string, hash: (text: string) => Id): void {
  checkKey(key)
  if (hash(key) !== keyId) throw invalid('id is not the hash of its key', keyId)
}

/** Checks a record from another node. `wallMs` is the local time. */
export function checkRecord(record: StoredRecord, hash: (text: string) => Id, wallMs: number): void {
  const { version } = record
  checkKeyAndId(record.keyId, record.key, hash)
  checkValue(record.value)
  checkExpiry(record.expiresAtMs, wallMs)
  checkOperation(record.operation)
  if (!Number.isInteger(version.wallMs) || version.wallMs < 0) throw invalid('version is out of range', version.wallMs)
  if (version.wallMs > wallMs + MAX_VERSION_AHEAD_MS) throw tooFarAhead('version', version.wallMs, wallMs)
  if (record.forkedAtMs > wallMs + MAX_VERSION_AHEAD_MS) throw tooFarAhead('fork time', record.forkedAtMs, wallMs)
  if (!Number.isInteger(version.counter) || version.counter < 0 || version.counter > MAX_COUNTER) {
    throw invalid(`version counter not in 0..${MAX_COUNTER}`, version.counter)
  }
}

/**
 * Returns 0 for a version ceiling from a clock that is far ahead. That clock's versions are rejected anyway, and a view
 * that started above the ceiling could not write anything.
 */
export function plausibleCeiling(ceilingMs: number, wallMs: number): number {
  return ceilingMs > wallMs + MAX_VERSION_AHEAD_MS + CEILING_MARGIN_MS ? 0 : ceilingMs
}

/** Checks an operation id, which may be empty. */
export function checkOperation(operation: string): void {
  if (operation.length > MAX_OPERATION_CHARS) {
    throw invalid(`operation is longer than ${MAX_OPERATION_CHARS} characters`, operation.length)
  }
}

function tooFarAhead(what: string, timeMs: number, wallMs: number): ChordError {
  const hours = Math.round((timeMs - wallMs) / 3_600_000)
  const message = `${what} is too far ahead of the local clock: ${timeMs}, by ${hours} h`
  return new ChordError('invalid', message, { reasonCode: 'clock-ahead' })
}

function invalid(what: string, value: unknown): ChordError {
  return new ChordError('invalid', `${what}: ${String(value)}`)
}
