/**
 * Reads untrusted JSON. Depth and number of values are bounded before parsing. Duplicate keys are rejected, because
 * JSON.parse would silently keep the last.
 */
import { findNodeAtLocation, type ParseErrorCode, parseTree, printParseErrorCode, visit } from 'jsonc-parser'
import { MAX_JSON_DEPTH, MAX_JSON_VALUES } from '../../shared/ring/limits'
import { lineAt, quoted, TextError, wholeText } from '../../shared/util/text'

export interface JsonText {
  value: unknown
  /** The entries of the outermost array or object, in text order. Only an object's entries have names. */
  entries: JsonEntry[]
  /** The line of an entry, counted from 1. */
  lineOf(entry: JsonEntry): number
  /** A field as it is written, such as `1.50`. It is the entry at `index`, or in an array a field of that entry. */
  sourceOf(index: number, name: string): string
}

export interface JsonEntry {
  name: string | null
  offset: number
}

/** Parses JSON in which no array or object has more than `maxEntries`. Throws a TextError that names the line. */
export function readJson(given: string, maxEntries = Infinity): JsonText {
  const text = wholeText(given)
  const { entries, twice } = scan(text, maxEntries)
  const value = parse(text)
  if (twice !== null) {
    const { name, offset, first } = twice
    throw new TextError(
      `line ${lineAt(text, offset)}: duplicate name, first on line ${lineAt(text, first)}: ${quoted(name)}`
    )
  }
  const sourceOf = (index: number, name: string): string => {
    // The parser tolerates what follows the entry.
    const part = (Array.isArray(value) ? '' : '{') + text.slice(entries[index]?.offset, entries[index + 1]?.offset)
    const { offset, length } = findNodeAtLocation(parseTree(part)!, [name])!
    return part.slice(offset, offset + length)
  }
  return { value, entries, lineOf: ({ offset }) => lineAt(text, offset), sourceOf }
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    let first: { error: ParseErrorCode; offset: number } | undefined
    visit(text, { onError: (error, offset) => (first ??= { error, offset }) }, { disallowComments: true })
    const what = first === undefined ? 'malformed' : jsonError(first.error)
    throw new TextError(`line ${lineAt(text, first?.offset ?? text.length)}: not JSON: ${what}`)
  }
}

/** Describes a parse error: `PropertyNameExpected` → `property name expected`. */
export function jsonError(error: ParseErrorCode): string {
  return printParseErrorCode(error)
    .replace(/(?!^)[A-Z]/g, ' $&')
    .toLowerCase()
}

interface Scanned {
  entries: JsonEntry[]
  /** The first duplicate key. */
  twice: { name: string; offset: number; first: number } | null
}

/** The offsets of the keys of an open object; null for an open array. */
type Names = Map<string, number> | null

/** Scans a text that may be invalid JSON. Throws TextError if it is nested too deeply or has too many values or entries. */
function scan(text: string, maxEntries: number): Scanned {
  const scanned: Scanned = { entries: [], twice: null }
  const open: Names[] = []
  /** The entries so far of each open level, by depth. */
  const sizes: number[] = []
  let values = 1
  let string = { from: 0, to: 0 }
  let entryIsNext = false
  for (let at = 0; at < text.length; at++) {
    const sign = text[at] as string
    if (entryIsNext && !' \t\n\r]}'.includes(sign)) {
      scanned.entries.push({ name: null, offset: at })
      entryIsNext = false
    }
    if (sign === '"') {
      string = { from: at, to: endOfString(text, at) }
      at = string.to
    } else if (sign === ':') note(text, string, open, scanned)
    else if (sign === '[' || sign === '{') {
      if (open.push(sign === '{' ? new Map() : null) > MAX_JSON_DEPTH)
        throw new TextError(`line ${lineAt(text, at)}: nested too deeply: more than ${MAX_JSON_DEPTH} levels`)
      sizes[open.length] = 1
      entryIsNext = open.length === 1
      values++
    } else if (sign === ']' || sign === '}') close(open, sign)
    else if (sign === ',') {
      if ((sizes[open.length] = (sizes[open.length] ?? 1) + 1) > maxEntries)
        throw new TextError(`line ${lineAt(text, at)}: too many entries: more than the limit of ${maxEntries}`)
      entryIsNext = open.length === 1
      values++
    }
    if (values > MAX_JSON_VALUES)
      throw new TextError(`line ${lineAt(text, at)}: too many values: more than ${MAX_JSON_VALUES}`)
  }
  return scanned
}

/** Only a matching bracket closes a level: on invalid JSON, the parser that locates the error recurses as deeply. */
function close(open: Names[], sign: ']' | '}'): void {
  if (open.length > 0 && (open.at(-1) === null) === (sign === ']')) open.pop()
}

/** Records the string before a colon as a key of the innermost object. */
function note(text: string, { from, to }: { from: number; to: number }, open: Names[], scanned: Scanned): void {
  const names = open.at(-1)
  if (names == null) return
  const name = nameIn(text.slice(from, to + 1))
  const first = names.get(name)
  if (first === undefined) names.set(name, from)
  else scanned.twice ??= { name, offset: from, first }
  const entry = scanned.entries.at(-1)
  if (open.length === 1 && entry !== undefined) entry.name = name
}

function nameIn(string: string): string {
  if (!string.includes('\\')) return string.slice(1, -1)
  try {
    return JSON.parse(string) as string
  } catch {
    // The text is invalid JSON, and the parser will reject it.
    return string
  }
}

function endOfString(text: string, from: number): number {
  let to = from
  for (;;) {
    to = text.indexOf('"', to + 1)
    if (to === -1) return text.length
    let escapes = 0
    while (text[to - 1 - escapes] === '\\') escapes++
    if (escapes % 2 === 0) return to
  }
}
