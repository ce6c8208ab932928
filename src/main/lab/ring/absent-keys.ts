/**
 * The keys that belong to the ring but that no running node holds. The host lists only the losses that it has seen, so
 * the lab adds those from before the ring was reopened or parked.
 */
import type { SnapshotRecord } from '../../../shared/formats/snapshot'
import { DEAD_STATES, type LabState } from '../../../shared/model/types'
import type { Id } from '../../../shared/ring/ids'
import type { HostClient } from '../host-client'
import type { LabModel } from '../state/model'

export class AbsentKeys {
  readonly #model: LabModel
  readonly #host: HostClient
  readonly #lostEarlier = new Set<string>()
  /** The keys that only a node's folder had when the ring was opened; null if the folder cannot be read. */
  readonly #onlyOnDisk = new Map<Id, Set<string> | null>()

  constructor(model: LabModel, host: HostClient) {
    this.#model = model
    this.#host = host
  }

  clear(): void {
    this.#lostEarlier.clear()
    this.#onlyOnDisk.clear()
  }

  /** Notes keys that were lost before the host started the ring. */
  addLost(keys: readonly string[]): void {
    for (const key of keys) this.#lostEarlier.add(key)
  }

  /** Notes the keys that only the folder of a node that is down has; undefined if they are unknown. */
  onFolderRead(node: Id, keys: readonly string[] | undefined): void {
    this.#onlyOnDisk.set(node, keys === undefined ? null : new Set(keys))
  }

  /** A key that the user has deleted is not missed, even after its tombstone is gone. */
  onDeleted(key: string): void {
    this.#lostEarlier.delete(key)
    for (const keys of this.#onlyOnDisk.values()) keys?.delete(key)
  }

  /** The keys that are lost, including those that only hung nodes hold. The lab must be in sync with its host. */
  async lost(): Promise<string[]> {
    const earlier = [...this.#lostEarlier]
    if (this.#model.losses.keys === 0) return earlier
    const { rows } = await this.#host.call('losses', { offset: 0, limit: Number.MAX_SAFE_INTEGER })
    return [...new Set([...earlier, ...rows.map(({ key }) => key)])]
  }

  /** Counts the nodes that are down and whose folders have keys that are neither among `records` nor `lost`. */
  unreadFolders({ nodes }: LabState, records: readonly SnapshotRecord[], lost: readonly string[] = []): number {
    const folders = nodes
      .filter(({ id, state }) => DEAD_STATES.includes(state) && this.#onlyOnDisk.has(id))
      .map(({ id }) => this.#onlyOnDisk.get(id) ?? null)
    if (folders.length === 0) return 0
    const known = new Set([...lost, ...records.map(({ key }) => key)])
    return folders.filter((keys) => keys === null || [...keys].some((key) => !known.has(key))).length
  }
}
