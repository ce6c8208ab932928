/** Renders a stored value as text, JSON or a hex dump. */
import { format, visit } from 'jsonc-parser'
import { bytes as sizeText } from './format'

export interface RawValue {
  encoding: 'utf8' | 'base64'
  data: string
}

/** The bytes of a value. */
export function bytesOf(value: RawValue): Uint8Array {
  if (value.encoding === 'utf8') return new TextEncoder().encode(value.data)
  return Uint8Array.from(atob(value.data), (character) => character.charCodeAt(0))
}

export const base64Of = (bytes: Uint8Array): string =>
  btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''))

/** The value as text, or null if it is not valid UTF-8. */
export function textOf(value: RawValue): string | null {
  if (value.encoding === 'utf8') return value.data
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytesOf(value))
  } catch {
    return null
  }
}

const EXCERPT_CHARS = 24

/** The start of a text in quotes and on one line, or the size of a binary value. */
export function excerptOf(value: RawValue): string {
  const text = textOf(value)
  if (text === null) return `${sizeText(bytesOf(value).length)} of binary data`
  // A character takes up to two code units.
  const characters = [...text.slice(0, 2 * EXCERPT_CHARS + 1).replace(/\s/g, ' ')]
  return `“${characters.slice(0, EXCERPT_CHARS).join('')}${characters.length > EXCERPT_CHARS ? '…' : ''}”`
}

/** The size of the indentation grows with the square of the depth. */
const MAX_JSON_DEPTH = 64

/** The text with JSON's indentation, or null if it is not a JSON object or array. Only white space changes. */
export function jsonOf(text: string | null): string | null {
  if (text === null || !/^\s*[[{]/.test(text) || !isShallowJson(text)) return null
  // The library's `applyEdits` copies the whole text for each edit.
  let end = 0
  const parts = format(text, undefined, { insertSpaces: true, tabSize: 2 }).map(({ offset, length, content }) => {
    const unchanged = text.slice(end, offset)
    end = offset + length
    return unchanged + content
  })
  return parts.join('') + text.slice(end)
}

function isShallowJson(text: string): boolean {
  let depth = 0
  const reject = (): never => {
    throw new SyntaxError('not JSON, or nested too deeply')
  }
  const begin = (): boolean => ++depth <= MAX_JSON_DEPTH || reject()
  const end = (): void => void depth--
  const visitor = { onObjectBegin: begin, onArrayBegin: begin, onObjectEnd: end, onArrayEnd: end, onError: reject }
  try {
    visit(text, visitor, { disallowComments: true })
    return true
  } catch {
    return false
  }
}

/** A hex dump with offsets, eight bytes per line: "0000  7b 22 …". */
export function hexOf(bytes: Uint8Array, most = 4096): string {
  const lines: string[] = []
  for (let at = 0; at < Math.min(bytes.length, most); at += 8) {
    const part = [...bytes.subarray(at, Math.min(at + 8, most))]
    const hex = part.map((byte) => byte.toString(16).padStart(2, '0')).join(' ')
    const text = part.map((byte) => (byte >= 32 && byte < 127 ? String.fromCharCode(byte) : '·')).join('')
    lines.push(`${at.toString(16).padStart(4, '0')}  ${hex.padEnd(23)}  ${text}`)
  }
  if (bytes.length > most) lines.push(`… ${sizeText(bytes.length - most)} more`)
  return lines.join('\n')
}
