/** Names the reason why a program's process ended, including reasons that its error output hides. */
import { existsSync, readFileSync, statSync } from 'node:fs'
import { basename, isAbsolute, resolve } from 'node:path'
import { quoted, utf16Of } from '../../shared/util/text'
import { type Program, tidyOutput, wordsOf } from './launch'
import { ProgramFault } from './protocol'

const MAX_SOURCE_BYTES = 2 ** 20
/** The shell's codes for a command that it cannot run. 9009 is also that of the Microsoft Store's stub for Python. */
const CANNOT_RUN = [126, 127, 9009]
const NO_FILE = /can't open file|cannot open .*No such file|Cannot find module|not recognized|^stat .*no such file/
const CMD_BUILT_INS = /^@?(call|cd|chdir|echo|exit|for|if|pushd|set|start|type)$/i

export interface Exit {
  readonly code: number | null
  readonly signal: string | null
  readonly stderr: string
  /** It had not written a message. */
  readonly isSilent: boolean
}

export function exitFault(program: Program, { code, signal, stderr, isSilent }: Exit): ProgramFault {
  const lines = stderr.split(/\r?\n/).filter((line) => line.trim() !== '')
  const isCause = (line: string): boolean => /^\S.*(error|exception)\b|^(error|panic|fatal)|^\S+:\d+:\d+: /i.test(line)
  const cause = (lines.filter(isCause).at(-1) ?? lines.at(-1) ?? '').trim().slice(0, 200)
  const hidden = isSilent ? hiddenCause(program) : null
  const detail = `${cause === '' ? '' : `: ${cause}`}${hidden === null ? '' : `. ${hidden}`}`
  if (/MemoryError|out of memory|bad_alloc|cannot allocate memory|allocation failed/i.test(stderr))
    return new ProgramFault('memory', `ran out of memory${detail}`)
  // cmd.exe exits with 1 for an unknown command, and its message is in the user's language.
  const isUnknown = (): boolean => process.platform === 'win32' && !isWindowsCommand(program)
  if (isSilent && (CANNOT_RUN.includes(code ?? 0) || NO_FILE.test(cause) || isUnknown())) {
    const command = quoted(tidyOutput(program.command, program.folder), 120)
    return new ProgramFault('missing', `could not be started with ${command}${detail}`)
  }
  const how = signal === null ? `exited with code ${code}` : `was killed by ${signal}`
  return new ProgramFault('exit', `${how}${isSilent ? ' before its first message' : ''}${detail}`)
}

/** Whether cmd.exe finds the command's first word. */
export function isWindowsCommand({ command, folder }: Omit<Program, 'stepMs'>, env = process.env): boolean {
  const [word = ''] = wordsOf(command)
  if (CMD_BUILT_INS.test(word) || word.includes('%')) return true
  const folders = [folder, ...(env['PATH'] ?? '').replaceAll('"', '').split(';')]
  const extensions = ['', ...(env['PATHEXT'] ?? '.COM;.EXE;.BAT;.CMD').split(';')]
  return folders.some((one) => extensions.some((extension) => existsSync(resolve(folder, one, word + extension))))
}

/** A defect in a file of the command that an editor does not show; null if there is none. */
export function hiddenCause({ command, folder }: Omit<Program, 'stepMs'>): string | null {
  const words = wordsOf(command)
  for (const [i, word] of words.entries()) {
    const file = isAbsolute(word) ? null : readSmall(resolve(folder, word))
    if (file === null) continue
    const { bytes, mode } = file
    const [name, text] = [basename(word), bytes.toString()]
    if (utf16Of(bytes) !== null) return `${name} is saved as UTF-16. Save it as UTF-8`
    if (text.startsWith('{\\rtf')) return `${name} is saved as rich text. Save it as plain text`
    if (process.platform === 'win32') continue
    const isDirect = word.startsWith('./') && (i === 0 || words[i - 1] === 'exec')
    const isShell = word.endsWith('.sh') || /^(ba|da|z)?sh$/.test(words[i - 1] ?? '')
    if (isShell || (isDirect && /^\ufeff?#!/.test(text))) {
      if (text.includes('\r\n')) return `${name} has Windows line endings (CRLF). Save it with LF`
      if (text.startsWith('\ufeff')) return `${name} starts with a byte order mark. Save it as UTF-8 without one`
    }
    if (isDirect && (mode & 0o111) === 0) return `${name} is not executable. Run chmod +x ${name}`
  }
  return null
}

function readSmall(path: string): { bytes: Buffer; mode: number } | null {
  try {
    const stats = statSync(path)
    return stats.isFile() && stats.size <= MAX_SOURCE_BYTES ? { bytes: readFileSync(path), mode: stats.mode } : null
  } catch {
    // Most words of a command are not files.
    return null
  }
}
