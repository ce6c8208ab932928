/**
 * A folder with a LevelDB of ours: opened by one process at a time, of a kind and a version that we know. Everything that
 * a person may have to mend (in use, full, another version, damaged, no folder of ours) is told before anything is changed.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { ClassicLevel } from 'classic-level'
import { crcOf } from './crc32c'
import { DiskError, diskError, reasonOf } from './disk-error'
import { contentOf, repairFiles } from './leveldb-repair'

/** A folder's own account of what it is, kept in it. */
const IDENTITY = 'identity'
const VERSION = 1
/**
 * What the newest write left there, with the number of that write: among the records, and in a file beside them that is written
 * after each one. Whatever is lost, and however, one of the two knows of it.
 */
const SUM = 'sum'
const SUM_FILE = 'SUM'
/** So that the file never grows, and a full disk takes it. */
const SUM_CHARS = 80

export type DiskWrite = { type: 'put'; key: string; value: Uint8Array } | { type: 'del'; key: string }

/** What a store needs of a disk. */
export interface Disk {
  /** What was written last with a `sum`; null when nothing was. */
  readonly sum: string | null
  /** All of it or nothing; when it resolves, it is on the medium. `sum`: of all that is there then. */
  write(batch: readonly DiskWrite[], sum?: string): Promise<void>
  /** Keys that begin with `prefix`, which they are told without, in their order, with their values. */
  entries(prefix: string): AsyncIterable<[key: string, value: Uint8Array]>
  close(): Promise<void>
}

/** What a folder is for: `kind` keeps folders of nodes and of labs apart, `of` says whose it is. */
export interface DiskIdentity {
  readonly kind: string
  readonly of: string
}

type Level = ClassicLevel<string, Uint8Array>

/** Opens the folder, or makes it. `of` undefined takes whatever it is of. Throws DiskError. */
export async function openDisk(
  folder: string,
  kind: string,
  of: string | undefined,
  onError?: (text: string) => void
): Promise<{ disk: Disk; identity: DiskIdentity | null }> {
  const content = checkFolder(folder)
  const mended = await repairFiles(folder, 'all').catch((cause: unknown) => {
    throw diskError(folder, cause)
  })
  if (mended > 0) onError?.(`damaged places on disk and put right: ${mended}: ${folder}`)
  // Loaded with the first folder: most rings keep nothing, and it takes 7 MB.
  const { ClassicLevel: LevelDB } = await import('classic-level')
  // It opens by itself from here on.
  const level: Level = new LevelDB<string, Uint8Array>(folder, { valueEncoding: 'view' })
  try {
    await level.open()
    const identity = content === 'level' ? await identityOf(level, folder, kind) : null
    if (identity !== null && of !== undefined && identity.of !== of)
      throw new DiskError('foreign', `data folder belongs to ${identity.of}, not to ${of}: ${folder}`)
    const disk = new LevelDisk(level, folder, newest(await level.get(SUM), folder))
    if (identity === null && of !== undefined) await disk.write([claimFor(kind, of)])
    return { disk, identity }
  } catch (cause) {
    await level.close()
    throw diskError(folder, cause)
  }
}

/** The write that makes a folder somebody's. */
export function claimFor(kind: string, of: string): DiskWrite {
  return { type: 'put', key: IDENTITY, value: Buffer.from(JSON.stringify({ kind, version: VERSION, of })) }
}

class LevelDisk implements Disk {
  readonly #level: Level
  readonly #folder: string
  #last: Sum
  /** LevelDB writes nothing more after a failure until it was opened anew. */
  #hasFailed = false

  constructor(level: Level, folder: string, last: Sum) {
    this.#level = level
    this.#folder = folder
    this.#last = last
  }

  get sum(): string | null {
    return this.#last.text
  }

  async write(batch: readonly DiskWrite[], sum?: string): Promise<void> {
    if (this.#hasFailed) {
      await this.#level.close()
      await repairFiles(this.#folder, 'logs')
      await this.#level.open()
      this.#hasFailed = false
    }
    const next = sum === undefined ? null : { number: this.#last.number + 1, text: sum }
    const noted: DiskWrite[] = next === null ? [] : [{ type: 'put', key: SUM, value: Buffer.from(textOf(next)) }]
    try {
      await this.#level.batch([...batch, ...noted], { sync: true })
    } catch (cause) {
      this.#hasFailed = true
      // It may be there all the same: with its number the next write would not pass for a later one, and nobody would miss it.
      this.#last = { ...this.#last, number: this.#last.number + 1 }
      throw cause
    }
    if (next === null) return
    this.#last = next
    noteBeside(this.#folder, next)
  }

  async *entries(prefix: string): AsyncIterable<[string, Uint8Array]> {
    try {
      // Behind every key with this prefix: its last character raised by one.
      const behind = prefix.slice(0, -1) + String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1)
      for await (const [key, value] of this.#level.iterator({ gte: prefix, lt: behind }))
        yield [key.slice(prefix.length), value]
    } catch (cause) {
      throw diskError(this.#folder, cause)
    }
  }

  close(): Promise<void> {
    return this.#level.close()
  }
}

/** What is in the folder. Throws DiskError when it is somebody else's. */
function checkFolder(folder: string): ReturnType<typeof contentOf> {
  let content: ReturnType<typeof contentOf>
  try {
    make(folder)
    content = contentOf(folder, SUM_FILE)
  } catch (cause) {
    throw new DiskError('trouble', `data folder cannot be used: ${folder}: ${reasonOf(cause)}`, { cause })
  }
  if (content === 'other') throw new DiskError('foreign', `not a data folder, and not empty: ${folder}`)
  if (content === 'headless') throw new DiskError('damaged', `data folder is damaged: ${folder}: CURRENT is missing`)
  return content
}

/** One folder after the other: made at once, Node names the wrong reason where the disk is read-only. */
function make(folder: string): void {
  if (existsSync(folder)) return
  make(dirname(folder))
  try {
    mkdirSync(folder)
  } catch (cause) {
    // Another node may have been quicker.
    if (!existsSync(folder)) throw cause
  }
}

async function identityOf(level: Level, folder: string, kind: string): Promise<DiskIdentity | null> {
  const bytes = await level.get(IDENTITY)
  if (bytes === undefined) {
    // Damage took it, or the folder is of somebody else.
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
  if (found.kind !== kind) throw new DiskError('foreign', `data folder is of another kind: ${found.kind}: ${folder}`)
  if (found.version !== VERSION)
    throw new DiskError('version', `data folder is of version ${found.version}, not ${VERSION}: ${folder}`)
  return { kind, of: String(found.of) }
}

interface Sum {
  readonly number: number
  readonly text: string | null
}

/** With a checksum: a damaged one must not raise an alarm. */
function textOf({ number, text }: Sum): string {
  const said = Buffer.from(`${number} ${text}`)
  return `${said.toString()} ${crcOf(said, 0, said.length)}\n`
}

/** The later one of what is said among the records and beside them. */
function newest(among: Uint8Array | undefined, folder: string): Sum {
  const inside = parsed(among === undefined ? '' : Buffer.from(among).toString())
  try {
    const beside = parsed(readFileSync(join(folder, SUM_FILE), 'utf8'))
    return beside.number > inside.number ? beside : inside
  } catch {
    return inside
  }
}

function parsed(text: string): Sum {
  const [, number, sum] = /^(\d+) (\S+) \d+\n/.exec(text) ?? []
  const found = { number: Number(number), text: sum ?? null }
  return sum !== undefined && text.startsWith(textOf(found)) ? found : { number: 0, text: null }
}

/** Without it, or with an older one, less is noticed; nothing is lost by that. */
function noteBeside(folder: string, sum: Sum): void {
  const [file, text] = [join(folder, SUM_FILE), textOf(sum).padEnd(SUM_CHARS)]
  try {
    writeFileSync(file, text, { flag: existsSync(file) ? 'r+' : 'w' })
  } catch {
    // The next write tries again.
  }
}
