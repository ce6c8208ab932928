/** Batches frames: all links of the process are flushed together at the end of the event-loop tick. */

export interface Flushable {
  /** Whether a flush is already scheduled. */
  isWaiting: boolean
  flush(): void
}

let waiting: Flushable[] = []

/** Schedules a flush of `link` for the end of this tick. */
export function flushSoon(link: Flushable): void {
  if (link.isWaiting) return
  link.isWaiting = true
  if (waiting.push(link) === 1) setImmediate(flushAll)
}

function flushAll(): void {
  const links = waiting
  waiting = []
  for (const link of links) {
    link.isWaiting = false
    link.flush()
  }
}
