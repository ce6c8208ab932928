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
/** Lines that only a Python after the oldest supported one may compile. */
const NEWER_SYNTAX = [
  /\b(r?[ft]|[ft]r)["']/i,
  /^\s*(match|case)\b.*[:([{]\s*(#.*)?$|^\s*type\s+\w+.*=/,
  /^\s*except\s*\*|^\s*except\s+[\w.]+\s*,.*:/,
  /[[:]\s*\*\w|\[[^\]]*:=/
]
const TYPE_PARAMETERS = /\b(def|class)\s+\w+\[/
/** Errors that a newer compiler or library may not raise. The modules that the editor allows are in every version. */
const NEWER_FEATURES = [
  /^SyntaxError: (f-string|asynchronous comprehension outside)/,
  /^ImportError: cannot import name/,
  /^AttributeError: (?!'NoneType'|type object 'node')/,
  /^TypeError: .*(for \|:|keyword argument|required argument|'(type|\w+Meta)' object is not subscriptable)/,
  /^NameError: name '(aiter|anext|(Base)?ExceptionGroup|EncodingWarning)'/,
  /^RuntimeError: .*\bloop\b/
]
/** The line of code in the last frame of a traceback, and the exception. */
const LAST_FRAME = /^ {2}File .*\n(?: {4}(.*)\n)?(?: {4}.*\n)*(\w.*)/gm
const LIMIT_MS = 30_000

/** Whether Python ended a node because it could not compile a file. A module may be imported in any step. */
export const isCompileError = ({ rule, step }: LevelFailure): boolean =>
  rule === 'exit' && COMPILE_ERROR.test(step?.stderr ?? '')

/** Whether the error that ended a node can depend on Python's version. */
export function mayNeedNewerPython(stderr: string): boolean {
  const [, line = '', error = ''] = [...stderr.replaceAll('\r', '').matchAll(LAST_FRAME)].at(-1) ?? []
  if (NEWER_FEATURES.some((pattern) => pattern.test(error))) return true
  // Since 3.14, an annotation may name a class before its definition.
  const [, name] = /^NameError: name '(\w+)'/.exec(error) ?? []
  if (name !== undefined) return new RegExp(`(^[\\s*]*\\w+\\s*:|\\bdef\\b.*:|->).*\\b${name}\\b`).test(line)
  if (!error.startsWith('SyntaxError')) return false
  return TYPE_PARAMETERS.test(line) || (!error.endsWith("expected ':'") && NEWER_SYNTAX.some((one) => one.test(line)))
}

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
