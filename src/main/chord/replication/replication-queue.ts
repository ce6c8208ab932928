/**
 * What the coordinator of a view has to bring to one member: the newest record of each key, one message after the other,
 * until the member has it or the view is over. So no record overtakes another, and a member that was away catches up. With
 * a record goes what it replaced: the member may have to answer retries of that one day.
 */
import { CHUNK_BYTES, CHUNK_RECORDS } from '../records/chunks'
import { PAGE } from '../records/dedup-log'
import type { ReplacedWrite, StoredRecord, ViewAnswer } from '../messages'

/** First and last pause after a message that was not taken, ms; it doubles in between. */
const FIRST_PAUSE_MS = 20
const LAST_PAUSE_MS = 500

export interface ReplicationQueueDeps {
  /** Sends records and what they replaced. Resolves to the answer, or null when there was none. */
  send(records: readonly StoredRecord[], replaced: readonly ReplacedWrite[]): Promise<ViewAnswer | null>
  /** The member has this, or something newer, and knows what it replaced. */
  onReplicated(record: StoredRecord): void
  /** Whether somebody may still ask for this write again. */
  isRecent(write: ReplacedWrite): boolean
  pause(ms: number): Promise<void>
  soon(task: () => void): void
}

/** What is on its way for one key. */
interface Waiting {
  newest: StoredRecord
  replaced: ReplacedWrite[]
}

/** What a message takes of one key. */
interface Part {
  readonly waiting: Waiting
  readonly newest: StoredRecord
  readonly replaced: readonly ReplacedWrite[]
  /** Whether all that the record replaced goes along, or went before. */
  readonly isWhole: boolean
}

export class ReplicationQueue {
  readonly #deps: ReplicationQueueDeps
  readonly #waiting = new Map<string, Waiting>()
  #isSending = false
  #closed = false

  constructor(deps: ReplicationQueueDeps) {
    this.#deps = deps
  }

  add(record: StoredRecord, past: readonly ReplacedWrite[]): void {
    const waiting = this.#waiting.get(record.key) ?? { newest: record, replaced: [] }
    waiting.newest = record
    for (const write of past) waiting.replaced.push(write)
    this.#waiting.set(record.key, waiting)
    if (this.#isSending || this.#closed) return
    this.#isSending = true
    // What is written in the same turn goes along.
    this.#deps.soon(() => void this.#run())
  }

  close(): void {
    this.#closed = true
    this.#waiting.clear()
  }

  async #run(): Promise<void> {
    let pauseMs = FIRST_PAUSE_MS
    while (this.#waiting.size > 0 && !this.#closed) {
      const parts = this.#next()
      // A record goes with the last of what it replaced: nobody is to hold it without its past.
      const records = parts.filter(({ isWhole }) => isWhole).map(({ newest }) => newest)
      const replaced: ReplacedWrite[] = []
      for (const part of parts) for (const write of part.replaced) replaced.push(write)
      const answer = await this.#deps.send(records, replaced)
      if (this.#closed) break
      if (answer?.verdict === 'granted') {
        for (const part of parts) this.#arrived(part)
        pauseMs = FIRST_PAUSE_MS
        continue
      }
      await this.#deps.pause(pauseMs)
      // Drops expired replaced writes, or their list would grow for as long as the member refuses.
      for (const waiting of this.#waiting.values()) waiting.replaced = waiting.replaced.filter(this.#deps.isRecent)
      pauseMs = Math.min(pauseMs * 2, LAST_PAUSE_MS)
    }
    this.#isSending = false
  }

  /** As much as one message takes. */
  #next(): Part[] {
    const parts: Part[] = []
    let bytes = 0
    let room = PAGE
    for (const waiting of this.#waiting.values()) {
      if (parts.length >= CHUNK_RECORDS || bytes >= CHUNK_BYTES || room === 0) break
      const { newest } = waiting
      const replaced = waiting.replaced.slice(0, room)
      room -= replaced.length
      bytes += newest.value.length + newest.key.length
      parts.push({ waiting, newest, replaced, isWhole: replaced.length === waiting.replaced.length })
    }
    return parts
  }

  #arrived({ waiting, newest, replaced, isWhole }: Part): void {
    waiting.replaced.splice(0, replaced.length)
    if (!isWhole) return
    this.#waiting.delete(newest.key)
    // A key that was written again goes to the end of the queue, or it could fill every message.
    if (waiting.newest !== newest) this.#waiting.set(newest.key, waiting)
    this.#deps.onReplicated(newest)
  }
}
