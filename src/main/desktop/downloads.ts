/** Saves what the windows export, and tells them the result. */
import { mkdtempSync } from 'node:fs'
import { readFile, rm, rmdir } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { BrowserWindow, type DownloadItem, type Session, type WebContents, app } from 'electron'
import { DOWNLOAD_EVENT, type DownloadResult } from '../../shared/api/downloads'
import { writeNamed } from '../util/write-whole'
import { chooseSavePath } from './file-dialogs'

/** Handles a session's downloads. `onStart` may return a function to call if that download is written. */
export function handleDownloads(session: Session, onStart?: () => (() => void) | undefined): void {
  session.on('will-download', (_event, item, contents) => {
    const onSaved = onStart?.()
    void save(item, contents).then((detail) => {
      if (detail.state === 'saved') onSaved?.()
      if (contents.isDestroyed()) return
      const script = `dispatchEvent(new CustomEvent(${JSON.stringify(DOWNLOAD_EVENT)}, ${JSON.stringify({ detail })}))`
      // A page that is gone has nothing to announce.
      contents.executeJavaScript(script).catch(() => undefined)
    })
  })
}

async function save(item: DownloadItem, contents: WebContents): Promise<DownloadResult> {
  const url = item.getURL()
  const name = basename(item.getFilename()) || 'torus-lab-export'
  let path: string | null = null
  try {
    const bytes = await contentOf(item)
    const window = BrowserWindow.fromWebContents(contents)
    if (window !== null) path = await chooseSavePath(window, name)
    if (path === null) return { url, path: '', state: 'cancelled' }
    writeNamed(path, bytes, { makesFolder: true, isPrivate: true })
    return { url, path, state: 'saved' }
  } catch {
    return { url, path: path ?? '', state: 'failed' }
  }
}

/**
 * Receives a download through a temporary file. Electron's own dialog would write to the name as typed, with no chance
 * to add the extension. Must be called during `will-download`.
 */
async function contentOf(item: DownloadItem): Promise<Buffer> {
  let folder: string
  try {
    folder = mkdtempSync(join(app.getPath('temp'), 'torus-lab-'))
  } catch (cause) {
    item.cancel()
    throw cause
  }
  const file = join(folder, 'download')
  item.setSavePath(file)
  // Chromium keeps some failed downloads open, in case they can be resumed.
  item.on('updated', (_event, state) => {
    if (state === 'interrupted') setImmediate(() => item.cancel())
  })
  try {
    const state = await new Promise<string>((resolve) => item.once('done', (_event, ended) => resolve(ended)))
    if (state !== 'completed') throw new Error(`download did not complete: ${state}`)
    return await readFile(file)
  } finally {
    // A virus scanner may still hold the file.
    await rm(file, { force: true })
      .then(() => rmdir(folder))
      .catch(() => undefined)
  }
}
