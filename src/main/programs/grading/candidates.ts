/** Finds the files of a submission that could be its program, and tells them from modules, tests and tools. */
import { readFileSync, statSync } from 'node:fs'
import { posix } from 'node:path'
import { decodeLeniently } from '../../../shared/util/text'
import { wordsOf } from '../launch'
import { isArchive, isDocument } from './entries'
import { isStarter, withoutComments } from './starters'
import { pathBelow } from './unpack'

const MAX_SOURCE_BYTES = 2 ** 20
/** Bounds the work for a submission that includes a library. The files nearest to the top count. */
const MAX_SOURCES = 500
const INTERPRETED = ['.py', '.mjs', '.js', '.cjs']
/** No node can answer a request without this field. */
const PROTOCOL_WORD = 'in_reply_to'
/** What a file of any other type, such as `node_final.txt`, must all hold. Notes and logs quote messages too. */
const NODE_MARKS = [/in_reply_to/, /state_ok/, /\btick\b/, /\b(def|function|func) +\w+\(/]
const TEST = /(^|\/)(tests?\/|test_[^/]*$)|[._](test|spec)\.\w+$/i
const PYTHON_IMPORT = /^[ \t]*(?:from[ \t]+\S+[ \t]+)?import\b(?:[ \t]*\([^)]*\)|.*)/gm
const PYTHON_LOADER = /(?:import_module|__import__|run_module)\(\s*["']([^"']+)|["']([^"'\s]+\.py)["']/g
/** Starts a line that looks like a comment of other languages. */
const C_INCLUDE = /#\s*include\b/g
const RELATIVE_PATH = /["'`](\.{1,2}\/[^"'`\s]+)["'`]/g

/** The name of a file without what downloads and editors add: `Node (1).py.txt` becomes `node.py`. */
export const plainName = (file: string): string =>
  posix
    .basename(file)
    .toLowerCase()
    .replace(/(\.\w+)(\.txt|\1)$/, '$1')
    .replace(/( ?\(\d+\)|-\d+| \d+| copy)+(?=\.\w+$)/, '')

const typeOf = (file: string): string => posix.extname(plainName(file))
const withoutType = (file: string): string => file.replace(/\.\w+$/, '')
const depthOf = (file: string): number => file.split('/').length

/** The files of one submission, by their paths below its root. */
export class Sources {
  readonly #root: string
  readonly #sources: readonly string[]
  readonly #otherFiles: readonly string[]
  readonly #programFiles: readonly string[]
  readonly #texts = new Map<string, string>()
  readonly #imports = new Map<string, string[]>()

  /** `programFiles` are the names that the commands run. Files of their types count besides those of the starters. */
  constructor(root: string, files: readonly string[], programFiles: readonly string[]) {
    const types = new Set([...INTERPRETED, '.go', '.sh', ...programFiles.map(typeOf).filter(Boolean)])
    this.#root = root
    this.#programFiles = programFiles
    // An uncompressed archive holds the text of its files, which are listed themselves.
    const byDepth = files.filter((file) => !isArchive(file)).sort((a, b) => depthOf(a) - depthOf(b))
    this.#sources = byDepth.filter((file) => types.has(typeOf(file))).slice(0, MAX_SOURCES)
    this.#otherFiles = byDepth.filter((file) => !types.has(typeOf(file))).slice(0, MAX_SOURCES)
  }

  isStarter(file: string): boolean {
    return isStarter(this.#textOf(file))
  }

  isSame(a: string, b: string): boolean {
    const [first, second] = [pathBelow(this.#root, a), pathBelow(this.#root, b)]
    const sizeOf = (path: string): number | undefined => statSync(path, { throwIfNoEntry: false })?.size
    return (
      sizeOf(first) !== undefined &&
      sizeOf(first) === sizeOf(second) &&
      readFileSync(first).equals(readFileSync(second))
    )
  }

  /** These files, and all that they import or start. */
  usedBy(files: readonly string[]): Set<string> {
    const used = new Set(files)
    for (const file of used) for (const other of this.#importsOf(file)) used.add(other)
    return used
  }

  /** Whether the file, or one that it uses, has code for the protocol. */
  speaksProtocol(file: string): boolean {
    return [...this.usedBy([file])].some((one) => this.#textOf(one).includes(PROTOCOL_WORD))
  }

  /** Whether any file has `name` in its text. */
  mentions(name: string): boolean {
    return [...this.#sources, ...this.#otherFiles].some((file) => this.#textOf(file).includes(name))
  }

  /** Whether a command or the code has `name` in it. Documents and comments do not count. */
  codeMentions(name: string): boolean {
    const code = [...this.#sources, ...this.#otherFiles].filter((file) => !isDocument(posix.basename(file)))
    return (
      this.#programFiles.some((file) => file.includes(name)) ||
      code.some((file) => withoutComments(this.#textOf(file).replaceAll(C_INCLUDE, '')).includes(name))
    )
  }

  /** Whether Python code has `name` in it, in whichever form it stores accents. Comments do not count. */
  pythonMentions(name: string): boolean {
    return this.#sources.some(
      (file) => typeOf(file) === '.py' && withoutComments(this.#textOf(file)).normalize().includes(name.normalize())
    )
  }

  /** The student's nodes other than `used`, without the modules that one of them imports. */
  programs(used: ReadonlySet<string> = new Set()): string[] {
    const all = this.#sources.filter((file) => !used.has(file) && this.#mayBeNode(file, used))
    const uses = new Map(all.map((file) => [file, this.usedBy([file])]))
    const isModuleOf = (file: string, other: string): boolean =>
      uses.get(other)?.has(file) === true && uses.get(file)?.has(other) === false
    const misnamed = this.#otherFiles.filter(
      (file) => !used.has(file) && NODE_MARKS.every((mark) => mark.test(this.#textOf(file))) && !this.isStarter(file)
    )
    return [...all.filter((file) => !all.some((other) => isModuleOf(file, other))), ...misnamed]
  }

  #mayBeNode(file: string, used: ReadonlySet<string>): boolean {
    if (TEST.test(file) || typeOf(file) === '.sh' || this.isStarter(file)) return false
    // A compiler finds modules without imports, but a module has no entry point.
    if (!INTERPRETED.includes(typeOf(file)) && !/\bmain\s*\(/i.test(this.#textOf(file))) return false
    if (this.#textOf(file).includes(PROTOCOL_WORD)) return true
    // A tool may import the graded program, but only a node has handlers for the lab's messages.
    const hasHandlers = /\btick\b/.test(this.#textOf(file))
    return this.speaksProtocol(file) && (hasHandlers || !this.#importsOf(file).some((one) => used.has(one)))
  }

  #importsOf(file: string): string[] {
    let imports = this.#imports.get(file)
    if (imports === undefined) {
      const folder = posix.dirname(file)
      imports = [...new Set(this.#referencesOf(file))].flatMap((name) => this.#resolve(name, folder))
      this.#imports.set(file, imports)
    }
    return imports
  }

  /** The paths that a file names, with or without their types. */
  #referencesOf(file: string): string[] {
    const code = withoutComments(this.#textOf(file))
    if (typeOf(file) === '.sh')
      return wordsOf(code).filter((word, i, words) => /[./]/.test(word) || words[i - 1] === '-m')
    if (typeOf(file) !== '.py') return [...code.matchAll(RELATIVE_PATH)].map(([, path = '']) => path)
    const modules = (code.match(PYTHON_IMPORT) ?? []).flatMap((line) => line.replace(/#.*/g, '').match(/\w+/g) ?? [])
    const loaded = [...code.matchAll(PYTHON_LOADER)].map(
      ([, module, path]) => path ?? module?.replaceAll('.', '/') ?? ''
    )
    return [...modules.flatMap((name) => [`${name}.py`, `${name}/__init__.py`]), ...loaded]
  }

  /** A file beside the importer wins. Otherwise the search path is unknown, so any folder counts. */
  #resolve(name: string, folder: string): string[] {
    const beside = posix.join(folder, name)
    const exact = this.#sources.filter((file) => file === beside || withoutType(file) === beside)
    if (exact.length > 0) return exact
    const end = `/${posix.normalize(name).replace(/^(\.\.\/|\$[^/]*\/|\/)+/, '')}`
    return this.#sources.filter((file) => `/${file}`.endsWith(end) || `/${withoutType(file)}`.endsWith(end))
  }

  /** Empty for a file that is too large to be a source, or unreadable. */
  #textOf(file: string): string {
    let text = this.#texts.get(file)
    if (text === undefined) this.#texts.set(file, (text = readSource(pathBelow(this.#root, file))))
    return text
  }
}

function readSource(path: string): string {
  try {
    return statSync(path).size > MAX_SOURCE_BYTES ? '' : decodeLeniently(readFileSync(path))
  } catch {
    // Running the program reports the error, if the file matters.
    return ''
  }
}
