/**
 * The ledger of losses: every key whose newest acknowledged write nobody within reach holds, what happened to the node
 * that held it last, and what of it came back. The key index enters; the lab counts and lists.
 */
import type { LossRow } from '../../../shared/api/responses'
import type { Id } from '../../../shared/ids'
import type { LossCause, LossCounts } from '../../../shared/model'
import { compareVersions } from '../../chord/records/records'
import type { StoredRecord, Version } from '../../chord/messages'

/** One loss: the newest write of `key` is out of reach since `node` went, for `cause`. */
export interface Loss {
  readonly key: string
  readonly keyId: Id
  /** The write, as a record whose value may be left out. */
  readonly write: StoredRecord
  /** From when on nobody would miss it, milliseconds since 1970; 0 for never. */
  readonly expiresAtMs: number
  readonly node: Id
  readonly cause: LossCause
  /** Lab time at which it was lost, ms. */
  readonly atMs: number
}

/** Losses of one node and one cause since they were last told, or losses that its return took back. */
export interface LossChange {
  type: 'keys-lost' | 'keys-found'
  node: Id
  cause: LossCause
  keys: number
  sample: string[]
}

/** Keys that news names, at most. */
const SAMPLE_KEYS = 5

export class Losses {
  readonly #byKey = new Map<string, Loss>()
  readonly #counts = new Map<LossCause, number>()
  #news = new Map<string, LossChange>()

  get size(): number {
    return this.#byKey.size
  }

  /** Something was lost or came back since `takeChanges`. */
  get hasChanges(): boolean {
    return this.#news.size > 0
  }

  of(key: string): Loss | undefined {
    return this.#byKey.get(key)
  }

  /** The ledger, oldest first. */
  all(): IterableIterator<Loss> {
    return this.#byKey.values()
  }

  /** How many keys are lost, by what happened. */
  byCause(): LossCounts {
    return Object.fromEntries([...this.#counts].filter(([, count]) => count > 0))
  }

  /** A page of the ledger, newest first. */
  page(offset: number, limit: number): { total: number; rows: LossRow[] } {
    const newest = [...this.#byKey.values()].reverse().slice(offset, offset + limit)
    const rows = newest.map(({ key, keyId, node, cause, atMs }) => ({ key, id: keyId, node, cause, atMs }))
    return { total: this.#byKey.size, rows }
  }

  /** Enters a loss, or what happened to the same write since. */
  enter(loss: Loss): void {
    const before = this.forget(loss.key)
    const isNews = before === undefined || before.node !== loss.node || before.cause !== loss.cause
    this.#byKey.set(loss.key, isNews ? loss : { ...loss, atMs: before.atMs })
    this.#count(loss.cause, 1)
    if (isNews) this.#tell('keys-lost', loss)
  }

  /** `version` of the key is within reach: if it is the lost one, it came back; if it is newer, it stands in its place. */
  settle(key: string, version: Version): void {
    const loss = this.#byKey.get(key)
    if (loss === undefined) return
    const order = compareVersions(version, loss.write.version)
    if (order < 0) return
    this.forget(key)
    if (order === 0) this.#tell('keys-found', loss)
  }

  /** Forgets what would have expired by now. */
  expire(nowMs: number): void {
    for (const { key, expiresAtMs } of this.#byKey.values())
      if (expiresAtMs !== 0 && expiresAtMs <= nowMs) this.forget(key)
  }

  takeChanges(): LossChange[] {
    const news = [...this.#news.values()]
    this.#news = new Map()
    return news
  }

  clear(): void {
    this.#byKey.clear()
    this.#counts.clear()
    this.#news.clear()
  }

  /** Nobody misses it any more. Returns what stood there. */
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

  #tell(type: LossChange['type'], { key, node, cause }: Loss): void {
    const name = `${type} ${node} ${cause}`
    let news = this.#news.get(name)
    if (news === undefined) this.#news.set(name, (news = { type, node, cause, keys: 0, sample: [] }))
    news.keys++
    if (news.sample.length < SAMPLE_KEYS) news.sample.push(key)
  }
}
