import type { LabConnection } from '../../../shared/api/contract'
import type { Update } from '../../../shared/model/schemas/stream'

/** The user cannot distinguish updates that come faster than this, ms. */
export const PACE_MS = 50
/** The window seems stuck if updates come slower than this, ms. */
const SLOWEST_MS = 250
/** Applying and drawing updates may take at most 1/SHARE of the window's time. */
const SHARE = 6

/**
 * Wraps a connection to deliver updates in groups: at most 20 times a second, and less often when delivery is slow. In
 * a slow window, updates pile up in the browser's queue and arrive back to back. Drawing after each would starve other
 * work, and React gives up on such a page. Earlier updates are still delivered before any reply.
 */
export function throttledConnection(connection: LabConnection): LabConnection {
  const flushes = new Set<() => void>()
  return {
    kind: connection.kind,
    resync: () => connection.resync(),
    async call(command, request) {
      const reply = await connection.call(command, request)
      for (const flush of flushes) flush()
      return reply
    },
    subscribe(onUpdate, onStatus) {
      const waiting: Update[] = []
      let timer: ReturnType<typeof setTimeout> | undefined
      let notBeforeMs = -Infinity
      const flush = () => {
        clearTimeout(timer)
        timer = undefined
        if (waiting.length === 0) return
        const startMs = performance.now()
        for (const update of waiting.splice(0)) onUpdate(update)
        const taken = () => {
          const endMs = performance.now()
          notBeforeMs = startMs + Math.min(SLOWEST_MS, Math.max(PACE_MS, SHARE * (endMs - startMs)))
        }
        taken()
        // Rendering happens at the end of this task, so measure again after it.
        queueMicrotask(() => queueMicrotask(taken))
      }
      flushes.add(flush)
      const stop = connection.subscribe(
        (update) => {
          waiting.push(update)
          timer ??= setTimeout(flush, Math.max(0, notBeforeMs - performance.now()))
        },
        (status) => {
          flush()
          onStatus(status)
        }
      )
      return () => {
        stop()
        clearTimeout(timer)
        flushes.delete(flush)
      }
    }
  }
}
