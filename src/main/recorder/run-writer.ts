/**
 * Saves a recording to a folder and reads it back. Finished blocks are appended to files, and the oldest files go when
 * space runs out. The current block's batches are logged as they come, so a crash loses only the last moment.
 */
import { mkdir, readdir, rm, rmdir, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { LabState } from '../../shared/model/types'
import type { SavedRunInfo } from '../../shared/recording/types'
import type { RpcColumns } from '../../shared/recording/rpc-columns'
import { messageOf } from '../../shared/util/errors'
import { plural } from '../../shared/util/words'
import type { Batch } from '../../shared/model/schemas/stream'
import { createSha256 } from '../util/bytes'
import { BlockWriter } from './block'
import { columnsFromBytes, columnsToBytes } from './compression'
import { type BlockParts, LineReader, type ReadRecording } from './recording-lines'
import { timelineOf } from './timeline'

/** Receives a copy of a recording as it is made. */
export interface RecordingSink {
  /** Starts a block with this state as JSON. Returns the block's number. */
  begin(state: string): number
  /** Adds the next batch of that block, as JSON, and its calls. */
  add(batch: string, calls: readonly RpcColumns[]): void
  /** Finishes a block with its line. `begun` is its number, or null if this sink did not begin it. */
  end(begun: number | null, line: string): Promise<void>
}

export interface RetentionLimits {
  /** The limit for all runs in the folder. Beyond it, the oldest files are deleted. */
  mostBytes: number
  /** The size at which a new file is started. */
  fileBytes: number
}

const BLOCKS = /^(\d{6,})\.blocks$/
const OPEN = /^\d{6,}\.open$/
const KEYS = /^\d{6,}\.keys$/

const fileName = (number: number, ending: 'blocks' | 'open' | 'keys'): string =>
  `${String(number).padStart(6, '0')}.${ending}`

/** Writes one run. Never throws: `onError` is called on a disk error, and not again until a write has succeeded. */
export class RunWriter implements RecordingSink {
  readonly #parent: string
  readonly #folder: string
  readonly #limits: RetentionLimits
  readonly #onError: (reason: string) => void
  #file = 1
  #fileBytes = 0
  #isFailing = false
  /** The number of the current block, and its lines that the last queued write will take. */
  #open = 0
  #waiting: string[] | null = null
  /** The current key file: its number, the size of its first span, and its total size. */
  #keysFile = 0
  #heldBytes = 0
  #keysBytes = 0
  #writing: Promise<void> = Promise.resolve()

  constructor(parent: string, run: string, bounds: RetentionLimits, onError: (reason: string) => void) {
    this.#parent = parent
    this.#folder = join(parent, run)
    this.#limits = bounds
    this.#onError = onError
  }

  begin(state: string): number {
    this.#waiting = null
    this.#open++
    this.#write(`{"state":${state},"sum":"${sumOf(state, [])}"}`)
    return this.#open
  }

  add(batch: string, calls: readonly RpcColumns[]): void {
    const packed = calls.map((columns) => columnsToBytes(columns).toString('base64'))
    this.#write(`{"batch":${batch},"calls":${JSON.stringify(packed)},"sum":"${sumOf(batch, packed)}"}`)
  }

  end(begun: number | null, line: string): Promise<void> {
    return this.#enqueue(async () => {
      const text = `${line}\n`
      if (this.#fileBytes > 0 && this.#fileBytes + text.length > this.#limits.fileBytes) {
        this.#file++
        this.#fileBytes = 0
      }
      await this.#append(fileName(this.#file, 'blocks'), text)
      this.#fileBytes += text.length
      if (begun !== null) await rm(join(this.#folder, fileName(begun, 'open')), { force: true })
      await freeSpace(this.#parent, this.#limits.mostBytes)
    })
  }

  /** Whether the next key span must list all held replicas, so that it can start a self-contained file. */
  get wantsHeld(): boolean {
    return (
      this.#keysBytes === 0 || this.#keysBytes - this.#heldBytes > Math.max(this.#limits.fileBytes, this.#heldBytes)
    )
  }

  /** Writes a key span, given as the parts of its line. */
  addKeys(line: readonly string[], isHeld: boolean): Promise<void> {
    return this.#enqueue(async () => {
      const bytes = line.reduce((sum, part) => sum + part.length, 1)
      if (isHeld) {
        this.#keysFile++
        this.#heldBytes = bytes
        this.#keysBytes = 0
      }
      await this.#append(fileName(this.#keysFile, 'keys'), [...line, '\n'])
      this.#keysBytes += bytes
      await freeSpace(this.#parent, this.#limits.mostBytes)
    })
  }

  /** Lines that arrive during a write are batched into the next one. */
  #write(line: string): void {
    if (this.#waiting !== null) return void this.#waiting.push(`${line}\n`)
    const [name, lines] = [fileName(this.#open, 'open'), [`${line}\n`]]
    this.#waiting = lines
    void this.#enqueue(() => {
      if (this.#waiting === lines) this.#waiting = null
      return this.#append(name, lines.join(''))
    })
  }

  async #append(name: string, text: string | readonly string[]): Promise<void> {
    // Another lab may have deleted the folder to free space.
    await mkdir(this.#folder, { recursive: true, mode: 0o700 })
    await writeFile(join(this.#folder, name), text, { flag: 'a', mode: 0o600 })
  }

  #enqueue(work: () => Promise<void>): Promise<void> {
    this.#writing = this.#writing.then(work).then(
      () => void (this.#isFailing = false),
      (cause: unknown) => {
        // Start a new file, so that a partial write does not corrupt what follows.
        this.#file++
        this.#fileBytes = this.#keysBytes = 0
        if (!this.#isFailing) this.#onError(messageOf(cause))
        this.#isFailing = true
      }
    )
    return this.#writing
  }
}

function sumOf(text: string, calls: readonly string[]): string {
  const hash = createSha256().update(text)
  for (const one of calls) hash.update(`\n${one}`)
  return hash.digest('hex').slice(0, 16)
}

interface RunFile {
  path: string
  run: string
  name: string
  bytes: number
  /** The modification time, in milliseconds since 1970. */
  atMs: number
}

/** The files of all runs: oldest run first, and by modification time within a run. */
async function filesIn(parent: string): Promise<RunFile[]> {
  const files: RunFile[] = []
  for (const run of (await namesIn(parent)).filter(isRun)) {
    const ofRun: RunFile[] = []
    for (const name of await namesIn(join(parent, run))) {
      if (![BLOCKS, OPEN, KEYS].some((kind) => kind.test(name))) continue
      const path = join(parent, run, name)
      const stats = await stat(path).catch(() => null)
      if (stats !== null) ofRun.push({ path, run, name, bytes: stats.size, atMs: stats.mtimeMs })
    }
    // The last key file applies to everything after it, so it counts as the newest.
    const keys = ofRun.filter(({ name }) => KEYS.test(name)).at(-1)
    if (keys !== undefined) keys.atMs = Math.max(...ofRun.map(({ atMs }) => atMs))
    files.push(...ofRun.sort((a, b) => a.atMs - b.atMs))
  }
  return files
}

/** The sorted names in a folder; empty if the folder does not exist. */
async function namesIn(folder: string): Promise<string[]> {
  try {
    return (await readdir(folder)).sort()
  } catch (cause) {
    if (['ENOENT', 'ENOTDIR'].includes((cause as NodeJS.ErrnoException).code ?? '')) return []
    throw cause
  }
}

async function freeSpace(parent: string, mostBytes: number): Promise<void> {
  const files = await filesIn(parent)
  let bytes = files.reduce((sum, file) => sum + file.bytes, 0)
  for (const [i, file] of files.entries()) {
    if (bytes <= mostBytes) return
    await rm(file.path, { force: true })
    bytes -= file.bytes
    // Remove a run's folder with its last file.
    if (files[i + 1]?.run !== file.run) await rmdir(join(parent, file.run)).catch(() => undefined)
  }
}

const RUN = /^(\d{4}-\d\d-\d\dT)(\d\d)-(\d\d)-(\d\d\.\d{3}Z)-\d+$/

/** The folder name of a run: its start time and the process id, so that two labs do not collide. */
export const runName = (startedAt: number, process: number): string =>
  `${new Date(startedAt).toISOString().replaceAll(':', '-')}-${process}`

/** Whether `name` is a run's folder name. No other folder is read. */
const isRun = (name: string): boolean => RUN.test(name)

const startOf = (run: string): number => Date.parse(run.replace(RUN, '$1$2:$3:$4'))

/** The runs in a folder, newest first. */
export async function savedRuns(parent: string): Promise<SavedRunInfo[]> {
  const runs = new Map<string, SavedRunInfo>()
  for (const { run, name, bytes, atMs } of await filesIn(parent)) {
    const before = runs.get(run) ?? { run, startedAt: startOf(run), endedAt: 0, bytes: 0, isOpen: false }
    const isOpen = before.isOpen || OPEN.test(name)
    runs.set(run, { ...before, endedAt: Math.max(before.endedAt, atMs), bytes: before.bytes + bytes, isOpen })
  }
  return [...runs.values()].reverse()
}

/** Reads the intact parts of a run. `readText` reads a file. */
export async function readRun(folder: string, readText: (path: string) => Promise<string>): Promise<ReadRecording> {
  const reader = new LineReader()
  const names = await namesIn(folder)
  const blocks = names.filter((name) => BLOCKS.test(name))
  for (const name of [...names.filter((one) => KEYS.test(one)), ...blocks]) {
    const text = await readText(join(folder, name)).catch((cause: Error) => cause)
    if (text instanceof Error) reader.reportError(`${name}: ${text.message}`)
    else reader.take(text, { prefix: `${name} ` })
  }
  const first = Number(BLOCKS.exec(blocks[0] ?? '')?.[1] ?? 1)
  if (first > 1) reader.read.errors.unshift(`older parts were deleted to free space: ${plural(first - 1, 'file')}`)
  for (const name of names.filter((one) => OPEN.test(one))) {
    const read = await readText(join(folder, name))
      .then(openBlock)
      .catch((cause: Error) => cause)
    if (read instanceof Error) reader.reportError(`${name} ${read.message}`)
    // Skip a block that was finished, but whose log the process did not get to delete.
    else if (read.parts.bounds.fromMs >= (reader.read.blocks.at(-1)?.bounds.toMs ?? 0)) {
      reader.try(name, () => reader.add(read.parts))
      if (read.error !== null) reader.reportError(`${name} ${read.error}`)
    }
  }
  return reader.read
}

/** Recovers an unfinished block up to its last intact batch. Throws if its checkpoint is damaged. */
async function openBlock(text: string): Promise<{ parts: BlockParts; error: string | null }> {
  const lines = text.split('\n')
  const head = lineIn<{ state: LabState }>(lines[0] as string, 'state')
  if (head === null) throw new Error('line 1: beginning is cut off or damaged')
  const writer = new BlockWriter(head.state)
  let error: string | null = null
  for (let at = 1; at < lines.length && error === null; at++) {
    if (lines[at] === '') continue
    const line = lineIn<{ batch: Batch; calls: string[] }>(lines[at] as string, 'batch')
    if (line === null) error = `line ${at + 1}: batch is cut off or damaged`
    else
      writer.append(
        line.batch,
        line.calls.map((one) => columnsFromBytes(Buffer.from(one, 'base64')))
      )
  }
  const rpcs = writer.calls()?.atMs.length ?? 0
  const timeline = timelineOf(head.state.load, writer.open().batches)
  const block = writer.close()
  await block.packed
  return { parts: { bounds: block.bounds, detail: block.detail, ...block.parts, rpcs, timeline }, error }
}

/** Parses a line; null if it is malformed or its checksum does not match. */
function lineIn<T>(text: string, field: 'state' | 'batch'): T | null {
  try {
    const line = JSON.parse(text) as T & { [of in typeof field]: unknown } & { calls?: string[]; sum: string }
    return line.sum === sumOf(JSON.stringify(line[field]), line.calls ?? []) ? line : null
  } catch {
    return null
  }
}
