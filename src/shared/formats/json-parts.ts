/** Incremental JSON serialization. Stringifying 100 MB at once would block the event loop. */

/** A part ends once it reaches this length. */
const PART_CHARS = 64 * 1024
/** Nested objects are split down to this depth. Array items are assumed to be small. */
const MAX_DEPTH = 5

/** A long string held as unjoined parts, each of whole characters. It serializes as one JSON string. */
export class LongText {
  readonly parts: readonly string[]

  constructor(parts: readonly string[]) {
    this.parts = parts
  }

  toJSON(): string {
    return this.parts.join('')
  }
}

/** A value that is already serialized, in parts that can be sent as they are. */
export class WrittenJson {
  readonly parts: readonly string[]

  constructor(parts: readonly string[]) {
    this.parts = parts
  }

  toJSON(): unknown {
    return JSON.parse(this.parts.join(''))
  }
}

/** Yields `JSON.stringify(value)` for plain data, in parts that take about 1 ms each. */
export function* jsonParts(value: unknown, depth = 0): Generator<string> {
  if (typeof value === 'string' && value.length > PART_CHARS) yield* slices([value])
  else if (value instanceof LongText) yield* slices(value.parts)
  else if (value instanceof WrittenJson) yield* value.parts
  else if (Array.isArray(value)) yield* items(value)
  else if (typeof value !== 'object' || value === null || depth === MAX_DEPTH || 'toJSON' in value)
    yield JSON.stringify(value) ?? 'null'
  else {
    let before = '{'
    for (const [name, one] of Object.entries(value)) {
      if (one === undefined) continue
      before += `${JSON.stringify(name)}:`
      // Numbers and booleans are sent with the next part.
      if (typeof one === 'object' || typeof one === 'string') {
        yield before
        yield* jsonParts(one, depth + 1)
        before = ','
      } else before += `${JSON.stringify(one) ?? 'null'},`
    }
    yield `${before.endsWith(',') ? before.slice(0, -1) : before}}`
  }
}

function* items(list: readonly unknown[]): Generator<string> {
  let part = '['
  for (let i = 0; i < list.length; i++) {
    if (i > 0) part += ','
    part += JSON.stringify(list[i]) ?? 'null'
    if (part.length < PART_CHARS) continue
    yield part
    part = ''
  }
  yield `${part}]`
}

/** Never splits a surrogate pair, because a lone half would be escaped. */
function* slices(texts: readonly string[]): Generator<string> {
  yield '"'
  for (const text of texts)
    for (let from = 0; from < text.length;) {
      let to = Math.min(text.length, from + PART_CHARS)
      if (to < text.length && isHighHalf(text.charCodeAt(to - 1))) to--
      yield JSON.stringify(text.slice(from, to)).slice(1, -1)
      from = to
    }
  yield '"'
}

const isHighHalf = (code: number): boolean => code >= 0xd800 && code < 0xdc00

/** How much longer `JSON.stringify(value, null, 2)` is than the compact form, for plain data. */
export function indentChars(value: unknown, depth = 0): number {
  if (typeof value !== 'object' || value === null) return 0
  const isList = Array.isArray(value)
  // A line break and the indentation, and in an object a space after the colon.
  const lineChars = 1 + 2 * (depth + 1) + (isList ? 0 : 1)
  let chars = 0
  for (const one of isList ? value : Object.values(value))
    if (isList || one !== undefined) chars += lineChars + indentChars(one, depth + 1)
  return chars === 0 ? 0 : chars + 1 + 2 * depth
}
