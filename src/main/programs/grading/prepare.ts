/** Makes the working copy of a submission: copies or unpacks it, repairs its scripts, and finds its program. */
import { existsSync, mkdirSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { dirname, join, posix } from 'node:path'
import { copyFileContent } from '../../util/copy-files'
import { composeAccents, needsComposedAccents } from './accents'
import { Sources } from './candidates'
import { type Entry, type FileEntry, isArchive, isLitter, listZip, readEntry } from './entries'
import { type Copy, copyFolder, ownFiles } from './folder-copy'
import {
  CannotRun,
  fileList,
  filesOf,
  hasProgramAtTop,
  locate,
  type Located,
  locateInPlace,
  NoProgram,
  type Recipe
} from './locate'
import { needsRepair, repair } from './repairs'
import { restoreNames } from './restore-names'
import type { Submission } from './submissions'
import { isPacked, pathBelow, Unpacker } from './unpack'

const MAX_INNER_DOWNLOAD_BYTES = 2 ** 31
const SHOWN_REMARKS = 5
const NO_COPY: Copy = { files: [], folders: [], links: new Map(), outsideLinks: [], environments: [] }

export interface Prepared {
  /** The program, or why there is none to run. */
  readonly program: Located | string
  readonly files: readonly string[]
  readonly remarks: readonly string[]
  /** The first file that was not unpacked, and why. */
  readonly firstError: string | undefined
  /** Whether a file that was not unpacked may be part of the program. */
  readonly mayLackCode: boolean
  /** The links that the copy lacks, because they lead outside the submission. */
  readonly outsideLinks: readonly string[]
  /** Those of them whose names are in the code. */
  readonly namedLinks: readonly string[]
  /** The virtual environments whose packages the copy lacks. */
  readonly environments: readonly string[]
}

/** Fills the new folder `root`. `ready` is the recipe that the submission's folder can run as it is, and so the copy too. */
export async function prepare(
  root: string,
  { folder, student, entries: uploads }: Pick<Submission, 'folder' | 'student' | 'entries'>,
  recipes: readonly Recipe[],
  ready: Recipe | null = null
): Promise<Prepared> {
  const programNames = recipes.flatMap(filesOf).map((file) => posix.basename(file))
  const repairAll = (files: readonly string[]): string[] =>
    files.filter((file) => repair(pathBelow(root, file), programNames.includes(posix.basename(file))))
  const commands = recipes.map(({ command, build = '' }) => `${build}\n${command}`)
  const { entries, aliases, superseded, remarks } = await restoreNames(uploads, commands)
  const copy = folder === null ? NO_COPY : await copyFolder(folder, root, ready !== null)
  const { files: copied, outsideLinks, environments } = copy
  const repaired = repairAll(copied.filter((file) => !file.split('/').some(isLitter)).sort())
  const own = folder === null ? [] : composeAccents(root, copy, commands)
  // An archive beside a student's program stays closed, except in a download, where it may be a later upload.
  const hasUploadedArchive = student !== null && own.some(isPacked)
  const inPlace = ready === null || hasUploadedArchive ? null : locateInPlace(root, own, ready)
  const unpacker = new Unpacker(root, own)
  const unpacks = folder === null || hasUploadedArchive || (inPlace === null && !hasProgramAtTop(root, own, recipes))
  if (folder === null) await unpacker.add(entries)
  else if (unpacks) await unpacker.unpackArchives()
  const { found, saved, repeated, errors, mayLackCode } = unpacker
  const isOwn = new Set(own)
  repaired.push(...repairAll([...saved].filter((file) => !isOwn.has(file))))
  let program: Located | string
  try {
    if (inPlace === null && found.size + copied.length + errors.length === 0)
      throw new CannotRun('The submission is empty.')
    program = inPlace ?? locate(root, [...saved], recipes)
  } catch (cause) {
    if (!(cause instanceof CannotRun)) throw cause
    // The missing program is probably in the file that could not be unpacked.
    program = [...errors.slice(0, cause instanceof NoProgram ? 1 : 0), cause.message].join(' ')
  }
  for (const [alias, file] of aliases) if (saved.has(file)) addAlias(pathBelow(root, file), pathBelow(root, alias))
  const all = [
    ...remarks,
    ...(unpacks ? [] : archiveRemarks(unnamed(own, recipes))),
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
  const withOtherVersions = ({ file, unused, ...located }: Located): Located => {
    const holdsFile = ({ name }: { name: string }): boolean =>
      file === name || file?.startsWith(`${name}.unpacked/`) === true
    const uploads = superseded.filter(holdsFile).map(({ upload }) => `the earlier upload ${upload}`)
    const twin = file !== null && repeated.has(file) ? ['another file of the same name'] : []
    const unopened = unpacks ? [] : unnamed(own, recipes).filter(isArchive)
    return { ...located, file: file && shown(file), unused: [...unused.map(shown), ...uploads, ...twin, ...unopened] }
  }
  const sources = new Sources(root, own, [])
  return {
    program: typeof program === 'string' ? shown(program) : withOtherVersions(program),
    files: [...found].map(shown),
    remarks: all.map(shown),
    firstError: errors.map(shown)[0],
    mayLackCode,
    outsideLinks,
    namedLinks: outsideLinks.filter((link) => sources.codeMentions(posix.basename(link))),
    environments
  }
}

/** Looks at a folder that the command can run in as it is. Returns null if the submission needs a working copy after all. */
export async function inspect(folder: string, recipe: Recipe): Promise<Prepared | null> {
  const files = ownFiles(folder)
  const program = locateInPlace(folder, files, recipe)
  const sources = new Sources(folder, files, filesOf(recipe))
  if (program === null || needsComposedAccents(folder, files, sources)) return null
  const used = program.file === null ? [] : sources.usedBy([program.file])
  if ([...used].some((file) => needsRepair(join(folder, file)))) return null
  const others = unnamed(files, [recipe])
  return {
    program: { ...program, unused: [...program.unused, ...others.filter(isArchive)] },
    files,
    remarks: [...archiveRemarks(others), ...program.remarks],
    firstError: undefined,
    mayLackCode: false,
    outsideLinks: [],
    namedLinks: [],
    environments: []
  }
}

/** The files that no command names. A command may run an archive, as `python app.zip` does. */
function unnamed(files: readonly string[], recipes: readonly Recipe[]): string[] {
  const named = recipes.flatMap(filesOf)
  return files.filter((file) => !named.includes(file))
}

/** Lists a zip archive that may hold a class. One inside another archive is first copied to `copy`. */
export async function listArchive(entry: FileEntry, copy: string): Promise<Entry[]> {
  if (typeof entry.source === 'string') return listZip(entry.source)
  if (entry.bytes > MAX_INNER_DOWNLOAD_BYTES) throw new Error('it is too large')
  await writeFile(copy, readEntry(entry))
  return listZip(copy)
}

/** Such an archive may be the student's final version. */
function archiveRemarks(files: readonly string[]): string[] {
  const archives = files.filter(isPacked)
  return archives.length === 0 ? [] : [`The folder has a program, so nothing in ${fileList(archives)} was graded.`]
}

/** Shows the files of an archive below the archive's own name. */
const shown = (text: string): string => text.replaceAll('.unpacked/', '/')

const firstFew = (remarks: readonly string[], what: string): readonly string[] =>
  remarks.length > SHOWN_REMARKS
    ? [...remarks.slice(0, SHOWN_REMARKS), `${remarks.length - SHOWN_REMARKS} more files ${what}.`]
    : remarks

function addAlias(path: string, alias: string): void {
  try {
    if (existsSync(alias)) return
    mkdirSync(dirname(alias), { recursive: true })
    copyFileContent(path, alias)
  } catch {
    // The name is too long for this system, so the program cannot use it either.
  }
}
