/** Explains a program that may run in the editor, but not under the older Python that grades it. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import type { LevelFailure } from '../../../shared/programs/level-result'
import { EDITOR_PYTHON, OLDEST_PYTHON } from '../../../shared/programs/python-versions'
import { launch, type Rights, wordsOf } from '../launch'
import { killTree } from '../process-tree'
import { filesOf, type Located } from './locate'

const INTERPRETER = /(^|[\\/])(py|python[\d.]*)(\.exe)?$/i
const COMPILE_ERROR = /^(Syntax|Indentation|Tab)Error\b/m
/** The modules that the editor allows are in every supported version. */
const MISSING_MODULE = /^ModuleNotFoundError\b/m
const LIMIT_MS = 30_000

/** Whether Python ended a node because it could not compile a file. A module may be imported in any step. */
export const isCompileError = ({ rule, step }: LevelFailure): boolean =>
  rule === 'exit' && COMPILE_ERROR.test(step?.stderr ?? '')

/** Whether a newer Python might have started the program. */
export const mayNeedNewerPython = ({ rule, step }: LevelFailure): boolean =>
  rule === 'exit' && !MISSING_MODULE.test(step?.stderr ?? '')

/** A sentence with both versions; null unless the program runs under an older Python than the editor's. */
export async function olderPythonNote(program: Located, rights: Rights): Promise<string | null> {
  const version = await versionOf(program, rights)
  if (version === undefined || version.localeCompare(EDITOR_PYTHON, 'en', { numeric: true }) >= 0) return null
  return `It was graded with Python ${version}, and may work with the editor's Python ${EDITOR_PYTHON}. The assignment supports Python ${OLDEST_PYTHON} and newer.`
}

/** Asks the interpreter that the command, or the submission's script, names. */
async function versionOf(program: Located, rights: Rights): Promise<string | undefined> {
  const { command, folder, isWrapper } = program
  const scripts = isWrapper === true ? filesOf(program).map((file) => readFileSync(join(folder, file), 'utf8')) : []
  const words = [command, ...scripts].flatMap((line) => wordsOf(line.replaceAll(/^\s*#.*/gm, '')))
  const at = words.findIndex((word) => INTERPRETER.test(word))
  if (at === -1) return undefined
  // The launcher of Windows selects a version with an option.
  const option = /^-3[\d.]*$/.exec(words[at + 1] ?? '')?.[0] ?? ''
  const child = launch({ command: `"${words[at]}" ${option} --version`, folder, ...rights })
  child.on('error', () => undefined)
  child.stdin.on('error', () => undefined).end()
  const timer = setTimeout(() => {
    if (child.pid !== undefined) killTree(child.pid)
    child.stdout.destroy()
  }, LIMIT_MS)
  const output = await text(child.stdout).catch(() => '')
  clearTimeout(timer)
  return /^Python (\d+\.\d+)/m.exec(output)?.[1]
}
