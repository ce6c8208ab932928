/** Plain JavaScript, because the build scripts import it unbuilt. */
import { renameSync } from 'node:fs'

/** The number of attempts on Windows, and the pause between them. */
const TRIES = 20
const PAUSE_MS = 50

/**
 * Renames a file or folder, replacing a file at `to`. Windows refuses that while a file is being read, and scanners read
 * newly written files, so there it retries, by default for up to a second.
 *
 * @param {string} from
 * @param {string} to
 * @param {number} [tries]
 * @returns {void}
 */
export function renameOver(from, to, tries = TRIES) {
  try {
    renameSync(from, to)
  } catch (cause) {
    if (process.platform !== 'win32' || tries === 1 || !['EPERM', 'EACCES', 'EBUSY'].includes(cause.code)) throw cause
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, PAUSE_MS)
    renameOver(from, to, tries - 1)
  }
}
