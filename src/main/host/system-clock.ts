/** The clock of a host's nodes: the platform's timers, with protocol time that the lab can slow down or pause. */
import type { Cancel, Clock } from '../chord/ports'
import { REAL_TIME, type Timers } from '../util/timers'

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

/** In slow motion, a task with no delay takes this much protocol time, so that the user can watch each step. */
const TICK_MS = 1

/**
 * The clock that all nodes of a host share. Protocol time runs at `rate` times real time and stops while paused;
 * deadlines use real time, except while the clock is stopped. At rate 1, a task with no delay runs in the next tick of the event loop.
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
  /** The reading at which the clock stands, or null while it runs. */
  #stoppedAtMs: number | null = null
  /** The time that it has stood still, and a count of its stops and starts. */
  #lagMs = 0
  #switches = 0
  /** Re-arms the deadlines whose timers fired while the clock stood still. */
  readonly #overdue = new Set<() => void>()
  readonly #timers: Timers

  constructor(timers = REAL_TIME) {
    this.#timers = timers
  }

  get rate(): number {
    return this.#currentRate
  }

  get paused(): boolean {
    return this.#isPaused
  }

  now(): number {
    return this.#stoppedAtMs ?? this.#timers.now() - this.#lagMs
  }

  /** How far `now` is behind the platform's time. */
  get lagMs(): number {
    return this.#stoppedAtMs === null ? this.#lagMs : this.#timers.now() - this.#stoppedAtMs
  }

  wall(): number {
    return this.#timers.wall()
  }

  schedule(delayMs: number, run: () => void): Cancel {
    const task: Task = { run, leftMs: Math.max(0, delayMs), armedAtMs: 0, disarm: null }
    this.#tasks.add(task)
    this.#arm(task)
    return () => {
      if (this.#tasks.delete(task)) task.disarm?.()
    }
  }

  deadline(delayMs: number, task: () => void): Cancel {
    if (delayMs === Infinity) return () => undefined
    const dueMs = this.now() + delayMs
    let switches = this.#switches
    const arm = (): void => {
      switches = this.#switches
      cancel = this.#after(Math.max(0, dueMs - this.now()), fire)
    }
    const fire = (): void => {
      if (this.#stoppedAtMs === null) return switches === this.#switches ? task() : arm()
      this.#overdue.add(arm)
      cancel = () => void this.#overdue.delete(arm)
    }
    let cancel = this.#after(delayMs, fire)
    return () => cancel()
  }

  /** Stops or starts `now` and all deadlines, so that no node notices the time in between. Pause the clock too. */
  setStopped(isStopped: boolean): void {
    if (isStopped === (this.#stoppedAtMs !== null)) return
    this.#lagMs = this.lagMs
    this.#stoppedAtMs = isStopped ? this.now() : null
    this.#switches++
    if (isStopped) return
    for (const arm of this.#overdue) arm()
    this.#overdue.clear()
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
    const rest = this.#currentRate === 1 ? this.rest() : null
    if (rest !== null && task.leftMs >= SLOW_SHARE * rest.periodMs) {
      const gridMs = rest.periodMs / Math.max(1, Math.ceil(rest.nodes / NODES_PER_PHASE))
      const atMs = Math.round((this.#timers.now() + task.leftMs) / gridMs) * gridMs
      task.disarm = this.#onGrid(atMs, () => (task.disarm = this.#inTurn(run)))
      return
    }
    task.disarm = this.#after(Math.max(TICK_MS, task.leftMs) / this.#currentRate, run)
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

  #after(delayMs: number, task: () => void): Cancel {
    const gridMs = GRIDS_MS.find((step) => delayMs >= MIN_STEPS * step)
    if (gridMs !== undefined) return this.#onGrid(Math.ceil((this.#timers.now() + delayMs) / gridMs) * gridMs, task)
    return this.#timers.deadline(delayMs, task)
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
    const slot = { tasks, left: 0, cancel: this.#timers.deadline(Math.ceil(atMs - this.#timers.now()), end) }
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
