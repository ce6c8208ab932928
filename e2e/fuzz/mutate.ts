/** Seeded mutations of a message's bytes or fields, so that much of the input is almost valid. */

/** A seeded source of random numbers from 0 to 1. */
export type Chance = () => number

/** An integer from 0 to `limit` − 1. */
export const below = (chance: Chance, limit: number): number => Math.floor(chance() * limit)

/** A random element. */
export const oneOf = <T>(chance: Chance, list: readonly T[]): T => list[below(chance, list.length)] as T

/** Up to `most` random bytes. */
export function rubbish(chance: Chance, most: number): Buffer {
  return Buffer.from(Array.from({ length: below(chance, most + 1) }, () => below(chance, 256)))
}

/** Boundary values that break parsers. */
const EDGES = [0, 1, 127, 128, 2 ** 31 - 1, 2 ** 31, 2 ** 32 - 1, 2 ** 32, 2 ** 53 - 1, 2 ** 53, 2 ** 63]

interface Field {
  tag: number
  /** Includes the length prefix, if there is one. */
  body: Buffer
  /** The bytes after the length prefix. */
  content: Buffer | null
}

/** A message with its bytes or its fields changed, or as it is. */
export function mutate(chance: Chance, message: Buffer, depth = 0): Buffer {
  const kind = below(chance, 10)
  if (kind === 0) return message
  if (kind <= 3) return mutateBytes(chance, message)
  const fields = fieldsOf(message)
  if (fields === null || fields.length === 0) return mutateBytes(chance, message)
  const at = below(chance, fields.length)
  const field = fields[at] as Field
  if (kind === 4) fields.splice(at, 1)
  else if (kind === 5) for (let i = below(chance, 50); i >= 0; i--) fields.push(field)
  else if (kind === 6) fields.unshift(...fields.splice(at))
  else if (kind === 7) fields[at] = { ...field, body: varint(oneOf(chance, EDGES)), content: null }
  else if (kind === 8) fields[at] = { ...field, tag: below(chance, 2 ** 12) }
  else {
    const content = field.content ?? field.body
    const changed = depth < 4 ? mutate(chance, content, depth + 1) : mutateBytes(chance, content)
    fields[at] = { ...field, body: field.content === null ? changed : Buffer.concat([varint(changed.length), changed]) }
  }
  return Buffer.concat(fields.flatMap(({ tag, body }) => [varint(tag), body]))
}

function mutateBytes(chance: Chance, message: Buffer): Buffer {
  const bytes = Buffer.from(message)
  const at = below(chance, bytes.length + 1)
  switch (below(chance, 5)) {
    case 0:
      return bytes.subarray(0, at)
    case 1:
      return Buffer.concat([bytes.subarray(0, at), rubbish(chance, 40), bytes.subarray(at)])
    case 2:
      for (let i = below(chance, 8); i >= 0 && bytes.length > 0; i--)
        bytes[below(chance, bytes.length)] = below(chance, 256)
      return bytes
    case 3:
      return Buffer.concat([bytes, bytes.subarray(at)])
    default:
      return rubbish(chance, 300)
  }
}

/** The fields of a message, or null if it is malformed. */
function fieldsOf(message: Buffer): Field[] | null {
  const fields: Field[] = []
  let at = 0
  const number = (): number => {
    let value = 0
    for (let shift = 0; shift < 5; shift++) {
      const byte = message[at++]
      if (byte === undefined) return NaN
      value += (byte & 127) * 128 ** shift
      if (byte < 128) return value
    }
    return NaN
  }
  while (at < message.length) {
    const tag = number()
    const start = at
    let content: Buffer | null = null
    if ((tag & 7) === 0) number()
    else if ((tag & 7) === 2) {
      const size = number()
      content = message.subarray(at, at + size)
      at += size
    } else return null
    if (Number.isNaN(tag) || !(at <= message.length)) return null
    fields.push({ tag, body: message.subarray(start, at), content })
  }
  return fields
}

function varint(value: number): Buffer {
  const bytes: number[] = []
  let rest = value
  for (; rest > 127 && bytes.length < 10; rest = Math.floor(rest / 128)) bytes.push((rest % 128) | 128)
  return Buffer.from([...bytes, rest & 127])
}
