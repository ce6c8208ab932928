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
  /** The lost keys that each node held when it last stopped. If it has a folder, they are in there. */
  readonly #stoppedWith = new Map<Id, Set<string>>()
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

  /** How many lost keys each node held when it last stopped; undefined if none did. */
  byNode(): Record<Id, number> | undefined {
    const counts = [...this.#stoppedWith].map(([node, keys]): [Id, number] => [node, keys.size])
    return counts.length === 0 ? undefined : Object.fromEntries(counts)
  }

  /** A page of the ledger, newest first; with `only`, of that key's entry. */
  page(offset: number, limit: number, only?: string): { total: number; rows: LostKey[] } {
    const all = only === undefined ? [...this.#byKey.values()] : [this.#byKey.get(only) ?? []].flat()
    const newest = all.toReversed().slice(offset, offset + limit)
    const rows = newest.map(({ key, keyId, node, cause, atMs, expiresAtMs }) => ({
      key,
      id: keyId,
      node,
      cause,
      atMs,
      expiresAtMs,
      ...(this.#wasHeld(node, key) && { wasHeldAtStop: true as const })
    }))
    return { total: all.length, rows }
  }

  /** Records a loss, or updates an existing one. */
  enter(loss: Loss): void {
    const wasHeld = this.#wasHeld(loss.node, loss.key)
    const before = this.forget(loss.key)
    const isNew = before === undefined || before.node !== loss.node || before.cause !== loss.cause
    this.#byKey.set(loss.key, isNew ? loss : { ...loss, atMs: before.atMs })
    this.#count(loss.cause, 1)
    if (isNew || wasHeld) this.#noteHolder(loss)
    if (isNew) this.#report('keys-lost', loss)
  }

  /** Records a loss that is already known, without reporting a change. Of two losses of a key, the newer write counts. */
  recall(loss: Loss): void {
    const before = this.#byKey.get(loss.key)
    if (before !== undefined && compareVersions(before.write.version, loss.write.version) >= 0) return
    this.forget(loss.key)
    this.#byKey.set(loss.key, loss)
    this.#count(loss.cause, 1)
    // Only a loss that was read from a folder has a version.
    if (loss.write.version.wallMs > 0) this.#noteHolder(loss)
  }

  /** A node has run again without bringing back the keys that were lost with it, so it no longer has them. */
  disown(node: Id): void {
    this.#stoppedWith.delete(node)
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
    this.#stoppedWith.clear()
    this.#changes.clear()
  }

  /** Removes a key's loss and returns it. */
  forget(key: string): Loss | undefined {
    const loss = this.#byKey.get(key)
    if (loss === undefined) return undefined
    this.#byKey.delete(key)
    this.#count(loss.cause, -1)
    const held = this.#stoppedWith.get(loss.node)
    if (held?.delete(key) === true && held.size === 0) this.#stoppedWith.delete(loss.node)
    return loss
  }

  #wasHeld(node: Id, key: string): boolean {
    return this.#stoppedWith.get(node)?.has(key) === true
  }

  #noteHolder({ node, key, cause }: Loss): void {
    if (cause === 'crashed' || cause === 'left')
      this.#stoppedWith.set(node, (this.#stoppedWith.get(node) ?? new Set<string>()).add(key))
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
