/**
 * Tracks, for the coordinator of one view, which member holds which version of each key. A record is *committed* once a
 * majority of this view's members holds it: every later view then has it, and it may be read. Any other record in the
 * coordinator's store is uncommitted and is never returned to a reader.
 */
import type { Id } from '../../../shared/ring/ids'
import { compareVersions } from '../records/records'
import type { StoredRecord, Version } from '../messages'

/** `enough` members stored the record or confirmed the view; the view `ended` first; or too many are `unreachable`. */
export type CommitOutcome = 'enough' | 'ended' | 'unreachable'

/** A caller that waits until `need` members hold this version or a newer one. */
interface Waiter {
  readonly version: Version
  readonly need: number
  readonly outcome: Promise<CommitOutcome>
  readonly end: (outcome: CommitOutcome) => void
}

/** The replication progress of one key. */
interface KeyProgress {
  newest: Version
  /** The version that each other member is known to hold, by its index among them. */
  readonly held: (Version | undefined)[]
  waiters: readonly Waiter[]
}

export class CommitTracker {
  readonly #majority: number
  readonly #keys = new Map<string, KeyProgress>()
  /** Members that hold every record the coordinator had when the view began. */
  readonly #inSync = new Set<Id>()

  constructor(majority: number) {
    this.#majority = majority
  }

  /** Whether all records inherited from earlier views are committed. */
  get #isInheritedCommitted(): boolean {
    return this.#inSync.size + 1 >= this.#majority
  }

  isCommitted({ key, version }: StoredRecord): boolean {
    const progress = this.#keys.get(key)
    return progress === undefined ? this.#isInheritedCommitted : countHolders(progress, version) >= this.#majority
  }

  /** Starts tracking a record that only the coordinator is known to hold. */
  track({ key, version }: StoredRecord): void {
    const progress = this.#keys.get(key)
    if (progress === undefined) this.#keys.set(key, { newest: version, held: [], waiters: [] })
    else progress.newest = version
  }

  /** Whether this key's replicas are being tracked. */
  isTracked({ key }: StoredRecord): boolean {
    return this.#keys.has(key)
  }

  /** Resolves when `need` members hold the record or a newer one. The record must already be queued for them. */
  wait({ key, version }: Pick<StoredRecord, 'key' | 'version'>, need: number): Promise<CommitOutcome> {
    const progress = this.#keys.get(key)
    if (progress === undefined || countHolders(progress, version) >= need) return Promise.resolve('enough')
    const same = progress.waiters.find((one) => one.need === need && compareVersions(one.version, version) === 0)
    if (same !== undefined) return same.outcome
    const { promise: outcome, resolve: end } = Promise.withResolvers<CommitOutcome>()
    progress.waiters = [...progress.waiters, { version, need, outcome, end }]
    return outcome
  }

  /** Calls `wait` for a majority on every tracked key. */
  waitForAll(): Promise<CommitOutcome>[] {
    return [...this.#keys].map(([key, { newest }]) => this.wait({ key, version: newest }, this.#majority))
  }

  /** Records that the member at `index` has this version, and so needs no earlier one. */
  onReplicated(index: number, { key, version }: StoredRecord): void {
    const progress = this.#keys.get(key)
    if (progress === undefined) return
    progress.held[index] = version
    progress.waiters = progress.waiters.filter((one) => {
      const isHeld = countHolders(progress, one.version) >= one.need
      if (isHeld) one.end('enough')
      return !isHeld
    })
    this.#prune(key, progress)
  }

  /** Whether a member is known to hold every inherited record. */
  isInSync(member: Id): boolean {
    return this.#inSync.has(member)
  }

  /** Records that a member holds every inherited record. */
  noteInSync(member: Id): void {
    const wasCommitted = this.#isInheritedCommitted
    this.#inSync.add(member)
    if (!wasCommitted && this.#isInheritedCommitted)
      for (const [key, progress] of this.#keys) this.#prune(key, progress)
  }

  /** Once the inherited records are committed, a committed key with no waiters needs no tracking. */
  #prune(key: string, { newest, waiters, held }: KeyProgress): void {
    if (this.#isInheritedCommitted && waiters.length === 0 && countHolders({ held }, newest) >= this.#majority)
      this.#keys.delete(key)
  }

  /** Ends the view. This implies nothing about commitment: waiters retry in the next view. */
  close(): void {
    for (const { waiters } of this.#keys.values()) for (const { end } of waiters) end('ended')
    this.#keys.clear()
  }
}

/** Counts the members, including the coordinator, that hold this version or a newer one. */
function countHolders({ held }: Pick<KeyProgress, 'held'>, version: Version): number {
  let holders = 1
  for (const one of held) if (one !== undefined && compareVersions(one, version) >= 0) holders++
  return holders
}
