import { Menu, type MenuItemConstructorOptions, shell } from 'electron'
import { showAbout } from './about'
import type { Logger } from './log'

/**
 * The native menu. It must not use the window's shortcuts (single letters, Ctrl+K, Ctrl+E, Ctrl+Enter) as accelerators,
 * or it would swallow them.
 */
export function installMenu(log: Logger): void {
  const isMac = process.platform === 'darwin'
  const template: MenuItemConstructorOptions[] = [
    ...(isMac ? [{ role: 'appMenu' } as const] : [{ label: '&File', submenu: [{ role: 'quit' } as const] }]),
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
        { id: 'about', label: '&About Torus Lab', click: () => void showAbout() }
      ]
    }
  ]
  Menu.setApplicationMenu(Menu.buildFromTemplate(template))
}
