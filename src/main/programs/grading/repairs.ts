/** Repairs what Windows and downloads do to a submission's scripts: their line endings, and their right to be run. */
import { chmodSync, closeSync, lstatSync, openSync, readFileSync, readSync, statSync } from 'node:fs'
import { utimesSync, writeFileSync } from 'node:fs'
import { extname } from 'node:path'

const MAX_SCRIPT_BYTES = 2 ** 20
const SHELL_NAME = /\.(ba)?sh$/i
const SHELL_LINE = /^#!.*\b(ba|da|k|z)?sh\b/
const BYTE_ORDER_MARK = /^\u00ef\u00bb\u00bf/
/** The first bytes of a script, and of a binary for Linux or macOS. */
const EXECUTABLE_STARTS = ['#!', '\u007fELF', '\u00cf\u00fa\u00ed\u00fe', '\u00ca\u00fe\u00ba\u00be']

/** Whether a shell would misread the script as it is. */
export const needsRepair = (path: string): boolean => repairOf(path)?.isShell === true

/**
 * Repairs a script or binary of a working copy, or a file that `isRun` by the command. It keeps the file's time, and
 * follows no link. Returns whether it changed a shell script; in other languages, the change makes no difference.
 */
export function repair(path: string, isRun: boolean): boolean {
  const stats = lstatSync(path)
  if (!stats.isFile()) return false
  const start = startOf(path, 8)
  // A shell also runs a script without a `#!` line.
  const isCommand = isRun || extname(path) === '' || SHELL_NAME.test(path)
  if (!isCommand && !EXECUTABLE_STARTS.some((one) => start.startsWith(one))) return false
  chmodSync(path, stats.mode | 0o100)
  const repaired = repairOf(path)
  if (repaired === null) return false
  writeFileSync(path, repaired.text, 'latin1')
  utimesSync(path, stats.atime, stats.mtime)
  return repaired.isShell
}

/** A shell, and the kernel in a `#!` line, read a carriage return or a byte order mark as part of a word. */
function repairOf(path: string): { text: string; isShell: boolean } | null {
  if (statSync(path).size > MAX_SCRIPT_BYTES) return null
  const original = readFileSync(path, 'latin1')
  const text = original.replace(BYTE_ORDER_MARK, '').replaceAll(original.includes('\n') ? '\r\n' : '\r', '\n')
  const isShell = SHELL_NAME.test(path) || SHELL_LINE.test(text)
  return text === original || text.includes('\0') || !(isShell || text.startsWith('#!')) ? null : { text, isShell }
}

/** The first bytes of a file, one character each, without a byte order mark. */
export function startOf(path: string, length: number): string {
  const bytes = Buffer.alloc(length)
  const file = openSync(path, 'r')
  try {
    return bytes.toString('latin1', 0, readSync(file, bytes)).replace(BYTE_ORDER_MARK, '')
  } finally {
    closeSync(file)
  }
}
