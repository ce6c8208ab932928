/** The clock of a host's nodes: the platform's timers, with protocol time that the lab can slow down or pause. */
import type { Cancel, Clock, ScheduledTask } from '../../chord/ports'
import { ScaledTime } from '../../util/scaled-time'
import { REAL_TIME, type Timers } from '../../util/timers'

interface Task {
  readonly run: () => void
  /** The protocol time that remained when it was last armed. */
  leftMs: number
  armedAtMs: number
  /** Cancels the timer; null while paused. */
  disarm: Cancel | null
}

/** The tasks that are due at one grid point, and their shared timer. */
interface Slot {
  /** Null for a task that has run or was cancelled. */
  readonly tasks: ((() => void) | null)[]
  left: number
  readonly cancel: Cancel
}

/**
 * A delay of at least MIN_STEPS grid steps is rounded up to the next grid point, so that the timers of all nodes share
 * one wake-up. Otherwise a quiet ring of 256 nodes would wake the machine a few hundred times per second.
 */
const GRIDS_MS = [100, 20] as const
const MIN_STEPS = 8

/** At rest, the period is divided into as many phases as it takes to run about this many nodes' rounds at once. */
const NODES_PER_PHASE = 64
/** How many of a phase's tasks run in one turn of the event loop. Once a request has ended the rest, only one does. */
const TASKS_PER_TURN = 8
/** A delay of at least this share of the period is a pause at the slow period, with its jitter. */
const SLOW_SHARE = 0.75

/** A ring that does nothing but maintenance. */
export interface Rest {
  periodMs: number
  nodes: number
}

/** Below rate 1, a task with no delay takes this much protocol time, so that the user can watch each step. */
const TICK_MS = 1

/**
 * The clock that all nodes of a host share. Deadlines run on `time`, which is real time except in slow motion.
 * Protocol time runs at `rate` times that, and stops while paused. At rate 1, a task with no delay runs in the next
 * tick of the event loop.
 */
export class SystemClock implements Clock {
  /**
   * Whether the ring is at rest. A wake-up then costs more than the round that it runs, so slow pauses end at the
   * nearest point of a coarse grid, which keeps their mean.
   */
  rest: () => Rest | null = () => null
  readonly #tasks = new Set<Task>()
  /** The slots by their due time, in ms. */
  readonly #slots = new Map<number, Slot>()
  /** The tasks of a phase that wait for their turn. */
  readonly #queued = new Set<() => void>()
  #currentRate = 1
  #isPaused = false
  /** The time of `now` and of deadlines. */
  readonly time: ScaledTime
  /** In slow motion, the wall time at zero on `time`; otherwise null. */
  #slowWallZeroMs: number | null = null
  readonly #timers: Timers

  constructor(timers = REAL_TIME) {
    this.#timers = timers
    this.time = new ScaledTime(timers)
  }

  get rate(): number {
    return this.#currentRate
  }

  get paused(): boolean {
    return this.#isPaused
  }

  now(): number {
    return this.time.now()
  }

  /** How far `now` is behind the platform's time. */
  get lagMs(): number {
    return this.time.lagMs
  }

  wall(): number {
    return this.#slowWallZeroMs === null ? this.#timers.wall() : Math.floor(this.#slowWallZeroMs + this.now())
  }

  /** How far `wall` is behind the true time. */
  get wallLagMs(): number {
    return this.#slowWallZeroMs === null ? 0 : Math.max(0, this.#timers.wall() - this.wall())
  }

  schedule(delayMs: number, run: () => void): ScheduledTask {
    const task: Task = { run, leftMs: Math.max(0, delayMs), armedAtMs: 0, disarm: null }
    this.#tasks.add(task)
    this.#arm(task)
    const cancel = (): void => {
      if (this.#tasks.delete(task)) task.disarm?.()
    }
    cancel.dueMs = (): number => task.armedAtMs + task.leftMs
    return cancel
  }

  deadline(delayMs: number, task: () => void): Cancel {
    // The next turn of the event loop, even while the clock is stopped. A timer would take a whole millisecond.
    if (delayMs === 0) return this.#timers.soon(task)
    return delayMs === Infinity ? () => undefined : this.#after(delayMs, task, this.now())
  }

  /**
   * Begins or changes slow motion. `wall` slows down too, or a version ceiling would expire before it is confirmed.
   * Within slow motion it never goes back, and so may lag by less than `wallLagMs`.
   */
  setSlow(speed: number, wallLagMs: number): void {
    const before = this.#slowWallZeroMs
    this.time.setSpeed(speed)
    this.#slowWallZeroMs = Math.max(before ?? -Infinity, this.#timers.wall() - wallLagMs - this.now())
    // Take the tasks off their grids.
    if (before === null) this.setRate(1, false)
  }

  /** Ends slow motion. `wall` jumps forward to the true time, which disks, clients and other processes go by. */
  endSlow(): void {
    this.#slowWallZeroMs = null
    this.time.setSpeed(1)
  }

  /** Sets the rate of protocol time, 0 < rate ≤ 1, and re-arms the scheduled tasks. Throws RangeError. */
  setRate(rate: number, paused: boolean): void {
    if (!(rate > 0 && rate <= 1)) throw new RangeError(`clock rate not in 0..1: ${rate}`)
    for (const task of this.#tasks) this.#hold(task)
    this.#currentRate = rate
    this.#isPaused = paused
    for (const task of this.#tasks) this.#arm(task)
  }

  #arm(task: Task): void {
    if (this.#isPaused) return
    task.armedAtMs = this.now()
    const run = (): void => {
      this.#tasks.delete(task)
      task.run()
    }
    if (this.#currentRate === 1 && task.leftMs === 0) {
      task.disarm = this.#timers.soon(run)
      return
    }
    const rest = this.#currentRate === 1 && this.#slowWallZeroMs === null ? this.rest() : null
    if (rest !== null && task.leftMs >= SLOW_SHARE * rest.periodMs) {
      const gridMs = rest.periodMs / Math.max(1, Math.ceil(rest.nodes / NODES_PER_PHASE))
      const atMs = Math.round((this.now() + task.leftMs) / gridMs) * gridMs
      task.disarm = this.#onGrid(atMs, () => (task.disarm = this.#inTurn(run)))
      return
    }
    task.disarm = this.#after(Math.max(TICK_MS, task.leftMs) / this.#currentRate, run, task.armedAtMs)
  }

  /** Spreads a phase over turns of the event loop. A request would otherwise wait for all of its rounds. */
  #inTurn(task: () => void): Cancel {
    if (this.#queued.size === 0) this.#timers.soon(() => this.#takeTurn())
    this.#queued.add(task)
    return () => void this.#queued.delete(task)
  }

  #takeTurn(): void {
    let left = this.rest() === null ? 1 : TASKS_PER_TURN
    if (this.#queued.size > left) this.#timers.soon(() => this.#takeTurn())
    for (const task of this.#queued) {
      if (left-- === 0) return
      this.#queued.delete(task)
      task()
    }
  }

  #after(delayMs: number, task: () => void, nowMs: number): Cancel {
    const gridMs = GRIDS_MS.find((step) => delayMs >= MIN_STEPS * step)
    // Slow motion would magnify the rounding.
    if (gridMs === undefined || this.#slowWallZeroMs !== null) return this.time.deadline(delayMs, task, nowMs)
    return this.#onGrid(Math.ceil((this.now() + delayMs) / gridMs) * gridMs, task)
  }

  #onGrid(atMs: number, task: () => void): Cancel {
    const slot = this.#slots.get(atMs) ?? this.#slotAt(atMs)
    const index = slot.tasks.push(task) - 1
    slot.left++
    return () => {
      if (slot.tasks[index] === null) return
      slot.tasks[index] = null
      if (--slot.left > 0) return
      // An empty slot would keep an idle process alive.
      slot.cancel()
      this.#slots.delete(atMs)
    }
  }

  #slotAt(atMs: number): Slot {
    const tasks: Slot['tasks'] = []
    const end = (): void => {
      this.#slots.delete(atMs)
      tasks.forEach((task, index) => {
        tasks[index] = null
        task?.()
      })
    }
    const nowMs = this.now()
    const slot = { tasks, left: 0, cancel: this.time.deadline(Math.ceil(atMs - nowMs), end, nowMs) }
    this.#slots.set(atMs, slot)
    return slot
  }

  /** Stops a task's timer and saves its remaining delay. */
  #hold(task: Task): void {
    if (task.disarm === null) return
    task.disarm()
    task.disarm = null
    task.leftMs = Math.max(0, task.leftMs - (this.now() - task.armedAtMs) * this.#currentRate)
  }
}
