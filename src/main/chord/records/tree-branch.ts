/**
 * The wire encoding of one Merkle tree branch. If the first byte is 0, a two-byte mask of the non-empty child prefixes
 * follows, then the digest of each. If it is 1, each id follows as its hex digits after the prefix (two per byte) and
 * its digest. A digest is 8 bytes.
 */
import type { Id } from '../../../shared/ring/ids'
import { ChordError } from '../errors'
import type { Digest } from './records'

/** The digest of all records of one id. */
export interface IdDigest extends Readonly<Digest> {
  readonly id: Id
}

/** A decoded branch: a digest for each child prefix (null if empty), or a list of ids. */
export type UnpackedBranch =
  | { kind: 'prefixes'; digests: readonly (Readonly<Digest> | null)[] }
  | { kind: 'ids'; ids: readonly IdDigest[] }

/** Up to this many ids are cheaper to list than the digests of 16 prefixes. */
export const LISTED_IDS = 4
const PREFIXES = 0
const IDS = 1
const FAN_OUT = 16
const DIGEST_BYTES = 8
const HEAD_BYTES = 3

/** Encodes the 16 child prefixes in order. */
export function packPrefixes(sums: readonly Readonly<Digest & { ids: number }>[]): Uint8Array {
  const full = sums.filter(({ ids }) => ids > 0)
  const packed = new Uint8Array(HEAD_BYTES + full.length * DIGEST_BYTES)
  const view = new DataView(packed.buffer)
  packed[0] = PREFIXES
  view.setUint16(
    1,
    sums.reduce((mask, { ids }, digit) => (ids > 0 ? mask | (1 << digit) : mask), 0)
  )
  for (const [i, digest] of full.entries()) setDigest(view, HEAD_BYTES + i * DIGEST_BYTES, digest)
  return packed
}

/** Encodes ids that begin with `prefix`. */
export function packIds(prefix: string, ids: readonly IdDigest[]): Uint8Array {
  const restBytes = restBytesOf(prefix, ids[0]?.id.length ?? prefix.length)
  const packed = new Uint8Array(1 + ids.length * (restBytes + DIGEST_BYTES))
  const view = new DataView(packed.buffer)
  packed[0] = IDS
  let at = 1
  for (const one of ids) {
    const rest = one.id.slice(prefix.length).padEnd(restBytes * 2, '0')
    for (let i = 0; i < restBytes; i++) packed[at + i] = Number.parseInt(rest.slice(i * 2, i * 2 + 2), 16)
    setDigest(view, at + restBytes, one)
    at += restBytes + DIGEST_BYTES
  }
  return packed
}

/** Decodes a peer's branch. `digits` is the length of an id. Throws ChordError `invalid`. */
export function unpackBranch(packed: Uint8Array, prefix: string, digits: number): UnpackedBranch {
  const view = new DataView(packed.buffer, packed.byteOffset, packed.byteLength)
  if (packed[0] === PREFIXES && packed.length >= HEAD_BYTES) return unpackPrefixes(view)
  if (packed[0] === IDS) return unpackIds(packed, view, prefix, digits)
  throw malformed(packed.length)
}

function unpackPrefixes(view: DataView): UnpackedBranch {
  const mask = view.getUint16(1)
  let at = HEAD_BYTES
  const digests = Array.from({ length: FAN_OUT }, (_, digit) => {
    if ((mask & (1 << digit)) === 0) return null
    at += DIGEST_BYTES
    if (at > view.byteLength) throw malformed(view.byteLength)
    return digestAt(view, at - DIGEST_BYTES)
  })
  if (at !== view.byteLength) throw malformed(view.byteLength)
  return { kind: 'prefixes', digests }
}

function unpackIds(packed: Uint8Array, view: DataView, prefix: string, digits: number): UnpackedBranch {
  const restBytes = restBytesOf(prefix, digits)
  const size = restBytes + DIGEST_BYTES
  if ((packed.length - 1) % size !== 0 || packed.length - 1 > LISTED_IDS * size) throw malformed(packed.length)
  const ids: IdDigest[] = []
  for (let at = 1; at < packed.length; at += size) {
    const rest = Array.from(packed.subarray(at, at + restBytes), (byte) => byte.toString(16).padStart(2, '0')).join('')
    ids.push({ id: prefix + rest.slice(0, digits - prefix.length), ...digestAt(view, at + restBytes) })
  }
  return { kind: 'ids', ids }
}

function restBytesOf(prefix: string, digits: number): number {
  return Math.ceil((digits - prefix.length) / 2)
}

function setDigest(view: DataView, at: number, { high, low }: Readonly<Digest>): void {
  view.setInt32(at, high)
  view.setInt32(at + 4, low)
}

function digestAt(view: DataView, at: number): Digest {
  return { high: view.getInt32(at), low: view.getInt32(at + 4) }
}

function malformed(bytes: number): ChordError {
  return new ChordError('invalid', `Merkle tree branch is malformed: ${bytes} bytes`)
}
