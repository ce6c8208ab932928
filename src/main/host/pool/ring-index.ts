/** The index of all keys of a ring that lives in several threads and processes of the lab, made from what their stores tell. */
import { type Id, type IdSpace, idSpace } from '../../../shared/ids'
import type { LabSettings, LossCause } from '../../../shared/model'
import { compareVersions } from '../../chord/records/records'
import type { StoredRecord, Version } from '../../chord/messages'
import { KeyIndex } from '../keys/key-index'
import { holds, type KeyEntry } from '../keys/key-lists'
import { DEAD_STATES, type HostBatch, type Timed } from '../protocol'
import { type ReplicaChange, decodeChanges, replicaChangeOf } from '../keys/change-feed'

/** A write that was acknowledged, and when, µs. */
interface Acknowledged {
  version: Version
  atUs: number
}

/** Acknowledged writes of one key that are remembered: reads are judged by the one before they began. */
const REMEMBERED = 4

/** What the index knows of the nodes that it does not hear of. */
interface Others {
  /** Whether the node at the address is one of a thread. */
  isOurs(address: string): boolean
  /** Whether processes of others may have copies of any key. */
  hasUnseenCopies(): boolean
}

export class RingIndex {
  readonly keys: KeyIndex
  /** Lab time from which on it knows everything; infinite until it has heard of all copies. */
  sinceMs = Infinity
  /** Whether the thread that had all keys until then is still the same. */
  firstHasHistory = true
  readonly #space: IdSpace
  /** Lab time of the change that is being taken in, ms. */
  #atMs: number
  readonly #writes = new WeakMap<KeyEntry, Acknowledged[]>()
  readonly #lostWith = new Map<Id, number>()
  /** By process of the lab: writes that it acknowledged and has not told of. If it is killed it never will. */
  readonly #untold = new Map<Id, Map<string, StoredRecord>>()
  readonly #others: Others

  constructor(settings: LabSettings, atMs: number, others: Others) {
    this.#atMs = atMs
    this.#others = others
    this.#space = idSpace(settings.bits)
    this.keys = new KeyIndex({ space: this.#space, wall: () => Date.now(), atMs: () => this.#atMs })
  }

  /** All copies that there are have been heard of. What was lost before has been told before. */
  begin(atMs: number): void {
    this.keys.losses.takeChanges()
    this.keys.history.fromMs = this.sinceMs = atMs
  }

  /** What the stores of a thread told. */
  applyThreadChanges(news: Uint8Array | undefined): ReplicaChange[] {
    return news === undefined ? [] : decodeChanges(this.#space, news)
  }

  /** What the store of a process told, and what became of the process, which it cannot tell. It was heard at `nowMs`. */
  applyProcessChanges({ copyNews, copyShiftMs = 0, events, nodes }: HostBatch, nowMs: number): ReplicaChange[] {
    for (const { id } of nodes) if (!this.#untold.has(id)) this.#untold.set(id, new Map())
    const news = this.applyThreadChanges(copyNews).filter(({ what }) => what !== 'gone')
    for (const one of news) {
      // However its clock errs, nothing of it comes after its end.
      one.atUs = Math.min(one.atUs + copyShiftMs * 1000, Math.floor(nowMs * 1000))
      one.sinceUs += copyShiftMs * 1000
    }
    for (const event of events) {
      if (event.type !== 'node-state') continue
      const { node, before, after } = event
      const cause = after === 'left' ? 'left' : 'crashed'
      if (DEAD_STATES.includes(after)) news.push(replicaChangeOf('gone', nowMs, { node, cause }))
      else if (after === 'hung' || before === 'hung')
        news.push(replicaChangeOf(after === 'hung' ? 'hidden' : 'shown', nowMs, { node }))
    }
    return news
  }

  /** Takes changes in, in the order in which they happened. */
  take(news: readonly ReplicaChange[]): void {
    for (const one of news) {
      this.#atMs = one.atUs / 1000
      this.#enter(one)
    }
  }

  /** A node is gone without a word, with all that it held. Returns how many keys lost their newest write by that. */
  ended(node: Id, atMs: number): number {
    this.#atMs = atMs
    return this.#gone(node, 'host')
  }

  /** How many keys lost their newest write when the node went last. */
  takeLost(node: Id): number {
    const lost = this.#lostWith.get(node) ?? 0
    this.#lostWith.delete(node)
    return lost
  }

  /** What a batch says of all keys, and what was lost or found since the last one. */
  counts(settings: LabSettings, live: number, atMs: number): Partial<HostBatch> & { events: Timed[] } {
    const { keys } = this
    if (this.sinceMs === Infinity) return { events: [] }
    this.#atMs = atMs
    keys.sweep()
    keys.copies.want(Math.max(1, Math.min(settings.replicas ?? 1, live)), keys.all())
    const events = keys.losses.takeChanges().map((news): Timed => ({ ...news, atMs }))
    const counts = { events, losses: keys.losses.byCause(), copies: keys.copies.take() }
    return keys.takeChanges().keys ? { ...counts, keys: keys.keys, density: [...keys.density] } : counts
  }

  #enter(news: ReplicaChange): void {
    const { what, node, key, cause, record, version } = news
    const { keys } = this
    if (what === 'written' && record !== null) this.#written(node, record)
    else if (what === 'dropped') keys.onSentToRemote(node, key, this.#others.isOurs(news.to) ? '' : news.to)
    else if (what === 'gone') this.#lostWith.set(node, this.#gone(node, cause))
    else if (what === 'hidden') keys.hide(node, this.#others.hasUnseenCopies() ? [] : this.#heldBy(node))
    else if (what === 'shown') keys.show(node, this.#heldBy(node))
    else if (what === 'asked') keys.onWriteRequested(key)
    else if (what === 'answered') this.#answered(news)
    else if (what === 'read') this.#read(key, version, news.sinceUs)
    else if (what === 'lost' && record !== null) this.#lost(news, record)
  }

  #written(node: Id, record: StoredRecord): void {
    this.keys.written(node, record)
    const untold = this.#untold.get(node)
    const write = untold?.get(record.key)
    if (write !== undefined && holds(record, write)) untold?.delete(record.key)
  }

  #gone(node: Id, cause: LossCause): number {
    for (const write of this.#untold.get(node)?.values() ?? []) {
      const entry = this.keys.find(write.key)
      if (entry === undefined || !holds(entry.record, write)) this.keys.written(node, write)
    }
    this.#untold.delete(node)
    return this.keys.nodeGone(node, this.#heldBy(node), cause, this.#others.hasUnseenCopies)
  }

  #lost({ node, cause, sinceUs }: ReplicaChange, write: StoredRecord): void {
    const { key, keyId, expiresAtMs } = write
    this.keys.losses.enter({ key, keyId, write, expiresAtMs, node, cause, atMs: sinceUs / 1000 })
  }

  #answered({ key, record, atUs }: ReplicaChange): void {
    this.keys.answered(key, record)
    const entry = this.keys.find(key)
    if (record === null) return
    if (entry === undefined || !holds(entry.record, record)) this.#untold.get(record.version.writer)?.set(key, record)
    if (entry === undefined) return
    const writes = this.#writes.get(entry) ?? []
    writes.push({ version: record.version, atUs })
    if (writes.length > REMEMBERED) writes.shift()
    this.#writes.set(entry, writes)
  }

  /** A read that began at `sinceUs` found this version, or nothing. */
  #read(key: string, version: Version | null, sinceUs: number): void {
    const entry = this.keys.find(key)
    if (entry === undefined) return
    const before = (this.#writes.get(entry) ?? []).filter(({ atUs }) => atUs <= sinceUs)
    const newest = before.reduce<Version | undefined>(
      (found, one) => (found === undefined || compareVersions(one.version, found) > 0 ? one.version : found),
      undefined
    )
    this.keys.copies.read({ record: version === null ? null : { ...entry.record, version } }, entry, newest)
  }

  #heldBy(node: Id): StoredRecord[] {
    const held: StoredRecord[] = []
    for (const { holders, copies } of this.keys.all()) {
      const at = holders.indexOf(node)
      if (at >= 0) held.push(copies[at] as StoredRecord)
    }
    return held
  }
}
