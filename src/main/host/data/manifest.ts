/**
 * The list of a lab's nodes between runs, in a LevelDB of its own. While one ring takes the place of another, both are on it:
 * whichever way that ends, also by a crash of the program, the folders of one of them are whole.
 */
import { join } from 'node:path'
import { z } from 'zod'
import type { Id } from '../../../shared/ids'
import { MAX_BITS, MAX_NODES, MAX_PERIOD_MS, MAX_SUCCESSORS, MIN_PERIOD_MS } from '../../../shared/limits'
import type { LabSettings } from '../../../shared/model'
import { type Disk, type DiskWrite, openDisk } from '../../store/disk'
import { DiskError } from '../../store/disk-error'
import { RETRY_MS } from '../../store/disk-store'

const KIND = 'torus-lab session'
/** The nodes and their ring. */
const SESSION = 'session'
/** The ring that another one is about to replace. */
const BEFORE = 'before'
/** Nodes of a ring that was replaced, whose folders are still to go. */
const REPLACED = 'replaced'

const manifestSchema = z.object({
  settings: z.object({
    bits: z.int().min(1).max(MAX_BITS),
    successors: z.int().min(1).max(MAX_SUCCESSORS),
    stabilizeIntervalMs: z.int().min(MIN_PERIOD_MS).max(MAX_PERIOD_MS)
  }),
  nodes: z
    .array(
      z.object({
        id: z.string().regex(/^[0-9a-f]{1,40}$/),
        address: z.string(),
        port: z.int().min(1).max(65_535),
        /** How it was when it was last heard of; the end of the lab is not told. */
        state: z.enum(['up', 'crashed', 'left', 'failed']),
        /** Its machine, where that has other places. */
        machine: z.string().optional()
      })
    )
    .max(MAX_NODES)
})

/** The nodes of a lab and the ring that they made. */
export type ManifestData = z.output<typeof manifestSchema>
export type ManifestNode = ManifestData['nodes'][number]
type RingSettings = ManifestData['settings']

export class Manifest {
  readonly #disk: Disk
  /** Whether there was none. */
  isNew = true
  #nodes = new Map<Id, ManifestNode>()
  #settings: RingSettings
  /** Those of the ring to come: a ring that is on the list keeps its own. */
  #next: RingSettings
  #before: ManifestData | null = null
  #replaced: readonly Id[] | null = null
  #saving: Promise<void> = Promise.resolve()
  /** The save that waits for the one under way, and takes all that changes until then. */
  #nextSave: Promise<void> | null = null
  #retry: NodeJS.Timeout | undefined

  private constructor(disk: Disk, settings: RingSettings) {
    this.#disk = disk
    this.#settings = this.#next = settings
  }

  /** Opens the list in the folder of a lab, or makes it. Throws DiskError. */
  static async open(folder: string, settings: LabSettings): Promise<Manifest> {
    const { disk } = await openDisk(join(folder, 'lab'), KIND, 'lab')
    const list = new Manifest(disk, ringSettings(settings))
    try {
      const read = async <T>(key: string, schema: z.ZodType<T>): Promise<T | null> => {
        for await (const [rest, bytes] of disk.entries(key)) if (rest === '') return parsed(folder, bytes, schema)
        return null
      }
      const session = await read(SESSION, manifestSchema)
      if (session !== null) list.#take(session)
      list.isNew = session === null
      list.#before = await read(BEFORE, manifestSchema)
      list.#replaced = await read(REPLACED, z.array(z.string()))
      return list
    } catch (cause) {
      await disk.close()
      throw cause
    }
  }

  get session(): ManifestData {
    // The period is a setting of the lab, which a person may have changed since the ring began.
    const { stabilizeIntervalMs } = this.#next
    return { settings: { ...this.#settings, stabilizeIntervalMs }, nodes: [...this.#nodes.values()] }
  }

  /** The ring that another one is about to replace, or was when the program ended. */
  get before(): ManifestData | null {
    return this.#before
  }

  /** Nodes of a ring that was replaced, whose folders are still to go; null when there was none. */
  get replaced(): readonly Id[] | null {
    return this.#replaced
  }

  set next(settings: LabSettings) {
    this.#next = ringSettings(settings)
  }

  /** The list has lost these nodes, and their folders are there. */
  async add(nodes: readonly ManifestNode[], bits: number): Promise<void> {
    const session = { settings: { ...this.#settings, bits }, nodes: [...this.#nodes.values(), ...nodes] }
    await this.#write({ type: 'put', key: SESSION, value: bytesOf(session) })
    this.#take(session)
  }

  /** A node is on the list, or goes up or down. Resolves when that is on disk, or was refused there. */
  note(node: ManifestNode): Promise<void> {
    if (this.#nodes.size === 0) this.#settings = this.#next
    this.#nodes.set(node.id, node)
    return this.#save()
  }

  unlist(nodes: readonly Id[]): Promise<void> {
    for (const node of nodes) this.#nodes.delete(node)
    return this.#save()
  }

  /** Another ring begins; this one stays on the list until it is known which of them remains. */
  async beginReplacing(): Promise<void> {
    const before = this.session
    await this.#write({ type: 'put', key: BEFORE, value: bytesOf(before) })
    this.#before = before
    this.#nodes.clear()
  }

  /** The ring of before is the one of the list again. */
  async undoReplacing(): Promise<void> {
    const before = this.#before ?? this.session
    await this.#write({ type: 'put', key: SESSION, value: bytesOf(before) }, { type: 'del', key: BEFORE })
    this.#take(before)
    this.#before = null
  }

  /** The ring of before is replaced: what its nodes keep may go. */
  async endReplacing(): Promise<void> {
    const replaced = (this.#before?.nodes ?? []).map(({ id }) => id)
    await this.#write(
      { type: 'put', key: SESSION, value: bytesOf(this.session) },
      { type: 'put', key: REPLACED, value: bytesOf(replaced) },
      { type: 'del', key: BEFORE }
    )
    this.#before = null
    this.#replaced = replaced
  }

  /** The folders of the ring that was replaced are gone. */
  async cleared(): Promise<void> {
    await this.#write({ type: 'del', key: REPLACED })
    this.#replaced = null
  }

  async close(): Promise<void> {
    await this.#saving
    clearTimeout(this.#retry)
    await this.#disk.close()
  }

  #take({ settings, nodes }: ManifestData): void {
    // A list without nodes says nothing of the next ring.
    if (nodes.length > 0) this.#settings = settings
    this.#nodes = new Map(nodes.map((node) => [node.id, node]))
  }

  /** The list as it is when its turn comes: what a disk refuses is tried again until it is there. */
  #save(): Promise<void> {
    this.#nextSave ??= this.#saving = this.#saving.then(() => {
      this.#nextSave = null
      clearTimeout(this.#retry)
      return this.#disk.write([{ type: 'put', key: SESSION, value: bytesOf(this.session) }]).catch(() => {
        this.#retry = setTimeout(() => void this.#save(), RETRY_MS)
        this.#retry.unref()
      })
    })
    return this.#nextSave
  }

  /** Rejects with the disk's reason. */
  async #write(...batch: DiskWrite[]): Promise<void> {
    await this.#saving
    await this.#disk.write(batch)
  }
}

function ringSettings({ bits, successors, stabilizeIntervalMs }: LabSettings): RingSettings {
  return { bits, successors, stabilizeIntervalMs }
}

const bytesOf = (value: unknown): Uint8Array => Buffer.from(JSON.stringify(value))

function parsed<T>(folder: string, bytes: Uint8Array, schema: z.ZodType<T>): T {
  try {
    return schema.parse(JSON.parse(Buffer.from(bytes).toString()))
  } catch (cause) {
    throw new DiskError('damaged', `list of nodes is damaged: ${folder}`, { cause })
  }
}
