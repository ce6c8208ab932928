/** Shows folders and zip archives as one kind of tree, whose files are read only when they are needed. */
import { createReadStream, readdirSync, realpathSync, statSync } from 'node:fs'
import { basename, dirname, join, sep } from 'node:path'
import * as zlib from 'node:zlib'
import { type Entry as ZipEntry, getFileNameLowLevel, openPromise, type ZipFile } from 'yauzl'
import { count } from '../../../shared/util/words'

/** `path` is set for an entry on the disk. */
export type Entry = { readonly name: string; readonly path?: string } & (
  | { readonly kind: 'file'; readonly bytes: number; read(): AsyncIterable<Buffer> }
  | { readonly kind: 'folder'; list(): Entry[] }
  | { readonly kind: 'refused'; readonly reason: string }
)
export type FileEntry = Extract<Entry, { kind: 'file' }>

const MAX_ZIP_ENTRIES = 500_000
const MAX_PATH_PARTS = 40
/** What archivers, file managers and tools leave behind. */
const LITTER = /^(__MACOSX|\._.*|\.DS_Store|Thumbs\.db|desktop\.ini|\.git|__pycache__|\.?venv)$/i

export const isLitter = (name: string): boolean => LITTER.test(name)
export const isZip = (name: string): boolean => /\.zip$/i.test(name)

const byName = (a: Entry, b: Entry): number => a.name.localeCompare(b.name, 'en', { numeric: true })

/** Why a file operation failed, without the path that Node puts in its message. */
export function reasonOf(cause: unknown): string {
  const { message, syscall } = cause as NodeJS.ErrnoException
  return syscall === undefined ? message : message.replace(/^\w+: |, \w+( '.*)?$/gs, '')
}

/** Whether a path is a symbolic link to something outside its own folder. */
export const leavesFolder = (path: string): boolean =>
  !realpathSync(path).startsWith(join(realpathSync(dirname(path)), sep))

/** A file or folder on the disk. It follows symbolic links. */
export function diskEntry(path: string): Entry {
  const name = basename(path).normalize()
  try {
    const stats = statSync(path)
    if (stats.isFile()) return { name, path, kind: 'file', bytes: stats.size, read: () => createReadStream(path) }
    if (!stats.isDirectory()) return { name, kind: 'refused', reason: 'not a regular file' }
    const names = readdirSync(path).filter((one) => !isLitter(one))
    return { name, path, kind: 'folder', list: () => names.map((one) => diskEntry(join(path, one))).sort(byName) }
  } catch (cause) {
    return { name, kind: 'refused', reason: reasonOf(cause) }
  }
}

/** The parts of a path in an archive. Archivers on Windows may separate them with backslashes. */
export const partsOf = (path: string): string[] =>
  path
    .normalize()
    .split(/[\\/]/)
    .filter((part) => part !== '' && part !== '.')

/** Why a path in an archive must not be unpacked; null if it may. */
export function pathError(parts: readonly string[]): string | null {
  if (parts.includes('..')) return 'its path leads out of the archive'
  return parts.length > MAX_PATH_PARTS ? `its path has more than ${MAX_PATH_PARTS} parts` : null
}

export interface Zip {
  readonly entries: Entry[]
  close(): void
}

/** Lists a zip archive. A bad entry fails only when it is read. Rejects if the list itself is damaged. */
export async function openZip(path: string): Promise<Zip> {
  // yauzl would refuse the whole archive for one bad name, if it decoded the names.
  const zip = await openPromise(path, { autoClose: false, decodeStrings: false }).catch((cause: unknown) => {
    throw new Error(/central directory/i.test(reasonOf(cause)) ? 'not a zip archive, or cut short' : reasonOf(cause))
  })
  try {
    if (zip.entryCount > MAX_ZIP_ENTRIES) throw new Error(`it has more than ${count(MAX_ZIP_ENTRIES)} entries`)
    const root = new ZipFolder()
    for await (const entry of zip.eachEntry()) root.add(zip, entry)
    return { entries: root.list(), close: () => zip.close() }
  } catch (cause) {
    zip.close()
    throw cause
  }
}

class ZipFolder {
  readonly #files: Entry[] = []
  readonly #folders = new Map<string, ZipFolder>()

  list(): Entry[] {
    const folders = [...this.#folders].map(([name, one]): Entry => ({ name, kind: 'folder', list: () => one.list() }))
    return [...folders, ...this.#files].sort(byName)
  }

  add(zip: ZipFile, entry: ZipEntry): void {
    const path = nameOf(entry)
    const parts = partsOf(path)
    const [first = '', ...others] = parts
    if (parts.length === 0 || parts.some(isLitter)) return
    const reason = pathError(parts)
    if (reason !== null) {
      const isInFolder = first !== '..'
      const name = (isInFolder ? others : parts).join('/')
      this.#folder(isInFolder ? [first] : []).#files.push({ name, kind: 'refused', reason })
    } else if (/[\\/]$/.test(path)) this.#folder(parts)
    else this.#folder(parts.slice(0, -1)).#files.push(fileOf(zip, entry, parts.at(-1) ?? ''))
  }

  #folder([name, ...below]: readonly string[]): ZipFolder {
    if (name === undefined) return this
    const folder = this.#folders.get(name) ?? new ZipFolder()
    this.#folders.set(name, folder)
    return folder.#folder(below)
  }
}

/** Many archivers write UTF-8 names without setting the flag for it. */
function nameOf({ generalPurposeBitFlag, fileNameRaw, extraFields }: ZipEntry): string {
  const text = fileNameRaw.toString()
  return text.includes('\ufffd') ? getFileNameLowLevel(generalPurposeBitFlag, fileNameRaw, extraFields, false) : text
}

function fileOf(zip: ZipFile, entry: ZipEntry, name: string): Entry {
  const isLink = ((entry.externalFileAttributes >>> 16) & 0o170000) === 0o120000
  if (isLink) return { name, kind: 'refused', reason: 'it is a symbolic link' }
  if (entry.isEncrypted()) return { name, kind: 'refused', reason: 'it is protected by a password' }
  async function* read(): AsyncIterable<Buffer> {
    // yauzl verifies sizes but not checksums, which need Node 20.15.
    const crc32 = zlib.crc32 as typeof zlib.crc32 | undefined
    let crc = 0
    for await (const chunk of await zip.openReadStreamPromise(entry)) {
      crc = crc32?.(chunk, crc) ?? 0
      yield chunk
    }
    if (crc32 !== undefined && crc !== entry.crc32) throw new Error('its checksum is wrong')
  }
  return { name, kind: 'file', bytes: entry.uncompressedSize, read }
}
