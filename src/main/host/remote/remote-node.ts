/** The line to a node's process: its batches in our lab's time, and commands. A line that is cut is taken up again. */
import type { ClockOffset } from '../../../shared/api/responses'
import type { ChordError } from '../../chord/errors'
import { columnsFromBytes } from '../../recorder/compression'
import type { Credentials } from '../../rpc/security/credentials'
import type { Answer__Output } from '../../rpc/generated/toruslab/Answer'
import type { Told__Output } from '../../rpc/generated/toruslab/Told'
import { ObserverClient } from '../../rpc/client/observer-client'
import { failureOf, LabFailure } from '../failure'
import type { ProcessOps } from '../observer/commands'
import type { CopyPiece } from '../observer/journal'
import type { HostBatch } from '../protocol'
import { correctionOf, offsetOf, type ClockSample } from './clock-offset'
import { readShifted, shiftCalls, writeShifted } from './time-shift'
import { withTimeout } from '../../chord/timers'
import { REAL_TIMER } from '../real-timer'

/** Pauses between attempts to take a line up again, ms. */
const FIRST_PAUSE_MS = 50
const LONGEST_PAUSE_MS = 2000
/** Questions by which the clocks are compared, at most, and how often they are, ms. */
const CLOCK_QUESTIONS = 4
const CLOCK_EVERY_MS = 30_000
/** A question that is answered within this says enough, ms. */
const QUICK_MS = 2
const CLOCK_ANSWER_MS = 3000
/** As far may two clocks run apart between two comparisons, ms: 50 parts in a million. */
const DRIFT_MS = CLOCK_EVERY_MS * 50e-6

/** A process that is frozen, or whose machine is gone, leaves the line open. So one that is quiet for this long is asked, ms. */
const QUIET_MS = 1000
/** It is silent when its answer takes longer than this, ms. */
const SILENT_MS = 3000

const wallNow = (): number => performance.timeOrigin + performance.now()

export interface RemoteNodeOptions {
  readonly address: string
  readonly credentials: Credentials
  /** Time of day at the zero of our lab's time, ms since 1970. */
  readonly zeroMs: number
  /** `missed`: batches before it that nobody can tell any more. */
  batch(batch: HostBatch, missed: number): void
  /** The line was cut, and could not be taken up again at once; it is tried on. */
  cut?(why: ChordError): void
  /** The line is open, and the process has stopped answering, or answers again. */
  silence?(isSilent: boolean): void
}

export class RemoteNode {
  readonly #options: RemoteNodeOptions
  readonly #client: ObserverClient
  #run = ''
  #heard = 0
  #pauseMs = FIRST_PAUSE_MS
  #shiftMs = 0
  #pieces: Buffer[] = []
  /** How far the clock there is ahead; null before it has been asked. */
  clock: ClockOffset | null = null
  #correctionMs = 0
  #clockTimer: NodeJS.Timeout | undefined
  #stop: () => void = () => undefined
  #timer: NodeJS.Timeout | undefined
  #silenceTimer: NodeJS.Timeout | undefined
  #isSilent = false
  #isClosed = false
  #waiting: { number: number; done: () => void }[] = []
  readonly #firstHeard: Promise<void>
  #tellFirst: { heard: () => void; failed: (cause: Error) => void } = { heard: () => {}, failed: () => {} }

  constructor(options: RemoteNodeOptions) {
    this.#options = options
    this.#client = new ObserverClient(options.address, options.credentials)
    this.#firstHeard = new Promise((heard, failed) => (this.#tellFirst = { heard, failed }))
    this.#firstHeard.catch(() => undefined)
    // Whoever refuses says so when it is listened to.
    void this.#compareClocks()
      .catch(() => undefined)
      .finally(() => this.#listen())
  }

  /** How far times of there may be off from ours after their correction, ms. */
  get errorMs(): number {
    const { clock } = this
    const correctionMs = this.#correctionMs
    return clock === null ? 0 : clock.withinMs + Math.abs(clock.aheadMs - correctionMs) + DRIFT_MS
  }

  /** Resolves when the first batch has come; rejects when the process refuses us. */
  ready(): Promise<void> {
    return this.#firstHeard
  }

  /**
   * Asks the process. When it answers, the batches with the effects have been given. Rejects with LabFailure, also when it has
   * fallen silent: it does what was asked when it goes on.
   */
  async call<O extends keyof ProcessOps>(
    command: O,
    request: ProcessOps[O]['request']
  ): Promise<ProcessOps[O]['response']> {
    const asked = this.#wholeAnswerOf(command, writeShifted(request, this.#shiftMs))
    do {
      const text = await withTimeout(REAL_TIMER, asked, SILENT_MS)
      if (text !== null) return readShifted(text, this.#shiftMs) as ProcessOps[O]['response']
    } while (!this.#isSilent)
    throw new LabFailure('unavailable', `process is silent: ${this.#options.address}`)
  }

  async #wholeAnswerOf(command: string, request: string): Promise<string> {
    const answer = await this.#answerOf(command, request)
    const values = [answer.value]
    for (let { rest } = answer; rest !== '';) {
      const more = await this.#answerOf('rest', JSON.stringify({ rest }))
      values.push(more.value)
      rest = more.rest
    }
    await this.#heardUpTo(answer.number)
    return values.join('')
  }

  async #answerOf(command: string, request: string): Promise<Answer__Output> {
    const answer = await this.#client.call(command, request, Infinity).catch((cause: unknown) => {
      const { code, message } = failureOf(cause)
      throw new LabFailure(code, message)
    })
    if (answer.code !== '') throw new LabFailure(answer.code as LabFailure['code'], answer.message)
    return answer
  }

  close(): void {
    this.#isClosed = true
    clearTimeout(this.#timer)
    clearTimeout(this.#clockTimer)
    clearTimeout(this.#silenceTimer)
    this.#stop()
    this.#client.close()
    this.#tellFirst.failed(new LabFailure('cancelled', `line is closed: ${this.#options.address}`))
    this.#letGo(Infinity)
  }

  async #compareClocks(): Promise<void> {
    const samples: ClockSample[] = []
    for (let i = 0; i < CLOCK_QUESTIONS; i++) {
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
    this.#stop = this.#client.observe(this.#run, this.#heard, {
      onMessage: (told) => this.#take(told),
      over: (why) => this.#cut(why)
    })
  }

  #cut(why: ChordError): void {
    // Whoever refuses us now will go on doing so.
    if (why.code === 'refused' || why.code === 'invalid')
      return this.#tellFirst.failed(new LabFailure('conflict', why.message))
    // What an answer promised comes with the next line, and nobody waits for that.
    this.#letGo(Infinity)
    if (this.#isClosed) return
    if (this.#pauseMs > FIRST_PAUSE_MS) this.#options.cut?.(why)
    this.#timer = setTimeout(() => this.#listen(), this.#pauseMs)
    this.#timer.unref()
    this.#pauseMs = Math.min(LONGEST_PAUSE_MS, this.#pauseMs * 2)
  }

  #take({ number, run, zeroMs, missed, changes, calls }: Told__Output): void {
    this.#spoke()
    this.#pauseMs = FIRST_PAUSE_MS
    this.#run = run
    this.#heard = number
    this.#shiftMs = zeroMs - this.#correctionMs - this.#options.zeroMs
    const batch = readShifted(changes, this.#shiftMs) as HostBatch | CopyPiece
    if ('copyPiece' in batch) return void this.#pieces.push(Buffer.from(batch.copyPiece, 'base64'))
    if (this.#pieces.length > 0) batch.copyNews = Buffer.concat(this.#pieces.splice(0))
    batch.copyShiftMs = this.#shiftMs
    if (calls.length > 0) batch.calls = shiftCalls(columnsFromBytes(calls), this.#shiftMs)
    this.#options.batch(batch, missed)
    this.#tellFirst.heard()
    this.#letGo(number)
  }

  #spoke(): void {
    const { silence } = this.#options
    if (silence === undefined || this.#isClosed) return
    if (this.#isSilent) silence((this.#isSilent = false))
    const ask = (): void => {
      this.#silenceTimer = setTimeout(() => silence((this.#isSilent = true)), SILENT_MS).unref()
      // A line that breaks is told by `cut`. It may be taken up again without a batch, so the asking goes on.
      this.#client.call('use', '{}', Infinity).then(() => this.#spoke(), askLater)
    }
    const askLater = (): void => {
      clearTimeout(this.#silenceTimer)
      if (!this.#isClosed) this.#silenceTimer = setTimeout(ask, QUIET_MS).unref()
    }
    askLater()
  }

  #heardUpTo(number: number): Promise<void> {
    if (this.#heard >= number || this.#isClosed) return Promise.resolve()
    return new Promise((done) => this.#waiting.push({ number, done }))
  }

  #letGo(upTo: number): void {
    const ready = this.#waiting.filter(({ number }) => number <= upTo)
    this.#waiting = this.#waiting.filter(({ number }) => number > upTo)
    for (const { done } of ready) done()
  }
}
