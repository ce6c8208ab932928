/**
 * Writes whose record was replaced a moment ago, with the operation that asked for them. While a write is the newest of its key,
 * its record names the operation. After that it is remembered here, for as long as a client may ask for it again.
 */
import { type Id, inArc } from '../../../shared/ids'
import { textHash } from '../../../shared/util/text'
import type { ReplacedWrite, StoredRecord, Version } from '../messages'
import { compareVersions } from './records'

/** A retry comes no later than this after its first attempt, ms: twice the deadline of a request. */
export const RETRY_MS = 10_000
/** So many are remembered; before one is forgotten too soon, no write that would replace another is taken. */
export const MAX_REPLACED = 200_000
/** Old writes are looked for at this interval, ms. */
const TIDY_MS = 1000
/** So many go in one message. */
export const PAGE = 10_000

interface Kept extends ReplacedWrite {
  readonly atMs: number
}

/** The replaced writes of one id. */
interface Past {
  /** In the order of `by`. Which write a version replaced never changes, so it does not matter who tells of it, or when. */
  readonly writes: Kept[]
  /** A hash of the operation of each. Nearly every operation is new, and these show it without a look at the writes. */
  readonly hashes: number[]
}

export class DedupLog {
  readonly #pasts = new Map<Id, Past>()
  #size = 0
  #tidyAtMs = 0

  /**
   * What came of this write, if what is held followed on it. Undefined for one that only a node kept which the others had given
   * up: it has to be done anew.
   */
  find(operation: string, keyId: Id, held: StoredRecord | undefined): ReplacedWrite | undefined {
    if (this.#pasts.get(keyId)?.hashes.includes(textHash(operation)) !== true) return undefined
    for (const write of this.past(keyId, held)) if (write.operation === operation) return write
    return undefined
  }

  /** The writes that replaced each other up to what is held, the last one first. */
  *past(keyId: Id, held: StoredRecord | undefined): Generator<ReplacedWrite, void> {
    const writes = this.#pasts.get(keyId)?.writes ?? []
    // Where the chain ends, a tombstone may have been dropped: it comes before what was written next.
    let dropped = replacedBy(writes, null)
    let at = held?.version ?? null
    for (let steps = writes.length; steps > 0; steps--) {
      const one = replacedBy(writes, at) ?? dropped
      if (one === undefined) return
      if (one === dropped) dropped = undefined
      yield one
      at = one.version
    }
  }

  add({ operation, keyId, version, existed, by }: ReplacedWrite, nowMs: number): void {
    this.#forget(nowMs)
    const past = this.#pasts.get(keyId)
    // Hundreds of thousands are kept: those of a key share the text of its id, and a whole number needs no box.
    const kept = { operation, keyId: past?.writes[0]?.keyId ?? keyId, version, existed, by, atMs: Math.ceil(nowMs) }
    if (past === undefined) this.#pasts.set(keyId, { writes: [kept], hashes: [textHash(operation)] })
    else if (!insert(past, kept)) return
    this.#size++
  }

  /** Whether it is still remembered here: nobody asks for an older one again. */
  remembers({ keyId, by }: ReplacedWrite): boolean {
    return replacedBy(this.#pasts.get(keyId)?.writes ?? [], by) !== undefined
  }

  isFull(nowMs: number): boolean {
    this.#forget(nowMs)
    return this.#size >= MAX_REPLACED
  }

  /** Those of (start, end] behind `after`; from the first one if that is forgotten. */
  *of(start: Id, end: Id, nowMs: number, after: ReplacedWrite | null = null): Generator<ReplacedWrite, void> {
    this.#forget(nowMs)
    let skips = after !== null && this.remembers(after) ? after : null
    for (const [keyId, { writes }] of this.#pasts) {
      if (!inArc(start, keyId, end) || (skips !== null && skips.keyId !== keyId)) continue
      yield* skips === null ? writes : writes.slice(placeOf(writes, skips.by) + 1)
      skips = null
    }
  }

  #forget(nowMs: number): void {
    if (nowMs < this.#tidyAtMs) return
    this.#tidyAtMs = nowMs + TIDY_MS
    for (const [keyId, { writes, hashes }] of this.#pasts) {
      const young = writes.findIndex(({ atMs }) => atMs + RETRY_MS > nowMs)
      if (young === 0) continue
      const count = young < 0 ? writes.length : young
      this.#size -= count
      writes.splice(0, count)
      hashes.splice(0, count)
      if (young < 0) this.#pasts.delete(keyId)
    }
  }
}

/** What is to be remembered of a record that the version `by` replaced; null where it was dropped. */
export function replaced({ operation, keyId, version, existed }: StoredRecord, by: Version | null): ReplacedWrite {
  return { operation, keyId, version, existed, by }
}

/** Returns whether the write was new. */
function insert({ writes, hashes }: Past, kept: Kept): boolean {
  if (compare((writes.at(-1) as Kept).by, kept.by) < 0) {
    writes.push(kept)
    hashes.push(textHash(kept.operation))
    return true
  }
  const at = placeOf(writes, kept.by)
  if (compare((writes[at] as Kept).by, kept.by) === 0) return false
  writes.splice(at, 0, kept)
  hashes.splice(at, 0, textHash(kept.operation))
  return true
}

function replacedBy(writes: readonly Kept[], by: Version | null): Kept | undefined {
  const found = writes[placeOf(writes, by)]
  return found !== undefined && compare(found.by, by) === 0 ? found : undefined
}

/** Index of the first write whose `by` is not below this one. */
function placeOf(writes: readonly Kept[], by: Version | null): number {
  let low = 0
  let high = writes.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (compare((writes[middle] as Kept).by, by) < 0) low = middle + 1
    else high = middle
  }
  return low
}

/** Null comes before every version. */
function compare(a: Version | null, b: Version | null): number {
  return a === null || b === null ? Number(a !== null) - Number(b !== null) : compareVersions(a, b)
}
