/** The rule by which the HTML file and the desktop app decide whether closing would lose the user's work. */
import type { NodeView } from '../../../shared/model/types'
import type { HostClient } from '../host-client'
import type { CurrentRing } from './current-ring'
import { isUp } from './ring-plan'
import type { LabModel } from '../state/model'

/** How many nodes are up, and how many keys they hold. */
export interface RingSize {
  nodes: number
  keys: number
}

/** The parts of a ring that tell whether it is saved. */
export interface RingContents {
  state: { nodes: readonly Pick<NodeView, 'id' | 'state' | 'kept'>[]; keys: number }
  keyDigest: number
}

/** Compares the nodes and keys of the user's ring with those that were last started, saved or restored. */
export class UnsavedWork {
  readonly #model: LabModel
  readonly #host: HostClient
  readonly #ring: CurrentRing
  #baseline: string | null = null
  #isBuilding = false
  /** The latest export that has a receipt. */
  #unwritten: { receipt: string; markSaved: () => void } | null = null
  /** Whether the last `sync` found the data folder deleted, which leaves the ring only in memory. */
  #isFolderDeleted = false
  /** The ring that is being filled, and whether it is the user's earlier one. */
  #incoming: { ring: RingContents; isReturning: boolean } | null = null

  constructor(model: LabModel, host: HostClient, ring: CurrentRing) {
    this.#model = model
    this.#host = host
    this.#ring = ring
  }

  /** What closing would discard; null if the ring is unchanged, is on disk, outlives the lab or cannot be restored. */
  atRisk(): RingSize | null {
    // If a restore fails, the earlier ring returns before the restore ends.
    const isNew = this.#isBuilding && this.#incoming?.isReturning !== true
    if (this.#ring.isAttached || isNew || this.#model.settings.program === true) return null
    const { nodes, keys, fingerprint } = this.#userRing()
    const inMemory = nodes.filter(({ kept }) => kept === undefined || this.#isFolderDeleted).length
    return inMemory === 0 || fingerprint === this.#baseline ? null : { nodes: inMemory, keys }
  }

  /** Fetches the nodes' latest changes, which otherwise reach the lab with the next batch. */
  async sync(): Promise<void> {
    // A host that has exited has nothing more to report.
    await this.#host.callIfUp('sync', {}).catch(() => undefined)
    const isOnDisk = this.#model.live().some(({ kept }) => kept !== undefined)
    const folder = isOnDisk ? await this.#host.callIfUp('session', {}).catch(() => undefined) : undefined
    this.#isFolderDeleted = folder?.isDeleted === true
  }

  /** Call it before exporting a snapshot, and call the returned function once the snapshot is written. */
  async beginSave(): Promise<() => void> {
    const isFilled = await this.#ring.filled()
    await this.sync()
    // A snapshot of a temporary or half-filled ring does not save the user's own.
    if (!isFilled || this.#ring.isTemporary) return () => undefined
    const { fingerprint } = this.#userRing()
    return () => void (this.#baseline = fingerprint)
  }

  /** Like `beginSave`, for a client that writes the snapshot itself, and then reports that with the same receipt. */
  async awaitWrite(receipt: string): Promise<void> {
    this.#unwritten = { receipt, markSaved: await this.beginSave() }
  }

  onWritten(receipt: string): void {
    if (this.#unwritten?.receipt === receipt) this.#unwritten.markSaved()
  }

  /** Runs `work`, which starts or restores a ring of the given size, and makes that ring the baseline. */
  async build<T>(size: RingSize, work: () => Promise<T>): Promise<T> {
    this.#isBuilding = true
    try {
      const result = await work()
      // Several threads may report their last keys after the reply.
      if (this.#model.keys !== size.keys) await this.sync()
      const { nodes, keys, fingerprint } = this.#userRing()
      // Any surplus was added meanwhile, and is not saved.
      if (nodes.length <= size.nodes && keys <= size.keys) this.#baseline = fingerprint
      return result
    } finally {
      this.#isBuilding = false
    }
  }

  /** Runs `work`, which fills the lab with `ring`. Meanwhile, all of that ring counts as the user's. */
  async whileFilling<T>(ring: RingContents, isReturning: boolean, work: () => Promise<T>): Promise<T> {
    this.#incoming = { ring, isReturning }
    try {
      return await work()
    } finally {
      this.#incoming = null
    }
  }

  /** The live ring, the one that is being filled, or the parked one while a lesson or scenario runs. */
  #userRing(): RingContents['state'] & { fingerprint: string } {
    const model = this.#model
    const live = { state: { nodes: [...model.nodes.values()], keys: model.keys }, keyDigest: this.#host.keyDigest }
    const { state, keyDigest }: RingContents = model.parked ?? this.#incoming?.ring ?? live
    const { keys } = state
    const nodes = state.nodes.filter(isUp)
    return { nodes, keys, fingerprint: [keys, keyDigest, ...nodes.map(({ id }) => id).sort()].join(' ') }
  }
}
