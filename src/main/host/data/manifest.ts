/**
 * The manifest: the list of a lab's nodes, saved between runs in its own LevelDB. While a ring is being replaced, it
 * lists both rings, so that one of them is intact however the replacement ends, even after a crash.
 */
import { join } from 'node:path'
import { z } from 'zod'
import type { Id } from '../../../shared/ring/ids'
import type { LabSettings } from '../../../shared/model/types'
import { isSameVariant, type RingVariant, variantOf, withVariant } from '../../../shared/ring/ring-variant'
import { type Disk, type DiskWrite, openDisk } from '../../store/disk'
import { DiskError } from '../../store/disk-error'
import { RETRY_MS } from '../../store/disk-store'
import { quarantine } from '../../store/recovery'
import { type ManifestData, type ManifestNode, manifestSchema } from '../protocol/manifest-data'

const KIND = 'torus-lab session'
/** The nodes and the settings of their ring. */
const SESSION = 'session'
/** The ring that is being replaced. */
const BEFORE = 'before'
/** The nodes of a replaced ring whose folders have yet to be deleted. */
const REPLACED = 'replaced'

type RingSettings = ManifestData['settings']

export class Manifest {
  readonly #disk: Disk
  /** Whether no manifest existed. */
  isNew = true
  #nodes = new Map<Id, ManifestNode>()
  #settings: RingSettings
  /** The settings of the next ring. A listed ring keeps its own. */
  #next: RingSettings
  #ringId: string | undefined
  #before: ManifestData | null = null
  #replaced: readonly Id[] | null = null
  #saving: Promise<void> = Promise.resolve()
  /** The save queued behind the current one. It includes all changes made until it starts. */
  #nextSave: Promise<void> | null = null
  #retry: NodeJS.Timeout | undefined

  private constructor(disk: Disk, settings: RingSettings) {
    this.#disk = disk
    this.#settings = this.#next = settings
  }

  /** Opens or creates the manifest in a data folder. Throws DiskError. */
  static async open(folder: string, settings: LabSettings): Promise<Manifest> {
    const { disk, hasLostWrites } = await openDisk(join(folder, 'lab'), KIND, 'lab')
    const manifest = new Manifest(disk, ringSettings(settings))
    try {
      // An older list may name a ring that has since been reset or replaced.
      if (hasLostWrites) throw new DiskError('damaged', `list of nodes lacks its newest changes: ${folder}`)
      const read = async <T>(key: string, schema: z.ZodType<T>): Promise<T | null> => {
        for await (const [rest, bytes] of disk.entries(key)) if (rest === '') return parsed(folder, bytes, schema)
        return null
      }
      const session = await read(SESSION, manifestSchema)
      if (session !== null) manifest.#take(session)
      manifest.isNew = session === null
      manifest.#before = await read(BEFORE, manifestSchema)
      manifest.#replaced = await read(REPLACED, z.array(z.string()))
      return manifest
    } catch (cause) {
      await disk.close()
      throw cause
    }
  }

  get session(): ManifestData {
    // The period is a lab setting, which the user may have changed since the ring started.
    const { stabilizeIntervalMs } = this.#next
    return {
      settings: { ...this.#settings, stabilizeIntervalMs },
      ringId: this.#ringId,
      nodes: [...this.#nodes.values()]
    }
  }

  /** An empty manifest does not determine the identity of the next ring. */
  get ringId(): string | undefined {
    return this.#nodes.size === 0 ? undefined : this.#ringId
  }

  setRingId(id: string): void {
    if (id === this.#ringId) return
    this.#ringId = id
    if (this.#nodes.size > 0) void this.#save()
  }

  /** The ring that is being replaced, or was when the program exited. */
  get before(): ManifestData | null {
    return this.#before
  }

  /** The nodes of a replaced ring whose folders have yet to be deleted; null if there is no such ring. */
  get replaced(): readonly Id[] | null {
    return this.#replaced
  }

  set next(settings: LabSettings) {
    this.#next = ringSettings(settings)
  }

  setVariant(variant: RingVariant): void {
    this.#next = withVariant(this.#next, variant)
    if (isSameVariant(variant, this.#settings)) return
    this.#settings = withVariant(this.#settings, variant)
    void this.#save()
  }

  /** Adds nodes that have a folder but were missing from the manifest. */
  async add(nodes: readonly ManifestNode[], bits: number): Promise<void> {
    const session = {
      ringId: this.#ringId,
      settings: { ...this.#settings, bits },
      nodes: [...this.#nodes.values(), ...nodes]
    }
    await this.#write({ type: 'put', key: SESSION, value: bytesOf(session) })
    this.#take(session)
  }

  /** Records a new node or a change of its state. Resolves when the write has succeeded or failed. */
  note(node: ManifestNode): Promise<void> {
    if (this.#nodes.size === 0) this.#settings = this.#next
    this.#nodes.set(node.id, node)
    return this.#save()
  }

  unlist(nodes: readonly Id[]): Promise<void> {
    for (const node of nodes) this.#nodes.delete(node)
    return this.#save()
  }

  /** Unlists all nodes. Rejects with the disk's error. */
  async clear(): Promise<void> {
    await this.#write({ type: 'put', key: SESSION, value: bytesOf({ ...this.session, nodes: [] }) })
    this.#nodes.clear()
  }

  /** Starts a new ring. The current one stays listed until the replacement ends or is undone. */
  async beginReplacing(): Promise<void> {
    const before = this.session
    await this.#write({ type: 'put', key: BEFORE, value: bytesOf(before) })
    this.#before = before
    this.#nodes.clear()
  }

  /** Restores the old ring. */
  async undoReplacing(): Promise<void> {
    const before = this.#before ?? this.session
    await this.#write({ type: 'put', key: SESSION, value: bytesOf(before) }, { type: 'del', key: BEFORE })
    this.#take(before)
    this.#before = null
  }

  /** Commits the new ring. With `erase`, the old ring's data may now be deleted. */
  async endReplacing(erase: boolean): Promise<void> {
    const replaced = erase ? (this.#before?.nodes ?? []).map(({ id }) => id) : []
    await this.#write(
      { type: 'put', key: SESSION, value: bytesOf(this.session) },
      { type: 'put', key: REPLACED, value: bytesOf(replaced) },
      { type: 'del', key: BEFORE }
    )
    this.#before = null
    this.#replaced = replaced
  }

  /** Records that the folders of the replaced ring are deleted. */
  async cleared(): Promise<void> {
    await this.#write({ type: 'del', key: REPLACED })
    this.#replaced = null
  }

  async close(): Promise<void> {
    await this.#saving
    clearTimeout(this.#retry)
    await this.#disk.close()
  }

  #take({ settings, ringId, nodes }: ManifestData): void {
    this.#ringId = ringId
    // An empty manifest does not determine the settings of the next ring.
    if (nodes.length > 0) this.#settings = settings
    this.#nodes = new Map(nodes.map((node) => [node.id, node]))
  }

  /** Queues a write of the then-current state. A failed write is retried until it succeeds. */
  #save(): Promise<void> {
    this.#nextSave ??= this.#saving = this.#saving.then(() => {
      this.#nextSave = null
      clearTimeout(this.#retry)
      return this.#disk.write([{ type: 'put', key: SESSION, value: bytesOf(this.session) }], this.#sum).catch(() => {
        this.#retry = setTimeout(() => void this.#save(), RETRY_MS)
        this.#retry.unref()
      })
    })
    return this.#nextSave
  }

  /** Rejects with the disk's error. */
  async #write(...batch: DiskWrite[]): Promise<void> {
    await this.#saving
    await this.#disk.write(batch, this.#sum)
  }

  /** With a summary, the disk notices a lost write, and tells the folder from another ring's at the same path. */
  get #sum(): string {
    return this.#ringId || 'none'
  }
}

/** Opens the manifest. A damaged one is quarantined, because the node folders hold most of its information. */
export async function openManifest(folder: string, settings: LabSettings): Promise<Manifest> {
  try {
    return await Manifest.open(folder, settings)
  } catch (cause) {
    if (!(cause instanceof DiskError) || cause.why !== 'damaged') throw cause
    quarantine(join(folder, 'lab'), 'damaged')
    return Manifest.open(folder, settings)
  }
}

function ringSettings({ bits, successors, stabilizeIntervalMs, ...rest }: LabSettings): RingSettings {
  return { bits, successors, stabilizeIntervalMs, ...variantOf(rest) }
}

const bytesOf = (value: unknown): Uint8Array => Buffer.from(JSON.stringify(value))

function parsed<T>(folder: string, bytes: Uint8Array, schema: z.ZodType<T>): T {
  try {
    return schema.parse(JSON.parse(Buffer.from(bytes).toString()))
  } catch (cause) {
    throw new DiskError('damaged', `list of nodes is damaged: ${folder}`, { cause })
  }
}
