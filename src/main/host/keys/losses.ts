/**
 * The ledger of lost keys: those whose newest acknowledged write no reachable node holds. It records what happened to
 * the last holder, and which keys came back. The key index writes it; the lab counts and lists its entries.
 */
import type { Id } from '../../../shared/ring/ids'
import type { LossCause, LossCounts } from '../../../shared/model/types'
import { compareVersions } from '../../chord/records/records'
import type { StoredRecord, Version } from '../../chord/messages'
import type { LostKey } from '../protocol/operations'

/** The newest write of `key` became unreachable when `node` lost it because of `cause`. */
export interface Loss {
  readonly key: string
  readonly keyId: Id
  /** The lost write. Its value may be omitted. */
  readonly write: StoredRecord
  /** When it stops counting as lost, in ms since 1970; 0 for never. */
  readonly expiresAtMs: number
  readonly node: Id
  readonly cause: LossCause
  /** The lab time at which it was lost. */
  readonly atMs: number
}

/** The keys lost or recovered since the last report, for one node and one cause. */
export interface LossChange {
  type: 'keys-lost' | 'keys-found'
  node: Id
  cause: LossCause
  keys: number
  sample: string[]
}

/** The maximum number of keys that a change names. */
const SAMPLE_KEYS = 5

export class Losses {
  readonly #byKey = new Map<string, Loss>()
  readonly #counts = new Map<LossCause, number>()
  #changes = new Map<string, LossChange>()

  get size(): number {
    return this.#byKey.size
  }

  /** Whether any key was lost or recovered since `takeChanges`. */
  get hasChanges(): boolean {
    return this.#changes.size > 0
  }

  of(key: string): Loss | undefined {
    return this.#byKey.get(key)
  }

  /** The ledger, oldest first. */
  all(): IterableIterator<Loss> {
    return this.#byKey.values()
  }

  /** How many keys are lost, by cause. */
  byCause(): LossCounts {
    return Object.fromEntries([...this.#counts].filter(([, count]) => count > 0))
  }

  /** A page of the ledger, newest first. */
  page(offset: number, limit: number): { total: number; rows: LostKey[] } {
    const newest = [...this.#byKey.values()].reverse().slice(offset, offset + limit)
    const rows = newest.map(({ key, keyId, node, cause, atMs, expiresAtMs }) => ({
      key,
      id: keyId,
      node,
      cause,
      atMs,
      expiresAtMs
    }))
    return { total: this.#byKey.size, rows }
  }

  /** Records a loss, or updates an existing one. */
  enter(loss: Loss): void {
    const before = this.forget(loss.key)
    const isNew = before === undefined || before.node !== loss.node || before.cause !== loss.cause
    this.#byKey.set(loss.key, isNew ? loss : { ...loss, atMs: before.atMs })
    this.#count(loss.cause, 1)
    if (isNew) this.#report('keys-lost', loss)
  }

  /** Records a loss that is already known, without reporting a change. Of two losses of a key, the newer write counts. */
  recall(loss: Loss): void {
    const before = this.#byKey.get(loss.key)
    if (before !== undefined && compareVersions(before.write.version, loss.write.version) >= 0) return
    this.forget(loss.key)
    this.#byKey.set(loss.key, loss)
    this.#count(loss.cause, 1)
  }

  /** `version` of the key is reachable. The lost version counts as recovered; a newer one supersedes the loss. */
  settle(key: string, version: Version): void {
    const loss = this.#byKey.get(key)
    if (loss === undefined) return
    const order = compareVersions(version, loss.write.version)
    if (order < 0) return
    this.forget(key)
    if (order === 0) this.#report('keys-found', loss)
  }

  /** Drops the losses that would have expired by now. */
  expire(nowMs: number): void {
    for (const { key, expiresAtMs } of this.#byKey.values())
      if (expiresAtMs !== 0 && expiresAtMs <= nowMs) this.forget(key)
  }

  takeChanges(): LossChange[] {
    const changes = [...this.#changes.values()]
    this.#changes = new Map()
    return changes
  }

  clear(): void {
    this.#byKey.clear()
    this.#counts.clear()
    this.#changes.clear()
  }

  /** Removes a key's loss and returns it. */
  forget(key: string): Loss | undefined {
    const loss = this.#byKey.get(key)
    if (loss === undefined) return undefined
    this.#byKey.delete(key)
    this.#count(loss.cause, -1)
    return loss
  }

  #count(cause: LossCause, by: number): void {
    this.#counts.set(cause, (this.#counts.get(cause) ?? 0) + by)
  }

  #report(type: LossChange['type'], { key, node, cause }: Loss): void {
    const name = `${type} ${node} ${cause}`
    let change = this.#changes.get(name)
    if (change === undefined) this.#changes.set(name, (change = { type, node, cause, keys: 0, sample: [] }))
    change.keys++
    if (change.sample.length < SAMPLE_KEYS) change.sample.push(key)
  }
}
