/** Makes the working copy of a submission: unpacks it, finds its program, and repairs the line endings of its scripts. */
import { type Dirent, existsSync, readdirSync, readFileSync, statSync, utimesSync, writeFileSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { copyFileContent } from '../../util/copy-files'
import { type Entry, type FileEntry, isLitter, listZip, MAX_SUBMISSION_ENTRIES, readEntry } from './entries'
import { CannotRun, isForeignFolder, locate, type Located, locateInPlace, NoProgram, type Recipe } from './locate'
import { restoreNames, type Upload } from './restore-names'
import { pathBelow, Unpacker } from './unpack'

const MAX_INNER_DOWNLOAD_BYTES = 2 ** 31
const MAX_SCRIPT_BYTES = 2 ** 20
const SHOWN_REMARKS = 5
const SHELL_LINE = /^#!.*\b(ba|da|k|z)?sh\b/

export interface Prepared {
  /** The program, or why there is none to run. */
  readonly program: Located | string
  readonly files: readonly string[]
  readonly remarks: readonly string[]
  /** The first file that was not unpacked, and why. */
  readonly firstError: string | undefined
  /** Whether a file that was not unpacked may be part of the program. */
  readonly mayLackCode: boolean
}

/** Fills the folder `root`. `ready` is the recipe that the original can run as it is, and so the copy too. */
export async function prepare(
  root: string,
  uploads: readonly Upload[],
  recipes: readonly Recipe[],
  ready: Recipe | null = null
): Promise<Prepared> {
  const commands = recipes.map(({ command, build = '' }) => `${build}\n${command}`)
  const { entries, aliases, superseded, remarks } = await restoreNames(uploads, commands)
  const unpacker = new Unpacker(root)
  await unpacker.add(entries)
  const { found, saved, repeated, errors, mayLackCode } = unpacker
  const repaired = [...saved].filter((file) => repairScript(pathBelow(root, file)))
  let program: Located | string
  try {
    if (found.size === 0 && errors.length === 0) throw new CannotRun('The submission is empty.')
    program = (ready && (await inspect(root, ready))) ?? locate(root, [...saved], recipes)
  } catch (cause) {
    if (!(cause instanceof CannotRun)) throw cause
    // The missing program is probably in the file that could not be unpacked.
    program = [...errors.slice(0, cause instanceof NoProgram ? 1 : 0), cause.message].join(' ')
  }
  for (const [alias, file] of aliases) if (saved.has(file)) addAlias(pathBelow(root, file), pathBelow(root, alias))
  const all = [
    ...remarks,
    ...firstFew(errors, 'were not unpacked'),
    ...firstFew(
      [...repeated].map((file) => `Of two different files ${file}, the last was used.`),
      'appear twice'
    ),
    ...firstFew(
      repaired.map((file) => `${file} was saved for Windows (CRLF or a byte order mark), and was converted.`),
      'were converted'
    ),
    ...(typeof program === 'string' ? [] : program.remarks)
  ]
  const withEarlierVersions = ({ file, unused, ...located }: Located): Located => {
    const holdsFile = ({ name }: { name: string }): boolean =>
      file === name || file?.startsWith(`${name}.unpacked/`) === true
    const uploads = superseded.filter(holdsFile).map(({ upload }) => `the earlier upload ${upload}`)
    const twin = file !== null && repeated.has(file) ? ['another file of the same name'] : []
    return { ...located, file: file && shown(file), unused: [...unused.map(shown), ...uploads, ...twin] }
  }
  return {
    program: typeof program === 'string' ? shown(program) : withEarlierVersions(program),
    files: [...found].map(shown),
    remarks: all.map(shown),
    firstError: errors.map(shown)[0],
    mayLackCode
  }
}

/** Looks at a folder that the command can run in as it is. Returns null if the submission needs a working copy after all. */
export async function inspect(folder: string, recipe: Recipe): Promise<Located | null> {
  const files: string[] = []
  const folders = ['']
  for (const path of folders) {
    if (files.length + folders.length > MAX_SUBMISSION_ENTRIES) break
    for (const entry of readableEntries(join(folder, path)))
      if (!entry.isDirectory()) files.push(path + entry.name)
      else if (!isForeignFolder(entry.name)) folders.push(`${path}${entry.name}/`)
  }
  return locateInPlace(folder, files, recipe)
}

function readableEntries(folder: string): Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true }).filter(({ name }) => !isLitter(name))
  } catch {
    // The program cannot read this folder either.
    return []
  }
}

/** Lists a zip archive that may hold a class. One inside another archive is first copied to `copy`. */
export async function listArchive(entry: FileEntry, copy: string): Promise<Entry[]> {
  if (typeof entry.source === 'string') return listZip(entry.source)
  if (entry.bytes > MAX_INNER_DOWNLOAD_BYTES) throw new Error('it is too large')
  await writeFile(copy, readEntry(entry))
  return listZip(copy)
}

/** Shows the files of an archive below the archive's own name. */
const shown = (text: string): string => text.replaceAll('.unpacked/', '/')

const firstFew = (remarks: readonly string[], what: string): readonly string[] =>
  remarks.length > SHOWN_REMARKS
    ? [...remarks.slice(0, SHOWN_REMARKS), `${remarks.length - SHOWN_REMARKS} more files ${what}.`]
    : remarks

function addAlias(path: string, alias: string): void {
  try {
    if (!existsSync(alias)) copyFileContent(path, alias)
  } catch {
    // The name is too long for this system, so the program cannot use it either.
  }
}

/**
 * A shell, and the kernel in a `#!` line, read a carriage return or a byte order mark as part of a word. Returns whether
 * it changed a shell script; in other languages, the change makes no difference to the program.
 */
function repairScript(path: string): boolean {
  const { size, atime, mtime } = statSync(path)
  if (size > MAX_SCRIPT_BYTES) return false
  const text = readFileSync(path, 'latin1')
  const repaired = text.replace(/^\u00ef\u00bb\u00bf/, '').replaceAll(text.includes('\n') ? '\r\n' : '\r', '\n')
  const isShell = /\.(ba)?sh$/i.test(path) || SHELL_LINE.test(repaired)
  if (repaired === text || text.includes('\0') || !(isShell || repaired.startsWith('#!'))) return false
  writeFileSync(path, repaired, 'latin1')
  utimesSync(path, atime, mtime)
  return isShell
}
