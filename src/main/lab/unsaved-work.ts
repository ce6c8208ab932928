/** The rule by which the HTML file and the desktop app decide whether closing would lose the user's work. */
import type { NodeView } from '../../shared/model/types'
import type { HostClient } from './host-client'
import { isUp } from './ring-plan'
import type { LabModel } from './state/model'

/** How many nodes are up, and how many keys they hold. */
export interface RingSize {
  nodes: number
  keys: number
}

/** Compares the nodes and keys of the user's ring with those that were last started, saved or restored. */
export class UnsavedWork {
  /** Whether the ring runs in other programs, and so outlives the lab. */
  isAttached = false
  readonly #model: LabModel
  readonly #host: HostClient
  #baseline: string | null = null
  #isBuilding = false

  constructor(model: LabModel, host: HostClient) {
    this.#model = model
    this.#host = host
  }

  /** What closing would discard; null if the ring is unchanged, is on disk, outlives the lab or cannot be restored. */
  atRisk(): RingSize | null {
    if (this.isAttached || this.#isBuilding || this.#model.settings.program === true) return null
    const { nodes, keys, fingerprint } = this.#userRing()
    const inMemory = nodes.filter(({ kept }) => kept === undefined).length
    return inMemory === 0 || fingerprint === this.#baseline ? null : { nodes: inMemory, keys }
  }

  /** Fetches the nodes' latest changes, which otherwise reach the lab with the next batch. */
  async sync(): Promise<void> {
    // A host that has exited has nothing more to report.
    await this.#host.callIfUp('sync', {}).catch(() => undefined)
  }

  /** Call it before exporting a snapshot, and call the returned function once the snapshot is written. */
  async beginSave(): Promise<() => void> {
    await this.sync()
    // A snapshot of a temporary ring does not save the user's own.
    if (this.#model.parked !== null) return () => undefined
    const { fingerprint } = this.#userRing()
    return () => void (this.#baseline = fingerprint)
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

  /** The live ring, or the parked one while a lesson or scenario runs. */
  #userRing(): { nodes: NodeView[]; keys: number; fingerprint: string } {
    const model = this.#model
    const { keyDigest } = model.parked ?? this.#host
    const { nodes: listed, keys } = model.parked?.state ?? { nodes: [...model.nodes.values()], keys: model.keys }
    const nodes = listed.filter(isUp)
    return { nodes, keys, fingerprint: [keys, keyDigest, ...nodes.map(({ id }) => id).sort()].join(' ') }
  }
}
