import { existsSync, mkdirSync, statSync } from 'node:fs'
import { dirname } from 'node:path'

/**
 * Creates a folder and its missing parents, or throws the system error. Node's `recursive` option loops forever if the
 * system answers "not found" for a folder that cannot exist, as under /proc.
 */
export function makeFolders(folder: string, mode?: number): void {
  if (statSync(folder, { throwIfNoEntry: false })?.isDirectory() === true) return
  const above = dirname(folder)
  // If the parent is a file, `mkdirSync` reports that. Newer versions of `statSync` treat it as a missing entry.
  if (above !== folder && !existsSync(above)) makeFolders(above, mode)
  try {
    mkdirSync(folder, { mode })
  } catch (cause) {
    // Another process may have created it in the meantime.
    if (statSync(folder, { throwIfNoEntry: false })?.isDirectory() !== true) throw cause
  }
}

/** Like `makeFolders`, but outside Windows only the user can enter a new folder. One that exists keeps its mode. */
export function makePrivateFolders(folder: string): void {
  makeFolders(folder, 0o700)
}
