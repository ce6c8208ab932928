import { constants, closeSync, fstatSync, openSync } from 'node:fs'
import { performance } from 'node:perf_hooks'
import { onOutputLost } from '../startup/pipes'
import { EXIT } from '../startup/exit-codes'
import { remark } from './terminal'

/** One Ctrl+C can arrive twice, from the terminal and from a parent such as npm. Signals this close count as one. */
const ONE_PRESS_MS = 1000
/** How long a second Ctrl+C confirms the first. */
export const CONFIRM_MS = 10_000
/** How often to check whether the output still has a reader. */
const POLL_MS = 1000

/**
 * Resolves when this process is asked to stop: Ctrl+C, SIGTERM, a closed terminal, a failed output, or the parent's
 * exit. A further Ctrl+C exits immediately, and prints what `leaves` says was left unfinished. If `objection` has a text,
 * Ctrl+C only prints it, and must be repeated within `CONFIRM_MS`.
 */
export function untilStopRequested(
  leaves: () => string = () => 'shutdown was incomplete',
  objection?: () => Promise<string | null>
): Promise<void> {
  return new Promise((request) => {
    let pressedMs = -Infinity
    let objectedMs = -Infinity
    let isRequested = false
    const resolve = (): void => {
      isRequested = true
      request()
    }
    const press = async (): Promise<void> => {
      const nowMs = performance.now()
      if (nowMs - pressedMs <= ONE_PRESS_MS) return
      const isRepeated = pressedMs !== -Infinity
      pressedMs = nowMs
      if (isRequested && isRepeated) {
        remark(`Stopped immediately: ${leaves()}.`)
        process.exit(EXIT.interrupted)
      }
      if (objection === undefined || isRequested || nowMs - objectedMs <= CONFIRM_MS) return resolve()
      objectedMs = nowMs
      const text = await objection()
      if (text === null) resolve()
      else if (!isRequested) remark(text)
    }
    process.on('SIGINT', () => void press())
    for (const signal of ['SIGTERM', 'SIGHUP', 'disconnect']) process.on(signal, () => resolve())
    onOutputLost(resolve)
    const poll = setInterval(() => {
      if (!isUnread()) return
      clearInterval(poll)
      resolve()
    }, POLL_MS)
    poll.unref()
  })
}

/**
 * Whether the output is a pipe without a reader, which a silent process would not notice. Works on Linux only, where
 * opening such a pipe fails with ENXIO.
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
