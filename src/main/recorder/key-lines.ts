/** Encodes the key spans of a recording as checksummed lines, stored beside its block lines (recording-lines.ts). */
import { jsonParts } from '../../shared/formats/json-parts'
import { type KeySpan, keySpanSchema } from '../../shared/recording/key-span'
import { createSha256, gzipSync, type Sha256 } from '../util/bytes'
import { Pacer } from '../util/pace'
import { addPiece, inPieces, type Piece } from '../util/pieces'
import { packParts, unpack, unpackLater } from './compression'

const VERSION = 1

interface Line {
  keys: { version: number; fromMs: number; toMs: number }
  body: string
  sum: string
}

/** The chunk size for base64: a multiple of three, so that the encoded chunks can be concatenated. */
const BODY_BYTES = 3 * 128 * 1024

/** The line for a span, in parts and without the newline. */
export async function keysLineOf(span: KeySpan): Promise<string[]> {
  const { fromMs, toMs } = span
  const keys = { version: VERSION, fromMs, toMs }
  const packed = await packParts(jsonParts(span))
  const pace = new Pacer()
  const sum = beginSum(keys)
  const parts = [`{"keys":${JSON.stringify(keys)},"body":"`]
  for (let at = 0; at < packed.length; at += BODY_BYTES) {
    const part = packed.toString('base64', at, Math.min(packed.length, at + BODY_BYTES))
    sum.update(part)
    parts.push(part)
    await pace.rest()
  }
  return [...parts, `","sum":"${sum.digest('hex')}"}`]
}

const beginSum = ({ version, fromMs, toMs }: Line['keys']): Sha256 =>
  createSha256().update(`${JSON.stringify([version, fromMs, toMs])}\n`)

const sumOf = ({ keys, body }: Omit<Line, 'sum'>): string => beginSum(keys).update(body).digest('hex')

/** A larger span is recompressed in pieces, because decoding it at once would block the lab. */
const LONG_BYTES = 1024 * 1024

/** A compressed span: either whole, or the span without its long lists followed by their pieces. */
export type PackedKeys = readonly Uint8Array[]

/** Parses and validates a line. Throws an Error that describes the problem. */
export function packedKeysOf(text: string): PackedKeys {
  let line: Line
  try {
    line = JSON.parse(text) as Line
  } catch {
    throw new Error('keys are cut off or damaged: not JSON')
  }
  const { keys, body } = line
  // A newer line may have other fields.
  if (typeof keys?.version === 'number' && keys.version > VERSION)
    throw new Error(`keys version not supported: ${keys.version} (this lab reads up to ${VERSION})`)
  if (typeof keys?.version !== 'number' || typeof body !== 'string') throw new Error('keys are damaged: not a span')
  if (line.sum !== sumOf(line)) throw new Error('keys are damaged: their checksum does not match')
  const packed = Buffer.from(body, 'base64')
  const written = unpack(packed)
  const span: unknown = JSON.parse(written.toString('utf8'))
  check(span)
  const apart = written.length > LONG_BYTES ? inPieces(span) : null
  return apart === null ? [packed] : [apart.rest, ...apart.pieces].map((part) => gzipSync(JSON.stringify(part)))
}

/** The file is untrusted, so check that every index refers to an existing entry. */
function check(span: unknown): void {
  const parsed = keySpanSchema.safeParse(span)
  if (!parsed.success) throw new Error(`keys are malformed: ${parsed.error.issues[0]?.path.join('.') ?? ''}`)
  const { nodes, records, held, changes } = parsed.data
  const isKnown = (node: number, record: number): boolean => node < nodes.length && record < records.length
  if (held?.every(([node, record]) => isKnown(node, record)) === false) throw new Error('keys are malformed: held')
  if (!changes.every(({ node, record }) => isKnown(node, record))) throw new Error('keys are malformed: changes')
}

/** Decodes a span that `packedKeysOf` has validated. */
export async function spanIn([first, ...pieces]: PackedKeys): Promise<KeySpan> {
  const read = async (packed: Uint8Array | undefined): Promise<unknown> =>
    JSON.parse((await unpackLater(packed ?? new Uint8Array())).toString('utf8'))
  const span = await read(first)
  for (const piece of pieces) addPiece(span, (await read(piece)) as Piece)
  return span as KeySpan
}
