/** Frames of one turn of the event loop travel together: the links of all nodes of a process are flushed at its end. */

export interface Flushable {
  /** Whether it waits for the flush already. */
  isWaiting: boolean
  flush(): void
}

let waiting: Flushable[] = []

/** Has the link flushed at the end of this turn. */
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
