import type { BrowserWindow } from 'electron'

/** The longest that a new window stays hidden. */
export const SHOW_WITHIN_MS = 2000

/**
 * Shows a hidden window once: at its first frame, when its page has loaded, or after a timeout. On Wayland,
 * `ready-to-show` may never fire (electron/electron#48859).
 */
export function showWhenReady(window: BrowserWindow): void {
  let isShown = false
  const show = (): void => {
    clearTimeout(timer)
    if (isShown || window.isDestroyed()) return
    isShown = true
    window.show()
  }
  const timer = setTimeout(show, SHOW_WITHIN_MS)
  window.once('ready-to-show', show)
  window.webContents.once('did-finish-load', show)
}

/** Restores a minimized or hidden window, and focuses it. */
export function bringToFront(window: BrowserWindow): void {
  if (window.isMinimized()) window.restore()
  window.show()
  window.focus()
}
