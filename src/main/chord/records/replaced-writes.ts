/**
 * Writes whose record was replaced a moment ago, with the operation that asked for them. While a write is the newest of its key,
 * its record names the operation; from then on it is to be known here, for as long as somebody may ask for it again.
 */
import { type Id, inArc } from '../../../shared/ids'
import type { ReplacedWrite, StoredRecord, Version } from '../messages'
import { formatVersion } from './records'

/** A retry comes no later than this after its first attempt, ms: twice the deadline of a request. */
export const RETRY_MS = 10_000
/** So many are remembered; before one is forgotten too soon, no write that would replace another is taken. */
export const MAX_REPLACED = 200_000
/**
 * Writes are forgotten together at this interval, ms. To look for old ones at each write costs more the more were forgotten: a
 * Map steps over the places of its first entries until it is built anew.
 */
const TIDY_MS = 1000
/** So many go in one message. */
export const PAGE = 10_000

interface Kept extends ReplacedWrite {
  readonly atMs: number
}

export class ReplacedWrites {
  /**
   * Oldest first, by the version that took the place of each. Which write a version replaced never changes, so it does not matter
   * who tells of it, and in which order.
   */
  readonly #kept = new Map<string, Kept>()
  /** Of each operation what was heard last. Of a new one there is nothing, and no past has to be searched for it. */
  readonly #operations = new Map<string, Kept>()
  #tidyAtMs = 0

  /**
   * What came of this write, if what is held followed on it. Undefined for one that only a node kept which the others had given
   * up: it has to be done anew.
   */
  find(operation: string, keyId: Id, held: StoredRecord | undefined): ReplacedWrite | undefined {
    if (!this.#operations.has(operation)) return undefined
    for (const write of this.past(keyId, held)) if (write.operation === operation) return write
    return undefined
  }

  /** The writes whose place was taken by each other, and in the end by what is held; the last one first. */
  *past(keyId: Id, held: StoredRecord | undefined): Generator<ReplacedWrite, void> {
    // What is there now was written where a deletion had gone by itself.
    let gone = this.#kept.get(keyId)
    let at = held === undefined ? keyId : formatVersion(held.version)
    for (let steps = this.#kept.size; steps > 0; steps--) {
      const one = this.#kept.get(at) ?? gone
      if (one === undefined) return
      if (one === gone) gone = undefined
      yield one
      at = formatVersion(one.version)
    }
  }

  add(write: ReplacedWrite, nowMs: number): void {
    if (nowMs >= this.#tidyAtMs) this.#forget(nowMs)
    const { operation, keyId, version, existed, by } = write
    if (this.#kept.has(by)) return
    const kept = { operation, keyId, version, existed, by, atMs: nowMs }
    this.#kept.set(by, kept)
    this.#operations.set(operation, kept)
  }

  /** Whether it is still remembered here: nobody asks for an older one again. */
  remembers({ by }: ReplacedWrite): boolean {
    return this.#kept.has(by)
  }

  isFull(nowMs: number): boolean {
    if (this.#kept.size < MAX_REPLACED) return false
    this.#forget(nowMs)
    return this.#kept.size >= MAX_REPLACED
  }

  /** Those of (start, end] behind the one that `after` took the place of; from the first one if that is forgotten. */
  *of(start: Id, end: Id, nowMs: number, after = ''): Generator<ReplacedWrite, void> {
    this.#forget(nowMs)
    let isBehind = !this.#kept.has(after)
    for (const { atMs: _, ...write } of this.#kept.values()) {
      if (isBehind && inArc(start, write.keyId, end)) yield write
      isBehind ||= write.by === after
    }
  }

  #forget(nowMs: number): void {
    this.#tidyAtMs = nowMs + TIDY_MS
    for (const [by, kept] of this.#kept) {
      if (kept.atMs + RETRY_MS > nowMs) return
      this.#kept.delete(by)
      if (this.#operations.get(kept.operation) === kept) this.#operations.delete(kept.operation)
    }
  }
}

/** What is to be remembered of a record that a newer version took the place of; none where it went by itself. */
export function replaced({ operation, keyId, version, existed }: StoredRecord, by: Version | null): ReplacedWrite {
  return { operation, keyId, version, existed, by: by === null ? keyId : formatVersion(by) }
}
