import { type BrowserWindow, app } from 'electron'
import { messageOf } from '../../shared/util/errors'
import type { CloseGuard } from './close-guard'
import type { Logger } from './log'

/**
 * How long to wait for the lab to close before quitting anyway. Closing takes under 2 s except for large rings on a
 * busy computer, and quitting while their servers are open can crash the program.
 */
const CLOSE_BOUND_MS = 10_000
const PARENT_POLL_MS = 1000

/** Whether the app will quit, so that closing its window asks nothing. */
let isDecided = false
/** Set once there is a window to ask in. */
let confirmAndQuit: (() => void) | null = null

/** Quits without asking. */
function quitNow(): void {
  isDecided = true
  app.quit()
}

/** Quits on behalf of the user, who is asked first if work would be lost. */
export const quitByUser = (): void => (confirmAndQuit ?? quitNow)()

/** Makes the app end with its main window, which closes only if the guard agrees. */
export function quitWithWindow(window: BrowserWindow, guard: Pick<CloseGuard, 'hasUnsavedWork' | 'mayQuit'>): void {
  let isConfirming = false
  const confirm = async (): Promise<void> => {
    if (isConfirming || isDecided) return
    isConfirming = true
    const isAgreed = await guard.mayQuit(window).finally(() => (isConfirming = false))
    if (!isAgreed || window.isDestroyed()) return
    isDecided = true
    window.close()
  }
  confirmAndQuit = () => void confirm()
  window.on('close', (event) => {
    if (isDecided) return
    event.preventDefault()
    quitByUser()
  })
  // Windows emits neither `close` nor `before-quit` on shutdown or logoff, and needs its answer at once.
  window.on('query-session-end', (event) => {
    if (isDecided || !guard.hasUnsavedWork()) return
    event.preventDefault()
    quitByUser()
  })
  window.on('session-end', quitNow)
  // The lab has no window to return to. The editor saves every change.
  window.on('closed', quitNow)
}

/**
 * Quits gracefully: delays the first quit request until the lab has closed (its nodes have left and its thread has
 * ended). Calls `close` once.
 */
export function quitInOrder(close: () => Promise<void>, log: Logger): void {
  let stage: 'running' | 'closing' | 'closed' = 'running'
  app.on('before-quit', (event) => {
    if (stage === 'closed') return
    event.preventDefault()
    if (stage === 'closing') return
    // On macOS, Quit in the Dock or the app's menu arrives only as this event. Elsewhere it means that a program asks.
    if (process.platform === 'darwin' && !isDecided) return void setImmediate(quitByUser)
    isDecided = true
    stage = 'closing'
    void bounded(close()).then((message) => {
      if (message === null) log.info('lab is closed')
      else {
        process.stderr.write(`torus-lab: ${message}\n`)
        log.error(message)
      }
      stage = 'closed'
      app.quit()
    })
  })
  app.on('window-all-closed', quitNow)
  // While it starts, Electron replaces any earlier handlers with its own, whose request looks like the user's.
  void app.whenReady().then(() => {
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, quitNow)
  })
  // The parent process has gone, so nothing else would stop us.
  process.on('disconnect', quitNow)
  if (process.env['TORUS_LAB_FOLLOW_PARENT'] === undefined) return
  const parent = process.ppid
  setInterval(() => {
    if (process.ppid !== parent) quitNow()
  }, PARENT_POLL_MS).unref()
}

async function bounded(closing: Promise<void>): Promise<string | null> {
  let timer: NodeJS.Timeout | undefined
  const late = new Promise<string>((resolve) => {
    timer = setTimeout(() => resolve(`lab not closed within ${CLOSE_BOUND_MS} ms`), CLOSE_BOUND_MS)
  })
  const closed = closing.then(
    () => null,
    (cause: unknown) => `lab did not close: ${messageOf(cause)}`
  )
  const message = await Promise.race([closed, late])
  clearTimeout(timer)
  return message
}
