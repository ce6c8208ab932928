/** Writes the files that a command names itself, in a folder that may hold the user's own files or an earlier run's. */
import { chmodSync, existsSync, rmSync, statSync } from 'node:fs'
import { basename } from 'node:path'
import { readTextOrNull } from '../util/regular-file'
import { renameOver } from '../util/rename-over.mjs'
import { writeError, writeNamed } from '../util/write-whole'
import { oneLine, printLine } from './terminal'

/**
 * Replaces a file with `text`, or removes it if `text` is null. Two kinds of file get a free `.old` name instead: a CSV
 * table that would change, since the user may have edited it, and a page that does not match `ownPage`. Throws FileError.
 */
export function writeOutput(file: string, text: string | null, ownPage?: RegExp): void {
  const before = existsSync(file) ? statSync(file) : null
  const isRetained = before?.isFile() === true && before.size > 0 && mustKeep(file, text, ownPage)
  try {
    if (isRetained) keep(file)
    else if (text === null && before?.isFile() === true) rmSync(file)
  } catch (cause) {
    throw writeError(file, cause)
  }
  if (text === null) return
  writeNamed(file, text, { makesFolder: true })
  // Grades that the user has made private stay private.
  if (isRetained && statSync(file).mode !== before.mode) chmodSync(file, before.mode)
}

function mustKeep(file: string, text: string | null, ownPage?: RegExp): boolean {
  if (ownPage !== undefined) return !ownPage.test(readTextOrNull(file) ?? '')
  // Reading drops a byte order mark.
  return file.endsWith('.csv') && readTextOrNull(file) !== text?.replace(/^\ufeff/, '')
}

function keep(file: string): void {
  let old = `${file}.old`
  for (let n = 2; existsSync(old); n++) old = `${file}.${n}.old`
  renameOver(file, old)
  printLine(oneLine(`Renamed the existing ${file} to ${basename(old)}.`))
}
