import { BrowserWindow, Menu, type MenuItemConstructorOptions, shell } from 'electron'
import { FILE_MENU, MENU_EVENT } from '../../shared/api/menu'
import { showAbout } from './about'
import type { Logger } from './log'
import { quitByUser } from './quit'

/**
 * The native menu. It must not register the window's shortcuts (single letters, Ctrl+K, Ctrl+E, Ctrl+Enter) as accelerators,
 * or it would swallow them.
 */
export function installMenu(log: Logger): void {
  const isMac = process.platform === 'darwin'
  const template: MenuItemConstructorOptions[] = [
    ...(isMac ? [{ role: 'appMenu' } as const] : []),
    {
      label: '&File',
      submenu: [
        ...FILE_MENU.map((item) => ({ ...item, registerAccelerator: false, click: () => runInWindow(item.id, log) })),
        { type: 'separator' },
        isMac ? { role: 'close' } : { id: 'quit', label: '&Quit', accelerator: 'Ctrl+Q', click: quitByUser }
      ]
    },
    { role: 'editMenu' },
    {
      label: '&View',
      submenu: [
        { role: 'resetZoom' },
        { role: 'zoomIn' },
        { role: 'zoomOut' },
        { type: 'separator' },
        { role: 'togglefullscreen' },
        { type: 'separator' },
        { role: 'reload' },
        { role: 'toggleDevTools' }
      ]
    },
    { role: 'windowMenu' },
    {
      role: 'help',
      submenu: [
        { id: 'show-logs', label: 'Show &logs', click: () => shell.showItemInFolder(log.file) },
        { type: 'separator' },
        { id: 'about', label: '&About Torus Lab', click: openAbout }
      ]
    }
  ]
  Menu.setApplicationMenu(Menu.buildFromTemplate(template))
}

/** On macOS, the menu also works while no window has the focus. */
const currentWindow = (): BrowserWindow | undefined =>
  BrowserWindow.getFocusedWindow() ?? BrowserWindow.getAllWindows()[0]

function openAbout(): void {
  const window = currentWindow()
  if (window !== undefined) void showAbout(window)
}

/** Runs a command of the window. An IPC message would not count as a user gesture, which the file picker requires. */
function runInWindow(id: string, log: Logger): void {
  const script = `dispatchEvent(new CustomEvent(${JSON.stringify(MENU_EVENT)}, { detail: ${JSON.stringify(id)} }))`
  currentWindow()
    ?.webContents.executeJavaScript(script, true)
    .catch(() => log.error(`menu command did not run: ${id}`))
}
