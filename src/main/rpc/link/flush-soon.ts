/** Batches frames: all links of a network are flushed together at the end of the event-loop tick. */
import type { Timers } from '../../util/timers'

export interface Flushable {
  /** Whether a flush is already scheduled. */
  isWaiting: boolean
  flush(): void
}

/** Returns a function that schedules a flush of a link for the end of this tick. */
export function flusher(timers: Timers): (link: Flushable) => void {
  let waiting: Flushable[] = []
  const flushAll = (): void => {
    const links = waiting
    waiting = []
    for (const link of links) {
      link.isWaiting = false
      link.flush()
    }
  }
  return (link) => {
    if (link.isWaiting) return
    link.isWaiting = true
    if (waiting.push(link) === 1) timers.soon(flushAll)
  }
}
