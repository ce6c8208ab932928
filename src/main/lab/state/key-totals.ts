/** What the hosts count of the ring's keys. Each change is also noted for the next batch. */
import type { LabState, ReplicaCountsView } from '../../../shared/model/types'
import type { HostBatch } from '../../host/protocol/batch'
import { type Changes, emptyDensity } from './changes'

export class KeyTotals {
  keys = 0
  replicaCounts: ReplicaCountsView | undefined
  #revision = 0
  #density = emptyDensity()

  /** Their part of the lab's state. */
  get view(): Pick<LabState, 'keys' | 'keyRevision' | 'density' | 'copies'> {
    const { keys, replicaCounts: copies } = this
    return { keys, keyRevision: this.#revision, density: this.#density, ...(copies && { copies }) }
  }

  /** Takes the counts of a host's batch. Returns whether they can change the ring's health. */
  take({ keys, density, copies }: Pick<HostBatch, 'keys' | 'density' | 'copies'>, changes: Changes): boolean {
    const before = this.replicaCounts
    if (keys !== undefined) changes.keys = this.keys = keys
    if (density !== undefined) changes.density = this.#density = density
    if (copies !== undefined) changes.copies = this.replicaCounts = copies
    return (
      keys !== undefined ||
      (copies !== undefined && (copies.short !== before?.short || copies.wanted !== before.wanted))
    )
  }

  /** Notes that a list of keys may have changed. */
  revise(changes: Changes): void {
    changes.keyRevision = ++this.#revision
  }

  /** Notes that the ring has no keys any more. */
  empty(changes: Changes): void {
    this.take({ keys: 0, density: emptyDensity() }, changes)
    this.revise(changes)
  }
}
