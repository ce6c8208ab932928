/** Asks where to save a file, or which to open. A saved file keeps its extension, and the next dialog opens in its folder. */
import { existsSync, statSync } from 'node:fs'
import { basename, dirname, extname, join, resolve } from 'node:path'
import { BrowserWindow, type WebContents, app, dialog } from 'electron'
import { z } from 'zod'
import type { OpenedFile } from '../../shared/api/contract'
import { MAX_SETTINGS_BYTES } from '../../shared/ring/limits'
import { readJson } from '../util/json'
import { readTextFileSync } from '../util/regular-file'
import { writeWhole } from '../util/write-whole'
import { readOpened } from './opened-files'

const stateSchema = z.object({ folder: z.string() })
const stateFile = (): string => join(app.getPath('userData'), 'save-dialog.json')

/** The folder of the last opened file, until the next save. */
let openedFolder: string | null = null
let isChoosing = false

/** Asks for a JSON file and reads it; null if the user cancels or is being asked already. A page's own picker takes no folder. */
export async function chooseFile(page: WebContents): Promise<OpenedFile | null> {
  const window = BrowserWindow.fromWebContents(page)
  if (window === null || isChoosing) return null
  isChoosing = true
  const filters = [
    { name: 'JSON files', extensions: ['json', 'jsonc'] },
    { name: 'All files', extensions: ['*'] }
  ]
  const {
    filePaths: [path]
  } = await dialog
    .showOpenDialog(window, {
      title: 'Open',
      defaultPath: openedFolder ?? lastFolder(),
      filters,
      properties: ['openFile']
    })
    .finally(() => (isChoosing = false))
  if (path === undefined) return null
  openedFolder = dirname(path)
  return readOpened(path)
}

/**
 * The path for a file whose suggested name is `name`; null if the user cancels. If `TORUS_LAB_DOWNLOADS` names a folder,
 * the file goes there without a dialog.
 */
export async function chooseSavePath(window: BrowserWindow, name: string): Promise<string | null> {
  const preset = process.env['TORUS_LAB_DOWNLOADS']
  if (preset) return resolve(preset, name)
  // macOS does not match a filter with two parts, such as `torus.json`.
  const extension = extname(name).slice(1)
  const filters = extension === '' ? [] : [{ name: `${extension.toUpperCase()} files`, extensions: [extension] }]
  let defaultPath = join(lastFolder(), name)
  for (;;) {
    const { canceled, filePath } = await dialog.showSaveDialog(window, {
      title: 'Save',
      defaultPath,
      filters,
      properties: ['createDirectory', 'showOverwriteConfirmation']
    })
    if (canceled || !filePath) return null
    rememberFolder(dirname(filePath))
    openedFolder = null
    const path = withExtensionOf(name, filePath)
    // The dialog has confirmed only the name that the user typed.
    if (path === filePath || !existsSync(path) || (await mayReplace(window, path))) return path
    defaultPath = path
  }
}

/** Completes `path` with the extension of `name`, which may have two parts. Linux's dialogs never add one. */
function withExtensionOf(name: string, path: string): string {
  const last = extname(name)
  if (path.toLowerCase().endsWith(last.toLowerCase())) return path
  const first = /\.[a-z]+$/.exec(basename(name, last))?.[0] ?? ''
  const stem = path.replace(/\.$/, '')
  return `${stem}${stem.endsWith(first) ? '' : first}${last}`
}

async function mayReplace(window: BrowserWindow, path: string): Promise<boolean> {
  const { response } = await dialog.showMessageBox(window, {
    type: 'warning',
    title: 'Torus Lab',
    message: `${basename(path)} already exists. Replace it?`,
    buttons: ['Cancel', 'Replace'],
    defaultId: 0,
    cancelId: 0,
    noLink: true
  })
  return response === 1
}

/** The folder of the last save if it still exists, or else Downloads. */
function lastFolder(): string {
  try {
    const { folder } = stateSchema.parse(readJson(readTextFileSync(stateFile(), MAX_SETTINGS_BYTES)).value)
    if (statSync(folder).isDirectory()) return folder
  } catch {
    // Nothing has been saved yet, or the folder is gone.
  }
  return app.getPath('downloads')
}

function rememberFolder(folder: string): void {
  try {
    writeWhole(stateFile(), `${JSON.stringify({ folder })}\n`)
  } catch {
    // A read-only profile must not prevent the save.
  }
}
