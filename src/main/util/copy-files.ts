/**
 * Copies files without `chmod`. Node's own copying fails where that is refused, as on exFAT. A copy is created with the
 * mode of its original, less the umask.
 */
import { readFileSync, statSync, writeFileSync } from 'node:fs'
import { mkdir, readdir, readFile, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'

/** Copies a file that fits into memory. */
export function copyFileContent(from: string, to: string): void {
  writeFileSync(to, readFileSync(from), { mode: statSync(from).mode })
}

/** Copies a file or a folder to a new path. It follows symbolic links. */
export async function copyTree(from: string, to: string): Promise<void> {
  const stats = await stat(from)
  if (stats.isFile()) return writeFile(to, await readFile(from), { mode: stats.mode })
  // Reading a pipe could block forever.
  if (!stats.isDirectory()) throw new Error(`not a regular file: ${from}`)
  await mkdir(to, { mode: stats.mode | 0o700 })
  for (const name of await readdir(from)) await copyTree(join(from, name), join(to, name))
}
