/** Writes the files that a command names itself, in a folder that may hold the user's own files or an earlier run's. */
import { chownSync, existsSync, rmSync, type Stats, statSync } from 'node:fs'
import { basename } from 'node:path'
import { copyFileContent } from '../util/copy-files'
import { readTextOrNull } from '../util/regular-file'
import { renameOver } from '../util/rename-over.mjs'
import { writeError, writeNamed } from '../util/write-whole'
import { oneLine, printLine } from './terminal'

/**
 * Replaces a file with `text`, or removes it if `text` is null. Two kinds of file get a free `.old` name instead: a CSV
 * table that would change, since the user may have edited it, and a page that does not match `ownPage`. With `isPrivate`,
 * only the user can read a new file. Throws FileError.
 */
export function writeOutput(file: string, text: string | null, ownPage?: RegExp, { isPrivate = false } = {}): void {
  const before = existsSync(file) ? statSync(file) : null
  const needsBackup = before?.isFile() === true && before.size > 0 && mustKeep(file, text, ownPage)
  const old = needsBackup ? freeOldName(file) : null
  const table = text !== null && ownPage === undefined ? before : null
  try {
    if (old !== null) keep(file, old, table)
    else if (text === null && before?.isFile() === true) rmSync(file)
  } catch (cause) {
    // Copying a table writes only the copy.
    throw writeError(table === null ? file : (old ?? file), cause)
  }
  if (old !== null) printLine(backupNotice(file, old))
  if (text !== null) writeNamed(file, text, { makesFolder: true, isPrivate })
}

/** Copies a file that is about to be replaced to a free `.old` name, and returns that; null if there is nothing to keep. */
export function keepAsOld(file: string): string | null {
  const before = existsSync(file) ? statSync(file) : null
  if (before?.isFile() !== true || before.size === 0) return null
  const old = freeOldName(file)
  try {
    keep(file, old, before)
  } catch (cause) {
    throw writeError(old, cause)
  }
  return old
}

export const backupNotice = (file: string, old: string): string =>
  oneLine(`Kept the existing ${file} as ${basename(old)}.`)

function mustKeep(file: string, text: string | null, ownPage?: RegExp): boolean {
  if (ownPage !== undefined) return !ownPage.test(readTextOrNull(file) ?? '')
  // Reading drops a byte order mark.
  return file.endsWith('.csv') && readTextOrNull(file) !== text?.replace(/^\ufeff/, '')
}

function freeOldName(file: string): string {
  let old = `${file}.old`
  for (let n = 2; existsSync(old); n++) old = `${file}.${n}.old`
  return old
}

/** A table that is about to be replaced is copied, so that it keeps its links, its owner and its permissions. */
function keep(file: string, old: string, table: Stats | null): void {
  if (table === null) renameOver(file, old)
  else {
    copyFileContent(file, old)
    try {
      chownSync(old, table.uid, table.gid)
    } catch {
      // Only root may give a file away, as `grade --isolate` must. The copy is whole without that.
    }
  }
}
