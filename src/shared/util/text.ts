/** Texts that come in: decoded strictly, and quoted in messages without more of them than a person reads. */
import { MAX_QUOTED_CHARS } from '../limits'

/** A text that is not what it should be; the message names the line. */
export class TextError extends Error {
  override name = 'TextError'
}

const LONE_SURROGATE = /\p{Surrogate}/u

/** Whether a text is made of whole characters, so that it can be written as UTF-8 and read again. */
export function isWellFormed(text: string): boolean {
  return !LONE_SURROGATE.test(text)
}

/** FNV-1a, cut to the 30 bits that V8 keeps in an array without boxing them. */
export function textHash(text: string): number {
  let hash = 0x811c9dc5
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193)
  return hash >>> 2
}

/**
 * UTF-8 as text, or UTF-16 as spreadsheets and Windows save it, without a byte order mark. Throws TextError that names the
 * first line with other bytes.
 */
export function decodeText(bytes: Uint8Array): string {
  const wide = utf16Of(bytes)
  if (wide !== null) return wholeText(new TextDecoder(wide, { ignoreBOM: true }).decode(bytes))
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes)
  } catch {
    throw new TextError(undecodable(bytes))
  }
}

/** UTF-16 says so by its mark, which no UTF-8 begins with. */
export function utf16Of(bytes: Uint8Array): 'utf-16le' | 'utf-16be' | null {
  if (bytes.length % 2 !== 0) return null
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return 'utf-16le'
  return bytes[0] === 0xfe && bytes[1] === 0xff ? 'utf-16be' : null
}

/** A text without a byte order mark. Throws TextError that names the line of half a character. */
export function wholeText(text: string): string {
  const at = text.search(LONE_SURROGATE)
  if (at >= 0) throw new TextError(`line ${lineAt(text, at)}: not valid Unicode: ${quoted(text.slice(at, at + 20))}`)
  return text.startsWith('\ufeff') ? text.slice(1) : text
}

/** The line of an offset, from 1; a line ends with LF, CRLF or CR. */
export function lineAt(text: string, offset: number): number {
  let line = 1
  for (let at = 0; at < offset; at++) {
    const code = text.charCodeAt(at)
    if (code === LF || (code === CR && text.charCodeAt(at + 1) !== LF)) line++
  }
  return line
}

const LF = 10
const CR = 13

function undecodable(bytes: Uint8Array): string {
  const decoder = new TextDecoder('utf-8', { fatal: true })
  let line = 1
  for (let from = 0; from < bytes.length; line++) {
    let to = from
    while (to < bytes.length && bytes[to] !== LF && bytes[to] !== CR) to++
    const part = bytes.subarray(from, to)
    try {
      decoder.decode(part)
    } catch {
      return `line ${line}: not UTF-8: ${quoted(new TextDecoder().decode(part.subarray(0, 4 * MAX_QUOTED_CHARS)))} (save the file as UTF-8)`
    }
    from = to + (bytes[to] === CR && bytes[to + 1] === LF ? 2 : 1)
  }
  return `line ${line}: not UTF-8`
}

/**
 * The beginning of a value as JSON, for a message. Whatever the size of the value, only so much of it is looked at as is
 * shown.
 */
export function quoted(value: unknown, mostChars = MAX_QUOTED_CHARS): string {
  const text = outline(value, mostChars)
  if (text.length <= mostChars) return text
  return text.startsWith('"') ? `${text.slice(0, mostChars - 2)}…"` : `${text.slice(0, mostChars - 1)}…`
}

function outline(value: unknown, room: number): string {
  if (typeof value === 'string') return JSON.stringify(value.slice(0, room))
  if (typeof value !== 'object' || value === null) return JSON.stringify(value) ?? String(value)
  const isList = Array.isArray(value)
  let text = isList ? '[' : '{'
  for (const name in value) {
    if (text.length > room) return text
    if (text.length > 1) text += ','
    if (!isList) text += `${JSON.stringify(name.slice(0, room))}:`
    text += outline((value as Record<string, unknown>)[name], Math.max(0, room - text.length))
  }
  return text + (isList ? ']' : '}')
}

/** A message of somebody else's, cut where it becomes a listing. */
export function shortened(message: string): string {
  return message.length <= 3 * MAX_QUOTED_CHARS ? message : `${message.slice(0, 3 * MAX_QUOTED_CHARS)}…`
}
