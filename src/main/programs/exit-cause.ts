/** Names the reason why a program's process ended, including reasons that its error output hides. */
import { existsSync, readFileSync, statSync } from 'node:fs'
import { basename, isAbsolute, resolve } from 'node:path'
import { encodingOf, quoted } from '../../shared/util/text'
import { type Program, tidyOutput, wordsOf } from './launch'
import { ProgramFault } from './protocol'
import { causeIn, endFault, type Exit } from './step-rules'

const MAX_SOURCE_BYTES = 2 ** 20
/** The shell's codes for a command that it cannot run. 9009 is also that of the Microsoft Store's stub for Python. */
const CANNOT_RUN = [126, 127, 9009]
const NO_FILE = /can't open file|cannot open .*No such file|Cannot find module|not recognized|^stat .*no such file/
const CMD_BUILT_INS = /^@?(call|cd|chdir|echo|exit|for|if|pushd|set|start|type)$/i

export function exitFault(program: Program, exit: Exit): ProgramFault {
  const { code, stderr, isSilent } = exit
  const cause = causeIn(stderr)
  const hidden = isSilent ? hiddenCause(program) : null
  const detail = `${cause === '' ? '' : `: ${cause}`}${hidden === null ? '' : `. ${hidden}`}`
  const fault = endFault(exit, detail)
  // cmd.exe exits with 1 for an unknown command, and its message is in the user's language.
  const isUnknown = (): boolean => process.platform === 'win32' && !isWindowsCommand(program)
  if (fault.rule === 'exit' && isSilent && (CANNOT_RUN.includes(code ?? 0) || NO_FILE.test(cause) || isUnknown())) {
    const command = quoted(tidyOutput(program.command, program.folder), 120)
    return new ProgramFault('missing', `could not be started with ${command}${detail}`)
  }
  return fault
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
    if (encodingOf(bytes) !== 'utf-8') return `${name} is saved as UTF-16. Save it as UTF-8`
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
