/** Decodes the bytes of files, and quotes text briefly for error messages. */
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js'

/** How much of a value an error message quotes. */
export const MAX_QUOTED_CHARS = 80

/** Malformed text; the message names the line. */
export class TextError extends Error {
  override name = 'TextError'
}

const LONE_SURROGATE = /\p{Surrogate}/u

/** FNV-1a, cut to the 30 bits that V8 keeps in an array without boxing them. */
export function textHash(text: string): number {
  let hash = 0x811c9dc5
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193)
  return hash >>> 2
}

/** UTF-8, unless a byte order mark announces UTF-16, as spreadsheets and Windows save it. */
export const encodingOf = (bytes: Uint8Array): string => getBOMEncoding(bytes) ?? 'utf-8'

/** Decodes input, without its byte order mark. Throws a TextError that names the first invalid line. */
export function decodeText(bytes: Uint8Array): string {
  try {
    return new TextDecoder(encodingOf(bytes), { fatal: true }).decode(bytes)
  } catch {
    const text = decodeLeniently(bytes)
    throw notUtf8(text, text.indexOf('\ufffd'))
  }
}

/** Decodes text that may be damaged or cut off. Invalid bytes become U+FFFD. */
export const decodeLeniently = (bytes: Uint8Array): string => new TextDecoder(encodingOf(bytes)).decode(bytes)

/** Checks a text before it is parsed, and strips the byte order mark. Throws a TextError that names the line. */
export function wholeText(text: string): string {
  const at = text.search(LONE_SURROGATE)
  if (at >= 0) throw new TextError(`line ${lineAt(text, at)}: not valid Unicode: ${quoted(text.slice(at, at + 20))}`)
  // UTF-16 without its mark passes for UTF-8 with a NUL beside each character. Later lines may hold a NUL in a value.
  const nul = text.indexOf('\0')
  if (nul >= 0 && !LINE_END.test(text.slice(0, nul).trimStart())) throw notUtf8(text, nul)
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
const LINE_END = /[\r\n]/

function notUtf8(text: string, at: number): TextError {
  const start = Math.max(text.lastIndexOf('\n', at), text.lastIndexOf('\r', at)) + 1
  const [line] = text.slice(start, start + MAX_QUOTED_CHARS).split(LINE_END, 1)
  return new TextError(`line ${lineAt(text, at)}: not UTF-8: ${quoted(line)} (save the file as UTF-8)`)
}

/** The start of a value as JSON, for a message. It reads only as much of the value as it shows. */
export function quoted(value: unknown, mostChars = MAX_QUOTED_CHARS): string {
  const text = outline(value, mostChars)
  if (text.length <= mostChars) return text
  return text.startsWith('"') ? `${text.slice(0, mostChars - 2)}…"` : `${text.slice(0, mostChars - 1)}…`
}

function outline(value: unknown, budget: number): string {
  if (typeof value === 'string') return JSON.stringify(value.slice(0, budget))
  if (typeof value !== 'object' || value === null) return JSON.stringify(value) ?? String(value)
  const isList = Array.isArray(value)
  let text = isList ? '[' : '{'
  for (const name in value) {
    if (text.length > budget) return text
    if (text.length > 1) text += ','
    if (!isList) text += `${JSON.stringify(name.slice(0, budget))}:`
    text += outline((value as Record<string, unknown>)[name], Math.max(0, budget - text.length))
  }
  return text + (isList ? ']' : '}')
}

/** Truncates a library's message, which may contain a long list. */
export function shortened(message: string): string {
  return message.length <= 3 * MAX_QUOTED_CHARS ? message : `${message.slice(0, 3 * MAX_QUOTED_CHARS)}…`
}
