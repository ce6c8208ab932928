/**
 * Parses text and runs forks for the lab. The input determines how long that takes, so each job gets a worker thread
 * with time and memory limits, and the main thread stays responsive.
 */
import { MAX_READ_MS, MAX_READER_MEMORY_MB } from '../../../shared/ring/limits'
import { LabFailure } from '../../host/protocol/failure'
import { ChunkedPort } from '../../util/chunked-port'
import type { FromReader, Job } from './jobs'
import type { PartListener, ReadKind, Reads } from './read'
import { readFailure } from './read-failure'
import { type ReaderThread, startThread } from './reader-thread'

/** Follows an export's progress and can cancel it. */
export interface ReadListener {
  readonly onPart: PartListener
  readonly stop: AbortSignal
}

export interface TextReader {
  /** Rejects with LabFailure, also if `watch` cancels the job. */
  read<K extends ReadKind>(kind: K, request: Reads[K]['request'], watch?: ReadListener): Promise<Reads[K]['result']>
  /** Aborts the job in progress. */
  close(): Promise<void>
}

/** Runs jobs in the caller's thread, for tests, benchmarks and the command line. */
export const inlineReader: TextReader = {
  read: async (kind, request, watch) => {
    try {
      // Imported here, so that a lab with a reader thread does not load the parsers.
      const { read } = await import('./read')
      return await read(kind, request, watch?.onPart)
    } catch (cause) {
      throw readFailure(cause)
    }
  },
  close: async () => undefined
}

export interface ReaderBounds {
  mostMs: number
  memoryMb: number
}

const STOPPED = 'writing was stopped'
const BOUNDS: ReaderBounds = { mostMs: MAX_READ_MS, memoryMb: MAX_READER_MEMORY_MB }

class ThreadedReader implements TextReader {
  readonly #entry: string
  readonly #bounds: ReaderBounds
  /** One job at a time, because each may use the whole memory limit. */
  #queue: Promise<unknown> = Promise.resolve()
  #worker: ReaderThread | null = null
  #closed = false

  constructor(entry: string, bounds: ReaderBounds) {
    this.#entry = entry
    this.#bounds = bounds
  }

  read<K extends ReadKind>(kind: K, request: Reads[K]['request'], watch?: ReadListener): Promise<Reads[K]['result']> {
    const result = this.#queue.then(() => this.#readNow(kind, request, watch))
    this.#queue = result.catch(() => undefined)
    return result
  }

  async close(): Promise<void> {
    this.#closed = true
    await this.#worker?.terminate()
  }

  async #readNow<K extends ReadKind>(
    kind: K,
    request: Reads[K]['request'],
    watch: ReadListener | undefined
  ): Promise<Reads[K]['result']> {
    if (this.#closed) throw new LabFailure('cancelled', 'lab is closing')
    if (watch?.stop.aborted === true) throw new LabFailure('cancelled', STOPPED)
    const { mostMs, memoryMb } = this.#bounds
    const worker = startThread(this.#entry, memoryMb)
    this.#worker = worker
    let timer: NodeJS.Timeout | undefined
    try {
      return await new Promise((resolve, reject) => {
        const what = kind === 'fork' ? 'fork not run' : 'text not read'
        const late = (): void => reject(new LabFailure('invalid', `${what} within ${mostMs} ms`))
        // An export has no timeout: its input is the lab's own, and the user can cancel it.
        if (kind !== 'span') timer = setTimeout(late, mostMs)
        watch?.stop.addEventListener('abort', () => reject(new LabFailure('cancelled', STOPPED)), { once: true })
        const onMessage = (answer: FromReader<K>): void => {
          if ('part' in answer) watch?.onPart(answer.part)
          else if (answer.ok) resolve(answer.value)
          else reject(new LabFailure(answer.error.code, answer.error.message))
        }
        void new ChunkedPort<Job, FromReader<K>>(worker, onMessage, true).send({ kind, request })
        worker.once('error', (cause) => reject(threadFailure(cause, memoryMb)))
        worker.once('exit', () => reject(new LabFailure('cancelled', 'reading was aborted')))
      })
    } finally {
      clearTimeout(timer)
      await worker.terminate()
      this.#worker = null
    }
  }
}

function threadFailure(cause: unknown, memoryMb: number): LabFailure {
  const outOfMemory = (cause as NodeJS.ErrnoException | null)?.code === 'ERR_WORKER_OUT_OF_MEMORY'
  if (outOfMemory) return new LabFailure('invalid', `text takes too much memory to read: more than ${memoryMb} MB`)
  return readFailure(cause)
}

/** Runs each job in a new thread. `entry` is the bundled src/main/lab/import/worker.ts. */
export function threadedReader(entry: string, bounds: Partial<ReaderBounds> = {}): TextReader {
  return new ThreadedReader(entry, { ...BOUNDS, ...bounds })
}
