/** Finds the program in an unpacked submission: the folder to run in, and the command if the teacher gave none. */
import { copyFileSync, readdirSync, readFileSync } from 'node:fs'
import { isAbsolute, join, posix } from 'node:path'
import { starterOf } from '../../../shared/starters'
import { wordsOf } from '../launch'

export interface Recipe {
  readonly command: string
  /** Runs once, before the levels. */
  readonly build?: string | undefined
}

export interface Located extends Recipe {
  readonly folder: string
  readonly remarks: string[]
}

/** A submission cannot be graded. The message is for the student and the teacher. */
export class CannotRun extends Error {}

/** None of the submission's files is a program. */
export class NoProgram extends CannotRun {}

const SCRIPT: Recipe = { command: 'sh run.sh' }
/** Files that say nothing about where the program is. */
const DOCUMENT = /\.(pdf|md|txt|docx?|odt|rtf|html|png|jpe?g|zip|tar|t?gz)$|^(\.|readme|licen[sc]e)/i

/** What is tried without `--program`. */
export function defaultRecipes(): Recipe[] {
  const isWindows = process.platform === 'win32'
  const starters = (['python', 'javascript', 'go'] as const).map((language) => starterOf(language, isWindows))
  return [SCRIPT, ...starters, { command: 'node node.js' }]
}

/** The words of a recipe that look like files in the submission. */
export function filesOf({ command, build = '' }: Recipe): string[] {
  const isFile = (word: string, i: number): boolean =>
    (word.startsWith('./') || (i > 0 && /\.[a-z]{1,5}$/i.test(word))) &&
    !isAbsolute(word) &&
    !/^-|^\.\.|[*=$~]/.test(word)
  return [build, command].flatMap((line) => wordsOf(line).filter(isFile)).map((word) => posix.normalize(word))
}

interface Match {
  readonly recipe: Recipe
  /** The folder to run in, with a trailing `/` unless it is the root. */
  readonly folder: string
  readonly file: string
}

/** `found` lists the files below `root`. Throws CannotRun. */
export function locate(root: string, found: readonly string[], recipes: readonly Recipe[]): Located {
  if (found.length === 0) throw new CannotRun('The submission is empty.')
  const files = [...new Set(found)].filter((file) => !/(^|\/)(node_modules\/|\.[^/]*\/(?<!\.unpacked\/))/.test(file))
  const contentOf = (file: string): string | null => attempt(() => readFileSync(join(root, file), 'latin1'))
  const matches = recipes.flatMap((recipe) => matchesOf(recipe, files)).filter(({ file }) => contentOf(file) !== null)
  if (matches.length > 0) return choose(root, matches, contentOf)
  const [guess, ...others] = guessesOf(recipes, files).filter(({ file }) => contentOf(file) !== null)
  if (guess !== undefined && others.length === 0) {
    const { recipe, folder, file } = guess
    const name = filesOf(recipe)[0] as string
    copyFileSync(join(root, file), join(root, folder, name))
    return { ...recipe, folder: join(root, folder), remarks: [`${file} was graded as ${name}.`] }
  }
  const [recipe] = recipes
  // A word such as `chord.node` may be no file, so only running the teacher's command can show that it fails.
  if (recipe !== undefined && recipes.length === 1) return { ...recipe, folder: innermost(root), remarks: [] }
  const names = recipes.map((one) => filesOf(one)[0])
  throw new NoProgram(`No program was found. It must be one of ${names.join(', ')}.`)
}

function matchesOf(recipe: Recipe, files: readonly string[]): Match[] {
  const byFolder = new Map<string, Match>()
  for (const name of filesOf(recipe))
    for (const file of files.filter((one) => `/${one}`.endsWith(`/${name}`))) {
      const folder = file.slice(0, -name.length)
      if (!byFolder.has(folder)) byFolder.set(folder, { recipe, folder, file })
    }
  return [...byFolder.values()]
}

/** Takes the match nearest to the root. Throws CannotRun if there are several that differ. */
function choose(root: string, matches: Match[], contentOf: (file: string) => string | null): Located {
  const depthOf = ({ folder }: Match): number => folder.split('/').length
  const [best, ...rest] = matches.sort((a, b) => depthOf(a) - depthOf(b)) as [Match, ...Match[]]
  const isRunByScript = ({ folder }: Match): boolean => best.recipe === SCRIPT && folder.startsWith(best.folder)
  const others = rest.filter((one) => !isRunByScript(one) && contentOf(one.file) !== contentOf(best.file))
  const rivals = others.filter((one) => depthOf(one) === depthOf(best))
  const listOf = (some: Match[]): string =>
    some
      .slice(0, 5)
      .map(({ file }) => file)
      .join(', ')
  if (rivals.length > 0) throw new CannotRun(`There are several programs: ${listOf([best, ...rivals])}.`)
  const remarks = others.length === 0 ? [] : [`${best.file} was graded, not ${listOf(others)}.`]
  return { ...best.recipe, folder: join(root, best.folder), remarks }
}

/** Files that may be the program under another name: those like `Node (1).py.txt`, or else all of its type. */
function guessesOf(recipes: readonly Recipe[], files: readonly string[]): Match[] {
  const plain = (file: string): string =>
    posix
      .basename(file)
      .toLowerCase()
      .replace(/(\.\w+)(\.txt|\1)$/, '$1')
      .replace(/( ?\(\d+\)|-\d+| \d+| copy)+(?=\.\w+$)/, '')
  const guesses = (fits: (file: string, name: string, recipe: Recipe) => boolean): Match[] =>
    recipes.flatMap((recipe) => {
      const [name = ''] = filesOf(recipe)
      if (!/^[^/]+\.\w+$/.test(name)) return []
      const fitting = files.filter((file) => fits(plain(file), name.toLowerCase(), recipe))
      return fitting.map((file) => ({ recipe, folder: posix.dirname(file), file }))
    })
  const similar = guesses((file, name) => file === name)
  if (similar.length > 0) return similar
  return guesses((file, name, recipe) => recipe !== SCRIPT && posix.extname(file) === posix.extname(name))
}

/** Descends while a folder holds one folder and otherwise only documents. */
function innermost(folder: string): string {
  const entries = readdirSync(folder, { withFileTypes: true }).filter(({ name }) => !DOCUMENT.test(name))
  const [only] = entries
  const isWrapper = entries.length === 1 && only?.isDirectory() === true
  return isWrapper ? innermost(join(folder, only.name)) : folder
}

/** A file that was found may not have been unpacked. */
function attempt(read: () => string): string | null {
  try {
    return read()
  } catch {
    return null
  }
}
