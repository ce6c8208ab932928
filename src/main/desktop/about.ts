import { type BrowserWindow, app, clipboard, dialog } from 'electron'
import { bringToFront } from './show-window'

/** The versions that a bug report needs, one per line. */
export function versions(): string {
  const { electron, chrome, node, v8 } = process.versions
  const parts = {
    Electron: electron,
    Chromium: chrome,
    Node: node,
    V8: v8,
    System: `${process.platform} ${process.arch}`
  }
  return Object.entries(parts)
    .map(([name, version]) => `${name} ${version ?? 'unknown'}`)
    .join('\n')
}

/** Shows the About dialog. On macOS, a message box without a parent window would block the main process. */
export async function showAbout(window: BrowserWindow): Promise<void> {
  const title = `Torus Lab ${app.getVersion()}`
  bringToFront(window)
  const { response } = await dialog.showMessageBox(window, {
    type: 'info',
    title: 'About Torus Lab',
    message: title,
    detail: `${versions()}\n\nMIT licensed. It sends no data and does not check for updates.`,
    buttons: ['Close', 'Copy'],
    defaultId: 0,
    cancelId: 0
  })
  if (response === 1) await clipboard.writeText(`${title}\n${versions()}\n`)
}
