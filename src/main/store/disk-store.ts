/**
 * Records on disk and in memory. Reads are answered from memory, as everywhere; writes go to the disk in batches, one after
 * the other, and whoever acknowledges one waits for `flushed` first. What the disk does not give back as it was written is
 * set aside and told, and never served.
 */
import { randomUUID } from 'node:crypto'
import type { Id } from '../../shared/ids'
import { ChordError } from '../chord/errors'
import type { Forgotten, StoredRecord } from '../chord/messages'
import type { Cancel, DurableState, Clock } from '../chord/ports'
import { MemoryDurableState } from '../chord/services/durable-state'
import { claimFor, type Disk, type DiskWrite, openDisk } from './disk'
import { diskError, reasonOf } from './disk-error'
import { MemoryStore } from './memory-store'
import { decodeJson, decodeRecord, encodeJson, encodeRecord, diskKeyOf } from './record-codec'
import { unsealed } from './encrypted-disk'

/** Records, and what was found damaged. */
export const RECORDS = 'r'
export const DAMAGED = 'x'
/** Where it is remembered what was deleted. */
export const FORGOTTEN = 'forgotten'
/** What services keep, and the name of the place where they do. */
const CELLS = 'cell/'
const NAME = ''
export const KIND = 'torus-lab node'
/** A disk that refused is tried again after this, ms. */
export const RETRY_MS = 1000
/** Damaged records that a sentence names. */
const NAMED = 3

export interface DiskStoreOptions {
  /** Told in a sentence when records were damaged, and when the disk refuses a write. */
  onError: (text: string) => void
  /** Seals what the folder holds; it stays with the folder from its first start on. */
  passphrase?: string | undefined
  /** Runs a task later, in another turn where that is after 0 ms; in real time unless somebody simulates it. */
  later?: Clock['deadline']
}

/** The store of a node's folder, with the id of the node that it belongs to. Throws DiskError. */
export async function openDiskStore(
  folder: string,
  node: Id | undefined,
  options: DiskStoreOptions
): Promise<{ store: DiskStore; node: Id | null }> {
  const { disk, identity } = await openDisk(folder, KIND, node, options.onError)
  try {
    const open = await unsealed(disk, options.passphrase, [RECORDS, DAMAGED, CELLS], folder)
    return { store: await loadStore(open, options), node: identity?.of ?? node ?? null }
  } catch (cause) {
    await disk.close()
    throw diskError(folder, cause)
  }
}

/** The store of a disk, with all that lies there. What should lie there and does not is told. */
export async function loadStore(disk: Disk, options: DiskStoreOptions): Promise<DiskStore> {
  const { onError } = options
  const store = new DiskStore(disk, options)
  const damaged: string[] = []
  const moves: DiskWrite[] = []
  for await (const [place, bytes] of disk.entries(RECORDS)) {
    const record = decodeRecord(place, bytes)
    if (record !== null) store.restore(record)
    else {
      damaged.push(place)
      // What it was may matter to somebody: it is kept, and never read again.
      moves.push({ type: 'put', key: DAMAGED + place, value: bytes }, { type: 'del', key: RECORDS + place })
    }
  }
  if (damaged.length > 0) {
    const named = damaged.slice(0, NAMED).map((place) => JSON.stringify(place))
    onError(`records damaged on disk and set aside: ${damaged.length}: ${named.join(', ')}`)
  }
  const sum = sumOf(store)
  const isWhole = damaged.length === 0 && (disk.sum === null || disk.sum === sum)
  if (!isWhole) {
    const missing = missingOf(disk.sum ?? sum, store.size + damaged.length, damaged.length === 0)
    if (missing !== null) onError(missing)
    // What is missing here was not deleted: nothing that is remembered of deletions holds any more.
    moves.push({ type: 'del', key: FORGOTTEN })
  }
  if (disk.sum !== sum && (!isWhole || store.size > 0)) await disk.write(moves, sum)
  for await (const [rest, bytes] of disk.entries(FORGOTTEN))
    if (rest === '') store.restoreForgotten(decodeJson(FORGOTTEN, bytes) ?? [])
  await store.restoreDurableState()
  return store
}

/** Number and digest of all records. */
const sumOf = ({ tree }: MemoryStore): string => tree.digest('', '')

const FROM_COPIES = 'what other nodes have copies of comes back'

/** What is not there of what the last write left. `isSound`: nothing else explains a difference. */
function missingOf(sum: string, found: number, isSound: boolean): string | null {
  const wanted = Number.parseInt(sum)
  if (found < wanted) return `records missing on disk: ${wanted - found} of ${wanted}; ${FROM_COPIES}`
  return isSound
    ? `newest writes missing on disk: its ${found} records are not those that were there last; ${FROM_COPIES}`
    : null
}

/** Keeps no program alive. */
function inRealTime(delayMs: number, task: () => void): Cancel {
  if (delayMs === 0) {
    const turn = setImmediate(task)
    return () => clearImmediate(turn)
  }
  const timer = setTimeout(task, delayMs)
  timer.unref()
  return () => clearTimeout(timer)
}

export class DiskStore extends MemoryStore {
  readonly #disk: Disk
  readonly #onError: (text: string) => void
  readonly #later: Clock['deadline']
  /** What memory holds and no batch has taken yet, the newest of each place. */
  #waiting = new Map<string, DiskWrite>()
  /** The batch that is being written, and the one that will take what waits. */
  #writing: Promise<void> | null = null
  #next: Promise<void> | null = null
  /** Why the disk takes no writes, or null. */
  #refusal: string | null = null
  #cancelRetry: Cancel = () => {}
  #ended: Promise<void> | null = null
  #hasLetGo = false
  #cells = new MemoryDurableState(randomUUID(), undefined, (cell, text) => this.#keep(cell, text))

  constructor(disk: Disk, { onError, later = inRealTime }: DiskStoreOptions) {
    super()
    this.#disk = disk
    this.#onError = onError
    this.#later = later
  }

  /** Takes in what lies on the disk. */
  restore(record: StoredRecord): void {
    super.set(record)
  }

  restoreForgotten(all: readonly Forgotten[]): void {
    super.forgotten = all
  }

  /** Takes in what services keep there. Where a part is missing or damaged nothing of it holds, and the place gets another name. */
  async restoreDurableState(): Promise<void> {
    const texts = new Map<string, string | null>()
    for await (const [name, bytes] of this.#disk.entries(CELLS)) texts.set(name, decodeJson(CELLS + name, bytes))
    const name = texts.get(NAME)
    const isWhole = name != null && ![...texts.values()].includes(null)
    this.#cells = new MemoryDurableState(
      isWhole ? name : randomUUID(),
      isWhole ? (texts as Map<string, string>) : undefined,
      (cell, text) => this.#keep(cell, text)
    )
  }

  override get durableState(): DurableState {
    return this.#cells
  }

  #keep(name: string, text: string): Promise<void> | null {
    for (const [cell, value] of [
      [NAME, this.#cells.disk],
      [name, text]
    ] as const)
      this.#wait({ type: 'put', key: CELLS + cell, value: encodeJson(CELLS + cell, value) })
    return this.flushed()
  }

  override check(bytes: number): void {
    if (this.#refusal !== null) throw new ChordError('full', this.#refusal)
    super.check(bytes)
  }

  override get forgotten(): readonly Forgotten[] {
    return super.forgotten
  }

  /** What changes in the same turn goes to the disk with it, or not at all. */
  override set forgotten(all: readonly Forgotten[]) {
    if (this.isClosed) return
    super.forgotten = all
    this.#wait({ type: 'put', key: FORGOTTEN, value: encodeJson(FORGOTTEN, all) })
  }

  /** Makes the folder this node's from now on. */
  claim(node: Id): Promise<void> {
    return this.#disk.write([claimFor(KIND, node)])
  }

  override set(record: StoredRecord): void {
    if (this.isClosed) return
    super.set(record)
    const key = RECORDS + diskKeyOf(record)
    this.#wait({ type: 'put', key, value: encodeRecord(record) })
  }

  override delete(keyId: Id, key: string): boolean {
    const had = super.delete(keyId, key)
    if (had) this.#wait({ type: 'del', key: RECORDS + diskKeyOf({ keyId, key }) })
    return had
  }

  override clear(): void {
    for (const { keyId, key } of [...this.range('', '')]) this.delete(keyId, key)
    this.forgotten = []
  }

  override flushed(): Promise<void> | null {
    return this.#waiting.size === 0 ? this.#writing : this.#flush()
  }

  /** Writes what waits and lets go of the folder. */
  override end(): Promise<void> {
    this.#ended ??= this.#end()
    return this.#ended
  }

  async #end(): Promise<void> {
    await this.flushed()?.catch(() => undefined)
    // Whoever still waits for what a full disk refuses would open the folder anew, and nobody would close it.
    this.#hasLetGo = true
    await this.#writing?.catch(() => undefined)
    this.#cancelRetry()
    await this.#disk.close()
  }

  #wait(write: DiskWrite): void {
    if (this.#ended !== null) return
    this.#waiting.set(write.key, write)
    // Whoever acknowledges waits for it; here nobody does.
    this.#flush().catch(() => undefined)
  }

  /** What waits now is one batch, with all that comes in this turn and while the one before is under way. */
  #flush(): Promise<void> {
    this.#next ??= this.#writeNext()
    return this.#next
  }

  async #writeNext(): Promise<void> {
    await this.#writing?.catch(() => undefined)
    await new Promise<void>((resolve) => this.#later(0, resolve))
    this.#next = null
    if (this.#hasLetGo) throw new ChordError('cancelled', 'data folder is closed')
    const batch = this.#waiting
    this.#waiting = new Map()
    this.#writing = this.#write(batch, sumOf(this))
    await this.#writing.finally(() => (this.#writing = null))
  }

  async #write(batch: ReadonlyMap<string, DiskWrite>, sum: string): Promise<void> {
    try {
      await this.#disk.write([...batch.values()], sum)
      this.#refusal = null
    } catch (cause) {
      // Memory has it, and the disk will have it when there is room again, unless something newer comes before.
      for (const [key, write] of batch) if (!this.#waiting.has(key)) this.#waiting.set(key, write)
      this.#refused(reasonOf(cause))
      throw new ChordError('full', this.#refusal ?? '', { cause })
    }
  }

  #refused(reason: string): void {
    const isNews = this.#refusal === null
    this.#refusal = `disk takes no writes: ${reason}`
    if (isNews) this.#onError(this.#refusal)
    this.#cancelRetry()
    this.#cancelRetry = this.#later(RETRY_MS, () => void this.#flush().catch(() => undefined))
  }
}
