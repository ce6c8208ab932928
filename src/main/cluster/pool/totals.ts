/** Adds up the hosts' key and loss counts for the whole ring. */
import { withoutReplacedClaims } from '../../../shared/model/claims'
import {
  type ReplicaCountsView,
  DENSITY_BINS,
  type LossCause,
  type LossCounts,
  type NodeView
} from '../../../shared/model/types'
import type { HostBatch } from '../../host/protocol/batch'

type Reported = Partial<Pick<HostBatch, 'keys' | 'keyDigest' | 'density' | 'losses' | 'lossesByNode' | 'copies'>>
type Counts = Required<Omit<Reported, 'copies'>>

const NOTHING: Counts = { keys: 0, keyDigest: 0, density: [], losses: {}, lossesByNode: {} }

export class Totals {
  /** The counts by source: all lab nodes are one part of the ring, and each external process is another. */
  readonly #parts = new Map<object, Counts>()
  #replicaCounts: ReplicaCountsView | undefined
  /** With replication, the number of keys that nodes own. The hosts' counts also include replicas. */
  #owned: number | null = null
  #hasOtherKeys = false
  #hasOtherReplicaCounts = false

  /** Updates a part's counts with the fields that it reported. */
  take(part: object, reported: Reported): void {
    const before = this.#parts.get(part) ?? NOTHING
    const { keys = before.keys, density = before.density, losses = before.losses, copies } = reported
    if (before === NOTHING || copies !== undefined) this.#hasOtherReplicaCounts = true
    if (reported.keys !== undefined || reported.density !== undefined) this.#hasOtherKeys = true
    this.#replicaCounts = copies ?? this.#replicaCounts
    const { lossesByNode = {} } = reported.losses === undefined ? before : reported
    this.#parts.set(part, { keys, keyDigest: reported.keyDigest ?? before.keyDigest, density, losses, lossesByNode })
  }

  /** Drops a part and its counts. */
  forget(part: object): void {
    if (this.#parts.delete(part)) this.#hasOtherKeys = this.#hasOtherReplicaCounts = true
  }

  /** The ring's losses, and the counts that changed since the last call. `nodes` are all of the ring's nodes. */
  changes(nodes: readonly NodeView[]): Reported {
    const owned = this.#parts.size > 1 ? ownedBy(nodes, this.#owned ?? Infinity) : null
    const keyDigest = [...this.#parts.values()].reduce((sum, part) => (sum + part.keyDigest) | 0, 0)
    const byNode = [...this.#parts.values()].flatMap(({ lossesByNode }) => Object.entries(lossesByNode))
    const changes: Reported = { keyDigest, losses: this.#losses(), lossesByNode: Object.fromEntries(byNode) }
    if (this.#hasOtherKeys || owned !== this.#owned) Object.assign(changes, this.#keys(owned))
    if (this.#hasOtherReplicaCounts) changes.copies = this.#replicaCountsView()
    this.#owned = owned
    this.#hasOtherKeys = this.#hasOtherReplicaCounts = false
    return changes
  }

  /** No part sees the replicas in other parts, so under-replication is not reported when there are several. */
  #replicaCountsView(): ReplicaCountsView | undefined {
    const replicaCounts = this.#replicaCounts
    const parts = this.#parts
    return replicaCounts === undefined || parts.size === 1 ? replicaCounts : { ...replicaCounts, wanted: 1, short: 0 }
  }

  #keys(owned: number | null): Pick<Reported, 'keys' | 'density'> {
    const density = Array.from({ length: DENSITY_BINS }, () => 0)
    let sum = 0
    for (const { keys, density: own } of this.#parts.values()) {
      sum += keys
      own.forEach((count, bin) => {
        const before = density[bin] as number
        // The owner's host holds all keys of a bin; other hosts hold some of the same keys.
        density[bin] = owned === null ? before + count : Math.max(before, count)
      })
    }
    return { keys: owned ?? sum, density }
  }

  #losses(): LossCounts {
    const sum: LossCounts = {}
    for (const { losses } of this.#parts.values())
      for (const [cause, count] of Object.entries(losses) as [LossCause, number][])
        sum[cause] = (sum[cause] ?? 0) + count
    return sum
  }
}

/** The number of keys that the nodes own; null without replication, where the holder is the owner. */
function ownedBy(nodes: readonly NodeView[], lastCount: number): number | null {
  if (nodes.every(({ views }) => views === undefined)) return null
  return withoutReplacedClaims(nodes, lastCount).reduce((sum, { keys }) => sum + keys, 0)
}
