/** Gives a test run its own temporary folder, which is removed when the run ends. */
import { chmodSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/** Processes started afterwards inherit the folder. Returns the teardown function; Vitest calls both. */
export function setup() {
  const folder = mkdtempSync(join(tmpdir(), 'torus-tests-'))
  // Some tests run programs as another user, whose home is inside this folder.
  chmodSync(folder, 0o755)
  // Windows uses the last two.
  for (const name of ['TMPDIR', 'TEMP', 'TMP']) process.env[name] = folder
  return () => rmSync(folder, { recursive: true, force: true, maxRetries: 5 })
}
