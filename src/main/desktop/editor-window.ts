/** The window of the Python editor. It runs students' code, so it has no preload script, and a session of its own. */
import { type BrowserWindow, dialog, type Session, session as sessions } from 'electron'
import { BUNDLE } from '../startup/paths'
import { handleDownloads } from './downloads'
import { lockDownSession } from './lockdown'
import type { Logger } from './log'
import { EDITOR_URL, serveEditorPage } from './protocol'
import { bringToFront } from './show-window'
import { createWindow, watchWindow } from './window'

let session: Session | undefined
let opened: BrowserWindow | undefined

function editorSession(): Session {
  const created = sessions.fromPartition('persist:editor')
  lockDownSession(created)
  handleDownloads(created)
  serveEditorPage(created, BUNDLE.rendererDir)
  return created
}

/** Opens the editor, or brings it to the front. */
export function openEditor(log: Logger): void {
  if (opened?.isDestroyed() === false) return bringToFront(opened)
  session ??= editorSession()
  const window = (opened = createWindow(BUNDLE.iconFile, { session }))
  watchWindow(window, log)
  // The page objects only if it could not store the code. Electron would keep it open without a word.
  window.webContents.on('will-prevent-unload', (event) => {
    const question = { message: 'Your code is not saved.', buttons: ['Go back', 'Discard it'], cancelId: 0 }
    bringToFront(window)
    if (dialog.showMessageBoxSync(window, question) === 1) event.preventDefault()
  })
  void window.loadURL(EDITOR_URL)
}
