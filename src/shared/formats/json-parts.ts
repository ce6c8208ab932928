/** JSON in parts: a text of a hundred megabytes holds up whoever writes it at once. */

/** A part ends when it has so many characters. */
const PART_CHARS = 64 * 1024
/** Objects within objects are taken apart so deep; what stands in a list is small. */
const MAX_DEPTH = 5

/** A long text in the parts in which it was written, each of whole characters, which nobody has joined. In JSON it is one text. */
export class LongText {
  readonly parts: readonly string[]

  constructor(parts: readonly string[]) {
    this.parts = parts
  }

  toJSON(): string {
    return this.parts.join('')
  }
}

/** A value that somebody has written already, in parts of its JSON, for others to send as they are. */
export class WrittenJson {
  readonly parts: readonly string[]

  constructor(parts: readonly string[]) {
    this.parts = parts
  }

  toJSON(): unknown {
    return JSON.parse(this.parts.join(''))
  }
}

/** The text that `JSON.stringify(value)` gives, for plain data, in parts that take about a ms each. */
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
      // Small ones travel with what follows.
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

/** A long text: no slice ends between the halves of a character, which alone would be escaped. */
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
