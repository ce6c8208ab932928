/** Keeps other accounts out of a data folder that the user has made. */
import { chmodSync, readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { SYSTEM_FILE } from './leveldb-repair'

/** The setgid and sticky bits mark a folder that is shared on purpose. */
const SHARED = 0o3000
const OTHERS_MAY_ENTER = 0o001

/**
 * Makes a data folder private if it is empty and the user's own, as `initdb` does. Returns a warning if other accounts can
 * still enter it, and the subfolder `records` that holds its records. Windows has no such modes.
 */
export function protectDataFolder(folder: string, records = '.'): string | undefined {
  if (process.platform === 'win32') return undefined
  try {
    const { uid, mode } = statSync(folder)
    const isEmpty = readdirSync(folder).every((name) => SYSTEM_FILE.test(name))
    if (isEmpty && uid === process.getuid?.() && (mode & SHARED) === 0) chmodSync(folder, mode & 0o700)
  } catch {
    // A volume may refuse the change and still be usable. Opening the folder reports any other problem.
  }
  if (![folder, join(folder, records)].every(isOpenToOthers)) return undefined
  return `mode of the data folder lets other accounts read it: ${folder} (to prevent that, run chmod o-rwx on it)`
}

function isOpenToOthers(folder: string): boolean {
  try {
    const stats = statSync(folder)
    return stats.isDirectory() && (stats.mode & OTHERS_MAY_ENTER) !== 0
  } catch {
    // A folder that is missing will be created private.
    return false
  }
}
