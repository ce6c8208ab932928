import { renameSync } from 'node:fs'

/** How often it is tried on Windows, and how long is waited in between, ms. */
const TRIES = 20
const PAUSE_MS = 50

/**
 * Puts a file in the place of another. On Windows a file that somebody reads just now cannot be replaced, and scanners read
 * what was written a moment ago: there it may take a second.
 */
export function renameOver(fresh: string, file: string, tries = TRIES): void {
  try {
    renameSync(fresh, file)
  } catch (cause) {
    const { code = '' } = cause as NodeJS.ErrnoException
    if (process.platform !== 'win32' || tries === 1 || !['EPERM', 'EACCES', 'EBUSY'].includes(code)) throw cause
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, PAUSE_MS)
    renameOver(fresh, file, tries - 1)
  }
}
