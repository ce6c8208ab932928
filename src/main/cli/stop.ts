import { constants, closeSync, fstatSync, openSync } from 'node:fs'
import { performance } from 'node:perf_hooks'
import { onClosedPipe } from '../startup/pipes'
import { EXIT } from '../startup/exit-codes'
import { remark } from './terminal'

/** Ctrl+C reaches us from the terminal, and once more from npm or whoever else started us: so close together it is one press. */
const ONE_PRESS_MS = 1000
/** How often it is looked whether somebody still reads the output. */
const LOOK_MS = 1000

/**
 * Resolves when somebody asks this process to stop: Ctrl+C, SIGTERM, a closed terminal or pipe, or the end of the process that
 * started it. A second press of Ctrl+C ends the process at once; `leaves` says what becomes then of what it did not put away.
 */
export function untilStopRequested(leaves: () => string = () => 'not all was put away'): Promise<void> {
  return new Promise((resolve) => {
    let pressedMs: number | null = null
    const press = () => {
      const nowMs = performance.now()
      if (pressedMs !== null && nowMs - pressedMs > ONE_PRESS_MS) {
        remark(`Ended at once: ${leaves()}.`)
        process.exit(EXIT.interrupted)
      }
      pressedMs ??= nowMs
      resolve()
    }
    process.on('SIGINT', press)
    for (const wish of ['SIGTERM', 'SIGHUP', 'disconnect']) process.on(wish, () => resolve())
    // Nobody reads the link any more.
    onClosedPipe(resolve)
    const look = setInterval(() => {
      if (!isUnread()) return
      clearInterval(look)
      resolve()
    }, LOOK_MS)
    look.unref()
  })
}

/**
 * Whether the output is a pipe without a reader. Whoever has nothing to say would not learn of it by writing. Linux alone tells:
 * it opens such a pipe for nobody.
 */
function isUnread(): boolean {
  try {
    if (process.platform !== 'linux' || !fstatSync(1).isFIFO()) return false
    closeSync(openSync('/proc/self/fd/1', constants.O_WRONLY | constants.O_NONBLOCK))
    return false
  } catch (cause) {
    return (cause as NodeJS.ErrnoException).code === 'ENXIO'
  }
}
