/**
 * A LevelDB data folder, opened by one process at a time and tagged with its kind and version. Problems that the user
 * has to fix (in use, full, wrong version, damaged, not a data folder) are reported before anything is changed.
 */
import { closeSync, constants, existsSync, openSync, readFileSync, statSync, writeSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { join } from 'node:path'
import type { ClassicLevel } from 'classic-level'
import { makePrivateFolders } from '../util/make-folders'
import { crcOf } from './crc32c'
import { deletedError, DiskError, diskError, failedTableOf, reasonOf } from './disk-error'
import { contentOf, hasDatabase, lacksManifest, repairFiles } from './leveldb-repair'

/** Key of the folder's kind, version and owner. */
const IDENTITY = 'identity'
const VERSION = 1
/**
 * A summary of the records after the latest write, with that write's sequence number. It is stored in the database and
 * then in a separate file, so that either one reveals a loss in the other.
 */
const SUM = 'sum'
const SUM_FILE = 'SUM'
/** The file has a fixed size, so that it can be rewritten on a full disk. */
const SUM_CHARS = 80

/**
 * classic-level copies the options into every operation and then sets these fields on the copy. Declaring them here
 * keeps V8 from changing the shape of each copy, which takes two thirds of the CPU time of a batch.
 */
const BATCH_OPTIONS = { sync: true, type: '', key: '', value: undefined, keyEncoding: 'utf8', valueEncoding: 'view' }

export type DiskWrite = { type: 'put'; key: string; value: Uint8Array } | { type: 'del'; key: string }

/** The interface that a store needs from a disk. */
export interface Disk {
  /** The last `sum` written; null if there was none. */
  readonly sum: string | null
  /** Writes atomically, and resolves once the batch is durable. `sum` summarises all records after it. */
  write(batch: readonly DiskWrite[], sum?: string): Promise<void>
  /** The entries whose keys begin with `prefix`, in order, with the prefix removed. */
  entries(prefix: string): AsyncIterable<[key: string, value: Uint8Array]>
  close(): Promise<void>
}

/** `kind` distinguishes a node's folder from a lab's; `of` is the owner. */
export interface DiskIdentity {
  readonly kind: string
  readonly of: string
}

export interface DiskOptions {
  /** Called with a message when damaged bytes were repaired. */
  onError?: ((text: string) => void) | undefined
  /** Whether each write also flushes the drive's cache. On macOS, LevelDB leaves a synced write in that cache. */
  flushesDrive?: boolean | undefined
}

type Level = ClassicLevel<string, Uint8Array>

/**
 * Opens or creates the folder. If `of` is undefined, any owner is accepted. `hasLostWrites`: the database lacks a
 * write that the summary file records. Throws DiskError.
 */
export async function openDisk(
  folder: string,
  kind: string,
  of: string | undefined,
  { onError, flushesDrive = false }: DiskOptions = {}
): Promise<{ disk: Disk; identity: DiskIdentity | null; hasLostWrites: boolean }> {
  const content = checkFolder(folder)
  const repaired = await repairFiles(folder, 'all').catch((cause: unknown) => {
    throw diskError(folder, cause)
  })
  if (repaired > 0) onError?.(`damaged bytes repaired on disk: ${repaired}: ${folder}`)
  // Loaded lazily: most rings have no data folder, and the module takes 7 MB.
  const { ClassicLevel: LevelDB } = await import('classic-level')
  // The constructor starts opening the database.
  const level: Level = new LevelDB<string, Uint8Array>(folder, { valueEncoding: 'view' })
  try {
    await level.open()
    const identity = content === 'level' ? await identityOf(level, folder, kind) : null
    if (identity !== null && of !== undefined && identity.of !== of)
      throw new DiskError('foreign', `data folder belongs to ${identity.of}, not to ${of}: ${folder}`)
    const [inside, beside] = [sumIn(await level.get(SUM)), readSumFile(folder)]
    const hasLostWrites = beside.number > inside.number
    const disk = new LevelDisk(level, folder, hasLostWrites ? beside : inside, flushesDrive)
    if (identity === null && of !== undefined) await disk.write([claimFor(kind, of)])
    return { disk, identity, hasLostWrites }
  } catch (cause) {
    await level.close()
    throw diskError(folder, cause, lacksManifest(folder) || namesBadTable(folder, cause))
  }
}

/** Whether LevelDB failed to read a table. One that it failed to write no longer exists. */
function namesBadTable(folder: string, cause: unknown): boolean {
  const table = failedTableOf(cause)
  return table !== undefined && existsSync(join(folder, table))
}

/** The write that records a folder's owner. */
export function claimFor(kind: string, of: string): DiskWrite {
  return { type: 'put', key: IDENTITY, value: Buffer.from(JSON.stringify({ kind, version: VERSION, of })) }
}

class LevelDisk implements Disk {
  readonly #level: Level
  readonly #folder: string
  readonly #flushesDrive: boolean
  #last: Sum
  /** After a failure LevelDB refuses writes until it is reopened. */
  #hasFailed = false
  /** Whether a write has found the folder missing, or other files in it. */
  #wasDeleted = false
  /** What the summary file holds. It tells this folder from another one at the same path. */
  #filed: Sum
  /** Identifies the files that LevelDB has open. */
  #lock: string | null

  constructor(level: Level, folder: string, last: Sum, flushesDrive: boolean) {
    this.#level = level
    this.#folder = folder
    this.#flushesDrive = flushesDrive
    this.#last = last
    this.#filed = readSumFile(folder)
    this.#lock = lockOf(folder)
  }

  get sum(): string | null {
    return this.#last.text
  }

  async write(batch: readonly DiskWrite[], sum?: string): Promise<void> {
    // A move to another file system and back leaves copies at the path, while LevelDB writes to the deleted originals.
    if (lockOf(this.#folder) !== this.#lock) this.#hasFailed = this.#wasDeleted = true
    if (this.#hasFailed) await this.#reopen()
    const next = sum === undefined ? null : { number: this.#last.number + 1, text: sum }
    const text = next === null ? '' : textOf(next)
    const noted: DiskWrite[] = next === null ? [] : [{ type: 'put', key: SUM, value: Buffer.from(text) }]
    try {
      await this.#level.batch([...batch, ...noted], BATCH_OPTIONS)
      // This precedes the summary file, which must not record a write that a power cut can still lose.
      if (this.#flushesDrive) await flushDriveOf(this.#folder)
    } catch (cause) {
      this.#hasFailed = true
      // The write may have reached the disk. Reusing its number would hide the loss of the next write.
      this.#last = { ...this.#last, number: this.#last.number + 1 }
      throw cause
    }
    if (next === null) return
    this.#last = next
    const outcome = writeSumFile(this.#folder, text)
    // LevelDB's open files accept writes even after they are deleted, so this is the only sign of it.
    if (outcome === 'deleted') throw this.#deleted()
    if (outcome === 'written') this.#filed = next
  }

  /** Refuses to continue in an empty folder, or in another one, which would lack the earlier records. */
  async #reopen(): Promise<void> {
    const folder = this.#folder
    if (!hasDatabase(folder)) throw this.#deleted()
    if (this.#wasDeleted && readSumFile(folder).text !== this.#filed.text) throw this.#deleted()
    await this.#level.close()
    await repairFiles(folder, 'logs')
    await this.#level.open()
    // A copy that was taken during writes can have the newest summary file, but an older log.
    if (this.#wasDeleted && sumIn(await this.#level.get(SUM)).number < this.#filed.number) throw this.#deleted()
    this.#lock = lockOf(folder)
    this.#hasFailed = this.#wasDeleted = false
  }

  #deleted(): DiskError {
    this.#hasFailed = this.#wasDeleted = true
    return deletedError(this.#folder)
  }

  async *entries(prefix: string): AsyncIterable<[string, Uint8Array]> {
    try {
      // The upper bound of the prefix: its last character plus one.
      const behind = prefix.slice(0, -1) + String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1)
      for await (const [key, value] of this.#level.iterator({ gte: prefix, lt: behind }))
        yield [key.slice(prefix.length), value]
    } catch (cause) {
      throw diskError(this.#folder, cause, namesBadTable(this.#folder, cause))
    }
  }

  close(): Promise<void> {
    return this.#level.close()
  }
}

/** On macOS, Node's `fsync` asks for `F_FULLFSYNC`, which makes durable all that was synced on the same drive. */
async function flushDriveOf(folder: string): Promise<void> {
  // LevelDB may delete its files at any time, except `LOCK`. Closing a descriptor of that one would release the lock.
  const handle = await open(folder, 'r')
  try {
    await handle.sync()
  } finally {
    await handle.close()
  }
}

/** The device and inode of LevelDB's lock file; null if it is missing, and on Windows, which cannot move open files. */
function lockOf(folder: string): string | null {
  if (process.platform === 'win32') return null
  try {
    const { dev, ino } = statSync(join(folder, 'LOCK'), { bigint: true })
    return `${dev}:${ino}`
  } catch {
    return null
  }
}

/** Classifies the folder's contents. Throws DiskError if it is not a usable data folder. */
function checkFolder(folder: string): ReturnType<typeof contentOf> {
  let content: ReturnType<typeof contentOf>
  try {
    makePrivateFolders(folder)
    content = contentOf(folder, SUM_FILE)
  } catch (cause) {
    throw new DiskError('io', `data folder cannot be used: ${folder}: ${reasonOf(cause)}`, { cause })
  }
  if (content === 'other') throw new DiskError('foreign', `not a data folder, and not empty: ${folder}`)
  if (content === 'headless') throw new DiskError('damaged', `data folder is damaged: ${folder}: CURRENT is missing`)
  return content
}

async function identityOf(level: Level, folder: string, kind: string): Promise<DiskIdentity | null> {
  const bytes = await level.get(IDENTITY)
  if (bytes === undefined) {
    // Either the identity was lost to corruption, or the database belongs to another program.
    if ((await level.get(SUM)) !== undefined) return null
    for await (const _ of level.keys({ limit: 1 })) throw new DiskError('foreign', `not a data folder: ${folder}`)
    return null
  }
  let found: Partial<DiskIdentity & { version: number }>
  try {
    found = JSON.parse(Buffer.from(bytes).toString()) as typeof found
  } catch (cause) {
    throw new DiskError('damaged', `data folder is damaged: ${folder}: ${reasonOf(cause)}`, { cause })
  }
  if (found.kind !== kind) throw new DiskError('foreign', `data folder has the wrong kind: ${found.kind}: ${folder}`)
  if (found.version !== VERSION)
    throw new DiskError('version', `data folder has version ${found.version}, not ${VERSION}: ${folder}`)
  return { kind, of: String(found.of) }
}

interface Sum {
  readonly number: number
  readonly text: string | null
}

/** Includes a checksum, so that a damaged summary does not raise a false alarm. */
function textOf({ number, text }: Sum): string {
  const body = Buffer.from(`${number} ${text}`)
  return `${body.toString()} ${crcOf(body, 0, body.length)}\n`
}

const sumIn = (bytes: Uint8Array | undefined): Sum => parsed(Buffer.from(bytes ?? []).toString())

function readSumFile(folder: string): Sum {
  try {
    return parsed(readFileSync(join(folder, SUM_FILE), 'utf8'))
  } catch {
    return parsed('')
  }
}

function parsed(text: string): Sum {
  const [, number, sum] = /^(\d+) (\S+) \d+\n/.exec(text) ?? []
  const found = { number: Number(number), text: sum ?? null }
  return sum !== undefined && text.startsWith(textOf(found)) ? found : { number: 0, text: null }
}

/** A stale file only means that fewer losses are detected, and the next write tries again. */
function writeSumFile(folder: string, text: string, flags = constants.O_WRONLY): 'written' | 'stale' | 'deleted' {
  try {
    // The file is overwritten in place, not truncated.
    const file = openSync(join(folder, SUM_FILE), flags)
    try {
      writeSync(file, text.padEnd(SUM_CHARS))
    } finally {
      closeSync(file)
    }
    return 'written'
  } catch (cause) {
    if (!['ENOENT', 'ENOTDIR'].includes((cause as NodeJS.ErrnoException).code ?? '')) return 'stale'
    // Creating the file at once would hide that the folder was emptied.
    if (flags !== constants.O_WRONLY || !hasDatabase(folder)) return 'deleted'
    return writeSumFile(folder, text, flags | constants.O_CREAT)
  }
}
