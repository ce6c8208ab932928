/**
 * Simulated time: a queue of tasks, ordered by due time and then by insertion. Nothing happens until `run`. All promise
 * callbacks finish between two tasks, so a run depends only on what was scheduled.
 */
import type { Cancel, Clock } from '../chord/ports'
import { afterCallbacks, START_WALL_MS, TaskQueue, TASKS_PER_TURN } from './task-queue'

export class SimClock implements Clock {
  #nowMs = 0
  /** Tasks run so far. */
  ran = 0
  readonly #queue = new TaskQueue()

  now(): number {
    return this.#nowMs
  }

  wall(): number {
    return START_WALL_MS + this.#nowMs
  }

  schedule(delayMs: number, task: () => void): Cancel {
    return this.#queue.add(this.#nowMs + Math.max(0, delayMs), task)
  }

  deadline(delayMs: number, task: () => void): Cancel {
    return this.#queue.add(this.#nowMs + Math.max(0, delayMs), task)
  }

  /**
   * Runs tasks until `done` returns true or `limitMs` of simulated time has passed. `done` is checked at the start, and
   * after each task and its promise callbacks. Resolves to its last result; rejects if it or a task throws.
   */
  run(limitMs: number, done: () => boolean = () => false): Promise<boolean> {
    const endMs = this.#nowMs + limitMs
    return new Promise((resolve, reject) => {
      const turn = (): void => {
        try {
          if (done()) return resolve(true)
          const task = this.#queue.take(endMs)
          if (task === null) {
            this.#nowMs = endMs
            return resolve(done())
          }
          this.#nowMs = task.atMs
          this.ran++
          task.run()
          if (this.ran % TASKS_PER_TURN === 0) setImmediate(turn)
          else afterCallbacks(turn)
        } catch (cause) {
          reject(cause)
        }
      }
      afterCallbacks(turn)
    })
  }
}
