/** Copies a submission into a working folder and unpacks its archives. It creates only files and folders, never links. */
import { createReadStream, createWriteStream, existsSync, mkdirSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { createGunzip } from 'node:zlib'
import { extract } from 'tar-stream'
import { count } from '../../../shared/util/words'
import {
  type Entry,
  type FileEntry,
  isLitter,
  isZip,
  leavesFolder,
  openZip,
  partsOf,
  pathError,
  reasonOf
} from './entries'

export const UNPACK_LIMITS = { bytes: 256 * 2 ** 20, entries: 20_000, nestedArchives: 3 }

/** Canvas numbers a repeated upload before the last dot. */
const TAR = /\.(tar|tar(-\d+)?\.gz|tgz)$/i
const UNSUPPORTED = /\.(rar|7z|bz2|xz|zst)$/i

/** The name of an archive without its extension. Other names are unchanged. */
export const stemOf = (name: string): string => name.replace(TAR, '').replace(/\.zip$/i, '')

/** A name that every system accepts as one part of a path. */
export function safeName(name: string): string {
  const safe = name.replaceAll(/[\p{Cc}\\/:*?"<>|]/gu, '-').replace(/[. ]$/, '-')
  return safe === '' || /^(con|prn|aux|nul|com\d|lpt\d)(\.|$)/i.test(safe) ? `_${safe}` : safe
}

/** Writes a file. It is executable, because downloads lose that permission. */
export async function saveFile(entry: FileEntry, path: string): Promise<void> {
  mkdirSync(dirname(path), { recursive: true })
  try {
    await pipeline(entry.read(), createWriteStream(path, { mode: 0o755 }))
  } catch (cause) {
    rmSync(path, { force: true })
    throw cause
  }
}

export class Unpacker {
  /** The files that were found, with `/` between the parts of their paths. */
  readonly found: string[] = []
  /** Each says which file is missing from the copy, and why. */
  readonly errors: string[] = []
  readonly #root: string
  readonly #limits: typeof UNPACK_LIMITS
  #bytes = 0
  #entries = 0

  constructor(root: string, limits = UNPACK_LIMITS) {
    this.#root = root
    this.#limits = limits
    mkdirSync(root, { recursive: true })
  }

  /** Never rejects. `depth` is the number of archives around the entries. */
  async add(entries: readonly Entry[], parent: readonly string[] = [], depth = 0): Promise<void> {
    // Files go first, so that a large folder cannot use up the limits before the program beside it.
    const isFolder = ({ kind }: Entry): number => Number(kind === 'folder')
    for (const entry of [...entries].sort((a, b) => isFolder(a) - isFolder(b))) {
      if (!this.#countEntry()) return
      const parts = [...parent, entry.name]
      await this.#addOne(entry, parts, depth).catch((cause: unknown) =>
        this.errors.push(`${parts.join('/')} was not unpacked: ${reasonOf(cause)}.`)
      )
    }
  }

  #countEntry(): boolean {
    const { entries } = this.#limits
    if (++this.#entries === entries + 1) this.errors.push(`Only the first ${count(entries)} files were unpacked.`)
    return this.#entries <= entries
  }

  #pathOf(parts: readonly string[]): string {
    // Elsewhere a program may use any name, and an entry's name is never `..` or has a separator.
    return join(this.#root, ...(process.platform === 'win32' ? parts.map(safeName) : parts))
  }

  async #addOne(entry: Entry, parts: readonly string[], depth: number): Promise<void> {
    if (entry.kind !== 'folder') this.found.push(parts.join('/'))
    if (entry.kind === 'refused') throw new Error(entry.reason)
    if (entry.path !== undefined && leavesFolder(entry.path)) throw new Error('it is a link that leaves its folder')
    const error = pathError(parts)
    if (error !== null) throw new Error(error)
    const path = this.#pathOf(parts)
    if (entry.kind === 'folder') {
      mkdirSync(path, { recursive: true })
      return this.add(entry.list(), parts, depth)
    }
    const { bytes, nestedArchives } = this.#limits
    if (this.#bytes + entry.bytes > bytes) throw new Error(`a submission may have ${count(bytes / 2 ** 20)} MiB`)
    this.#bytes += entry.bytes
    await saveFile(entry, path)
    if (UNSUPPORTED.test(entry.name)) throw new Error('only zip, tar and tar.gz archives are supported')
    if (stemOf(entry.name) === entry.name) return
    if (depth === nestedArchives) throw new Error(`archives may be nested ${nestedArchives} deep`)
    // An archive gets a new folder, so that it cannot replace other files.
    const folder = [...parts.slice(0, -1), `${entry.name}.unpacked`]
    if (existsSync(this.#pathOf(folder))) throw new Error('another archive has the same name')
    if (!isZip(entry.name)) return this.#addTar(path, folder, depth + 1)
    const zip = await openZip(path)
    await this.add(zip.entries, folder, depth + 1).finally(() => zip.close())
  }

  async #addTar(path: string, folder: readonly string[], depth: number): Promise<void> {
    const tar = extract()
    const streams = [createReadStream(path), ...(/gz$/i.test(path) ? [createGunzip()] : []), tar]
    // An error destroys `tar`, which ends the loop below with that error.
    pipeline(streams as NodeJS.ReadWriteStream[]).catch(() => undefined)
    let streamedBytes = 0
    for await (const stream of tar) {
      const { name: full, type, size: bytes = 0 } = stream.header
      // Skipping an entry of a tar archive means inflating it.
      if ((streamedBytes += bytes) > this.#limits.bytes) throw new Error('it is too large')
      const parts = partsOf(full)
      const name = parts.at(-1)
      if (name === undefined || type === 'directory' || parts.some(isLitter)) {
        if (!this.#countEntry()) return
      } else {
        const read = (): AsyncIterable<Buffer> => stream as AsyncIterable<Buffer>
        const reason = 'it is a link or a device'
        const entry: Entry = type === 'file' ? { name, kind: 'file', bytes, read } : { name, kind: 'refused', reason }
        await this.add([entry], [...folder, ...parts.slice(0, -1)], depth)
        if (this.#entries > this.#limits.entries) return
      }
      stream.resume()
    }
  }
}
