/**
 * Tombstones go when every member of a view holds them. That they went is part of the next view (`forgottenMs`), which is
 * decided like any other: so whoever coordinates later knows that an older copy, which turns up from a disk or a node that
 * was away, was deleted and not missed. docs/replication.md has the argument.
 */
import type { Id } from '../../../shared/ids'
import { overlaps } from '../arcs'
import { forgettableMs, isExpired, partedUntilMs } from '../records/records'
import type { Storage } from '../records/storage'
import type { StoredRecord } from '../messages'
import type { Clock } from '../ports'
import { isMember, sameView, type View } from './view'

/** A view is looked through so many times in the life of a tombstone. */
const LOOKS = 20

export interface TombstonesDeps {
  readonly storage: Storage
  readonly clock: Clock
  /** How long a tombstone is kept at least, ms. */
  readonly tombstoneMs: number
}

export class Tombstones {
  readonly #deps: TombstonesDeps
  /** When the view that ends at an id was looked through last, ms. */
  readonly #lookedMs = new Map<Id, number>()
  readonly #startedMs: number

  constructor(deps: TombstonesDeps) {
    this.#deps = deps
    this.#startedMs = deps.clock.now()
  }

  /**
   * The wall time up to which deletions may be forgotten, where all members hold the same versions up to `inSyncUpToMs`. It is 0
   * while other nodes are still waited for.
   */
  forgettableMs(view: View, inSyncUpToMs: number): number {
    const { clock, tombstoneMs } = this.#deps
    // Tombstones from a disk may be old at once, while other nodes have yet to come back with their disks.
    if (clock.now() < this.#startedMs + tombstoneMs || clock.wall() < partedUntilMs(view)) return 0
    return Math.min(Math.floor(clock.wall()) - tombstoneMs, inSyncUpToMs)
  }

  /** The next `forgottenMs`, at most `untilMs`. Null if no tombstone is that old, or the view was looked through a moment ago. */
  horizon(view: View, untilMs: number): number | null {
    const { storage, clock, tombstoneMs } = this.#deps
    const looked = this.#lookedMs.get(view.end) ?? Number.NEGATIVE_INFINITY
    if (untilMs <= view.forgottenMs || clock.now() < looked + tombstoneMs / LOOKS) return null
    this.#lookedMs.set(view.end, clock.now())
    let newestMs: number | null = null
    for (const record of storage.store.range(view.start, view.end)) {
      const wallMs = forgettableMs(record)
      // Members drop tombstones only when `forgottenMs` grows. So it grows also for one that is older and came late.
      if (wallMs <= untilMs && this.#isDeleted(record)) newestMs = Math.max(newestMs ?? view.forgottenMs + 1, wallMs)
    }
    return newestMs
  }

  /** A view took the place of others: drops what it forgets, where this node was a member and so held it. */
  begun(view: View, before: readonly View[]): void {
    if (!before.some((one) => overlaps(one, view) && one.forgottenMs < view.forgottenMs)) return
    const { storage } = this.#deps
    const { start, end, forgottenMs } = view
    // After a restart of all nodes nobody knows the views of today, and a disk may still have the deleted record.
    if (before.some((one) => forgetsOnly(one, view))) storage.forgot({ start, end, wallMs: forgottenMs })
    for (const record of [...storage.store.range(view.start, view.end)]) {
      if (isForgotten(record, view) && this.#isDeleted(record)) storage.drop(record, 'collected')
    }
  }

  #isDeleted(record: StoredRecord): boolean {
    return record.deleted || isExpired(record, this.#deps.clock.wall())
  }
}

/**
 * Whether a view is the one before with more forgotten: then every member holds all records of that age. A member of
 * any other view may still have to get what was written before it came.
 */
function forgetsOnly(before: View, view: View): boolean {
  const { start, end, epoch, members, forgottenMs } = before
  const isNext = sameView(view, { start, end, epoch: epoch + 1 }) && view.members.length === members.length
  return isNext && forgottenMs < view.forgottenMs && members.every((one) => isMember(view, one))
}

/** Whether a record is so old that a deletion of it may be forgotten: if no member holds it, it counts as deleted. */
export function isForgotten(record: StoredRecord, { forgottenMs }: Pick<View, 'forgottenMs'>): boolean {
  return forgettableMs(record) <= forgottenMs
}
