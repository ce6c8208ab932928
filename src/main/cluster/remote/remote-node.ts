/** A connection to a node's process: sends commands, receives batches in our lab time, and reconnects when cut. */
import type { ClockOffset } from '../../../shared/api/responses'
import type { ChordError } from '../../chord/errors'
import { columnsFromBytes } from '../../recorder/compression'
import type { Credentials } from '../../rpc/security/credentials'
import type { Answer__Output } from '../../rpc/generated/toruslab/Answer'
import type { Told__Output } from '../../rpc/generated/toruslab/Told'
import { ObserverClient } from '../../rpc/client/observer-client'
import { failureOf, LabFailure } from '../../host/protocol/failure'
import type { ProcessOps } from '../observer/commands'
import type { ReplicaChangesPiece } from '../observer/journal'
import type { HostBatch } from '../../host/protocol/batch'
import { correctionOf, offsetOf, type ClockSample } from './clock-offset'
import { readShifted, shiftCalls, writeShifted } from './time-shift'
import { withTimeout } from '../../chord/timers'
import { REAL_TIMER } from '../../host/time/real-timer'
import { REASON_CODES } from '../../../shared/model/reasons'

/** The bounds of the reconnection backoff. */
const FIRST_PAUSE_MS = 50
const LONGEST_PAUSE_MS = 2000
/** The maximum number of probes per clock comparison, and the interval between comparisons. */
const CLOCK_PROBES = 4
const CLOCK_EVERY_MS = 30_000
/** A probe with a round trip this short is accurate enough. */
const QUICK_MS = 2
const CLOCK_ANSWER_MS = 3000
/** The maximum clock drift between two comparisons, at 50 ppm. */
const DRIFT_MS = CLOCK_EVERY_MS * 50e-6

/** A paused process or a dead machine leaves the connection open, so probe after this much quiet. */
const QUIET_MS = 1000
/** A process is silent if it does not reply within this time. */
const SILENT_MS = 3000

const wallNow = (): number => performance.timeOrigin + performance.now()

export interface RemoteNodeOptions {
  readonly address: string
  readonly credentials: Credentials
  /** The wall time at our lab time zero, in ms since 1970. */
  readonly zeroMs: number
  /** `missed`: how many earlier batches are no longer available. */
  batch(batch: HostBatch, missed: number): void
  /** The connection broke and the first reconnect failed. Attempts continue. */
  cut?(why: ChordError): void
  /** The connection is open, but the process has stopped answering, or answers again. */
  silence?(isSilent: boolean): void
  /** The process refuses our token, which it accepted earlier, as expired. */
  expired?(why: string): void
}

export class RemoteNode {
  readonly #options: RemoteNodeOptions
  #client: ObserverClient
  #run = ''
  #lastNumber = 0
  #pauseMs = FIRST_PAUSE_MS
  #shiftMs = 0
  #pieces: Buffer[] = []
  /** The offset of the remote clock; null before the first comparison. */
  clock: ClockOffset | null = null
  #correctionMs = 0
  #clockTimer: NodeJS.Timeout | undefined
  #stop: () => void = () => undefined
  #timer: NodeJS.Timeout | undefined
  #silenceTimer: NodeJS.Timeout | undefined
  #isSilent = false
  #isClosed = false
  #waiting: { number: number; done: () => void }[] = []
  readonly #firstBatch = Promise.withResolvers<void>()

  constructor(options: RemoteNodeOptions) {
    this.#options = options
    this.#client = this.#clientTo(options.address)
    this.#firstBatch.promise.catch(() => undefined)
    // If the process refuses us, `#listen` reports it.
    void this.#compareClocks()
      .catch(() => undefined)
      .finally(() => this.#listen())
  }

  #clientTo(address: string): ObserverClient {
    return new ObserverClient(address, this.#options.credentials, (why) => {
      if (this.#run !== '') this.#options.expired?.(why)
    })
  }

  /** The maximum error of its timestamps after correction. */
  get errorMs(): number {
    const { clock } = this
    const correctionMs = this.#correctionMs
    return clock === null ? 0 : clock.withinMs + Math.abs(clock.aheadMs - correctionMs) + DRIFT_MS
  }

  /** Resolves when the first batch arrives. Rejects if the process refuses us. */
  ready(): Promise<void> {
    return this.#firstBatch.promise
  }

  /**
   * Calls the process. Resolves after the batches with the call's effects have been delivered. Rejects with LabFailure,
   * also if the process goes silent; it then still runs the command when it resumes.
   */
  async call<O extends keyof ProcessOps>(
    command: O,
    request: ProcessOps[O]['request']
  ): Promise<ProcessOps[O]['response']> {
    const reply = this.#wholeAnswerOf(command, writeShifted(request, this.#shiftMs))
    do {
      const text = await withTimeout(REAL_TIMER, reply, SILENT_MS)
      if (text !== null) return readShifted(text, this.#shiftMs) as ProcessOps[O]['response']
    } while (!this.#isSilent)
    throw new LabFailure('unavailable', `process is silent: ${this.#client.address}`)
  }

  async #wholeAnswerOf(command: string, request: string): Promise<string> {
    const answer = await this.#answerOf(command, request)
    const values = [answer.value]
    for (let { rest } = answer; rest !== '';) {
      const more = await this.#answerOf('rest', JSON.stringify({ rest }))
      values.push(more.value)
      rest = more.rest
    }
    await this.#receivedUpTo(answer.number)
    return values.join('')
  }

  async #answerOf(command: string, request: string): Promise<Answer__Output> {
    const answer = await this.#client.call(command, request, Infinity).catch((cause: unknown) => {
      throw LabFailure.of(failureOf(cause))
    })
    if (answer.code !== '') {
      const reasonCode = REASON_CODES.find((one) => one === answer.reasonCode)
      throw new LabFailure(answer.code as LabFailure['code'], answer.message, { reasonCode })
    }
    return answer
  }

  /**
   * Replaces the connection, because the process answers at `address` although this connection is silent. A lost
   * machine closes none, and its node may return at another IP address.
   */
  reconnect(address: string): void {
    if (this.#isClosed) return
    clearTimeout(this.#timer)
    this.#stop()
    this.#client.close()
    this.#client = this.#clientTo(address)
    this.#listen()
    // The process may have no new batch to send.
    this.#client.call('use', '{}', CLOCK_ANSWER_MS).then(
      () => this.#onActivity(),
      () => undefined
    )
  }

  close(): void {
    this.#isClosed = true
    clearTimeout(this.#timer)
    clearTimeout(this.#clockTimer)
    clearTimeout(this.#silenceTimer)
    this.#stop()
    this.#client.close()
    this.#firstBatch.reject(new LabFailure('cancelled', `connection is closed: ${this.#options.address}`))
    this.#release(Infinity)
  }

  async #compareClocks(): Promise<void> {
    const samples: ClockSample[] = []
    for (let i = 0; i < CLOCK_PROBES; i++) {
      const sentMs = wallNow()
      const { wallMs } = await this.#client.call('use', '{}', CLOCK_ANSWER_MS)
      const gotMs = wallNow()
      samples.push({ sentMs, theirMs: wallMs, gotMs })
      if (gotMs - sentMs <= QUICK_MS) break
    }
    this.clock = offsetOf(samples)
    this.#correctionMs = correctionOf(this.clock, this.#correctionMs)
    if (this.#isClosed) return
    this.#clockTimer = setTimeout(() => void this.#compareClocks().catch(() => undefined), CLOCK_EVERY_MS)
    this.#clockTimer.unref()
  }

  #listen(): void {
    if (this.#isClosed) return
    this.#stop = this.#client.observe(this.#run, this.#lastNumber, {
      onMessage: (message) => this.#take(message),
      over: (why) => this.#cut(why)
    })
  }

  #cut(why: ChordError): void {
    // A refusal is permanent.
    if (why.code === 'refused' || why.code === 'invalid')
      return this.#firstBatch.reject(new LabFailure('conflict', why.message))
    // Do not make callers wait for batches that will only arrive after a reconnect.
    this.#release(Infinity)
    if (this.#isClosed) return
    if (this.#pauseMs > FIRST_PAUSE_MS) this.#options.cut?.(why)
    this.#timer = setTimeout(() => this.#listen(), this.#pauseMs)
    this.#timer.unref()
    this.#pauseMs = Math.min(LONGEST_PAUSE_MS, this.#pauseMs * 2)
  }

  #take({ number, run, zeroMs, missed, changes, calls }: Told__Output): void {
    this.#onActivity()
    this.#pauseMs = FIRST_PAUSE_MS
    this.#run = run
    this.#lastNumber = number
    this.#shiftMs = zeroMs - this.#correctionMs - this.#options.zeroMs
    const batch = readShifted(changes, this.#shiftMs) as HostBatch | ReplicaChangesPiece
    if ('copyPiece' in batch) return void this.#pieces.push(Buffer.from(batch.copyPiece, 'base64'))
    if (this.#pieces.length > 0) batch.copyNews = Buffer.concat(this.#pieces.splice(0))
    batch.copyShiftMs = this.#shiftMs
    if (calls.length > 0) batch.calls = shiftCalls(columnsFromBytes(calls), this.#shiftMs)
    this.#options.batch(batch, missed)
    this.#firstBatch.resolve()
    this.#release(number)
  }

  #onActivity(): void {
    const { silence } = this.#options
    if (silence === undefined || this.#isClosed) return
    if (this.#isSilent) silence((this.#isSilent = false))
    const probe = (): void => {
      this.#silenceTimer = setTimeout(() => silence((this.#isSilent = true)), SILENT_MS).unref()
      // `cut` reports a broken connection. A reconnect may bring no batch, so keep probing.
      this.#client.call('use', '{}', Infinity).then(() => this.#onActivity(), probeLater)
    }
    const probeLater = (): void => {
      clearTimeout(this.#silenceTimer)
      if (!this.#isClosed) this.#silenceTimer = setTimeout(probe, QUIET_MS).unref()
    }
    probeLater()
  }

  #receivedUpTo(number: number): Promise<void> {
    if (this.#lastNumber >= number || this.#isClosed) return Promise.resolve()
    return new Promise((done) => this.#waiting.push({ number, done }))
  }

  #release(upTo: number): void {
    const ready = this.#waiting.filter(({ number }) => number <= upTo)
    this.#waiting = this.#waiting.filter(({ number }) => number > upTo)
    for (const { done } of ready) done()
  }
}
