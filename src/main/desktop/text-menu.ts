import { type BrowserWindow, Menu, type MenuItemConstructorOptions } from 'electron'

/**
 * Shows a menu on a right click in a text field or on selected text. Electron has none of its own. Where the page shows
 * its own menu, it cancels the click, and Electron emits no event.
 */
export function installTextMenu(window: BrowserWindow): void {
  window.webContents.on('context-menu', (_event, { isEditable, editFlags, selectionText }) => {
    const copy: MenuItemConstructorOptions = { role: 'copy', enabled: editFlags.canCopy }
    const items: MenuItemConstructorOptions[] = isEditable
      ? [{ role: 'cut', enabled: editFlags.canCut }, copy, { role: 'paste', enabled: editFlags.canPaste }]
      : [copy]
    if (isEditable || selectionText !== '') Menu.buildFromTemplate(items).popup({ window })
  })
}
