/** Applies node faults: a slow CPU, a skewed clock, a paused process. */
import type { Id } from '../../shared/ring/ids'
import type { Method } from '../chord/messages'
import type { Cancel, Clock, Handler, ScheduledTask } from '../chord/ports'
import type { FaultTable } from './table'

/** Wraps a node's clock: adds its skew, and defers its timers while it is paused. */
export class FaultyClock implements Clock {
  readonly #clock: Clock
  readonly #faults: FaultTable
  readonly #id: Id

  constructor(clock: Clock, faults: FaultTable, id: Id) {
    this.#clock = clock
    this.#faults = faults
    this.#id = id
  }

  now(): number {
    return this.#clock.now()
  }

  wall(): number {
    const wall = this.#clock.wall()
    if (this.#faults.quiet) return wall
    const error = this.#faults.clockOf(this.#id)
    return error === null ? wall : Math.floor(wall + error.offsetMs + error.gainedMs)
  }

  schedule(delayMs: number, task: () => void): ScheduledTask {
    return this.#gated(task, (run) => this.#clock.schedule(delayMs, run))
  }

  deadline(delayMs: number, task: () => void): Cancel {
    return this.#gated(task, (run) => this.#clock.deadline(delayMs, run))
  }

  #gated(task: () => void, arm: (run: () => void) => ScheduledTask): ScheduledTask {
    let isOver = false
    const run = (): void => {
      if (isOver) return
      if (this.#faults.quiet || !this.#faults.isPaused(this.#id)) return task()
      this.#faults.whenResumed(this.#id, run)
    }
    const armed = arm(run)
    const cancel = (): void => {
      isOver = true
      armed()
    }
    if (armed.dueMs !== undefined) cancel.dueMs = armed.dueMs
    return cancel
  }
}

/** Wraps a Handler so that incoming requests queue while the node is paused or slow. */
export function faultyHandler(inner: Handler, id: Id, faults: FaultTable, clock: Clock): Handler {
  let freeAtMs = 0
  const enqueue = async (): Promise<void> => {
    const workMs = faults.workMs(id)
    if (workMs > 0) {
      freeAtMs = Math.max(clock.now(), freeAtMs) + workMs
      await new Promise<void>((resolve) => clock.deadline(freeAtMs - clock.now(), resolve))
    }
    if (faults.isPaused(id)) await new Promise<void>((resolve) => faults.whenResumed(id, resolve))
  }
  return {
    handle: (method, received, timeoutMs, trace) => {
      const request = faults.flights.isOn && CLIENT_METHODS.has(method) ? fromClient(received, faults) : received
      return faults.quiet
        ? inner.handle(method, request, timeoutMs, trace)
        : enqueue().then(() => inner.handle(method, request, timeoutMs, trace))
    }
  }
}

const CLIENT_METHODS: ReadonlySet<Method> = new Set<Method>(['put', 'get', 'delete', 'lookup'])

/** Reports a client's request during slow motion, and returns the request to handle. */
function fromClient<R extends object>(request: R, { flights }: FaultTable): R {
  const ttlMs = flights.onClientCall('ttlMs' in request ? Number(request.ttlMs) : 0)
  return ttlMs === 0 ? request : { ...request, ttlMs }
}
