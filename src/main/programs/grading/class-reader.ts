/** Opens the folders and archives around a class, down to the students' items. */
import { rmSync } from 'node:fs'
import { extname, join } from 'node:path'
import { isMost } from './canvas-download'
import { canvasReadings, moodleName } from './download-names'
import { isOutputFolder } from './earlier-output'
import { type Entry, type FileEntry, isArchive, isDocument, isZip, listFolder } from './entries'
import { layoutOf } from './layout'

const MAX_WRAPPERS = 3
/** What a project has at its top, and a class has not. */
const PROJECT = /^(src|lib|tests?|Makefile|go\.mod|package\.json|pom\.xml|Cargo\.toml)$/

const hasDownloadName = ({ name }: Entry): boolean => moodleName(name) !== null || canvasReadings(name).length > 0
const isWork = ({ kind, name }: Entry): boolean => kind === 'folder' || !isDocument(name)

/** Lists a zip archive. One inside another archive is first copied to `copy`. */
export type ZipLister = (entry: FileEntry, copy: string) => Promise<Entry[]>

export class ClassReader {
  /** The names of the folders that `flatten` has left out, because an earlier run wrote them. */
  readonly skipped: string[] = []
  /** The zip archives on the disk that it has opened. Their entries have no paths. */
  readonly archives: string[] = []
  readonly #scratch: string
  readonly #programFiles: readonly string[]
  readonly #listZip: ZipLister
  #archiveCount = 0

  /** A folder that has one of `programFiles` is a student's. The entries can be read while `scratch` exists. */
  constructor(scratch: string, programFiles: readonly string[], listZip: ZipLister) {
    this.#scratch = scratch
    this.#programFiles = programFiles
    this.#listZip = listZip
  }

  /** The entries of a folder or zip archive. Rejects if it is neither, or cannot be read. */
  async open(entry: Entry, copy = this.#nextCopy()): Promise<readonly Entry[]> {
    if (entry.kind === 'refused') throw new Error(entry.reason)
    if (entry.kind === 'folder') return listFolder(entry)
    if (entry.path !== undefined) this.archives.push(entry.path)
    return this.#listZip(entry, copy)
  }

  /** Replaces each download of Canvas or Moodle by its content. With `isClass`, also a lone folder around all items. */
  async flatten(all: readonly Entry[], isClass: boolean, depth = 0): Promise<Entry[]> {
    const outputs = all.filter((item) => moodleName(item.name) === null && isOutputFolder(item))
    this.skipped.push(...outputs.map(({ name }) => name))
    const items = all.filter((item) => !outputs.includes(item))
    const flat: Entry[][] = []
    const hasOneItem = items.filter(isWork).length === 1
    for (const item of items) {
      const isLone = isClass && items.length === 1
      const isStudents = hasDownloadName(item) && (!isLone || this.#namesStudent(item))
      const mayHoldClass = (item.kind === 'folder' || isZip(item.name)) && !isStudents && depth < MAX_WRAPPERS
      const copy = this.#nextCopy()
      // An unreadable archive becomes a submission, which reports the error.
      const inner = mayHoldClass
        ? await this.open(item, copy)
            .then((entries) => (this.#holdsClass(entries, isLone, hasOneItem) ? entries : null))
            .catch(() => null)
        : null
      if (inner === null) rmSync(copy, { force: true })
      flat.push(inner === null ? [item] : await this.flatten(inner, isLone || inner.length === 1, depth + 1))
    }
    return flat.flat()
  }

  #nextCopy(): string {
    return join(this.#scratch, `${++this.#archiveCount}.zip`)
  }

  #namesStudent(item: Entry): boolean {
    const { format, doubt } = layoutOf([item], this.#programFiles)
    return format !== 'plain' && doubt === null
  }

  /** `hasOneItem` says that only documents lie beside the folder or archive. */
  #holdsClass(entries: readonly Entry[], isLone: boolean, hasOneItem: boolean, depth = 0): boolean {
    if (entries.some(({ name }) => this.#programFiles.includes(name) || PROJECT.test(name))) return false
    if (isMost(entries.filter(hasDownloadName), entries) && (hasOneItem || this.#isDownload(entries))) return true
    const [only] = entries
    if (entries.length === 1 && only?.kind === 'folder')
      return depth < MAX_WRAPPERS && this.#holdsClass(listFolder(only), isLone, hasOneItem, depth + 1)
    return isLone && (entries.filter(isWork).length > 1 || (entries.length === 1 && isZip(only?.name ?? '')))
  }

  /** A student's own files, such as `run_10_20_a.dat`, may have the form of Canvas, but are not several people's programs. */
  #isDownload(entries: readonly Entry[]): boolean {
    const { format, groups } = layoutOf(entries, this.#programFiles)
    if (format !== 'canvas') return format === 'moodle'
    const types = this.#programFiles.map((file) => extname(file))
    const isProgram = (name: string): boolean =>
      isArchive(name) || (types.length === 0 ? !isDocument(name) : types.includes(extname(name)))
    const authors = groups.flatMap(({ student, items }) =>
      student !== null && items.some(({ file }) => isProgram(file)) ? [student.name || student.id] : []
    )
    return new Set(authors).size > 1
  }
}
