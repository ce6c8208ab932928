/** Converts values between bytes and the text form that commands, views and snapshots carry. */
import type { ValueView } from '../../../shared/api/responses'
import { quoted } from '../../../shared/util/text'
import { keyError, valueError } from '../../../shared/ring/values'
import { LabFailure } from '../protocol/failure'
import type { Bytes } from '../protocol/operations'

const strictUtf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

/** The bytes of a value. Throws LabFailure if nodes would reject it. */
export function bytesOf(value: Bytes): Uint8Array {
  const error = valueError(value)
  if (error !== null) throw new LabFailure('invalid', error)
  // A short Buffer is a view of a shared pool, all of which a stored record would keep alive.
  return new Uint8Array(Buffer.from(value.data, value.encoding))
}

/** Encodes bytes as UTF-8 text if they are valid UTF-8, and as base64 otherwise. */
export function textOf(bytes: Uint8Array): Bytes {
  try {
    return { encoding: 'utf8', data: strictUtf8.decode(bytes) }
  } catch {
    return { encoding: 'base64', data: Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('base64') }
  }
}

/** A stored value as the window shows it. */
export function valueView(bytes: Uint8Array, expiresAtMs: number): ValueView {
  return { ...textOf(bytes), size: bytes.length, expiresAt: expiresAtMs === 0 ? null : expiresAtMs }
}

/** Throws LabFailure for a key that nodes would reject. */
export function checkKey(key: string): void {
  const error = keyError(key)
  if (error !== null) throw new LabFailure('invalid', error)
}

/** The beginning of a value as JSON, for a message. */
export function excerpt(value: unknown): string {
  return quoted(value, 60)
}
