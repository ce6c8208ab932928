/** Versions, expiry and digests of records: which write wins, and whether two nodes hold the same. */
import type { Id } from '../../../shared/ids'
import { MAX_COUNTER } from '../../../shared/limits'
import type { StoredRecord, Version } from '../messages'

const NO_BYTES = new Uint8Array(0)
/** Members that a view went on without are waited for so long before deletions are forgotten, ms. */
const PARTED_MS = 7 * 24 * 3_600_000

/** Orders two versions of one key: wall time, then counter, then writer. Positive when `a` is newer. */
export function compareVersions(a: Version, b: Version): number {
  return a.wallMs - b.wallMs || a.counter - b.counter || (a.writer < b.writer ? -1 : a.writer > b.writer ? 1 : 0)
}

/** Whether `incoming` replaces `held`: a record is never replaced by an older one, nor by itself. */
export function replaces(incoming: StoredRecord, held: StoredRecord | undefined): boolean {
  return held === undefined || compareVersions(incoming.version, held.version) > 0
}

/**
 * A version newer than both `last` (this writer's last) and `held` (what the key has), near the wall clock: a hybrid
 * logical clock, so that a clock that runs behind never loses a write.
 */
export function nextVersion(writer: Id, wallMs: number, last: Version, held: Version | undefined): Version {
  const floor = held !== undefined && compareVersions(held, last) > 0 ? held : last
  if (wallMs > floor.wallMs) return { wallMs, counter: 0, writer }
  if (floor.counter >= MAX_COUNTER) return { wallMs: floor.wallMs + 1, counter: 0, writer }
  return { wallMs: floor.wallMs, counter: floor.counter + 1, writer }
}

/** `wallMs.counter.writer`, as snapshots and clients write it. */
export function formatVersion(version: Version): string {
  return `${version.wallMs}.${version.counter}.${version.writer}`
}

/** Whether a reader sees the record at `wallMs`: neither deleted nor expired. */
export function isVisible(record: StoredRecord | undefined, wallMs: number): record is StoredRecord {
  return record !== undefined && !record.deleted && !isExpired(record, wallMs)
}

/** The tombstone of a copy that was deleted long ago: just newer than that copy. */
export function buried(record: StoredRecord, writer: Id): StoredRecord {
  const version = nextVersion(writer, 0, record.version, undefined)
  return { ...record, value: NO_BYTES, version, expiresAtMs: 0, deleted: true, operation: '' }
}

/** Whether the time to live of a record is over at `wallMs`. */
export function isExpired(record: StoredRecord, wallMs: number): boolean {
  return record.expiresAtMs !== 0 && record.expiresAtMs <= wallMs
}

/** Until when the members may come back that were left behind at `partedMs`; 0 where none were. */
export function partedUntilMs({ partedMs }: { readonly partedMs: number }): number {
  return partedMs === 0 ? 0 : partedMs + PARTED_MS
}

/**
 * The wall time by which a record counts as old. What a minority wrote stays young for as long as the others are waited for:
 * they never saw it, and would take it for deleted.
 */
export function forgettableMs(record: StoredRecord): number {
  return Math.max(record.version.wallMs, partedUntilMs(record))
}

const WORD = 2 ** 32

/** 64 bits in two words. */
export interface Digest {
  high: number
  low: number
}

/** Digest of a record: of its key and version. What has the same version is the same write, expired or not. */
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

/** Combines digests; the same one twice is none, so a digest is taken out as it was put in. */
export function addDigest(sum: Digest, one: Readonly<Digest>): void {
  sum.high ^= one.high
  sum.low ^= one.low
}

/**
 * Digest of a set of records: equal exactly when both sides hold the same versions of the same keys, up to chance
 * (2^−64). It does not depend on order, so it can be compared without sorting.
 */
export function digestOf(records: Iterable<StoredRecord>): string {
  const sum = { high: 0, low: 0, records: 0 }
  for (const record of records) {
    addDigest(sum, recordDigest(record))
    sum.records++
  }
  return formatDigest(sum)
}

/** `count:digest`, as nodes compare it. */
export function formatDigest({ high, low, records }: Readonly<Digest & { records: number }>): string {
  return `${records}:${hex32(high)}${hex32(low)}`
}

/** A length before it keeps two texts in a row apart. */
function mixText(digest: Digest, text: string): void {
  mixWord(digest, text.length)
  // Two characters are one word; behind the end there is a NaN, which counts as 0.
  for (let i = 0; i < text.length; i += 2) mixWord(digest, text.charCodeAt(i) | (text.charCodeAt(i + 1) << 16))
}

/** One round of MurmurHash3 on each word of a digest. The rotation tells them apart: by the seed alone their low bits would go together. */
function mixWord(digest: Digest, word: number): void {
  const mixed = Math.imul(word, 0xcc9e2d51)
  const high = digest.high ^ mixed
  const low = digest.low ^ mixed
  digest.high = (Math.imul((high << 13) | (high >>> 19), 5) + 0xe6546b64) | 0
  digest.low = (Math.imul((low << 17) | (low >>> 15), 5) + 0x38495ab5) | 0
}

/** The final mixing of MurmurHash3, so that the exclusive or of many keeps all bits apart. */
function avalanche(word: number): number {
  let mixed = Math.imul(word ^ (word >>> 16), 0x85ebca6b)
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35)
  return mixed ^ (mixed >>> 16)
}

function hex32(value: number): string {
  return (value >>> 0).toString(16).padStart(8, '0')
}
