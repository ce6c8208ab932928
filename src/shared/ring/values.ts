/** Validation of keys and values, shared by all APIs. */
import { MAX_KEY_BYTES, MAX_VALUE_BYTES } from './limits'
import { quoted } from '../util/text'

const KEY_CHARS_QUOTED = 60

/** Returns the error in a key, or null. */
export function keyError(key: string): string | null {
  if (key === '') return 'key is empty: ""'
  if (!key.isWellFormed()) return `key is not valid Unicode: ${quoted(key, KEY_CHARS_QUOTED)}`
  if (fits(key, MAX_KEY_BYTES)) return null
  return `key too long: ${utf8Length(key)} bytes (limit ${MAX_KEY_BYTES}): ${quoted(key, KEY_CHARS_QUOTED)}`
}

/** Returns the error in a text or base64 value, or null. */
export function valueError({ encoding, data }: { encoding: 'utf8' | 'base64'; data: string }): string | null {
  if (encoding === 'base64') {
    if (!isBase64(data)) return `value is not base64: ${quoted(data, KEY_CHARS_QUOTED)}`
    const bytes = (data.length / 4) * 3 - (data.endsWith('==') ? 2 : data.endsWith('=') ? 1 : 0)
    return bytes <= MAX_VALUE_BYTES ? null : tooLarge(bytes)
  }
  if (!data.isWellFormed()) return `value is not valid Unicode: ${quoted(data, KEY_CHARS_QUOTED)}`
  return fits(data, MAX_VALUE_BYTES) ? null : tooLarge(utf8Length(data))
}

const tooLarge = (bytes: number): string => `value too large: ${bytes} bytes (limit ${MAX_VALUE_BYTES})`

/** A UTF-16 unit takes at most three bytes, so most strings need no counting. */
function fits(text: string, mostBytes: number): boolean {
  return text.length * 3 <= mostBytes || (text.length <= mostBytes && utf8Length(text) <= mostBytes)
}

/** The UTF-8 length of a well-formed string. */
function utf8Length(text: string): number {
  let bytes = 0
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at)
    // Each surrogate accounts for two of its pair's four bytes.
    bytes += code < 0x80 ? 1 : code < 0x800 || (code >= 0xd800 && code <= 0xdfff) ? 2 : 3
  }
  return bytes
}

function isBase64(text: string): boolean {
  return text.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(text)
}
