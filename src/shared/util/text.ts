/** Strict decoding of input text, and short quotations of it for error messages. */

/** How much of a value an error message quotes. */
export const MAX_QUOTED_CHARS = 80

/** Malformed text; the message names the line. */
export class TextError extends Error {
  override name = 'TextError'
}

const LONE_SURROGATE = /\p{Surrogate}/u

/** Whether a string has no lone surrogates, and so survives a round trip through UTF-8. */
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
 * Decodes UTF-8, or UTF-16 as spreadsheets and Windows save it, and strips the byte order mark. Throws a TextError that
 * names the first invalid line.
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

/** Detects UTF-16 by its byte order mark, which cannot begin valid UTF-8. */
export function utf16Of(bytes: Uint8Array): 'utf-16le' | 'utf-16be' | null {
  if (bytes.length % 2 !== 0) return null
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return 'utf-16le'
  return bytes[0] === 0xfe && bytes[1] === 0xff ? 'utf-16be' : null
}

/** Strips the byte order mark. Throws a TextError that names the line of a lone surrogate. */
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
