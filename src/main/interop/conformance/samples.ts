/** Keys and values that a careless node corrupts, and comparisons of what it returns with what was sent. */
import { type Id, inArc, SPACE_160 } from '../../../shared/ring/ids'
import { MAX_KEY_BYTES } from '../../../shared/ring/limits'
import { formatVersion } from '../../chord/records/records'
import type { Method, StoredRecord } from '../../chord/messages'
import { hashId } from '../../rpc/wire/hash'
import type { ConformanceSession } from './session'

export const HOUR_MS = 3_600_000
/** How many names to try for a key in an arc. A node with too small an arc is not checked on keys that it owns. */
const MAX_NAMES = 100_000

/** Contains every byte value, is not valid text, and is longer than any small buffer. */
export const BINARY = Buffer.from(Array.from({ length: 5000 }, (_, i) => (i * 7 + (i >> 8)) % 256))
const PADDED = Buffer.from('\0\n between \r\n\0')

/** A key in (start, end], or null when none was found. */
export function keyWithin(start: Id, end: Id, prefix: string): string | null {
  for (let i = 0; i < MAX_NAMES; i++)
    if (inArc(start, hashId(SPACE_160, `${prefix} ${i}`), end)) return `${prefix} ${i}`
  return null
}

/** Nearly identical keys, each with a distinct value. */
export function samples(stem: string): [key: string, value: Buffer][] {
  return [
    [`${stem} Key`, BINARY],
    [`${stem} key`, Buffer.from('in lower case')],
    [`${stem} key `, PADDED],
    [` ${stem} key`, Buffer.alloc(0)],
    [`${stem} key\n`, Buffer.from('with a line break')],
    [`${stem} \u00e9`, Buffer.from('one character')],
    [`${stem} e\u0301`, Buffer.from('two characters')],
    [stem.padEnd(MAX_KEY_BYTES, '.'), Buffer.from('the longest key')],
    [stem.padEnd(MAX_KEY_BYTES - 1, '.'), Buffer.from('one byte less')]
  ]
}

/** A node-to-node write request with an operation id that is unique to its key. */
export function writeOf(key: string, value: string | Uint8Array, name: string, more: Partial<StoredRecord> = {}) {
  const { deleted = false, expiresAtMs = 0 } = more
  const keyId = hashId(SPACE_160, key)
  const consistency = 'quorum' as const
  return {
    keyId,
    key,
    value: Buffer.from(value),
    expiresAtMs,
    deleted,
    operation: `${name} ${key}`,
    ageMs: 0,
    consistency
  }
}

export const readOf = (key: string) => ({ keyId: hashId(SPACE_160, key), key, consistency: 'quorum' as const })

/** Reports a violation unless the values are equal byte for byte. */
export function holdValue(
  session: ConformanceSession,
  [method, field]: [Method, string],
  expected: Uint8Array,
  got: Uint8Array | null | undefined,
  message: string
): boolean {
  if (got != null && Buffer.compare(expected, got) === 0) return true
  const from = got == null ? 0 : firstDifference(expected, got)
  return session.hold(false, method, field, part(expected, from), got == null ? null : part(got, from), message)
}

/** Reports a violation for the first field in which a record differs from the expected one. */
export function holdRecord(
  session: ConformanceSession,
  method: Method,
  expected: StoredRecord,
  got: StoredRecord | null | undefined,
  message: string
): boolean {
  if (got == null) return session.hold(false, method, 'record', `key ${JSON.stringify(expected.key)}`, null, message)
  const [before, after] = [formatVersion(expected.version), formatVersion(got.version)]
  if (!session.hold(before === after, method, 'record.version', before, after, message)) return false
  for (const field of ['key', 'keyId', 'expiresAtMs', 'deleted', 'operation'] as const)
    if (got[field] !== expected[field]) {
      const name = field.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`)
      return session.hold(false, method, `record.${name}`, expected[field], got[field], message)
    }
  return holdValue(session, [method, 'record.value'], expected.value, got.value, message)
}

function firstDifference(a: Uint8Array, b: Uint8Array): number {
  let at = 0
  while (at < a.length && at < b.length && a[at] === b[at]) at++
  return at
}

/** Describes a few bytes, starting where two values differ. */
function part(value: Uint8Array, from: number): string {
  const bytes = Buffer.from(value.subarray(from, from + 8))
  const here = bytes.length === 0 ? 'ends' : `has ${bytes.toString('hex')}`
  return `${value.length} bytes; at byte ${from} it ${here}`
}
