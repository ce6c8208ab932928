/** Runs a host in a worker thread, so that an RPC storm never blocks the main thread. */
import type { Worker } from 'node:worker_threads'
import { messageOf } from '../../../shared/util/errors'
import { LabFailure } from '../../host/protocol/failure'
import { ChunkedPort } from '../../util/chunked-port'
import type { HostOp, HostRequest, HostResponse } from '../../host/protocol/operations'
import type { HostConnection, HostOptions } from '../../host/protocol/connection'
import type { HostBatch } from '../../host/protocol/batch'
import { hostThread } from './host-thread'
import type { FromHost, ToHost } from './messages'

/**
 * The thread is terminated if it has not closed by then. This is a last resort: Node.js may crash if requests are still
 * arriving (nodejs/node#38418), and a large ring on a busy machine needs seconds to close its servers.
 */
const CLOSE_BOUND_MS = 10_000

interface Waiting {
  resolve: (value: never) => void
  reject: (error: LabFailure) => void
}

export class WorkerHost implements HostConnection {
  readonly #worker: Worker
  readonly #thread: ChunkedPort<ToHost, FromHost>
  readonly #waiting = new Map<number, Waiting>()
  readonly #batchListeners: ((batch: HostBatch) => void)[] = []
  readonly #exitListeners: ((reason: string) => void)[] = []
  #calls = 0
  #state: 'running' | 'closing' | 'ended' = 'running'
  #failure = ''
  readonly #closed = Promise.withResolvers<void>()

  /** Starts the thread from `entry`, the bundled worker. */
  constructor(entry: string, options: HostOptions) {
    this.#worker = hostThread(entry, options)
    // Keep messages in order: a reset must not overtake earlier puts.
    this.#thread = new ChunkedPort(this.#worker, (message) => this.#receive(message), true)
    this.#worker.on('error', (cause) => {
      this.#failure = messageOf(cause)
    })
    this.#worker.on('exit', (code) => this.#ended(this.#failure === '' ? `exit code ${code}` : this.#failure))
  }

  call<O extends HostOp>(op: O, request: HostRequest<O>): Promise<HostResponse<O>> {
    if (this.#state !== 'running') return Promise.reject(new LabFailure('unavailable', `host is ${this.#state}`))
    const id = ++this.#calls
    return new Promise((resolve, reject) => {
      this.#waiting.set(id, { resolve, reject })
      this.#thread.send({ t: 'call', id, op, request })
    })
  }

  onBatch(listener: (batch: HostBatch) => void): void {
    this.#batchListeners.push(listener)
  }

  onExit(listener: (reason: string) => void): void {
    this.#exitListeners.push(listener)
  }

  async close(): Promise<void> {
    if (this.#state !== 'running') return
    this.#state = 'closing'
    this.#thread.send({ t: 'close' })
    const timer = setTimeout(() => void this.#worker.terminate(), CLOSE_BOUND_MS)
    await this.#closed.promise
    clearTimeout(timer)
  }

  /** Terminates the thread at once, as a fatal error would. */
  async kill(): Promise<void> {
    await this.#worker.terminate()
  }

  #receive(message: FromHost): void {
    if (message.t === 'batch') {
      this.#thread.send({ t: 'taken' })
      for (const listener of this.#batchListeners) listener(message.batch)
      return
    }
    // The nodes have stopped, but closing sockets may keep the thread alive.
    if (message.t === 'closed') return void this.#worker.terminate()
    const waiting = this.#waiting.get(message.id)
    this.#waiting.delete(message.id)
    if (message.t === 'answer') waiting?.resolve(message.value as never)
    else waiting?.reject(LabFailure.of(message.error))
  }

  #ended(reason: string): void {
    const expected = this.#state === 'closing'
    this.#state = 'ended'
    const error = new LabFailure(
      expected ? 'cancelled' : 'unavailable',
      expected ? 'host is closed' : `host ended: ${reason}`
    )
    for (const { reject } of this.#waiting.values()) reject(error)
    this.#waiting.clear()
    if (!expected) for (const listener of this.#exitListeners) listener(reason)
    this.#closed.resolve()
  }
}

/** Returns a factory of worker hosts. `entry` is the bundled src/main/cluster/thread/worker.ts. */
export function threadedHost(entry: string): (options: HostOptions) => HostConnection {
  return (options) => new WorkerHost(entry, options)
}
