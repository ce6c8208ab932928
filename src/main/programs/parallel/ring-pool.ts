/** Plays a program's rings on several cores, ahead of the level that needs them. The rings are independent, so no verdict changes. */
import { availableParallelism, totalmem } from 'node:os'
import { Worker } from 'node:worker_threads'
import { playRing, type Ring, type RingPlayer } from '../levels'
import type { Program } from '../node-process'
import type { RunOutcome } from '../run'
import { hasChangedSince } from './folder-changes'

/** The longest ring takes an eighth of the time of all, so more threads would gain nothing. */
const MAX_JOBS = 8
/** A ring has up to 16 processes. */
const BYTES_PER_RING = 1.5 * 2 ** 30

export type ToThread = Ring | 'abort' | 'exit'

/** A thread that plays one ring at a time. */
interface Lane {
  /** Resolves to null if the ring was aborted, or the thread failed. */
  play(ring: Ring, signal: AbortSignal): Promise<RunOutcome | null>
  close(): Promise<unknown>
}

interface Job {
  readonly ring: Ring
  readonly stop: AbortController
  readonly outcome: Promise<RunOutcome | null>
  readonly resolve: (outcome: RunOutcome | null) => void
  isStarted: boolean
}

/** How many rings this machine can play at once. */
function defaultJobs(): number {
  const bytes = Math.min(totalmem(), process.constrainedMemory() || Infinity)
  return Math.max(1, Math.min(availableParallelism(), Math.floor(bytes / BYTES_PER_RING), MAX_JOBS))
}

function startThread(entry: string, program: Program): Lane {
  const worker = new Worker(entry, { workerData: program })
  const post = (message: ToThread): void => worker.postMessage(message)
  const abort = (): void => post('abort')
  let report: (outcome: RunOutcome | null) => void = () => undefined
  // The pool plays the ring of a failed thread itself, and so meets the error again if it is real.
  worker.on('error', () => undefined).on('message', (outcome: RunOutcome | null) => report(outcome))
  const exited = new Promise<null>((resolve) => worker.once('exit', () => resolve(null)))
  return {
    play: (ring, signal) => {
      post(ring)
      signal.addEventListener('abort', abort)
      const reported = new Promise<RunOutcome | null>((resolve) => (report = resolve))
      return Promise.race([reported, exited]).finally(() => signal.removeEventListener('abort', abort))
    },
    close: () => {
      post('exit')
      return exited
    }
  }
}

class RingPool implements RingPlayer {
  readonly #program: Program
  /** The planned rings that nobody has asked for yet, in order, by their JSON. */
  #jobs = new Map<string, Job>()
  readonly #threads: Lane[]
  readonly #idle: Lane[]
  /** The ring that this thread plays. */
  #own: Promise<unknown> = Promise.resolve()
  /** Set once a node has started. Until then, its command may still be compiling the program. */
  #startedAtMs: number | null = null
  #isClosed = false

  /** `entry` is the bundled `worker.ts`. This thread is one of the `jobs`. */
  constructor(program: Program, entry: string, jobs: number) {
    this.#program = program
    this.#threads = Array.from({ length: jobs - 1 }, () => startThread(entry, program))
    this.#idle = [{ play: (ring, signal) => this.#playHere(ring, signal), close: async () => undefined }]
  }

  plan(rings: readonly Ring[]): void {
    const earlier = this.#jobs
    this.#jobs = new Map()
    for (const ring of this.#isClosed ? [] : rings) {
      const key = JSON.stringify(ring)
      this.#jobs.set(key, earlier.get(key) ?? this.#jobs.get(key) ?? newJob(ring))
    }
    for (const [key, job] of earlier) {
      if (this.#jobs.has(key)) continue
      job.stop.abort()
      job.resolve(null)
    }
    this.#dispatch()
  }

  async play(ring: Ring, signal?: AbortSignal): Promise<RunOutcome> {
    signal?.throwIfAborted()
    const key = JSON.stringify(ring)
    const cancel = (): void => this.plan([])
    signal?.addEventListener('abort', cancel)
    const outcome = await this.#jobs.get(key)?.outcome
    signal?.removeEventListener('abort', cancel)
    this.#jobs.delete(key)
    // Nodes that keep files in their folder may have met those of another ring.
    const mayBeDisturbed =
      outcome?.failure != null && hasChangedSince(this.#program.folder, this.#startedAtMs ?? Infinity)
    if (outcome != null && !mayBeDisturbed) return outcome
    await this.close()
    signal?.throwIfAborted()
    await this.#own
    return playRing(this.#program, ring, { signal })
  }

  /** Ends the other threads. From then on, rings are played one at a time. */
  async close(): Promise<void> {
    this.#isClosed = true
    this.plan([])
    await Promise.all(this.#threads.map((thread) => thread.close()))
  }

  #playHere(ring: Ring, signal: AbortSignal): Promise<RunOutcome | null> {
    const onStart = (): void => {
      if (this.#startedAtMs !== null) return
      this.#startedAtMs = Date.now()
      this.#idle.push(...this.#threads)
      this.#dispatch()
    }
    return (this.#own = playRing(this.#program, ring, { signal, onStart }).catch(() => null))
  }

  #dispatch(): void {
    for (const job of this.#jobs.values()) {
      if (job.isStarted) continue
      const lane = this.#idle.shift()
      if (lane === undefined) return
      job.isStarted = true
      void lane.play(job.ring, job.stop.signal).then((outcome) => {
        job.resolve(outcome)
        this.#idle.push(lane)
        // The caller may first change the plan.
        setImmediate(() => this.#dispatch())
      })
    }
  }
}

/** Undefined if only one ring can be played at a time. `jobs` defaults to what the machine's cores and memory allow. */
export const startPool = (program: Program, entry: string, jobs = defaultJobs()): RingPool | undefined =>
  jobs > 1 ? new RingPool(program, entry, jobs) : undefined

function newJob(ring: Ring): Job {
  const { promise: outcome, resolve } = Promise.withResolvers<RunOutcome | null>()
  return { ring, outcome, resolve, stop: new AbortController(), isStarted: false }
}
