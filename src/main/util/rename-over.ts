import { renameSync } from 'node:fs'

/** The number of attempts on Windows, and the pause between them. */
const TRIES = 20
const PAUSE_MS = 50

/**
 * Renames `fresh` over `file`. Windows cannot replace a file that is being read, and scanners read newly written files,
 * so there it retries for up to a second.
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
