/** Versions, expiry and digests of records: which write wins, and whether two nodes hold the same data. */
import { type Id, inArc } from '../../../shared/ring/ids'
import { MAX_COUNTER } from '../../../shared/ring/limits'
import type { Forgotten, StoredRecord, Version } from '../messages'

const NO_BYTES = new Uint8Array(0)
/** How long deletions are remembered after a view ended without a majority, whose absent members may return. */
const FORK_LIFETIME_MS = 7 * 24 * 3_600_000

/** Orders two versions of one key: wall time, then counter, then writer. Positive when `a` is newer. */
export function compareVersions(a: Version, b: Version): number {
  return a.wallMs - b.wallMs || a.counter - b.counter || (a.writer < b.writer ? -1 : a.writer > b.writer ? 1 : 0)
}

/** Whether `incoming` is strictly newer than `held`. */
export function replaces(incoming: StoredRecord, held: StoredRecord | undefined): boolean {
  return held === undefined || compareVersions(incoming.version, held.version) > 0
}

/**
 * A version close to the wall clock and newer than both `last` (this writer's previous one) and `held` (the key's
 * current one). This hybrid logical clock ensures that a slow clock never loses a write.
 */
export function nextVersion(writer: Id, wallMs: number, last: Version, held: Version | undefined): Version {
  const floor = held !== undefined && compareVersions(held, last) > 0 ? held : last
  if (wallMs > floor.wallMs) return { wallMs, counter: 0, writer }
  if (floor.counter >= MAX_COUNTER) return { wallMs: floor.wallMs + 1, counter: 0, writer }
  return { wallMs: floor.wallMs, counter: floor.counter + 1, writer }
}

/** `wallMs.counter.writer`, the format in snapshots and client replies. */
export function formatVersion(version: Version): string {
  return `${version.wallMs}.${version.counter}.${version.writer}`
}

/** The inverse of `formatVersion`. */
export function parseVersion(text: string): Version {
  const [wallMs = '0', counter = '0', writer = ''] = text.split('.')
  return { wallMs: Number(wallMs), counter: Number(counter), writer }
}

/** Whether a reader sees the record at `wallMs`: neither deleted nor expired. */
export function isVisible(record: StoredRecord | undefined, wallMs: number): record is StoredRecord {
  return record !== undefined && !record.deleted && !isExpired(record, wallMs)
}

/** A tombstone for a stale copy of a long-deleted key, with a version just above the copy's. */
export function tombstoneFor(record: StoredRecord, writer: Id): StoredRecord {
  const version = nextVersion(writer, 0, record.version, undefined)
  return { ...record, value: NO_BYTES, version, expiresAtMs: 0, deleted: true, operation: '' }
}

/** Whether the record's time to live has elapsed at `wallMs`. */
export function isExpired(record: StoredRecord, wallMs: number): boolean {
  return record.expiresAtMs !== 0 && record.expiresAtMs <= wallMs
}

/** Until when the members left behind at that time may return; 0 if there were none. */
export function forkExpiryMs({ forkedAtMs }: Pick<StoredRecord, 'forkedAtMs'>): number {
  return forkedAtMs === 0 ? 0 : forkedAtMs + FORK_LIFETIME_MS
}

/**
 * The wall time from which a record's age is counted. A minority's write does not age while the other members may
 * return: they never saw it, and would assume that it was deleted.
 */
export function forgettableMs(record: StoredRecord): number {
  return Math.max(record.version.wallMs, forkExpiryMs(record))
}

/**
 * Whether a saved tombstone horizon covers a record's id and age. One for the whole ring covers nothing: its node was
 * alone then, and may since have joined a different ring.
 */
export function covers({ start, end, wallMs }: Forgotten, record: StoredRecord): boolean {
  return start !== end && inArc(start, record.keyId, end) && forgettableMs(record) <= wallMs
}

const WORD = 2 ** 32

/** 64 bits in two words. */
export interface Digest {
  high: number
  low: number
}

/** Hashes a record's key and version. The same version means the same write, expired or not. */
export function recordDigest({ key, version }: Pick<StoredRecord, 'key' | 'version'>): Digest {
  const { wallMs, counter, writer } = version
  const digest = { high: 0x811c9dc5, low: 0x9747b28c }
  mixText(digest, key)
  mixText(digest, writer)
  mixWord(digest, counter)
  mixWord(digest, wallMs % WORD)
  mixWord(digest, Math.floor(wallMs / WORD))
  digest.high = avalanche(digest.high)
  digest.low = avalanche(digest.low)
  return digest
}

/** Combines digests by XOR, so adding a digest a second time removes it. */
export function addDigest(sum: Digest, one: Readonly<Digest>): void {
  sum.high ^= one.high
  sum.low ^= one.low
}

/**
 * Order-independent digest of a set of records. Two sets have the same digest exactly if they hold the same versions of
 * the same keys, barring a 2^−64 collision.
 */
export function digestOf(records: Iterable<StoredRecord>): string {
  const sum = { high: 0, low: 0, records: 0 }
  for (const record of records) {
    addDigest(sum, recordDigest(record))
    sum.records++
  }
  return formatDigest(sum)
}

/** `count:digest`, the form that nodes compare. */
export function formatDigest({ high, low, records }: Readonly<Digest & { records: number }>): string {
  return `${records}:${hex32(high)}${hex32(low)}`
}

/** The length prefix keeps consecutive strings distinct. */
function mixText(digest: Digest, text: string): void {
  mixWord(digest, text.length)
  // Two characters per word. Past the end charCodeAt returns NaN, which counts as 0.
  for (let i = 0; i < text.length; i += 2) mixWord(digest, text.charCodeAt(i) | (text.charCodeAt(i + 1) << 16))
}

/** One MurmurHash3 round on each half. The rotations differ, as seeds alone would leave the low bits correlated. */
function mixWord(digest: Digest, word: number): void {
  const mixed = Math.imul(word, 0xcc9e2d51)
  const high = digest.high ^ mixed
  const low = digest.low ^ mixed
  digest.high = (Math.imul((high << 13) | (high >>> 19), 5) + 0xe6546b64) | 0
  digest.low = (Math.imul((low << 17) | (low >>> 15), 5) + 0x38495ab5) | 0
}

/** The MurmurHash3 finaliser, so that the bits stay independent when many digests are XORed. */
function avalanche(word: number): number {
  let mixed = Math.imul(word ^ (word >>> 16), 0x85ebca6b)
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35)
  return mixed ^ (mixed >>> 16)
}

function hex32(value: number): string {
  return (value >>> 0).toString(16).padStart(8, '0')
}
