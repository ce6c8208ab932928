/** Sorts the files and folders of a class into submissions. Every item ends up in exactly one. */
import { rmSync } from 'node:fs'
import { basename, dirname, join, relative, sep } from 'node:path'
import { type DownloadName, parseDownloadName, type Student, withoutUploadNumber } from './download-names'
import { type Entry, isZip, openZip, type Zip } from './entries'
import { safeName, saveFile, stemOf } from './unpack'

export interface Submission {
  /** Unique among the submissions, and safe as a file name. */
  readonly name: string
  readonly student: Student | null
  readonly entries: readonly Entry[]
  /** Set for a folder that the command line names. */
  readonly folder: string | null
  readonly remarks: readonly string[]
}

/** The files that `grade` writes beside the submissions' folders. */
const RESERVED = ['grades.csv', 'junit.xml', 'index.html', 'canvas.csv', 'moodle.csv']
/** A file name may have 255 bytes. */
const MAX_NAME_BYTES = 240
const MAX_INNER_DOWNLOAD_BYTES = 2 ** 31
const MAX_WRAPPERS = 3

/** Opens the folders and archives that hold a whole class. The entries can be read until `close`. */
export class ClassReader {
  readonly #scratch: string
  readonly #programFiles: readonly string[]
  readonly #zips: Zip[] = []
  #copies = 0

  /** A folder that has one of `programFiles` is a student's. */
  constructor(scratch: string, programFiles: readonly string[]) {
    this.#scratch = scratch
    this.#programFiles = programFiles
  }

  close(): void {
    for (const zip of this.#zips) zip.close()
  }

  /** The entries of a folder or zip archive. Rejects if it is neither, or cannot be read. */
  async open(entry: Entry): Promise<Entry[]> {
    const zip = await this.#open(entry)
    this.#zips.push(zip)
    return zip.entries
  }

  /** Replaces each download of Canvas or Moodle by its content. With `isClass`, also a lone folder around all items. */
  async flatten(items: readonly Entry[], isClass: boolean, depth = 0): Promise<Entry[]> {
    const flat: Entry[] = []
    for (const item of items) {
      const mayHoldClass = item.kind === 'folder' || (isZip(item.name) && parseDownloadName(item.name) === null)
      const isStudents = item.kind === 'folder' && parseDownloadName(item.name) !== null
      // An unreadable archive becomes a submission, which reports the error.
      const zip = mayHoldClass && !isStudents && depth < MAX_WRAPPERS ? await this.#open(item).catch(() => null) : null
      const isLone = isClass && items.length === 1
      if (zip !== null && this.#holdsClass(zip.entries, isLone)) {
        this.#zips.push(zip)
        flat.push(...(await this.flatten(zip.entries, isLone || zip.entries.length === 1, depth + 1)))
      } else {
        zip?.close()
        flat.push(item)
      }
    }
    return flat
  }

  #holdsClass(entries: readonly Entry[], isLone: boolean): boolean {
    if (entries.some(({ name }) => this.#programFiles.includes(name))) return false
    if (entries.filter(({ name }) => parseDownloadName(name) !== null).length > entries.length / 2) return true
    const [only] = entries
    if (entries.length === 1 && only?.kind === 'folder') return this.#holdsClass(only.list(), isLone)
    return isLone && (entries.length > 1 || isZip(only?.name ?? ''))
  }

  async #open(entry: Entry): Promise<Zip> {
    if (entry.kind === 'refused') throw new Error(entry.reason)
    if (entry.kind === 'folder') return { entries: entry.list(), close: () => undefined }
    if (entry.path !== undefined) return openZip(entry.path)
    if (entry.bytes > MAX_INNER_DOWNLOAD_BYTES) throw new Error('it is too large')
    const copy = join(this.#scratch, `${++this.#copies}.zip`)
    await saveFile(entry, copy)
    const zip = await openZip(copy)
    const close = (): void => {
      zip.close()
      rmSync(copy, { force: true })
    }
    return { entries: zip.entries, close }
  }
}

type Item = { entry: Entry; parsed: DownloadName | null }

/** `folders` are the items that the command line names as folders. Their names are their paths below a common parent. */
export function submissionsOf(entries: readonly Entry[], folders: readonly string[] = []): Submission[] {
  const groups = new Map<unknown, Item[]>()
  for (const entry of entries) {
    const parsed = parseDownloadName(entry.name)
    const key = parsed === null ? entry : `${parsed.student.platform} ${parsed.student.id}`
    groups.set(key, [...(groups.get(key) ?? []), { entry, parsed }])
  }
  const folderNames = namesBelowParent(folders)
  const taken = new Set(RESERVED)
  return [...groups.values()].map((items) => {
    const { entry, parsed } = items[0] as Item
    const isLate = items.some((item) => item.parsed?.student.isLate)
    const student = parsed === null ? null : { ...parsed.student, isLate }
    const given = folderNames.get(entry.path ?? '')
    const ownName = entry.kind === 'file' ? stemOf(entry.name) : entry.name
    const wanted = student === null ? ownName : [student.name, student.id].filter(Boolean).join('_')
    const name = uniqueName(given ?? safeName(wanted), taken)
    const folder = given !== undefined && items.length === 1 ? (entry.path ?? null) : null
    return { name, student, folder, ...contentOf(items) }
  })
}

/** The files of one student under the names that the student gave them. Of two uploads of one file, the later wins. */
function contentOf(items: readonly Item[]): Pick<Submission, 'entries' | 'remarks'> {
  const entries: Entry[] = []
  const remarks: string[] = []
  const uploadOf = ({ parsed }: Item): number => parsed?.upload ?? 0
  const latest = new Map<string, Item>()
  for (const item of [...items].sort((a, b) => uploadOf(b) - uploadOf(a))) {
    const { entry, parsed } = item
    if (entry.kind === 'folder' && (parsed?.file ?? '') === '') {
      entries.push(...entry.list())
      continue
    }
    const file = parsed?.file || entry.name
    const name = parsed?.student.platform === 'canvas' ? withoutUploadNumber(file) : file
    const winner = latest.get(name)
    if (winner === undefined) {
      latest.set(name, item)
      entries.push({ ...entry, name })
    } else if (winner.entry.name !== entry.name)
      remarks.push(`${file} was not used, because ${winner.parsed?.file} was uploaded after it.`)
  }
  return { entries, remarks }
}

function namesBelowParent(folders: readonly string[]): Map<string, string> {
  let parent = dirname(folders[0] ?? '')
  const isBelow = (folder: string): boolean => !['..', ''].includes(relative(parent, folder).split(sep)[0] ?? '')
  while (!folders.every(isBelow) && dirname(parent) !== parent) parent = dirname(parent)
  const nameOf = (folder: string): string =>
    relative(parent, folder).replaceAll(/[\p{Cc}\\/:]/gu, '-') || basename(folder) || 'submission'
  return new Map(folders.map((folder) => [folder, nameOf(folder)]))
}

/** File systems may ignore case. */
function uniqueName(wanted: string, taken: Set<string>): string {
  const chars = [...wanted.slice(0, MAX_NAME_BYTES)]
  while (Buffer.byteLength(chars.join('')) > MAX_NAME_BYTES) chars.pop()
  const base = chars.join('')
  let name = base
  for (let n = 2; taken.has(name.toLowerCase()); n++) name = `${base}-${n}`
  taken.add(name.toLowerCase())
  return name
}
