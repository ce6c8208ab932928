/** The timers of a simulation, ordered by due time and then by insertion. */
import type { Cancel } from '../chord/ports'

interface Task {
  atMs: number
  order: number
  run: () => void
  cancelled: boolean
}

/** Yield to the event loop after this many tasks, so that signals and a test's real timers are handled. */
export const TASKS_PER_TURN = 2000

/** Runs start at a fixed date, so that versions and expiry times are reproducible. */
export const START_WALL_MS = 1_700_000_000_000

export class TaskQueue {
  #order = 0
  /** Binary heap by (atMs, order). */
  readonly #heap: Task[] = []

  add(atMs: number, run: () => void): Cancel {
    const task: Task = { atMs, order: this.#order++, run, cancelled: false }
    this.#push(task)
    return () => {
      task.cancelled = true
    }
  }

  #push(task: Task): void {
    const heap = this.#heap
    let i = heap.push(task) - 1
    while (i > 0) {
      const parent = (i - 1) >> 1
      if (!before(task, heap[parent] as Task)) break
      heap[i] = heap[parent] as Task
      i = parent
    }
    heap[i] = task
  }

  /** Removes the next task, unless it is due after `endMs`. */
  take(endMs: number): Task | null {
    for (;;) {
      const top = this.#heap[0]
      if (top === undefined || (top.atMs > endMs && !top.cancelled)) return null
      this.#removeTop()
      if (!top.cancelled) return top
    }
  }

  #removeTop(): void {
    const heap = this.#heap
    const last = heap.pop() as Task
    if (heap.length === 0) return
    let i = 0
    for (;;) {
      let child = 2 * i + 1
      if (child >= heap.length) break
      if (child + 1 < heap.length && before(heap[child + 1] as Task, heap[child] as Task)) child++
      if (!before(heap[child] as Task, last)) break
      heap[i] = heap[child] as Task
      i = child
    }
    heap[i] = last
  }
}

function before(a: Task, b: Task): boolean {
  return a.atMs < b.atMs || (a.atMs === b.atMs && a.order < b.order)
}

/**
 * Runs `next` after the microtask queue has drained. Node runs a nextTick callback only then, provided that it was
 * queued from a microtask; queued from another tick, it would overtake the microtasks.
 */
export function afterCallbacks(next: () => void): void {
  // A browser has no such queue, and needs a whole tick of the event loop.
  if (typeof process === 'undefined') setImmediate(next)
  else void Promise.resolve().then(() => process.nextTick(next))
}
