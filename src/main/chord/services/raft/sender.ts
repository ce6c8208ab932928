/**
 * The leader's messages to one member, sized for the link. A message that takes longer to transmit than its timeout
 * would be repeated forever, so entries go in limited batches, and a large snapshot in chunks.
 */
import { ChordError } from '../../errors'
import type { ServiceContext } from '../service'
import { type Base, sizeOf } from './log'
import { type LeaderMessage, messageTo } from './log-steps'
import type { AppendAnswer, RaftMethods, SnapshotRequest } from './messages'
import { chunkOf } from './snapshot-chunks'
import type { Progress, Raft } from './state'

/** The bounds and the initial value of a message's payload. A message always has room for one entry. */
const MIN_BYTES = 1_024
const FIRST_BYTES = 4_096
const MAX_BYTES = 65_536
/** The payload doubles if it took less than this to transmit, and halves if it took four times as long. */
const FAST_MS = 60
/** Each timeout of a large message doubles the timeout of the next, up to this factor. */
const MAX_BACKOFF = 8

type Context = Pick<ServiceContext<RaftMethods, never>, 'call' | 'clock'>

/** A message and its reply. A chunk that does not complete the snapshot counts as a rejected snapshot. */
export interface Exchange {
  readonly message: LeaderMessage
  readonly answer: AppendAnswer
}

export class Sender {
  /** Whether a request is in flight. */
  isBusy = false
  /** Whether the last request was answered. */
  isResponsive = true
  readonly #context: Context
  #maxBytes = FIRST_BYTES
  #backoff = 1
  /** The shortest round trip, which is the latency of the link. */
  #fastestMs = Number.POSITIVE_INFINITY
  /** The snapshot in transfer. It is retained, so that a compaction does not restart the transfer. */
  #transfer: { readonly base: Base; readonly offset: number } | null = null

  constructor(context: Context) {
    this.#context = context
  }

  /** Sends the member its next message. Rejects with ChordError. */
  async send(raft: Raft, progress: Progress, timeoutMs: number): Promise<Exchange> {
    const { call } = this.#context
    const { member } = progress
    const message = messageTo(raft, progress, this.#maxBytes)
    if (message.method === 'raftAppend') {
      const { request } = message
      const bytes = request.entries.reduce((sum, entry) => sum + sizeOf(entry), 0)
      this.#transfer = null
      return { message, answer: await this.#timed(bytes, timeoutMs, (ms) => call(member, 'raftAppend', request, ms)) }
    }
    const { base, offset } = this.#transfer ?? { base: message.request.base, offset: 0 }
    const whole: SnapshotRequest = { ...message.request, base }
    const { bytes, ...chunk } = chunkOf(base, offset, this.#maxBytes)
    const isWhole = offset === 0 && chunk.isLast
    const answer = await this.#timed(bytes, timeoutMs, (ms) =>
      isWhole ? call(member, 'raftSnapshot', whole, ms) : call(member, 'raftChunk', { ...whole, ...chunk }, ms)
    )
    this.#transfer = answer.isTaken ? null : { base, offset: answer.hintIndex }
    return { message: { method: 'raftSnapshot', request: whole }, answer: { ...answer, hintIndex: 0, hintTerm: 0 } }
  }

  /** Makes a call, and adapts the next message's size and timeout to how long it took. */
  async #timed(bytes: number, timeoutMs: number, call: (ms: number) => Promise<AppendAnswer>): Promise<AppendAnswer> {
    const { clock } = this.#context
    const isLarge = bytes >= MIN_BYTES / 2
    const startedMs = clock.now()
    try {
      const answer = await call(isLarge ? this.#backoff * timeoutMs : timeoutMs)
      const tookMs = clock.now() - startedMs
      this.isResponsive = true
      this.#fastestMs = Math.min(this.#fastestMs, tookMs)
      if (isLarge && tookMs < timeoutMs) this.#backoff = 1
      const transmitMs = tookMs - this.#fastestMs
      if (bytes >= this.#maxBytes / 2 && transmitMs < FAST_MS) this.#resize(2)
      else if (isLarge && transmitMs > 4 * FAST_MS) this.#resize(1 / 2)
      return answer
    } catch (cause) {
      this.isResponsive = false
      if (isLarge && ChordError.from(cause).code === 'timeout') {
        this.#resize(1 / 2)
        this.#backoff = Math.min(MAX_BACKOFF, 2 * this.#backoff)
      }
      throw cause
    }
  }

  #resize(factor: number): void {
    this.#maxBytes = Math.min(MAX_BYTES, Math.max(MIN_BYTES, factor * this.#maxBytes))
  }
}
