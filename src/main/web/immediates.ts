/** `setImmediate` for a browser. `setTimeout` does not do, because browsers delay it by 4 ms when nested. */

interface Immediates {
  setImmediate(task: () => void): number
  clearImmediate(id: number): void
}

/** Requests one call of the given function, in a later tick. */
type TickSource = (tick: () => void) => () => void

const MAX_SPARE_TICKS = 64

/** A message channel is second best, because Firefox and WebKit route each message through another process. */
const browserTicks: TickSource = (tick) => {
  const { scheduler } = globalThis as { scheduler?: { postTask(task: () => void): Promise<void> } }
  if (scheduler !== undefined) return () => void scheduler.postTask(tick)
  const { port1, port2 } = new MessageChannel()
  Object.assign(port1, { onmessage: tick })
  return () => port2.postMessage(null)
}

/**
 * Runs each task in its own tick, in order. A message takes about 1 ms in WebKit, and one call between nodes is a chain
 * of several tasks. So during a chain, spare ticks are requested ahead, and the next tasks use them without waiting.
 */
export function immediates(source: TickSource = browserTicks): Immediates {
  const maxSpare = 'scheduler' in globalThis ? 0 : MAX_SPARE_TICKS
  const tasks = new Map<number, () => void>()
  let lastId = 0
  let requested = 0
  /** The tasks that have run since a tick last found none. */
  let streak = 0
  const request = source(() => {
    requested--
    const [next] = tasks
    if (next === undefined) return void (streak = 0)
    streak++
    tasks.delete(next[0])
    next[1]()
  })
  return {
    setImmediate(task) {
      tasks.set(++lastId, task)
      if (requested < tasks.size)
        for (const wanted = tasks.size + Math.min(streak, maxSpare); requested < wanted; requested++) request()
      return lastId
    },
    clearImmediate: (id) => void tasks.delete(id)
  }
}
