/** run-folder.ts for a browser, where the lab is given no folder. */
import type * as OnDisk from './run-folder'

function noDisk(path: string): never {
  throw new Error(`a browser tab has no disk: ${path}`)
}

export const runFolder: typeof OnDisk.runFolder = noDisk
export const readSavedRun: typeof OnDisk.readSavedRun = noDisk
