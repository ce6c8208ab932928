/** Values as text: what commands, views and snapshots carry instead of bytes. */
import type { ValueView } from '../../../shared/api/responses'
import { quoted } from '../../../shared/util/text'
import { keyError, valueError } from '../../../shared/values'
import { LabFailure } from '../failure'
import type { Bytes } from '../protocol'

const strictUtf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

/** The bytes of a value. Throws LabFailure when no node would take it. */
export function bytesOf(value: Bytes): Uint8Array {
  const flaw = valueError(value)
  if (flaw !== null) throw new LabFailure('invalid', flaw)
  return Buffer.from(value.data, value.encoding)
}

/** Bytes as UTF-8 where they are that, else as base64. */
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

/** Throws LabFailure for a key that no node would take. */
export function checkKey(key: string): void {
  const flaw = keyError(key)
  if (flaw !== null) throw new LabFailure('invalid', flaw)
}

/** The beginning of a text, for a message. */
export function excerpt(text: string): string {
  return quoted(text, 60)
}
