/**
 * JSON as it comes from outside. What it may grow to is bounded before it is parsed, and a name that comes twice in one
 * object is refused: JSON.parse would keep the last of them in silence.
 */
import { type ParseErrorCode, printParseErrorCode, visit } from 'jsonc-parser'
import { MAX_JSON_DEPTH, MAX_JSON_VALUES } from '../../shared/limits'
import { lineAt, quoted, TextError, wholeText } from '../../shared/util/text'

export interface JsonText {
  value: unknown
  /** The entries of the outermost list or object, in the order of the text; those of an object have names. */
  entries: JsonEntry[]
  /** The line of a place in the text, from 1. */
  lineOf(entry: JsonEntry): number
}

export interface JsonEntry {
  name: string | null
  offset: number
}

/** Reads a JSON text. Throws TextError that names the line. */
export function readJson(given: string): JsonText {
  const text = wholeText(given)
  const { entries, twice } = scan(text)
  const value = parse(text)
  if (twice !== null) {
    const { name, offset, first } = twice
    throw new TextError(
      `line ${lineAt(text, offset)}: duplicate name, first on line ${lineAt(text, first)}: ${quoted(name)}`
    )
  }
  return { value, entries, lineOf: ({ offset }) => lineAt(text, offset) }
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

/** What is wrong with a text, in words: `PropertyNameExpected` → `property name expected`. */
export function jsonError(error: ParseErrorCode): string {
  return printParseErrorCode(error)
    .replace(/(?!^)[A-Z]/g, ' $&')
    .toLowerCase()
}

interface Scanned {
  entries: JsonEntry[]
  /** The first name that its object had already. */
  twice: { name: string; offset: number; first: number } | null
}

/** Where the names of the objects that are open now stand; null for an open list. */
type Names = Map<string, number> | null

/** Looks through a text that need not be JSON yet. Throws TextError when it is deeper or has more values than allowed. */
function scan(text: string): Scanned {
  const scanned: Scanned = { entries: [], twice: null }
  const open: Names[] = []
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
      entryIsNext = open.length === 1
      values++
    } else if (sign === ']' || sign === '}') close(open, sign)
    else if (sign === ',') {
      entryIsNext = open.length === 1
      values++
    }
    if (values > MAX_JSON_VALUES)
      throw new TextError(`line ${lineAt(text, at)}: too many values: more than ${MAX_JSON_VALUES}`)
  }
  return scanned
}

/** Only a bracket of its kind closes what is open: in a text that is no JSON, the parser that names the flaw goes as deep. */
function close(open: Names[], sign: ']' | '}'): void {
  if (open.length > 0 && (open.at(-1) === null) === (sign === ']')) open.pop()
}

/** The string before a colon is a name of the innermost object. */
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
    // The text is no JSON, and is refused as such.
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
