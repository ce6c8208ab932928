/**
 * The observer's index of all keys: which nodes hold which key, kept up to date by the nodes' stores themselves, so that
 * counting, listing and saying what was lost need no look into any node. Nodes never read it.
 *
 * A write that the lab asked for can be lost from when it is acknowledged. Of the writes of other programs nobody here hears the
 * answer, so they count from when a node stored them.
 */
import { type Id, type IdSpace, inArc, turnOf } from '../../../shared/ids'
import { DENSITY_BINS, type LossCause } from '../../../shared/model'
import { type Arc, covered } from '../../chord/arcs'
import type { StoredRecord, Version } from '../../chord/messages'
import type { Store } from '../../chord/ports'
import { compareVersions, isVisible } from '../../chord/records/records'
import { ReplicaCounts } from './replica-counts'
import { type HeldKey, KeyHistory } from './key-history'
import { holds, type KeyEntry, KeyLists, newestOf } from './key-lists'
import { Losses } from './losses'
import { noWrite, PendingWrites } from './pending-writes'
import type { RequestOutcome } from '../../chord/routing/requests'
import type { ChangeFeed } from './change-feed'

const NO_BYTES = new Uint8Array(0)

export interface KeyIndexDeps {
  space: IdSpace
  /** Milliseconds since 1970. */
  wall: () => number
  /** Lab time, ms. */
  atMs: () => number
  /** Another index of the ring remembers who held what before. */
  forgets?: boolean | undefined
}

export class KeyIndex {
  readonly density: number[] = Array.from({ length: DENSITY_BINS }, () => 0)
  readonly lists: KeyLists
  readonly losses = new Losses()
  readonly copies = new ReplicaCounts()
  /** Who held what before. */
  readonly history: KeyHistory
  /** Told of every change as well, where the ring has nodes in other threads. */
  feed: ChangeFeed | null = null
  readonly #deps: KeyIndexDeps
  #space: IdSpace
  readonly #entries = new Map<string, KeyEntry>()
  readonly #open = new PendingWrites()
  readonly #counts = new Map<Id, number>()
  /** Of nodes that hold keys for others: which are their own, and how many of those live. */
  readonly #owners = new Map<Id, { arcs: readonly Arc[]; keys: number }>()
  /** Nodes whose copies nobody reaches: they hang, and others serve in their place. */
  readonly #hidden = new Set<Id>()
  readonly #expiring = new Set<KeyEntry>()
  #nextExpiryMs = Infinity
  #liveKeys = 0
  readonly #dirtyNodes = new Set<Id>()
  #dirtyKeys = false

  constructor(deps: KeyIndexDeps) {
    this.#deps = deps
    this.#space = deps.space
    this.history = new KeyHistory(deps.atMs(), deps.forgets ? { mostChanges: 0 } : {})
    this.lists = new KeyLists(() => this.#entries.values())
  }

  /** Distinct live keys. */
  get keys(): number {
    return this.#liveKeys
  }

  /** Live keys that a node holds. */
  heldBy(node: Id): number {
    return this.#counts.get(node) ?? 0
  }

  /** Live keys that a node owns: all that it holds, unless it holds some for others. */
  ownedBy(node: Id): number {
    return this.#owners.get(node)?.keys ?? this.heldBy(node)
  }

  /** Of the keys that it holds, a node owns those in these arcs from now on. */
  owned(node: Id, arcs: readonly Arc[], store: Pick<Store, 'range'>): void {
    const before = this.#owners.get(node)?.arcs
    // Most changes of a view leave its arc as it is, and counting takes long.
    if (before !== undefined && before.every((one) => covered(one, arcs)) && arcs.every((one) => covered(one, before)))
      return
    let keys = 0
    for (const { start, end } of arcs)
      for (const { key } of store.range(start, end)) if (this.#entries.get(key)?.live === true) keys++
    this.#owners.set(node, { arcs, keys })
    this.#dirtyNodes.add(node)
  }

  find(key: string): KeyEntry | undefined {
    return this.#entries.get(key)
  }

  /** Every record that some node holds, tombstones included, with its holders. */
  all(): IterableIterator<KeyEntry> {
    return this.#entries.values()
  }

  /** Every copy of now, which stays so while the ring goes on. */
  held(): HeldKey[] {
    return Array.from(this.#entries.values(), ({ key, holders, copies }) => ({ key, holders, copies: copies.slice() }))
  }

  /** Live keys of which every copy is at one of these nodes. */
  heldOnlyBy(nodes: ReadonlySet<Id>): number {
    const now = this.#deps.wall()
    let count = 0
    for (const { record, holders, gone } of this.#entries.values())
      if (!gone && holders.length > 0 && isVisible(record, now) && holders.every((holder) => nodes.has(holder))) count++
    return count
  }

  /** A node's store took this record. */
  written(node: Id, record: StoredRecord): void {
    this.feed?.written(node, record)
    const open = this.#open.of(record.key)
    const entry = this.#entries.get(record.key) ?? this.#enter(record, open === undefined ? record : noWrite(record))
    const at = entry.holders.indexOf(node)
    const before = entry.copies[at]
    this.history.note(this.#deps.atMs(), node, before ?? null, record)
    if (before !== undefined) entry.copies[at] = record
    else {
      entry.holders = [...entry.holders, node]
      entry.copies = [...entry.copies, record]
      if (entry.live) this.#count(node, entry.keyId, 1)
    }
    if (open !== undefined) open.entry = entry
    else if (holds(record, entry.newest)) entry.newest = record
    if (record.deleted && (entry.deleted === undefined || compareVersions(record.version, entry.deleted) > 0))
      entry.deleted = record.version
    entry.record = entry.copies.length === 1 ? record : newestOf(entry.copies)
    if (record.expiresAtMs !== 0) this.#watchExpiry(entry)
    this.#judge(entry)
    if (before === undefined) this.copies.update(entry)
    if (holds(record, entry.newest) && !this.#hidden.has(node)) this.#settle(entry, record)
    else this.#assess(entry, before === undefined ? null : { node, cause: 'dropped' })
  }

  /** A node's store dropped its record of this key. */
  dropped(node: Id, key: string): void {
    this.onSentToRemote(node, key, '')
  }

  /** The same, where the node at `address` has the key, which is none that this index hears of: it is not lost. */
  onSentToRemote(node: Id, key: string, address: string): void {
    this.feed?.dropped(node, key, address)
    const { holders = [], copies = [], record } = this.#entries.get(key) ?? {}
    const tombstones = holders.filter((_, i) => copies[i]?.deleted === true)
    // The last tombstone is dropped when the deletion is final. What a hung node holds of the key never counts again.
    if (record?.deleted === true && tombstones.length === 1 && tombstones[0] === node)
      for (const holder of holders) if (holder !== node && this.#hidden.has(holder)) this.#release(holder, key, null)
    this.#release(node, key, address === '' ? 'dropped' : null)
  }

  /**
   * A node went with all that it held. `isAbroad`: whether somebody else holds the key whom nobody here sees. Returns how
   * many keys lost their newest write by it.
   */
  nodeGone(
    node: Id,
    records: Iterable<StoredRecord>,
    cause: LossCause,
    isAbroad: (keyId: Id) => boolean = () => false
  ): number {
    this.feed?.gone(node, cause)
    let lost = 0
    for (const { key, keyId } of records) if (this.#release(node, key, isAbroad(keyId) ? null : cause)) lost++
    this.#counts.delete(node)
    this.#owners.delete(node)
    this.#hidden.delete(node)
    return lost
  }

  /** A node hangs and others serve in its place: what only it holds is out of reach until it comes back. */
  hide(node: Id, records: Iterable<StoredRecord>): void {
    this.feed?.hid(node, true)
    if (this.#hidden.has(node)) return
    this.#hidden.add(node)
    this.#assessAll(records)
  }

  /** A hidden node is back with what it holds. */
  show(node: Id, records: Iterable<StoredRecord>): void {
    this.feed?.hid(node, false)
    if (this.#hidden.delete(node)) this.#assessAll(records)
  }

  /** The lab asks for a write of this key. */
  onWriteRequested(key: string): void {
    this.feed?.onWriteRequested(key)
    this.#open.begin(key)
  }

  /** That write has ended; `write` is what was acknowledged, without its value, and null where nothing was. */
  answered(key: string, write: StoredRecord | null): void {
    this.feed?.answered(key, write)
    const open = this.#open.end(key)
    if (write === null) return
    // The answer may outlive the last node that held the write.
    const entry = this.find(key) ?? open?.entry
    this.copies.wrote(entry, write)
    if (entry === undefined || holds(entry.newest, write)) return
    entry.newest = write
    this.#assess(entry, open?.last ?? null)
  }

  /** A read that began at `sinceMs` was answered; `before` is the newest write that had been acknowledged then. */
  read(key: string, outcome: Pick<RequestOutcome, 'record'>, before: Version | undefined, sinceMs: number): void {
    this.feed?.read(key, outcome.record?.version ?? null, sinceMs)
    this.copies.read(outcome, this.find(key), before)
  }

  /** Takes expired keys out of the counts. */
  sweep(): void {
    const now = this.#deps.wall()
    this.losses.expire(now)
    if (now < this.#nextExpiryMs) return
    this.#nextExpiryMs = Infinity
    for (const entry of this.#expiring) {
      const at = entry.record.expiresAtMs
      if (at === 0 || at <= now || entry.gone) this.#expiring.delete(entry)
      else if (at < this.#nextExpiryMs) this.#nextExpiryMs = at
      if (!entry.gone) this.#judge(entry)
    }
  }

  get hasChanges(): boolean {
    return this.#dirtyKeys || this.#dirtyNodes.size > 0 || this.losses.hasChanges || this.feed?.isWaiting === true
  }

  /** What changed since the last call: nodes with another count, and whether the set of keys did. */
  takeChanges(): { nodes: Set<Id>; keys: boolean } {
    const changes = { nodes: new Set(this.#dirtyNodes), keys: this.#dirtyKeys }
    this.#dirtyNodes.clear()
    this.#dirtyKeys = false
    return changes
  }

  /** Tells an index of the whole ring of every change from now on, beginning with how everything is. */
  publishTo(feed: ChangeFeed): void {
    this.feed = feed
    for (const { holders, copies } of this.#entries.values())
      holders.forEach((node, i) => feed.written(node, copies[i] as StoredRecord))
    for (const node of this.#hidden) feed.hid(node, true)
    for (const loss of this.losses.all()) feed.lost(loss)
  }

  /** What was told since the last call; undefined for nothing. */
  takeFeed(): Uint8Array | undefined {
    return this.feed?.take(this.#space)
  }

  /** Forgets everything, losses included; the keys to come have ids of `space`. */
  clear(space: IdSpace): void {
    this.feed?.clear()
    this.#space = space
    const atMs = this.#deps.atMs()
    for (const entry of this.#entries.values()) {
      entry.gone = true
      entry.copies.forEach((copy, i) => this.history.note(atMs, entry.holders[i] as Id, copy, null))
    }
    this.#entries.clear()
    this.lists.clear()
    this.#open.clear()
    this.#counts.clear()
    this.#owners.clear()
    this.losses.clear()
    this.copies.clear()
    this.#hidden.clear()
    this.#expiring.clear()
    this.density.fill(0)
    this.#liveKeys = 0
    this.#nextExpiryMs = Infinity
    this.#dirtyKeys = true
  }

  #enter(record: StoredRecord, first: StoredRecord): KeyEntry {
    const { keyId, key } = record
    const loss = this.losses.of(key)
    const missing = loss === undefined ? null : { node: loss.node, cause: loss.cause }
    const newest = loss?.write ?? first
    const entry: KeyEntry = { keyId, key, record, holders: [], copies: [], newest, missing, live: false, gone: false }
    this.#entries.set(key, entry)
    this.lists.added(entry)
    return entry
  }

  /** Takes a copy away. Returns whether the newest write of the key is lost by it. */
  #release(node: Id, key: string, cause: LossCause | null): boolean {
    const entry = this.#entries.get(key)
    const at = entry?.holders.indexOf(node) ?? -1
    const copy = entry?.copies[at]
    if (entry === undefined || copy === undefined) return false
    this.history.note(this.#deps.atMs(), node, copy, null)
    entry.holders = entry.holders.filter((_, i) => i !== at)
    entry.copies = entry.copies.filter((_, i) => i !== at)
    if (entry.live) this.#count(node, entry.keyId, -1)
    if (entry.copies.length === 0) this.#forget(entry)
    else {
      entry.record = newestOf(entry.copies)
      this.#judge(entry)
    }
    this.copies.update(entry, true)
    const last = cause !== null && holds(copy, entry.newest) ? { node, cause } : null
    const open = this.#open.of(key)
    if (open !== undefined) open.last = last
    return this.#assess(entry, last)
  }

  #assessAll(records: Iterable<StoredRecord>): void {
    for (const { key } of records) {
      const entry = this.#entries.get(key)
      if (entry !== undefined) this.#assess(entry, null)
    }
  }

  /**
   * Whether the newest write of a key is within reach. `last`: with whom a copy of it just went, and why. A write that
   * nobody could read any more is missed by nobody, unless an older value shows in its place. Returns whether it is lost.
   */
  #assess(entry: KeyEntry, last: KeyEntry['missing']): boolean {
    const { newest, key, keyId } = entry
    const within = entry.copies.filter((_, i) => !this.#hidden.has(entry.holders[i] as Id))
    const found = within.find((copy) => holds(copy, newest))
    if (found !== undefined) {
      this.#settle(entry, found)
      return false
    }
    const hung = entry.holders.find((_, i) => holds(entry.copies[i] as StoredRecord, newest))
    entry.missing = hung === undefined ? (last ?? entry.missing) : { node: hung, cause: 'hung' }
    if (hung === undefined) entry.newest = { ...newest, value: NO_BYTES }
    const wall = this.#deps.wall()
    const seen = [newest, ...(within.length > 0 ? [newestOf(within)] : [])].filter((one) => isVisible(one, wall))
    if (entry.missing === null || seen.length === 0) {
      this.losses.forget(key)
      return false
    }
    const ends = seen.map((one) => one.expiresAtMs)
    const expiresAtMs = ends.includes(0) ? 0 : Math.max(...ends)
    this.losses.enter({ key, keyId, write: entry.newest, expiresAtMs, ...entry.missing, atMs: this.#deps.atMs() })
    return true
  }

  /** The newest write of the key is within reach. */
  #settle(entry: KeyEntry, copy: StoredRecord): void {
    entry.missing = null
    if (this.losses.size > 0) this.losses.settle(entry.key, copy.version)
  }

  /** Nobody holds the key any more. */
  #forget(entry: KeyEntry): void {
    this.#setLive(entry, false)
    entry.gone = true
    this.#entries.delete(entry.key)
    this.#expiring.delete(entry)
    this.lists.removed()
  }

  #judge(entry: KeyEntry): void {
    this.#setLive(entry, isVisible(entry.record, this.#deps.wall()))
  }

  #setLive(entry: KeyEntry, live: boolean): void {
    if (entry.live === live) return
    entry.live = live
    this.copies.update(entry)
    const by = live ? 1 : -1
    const bin = Math.min(DENSITY_BINS - 1, Math.floor(turnOf(this.#space, entry.keyId) * DENSITY_BINS))
    this.density[bin] = (this.density[bin] as number) + by
    this.#liveKeys += by
    this.#dirtyKeys = true
    for (const holder of entry.holders) this.#count(holder, entry.keyId, by)
  }

  #count(node: Id, keyId: Id, by: number): void {
    this.#counts.set(node, (this.#counts.get(node) ?? 0) + by)
    const owner = this.#owners.get(node)
    if (owner?.arcs.some(({ start, end }) => inArc(start, keyId, end)) === true) owner.keys += by
    this.#dirtyNodes.add(node)
  }

  #watchExpiry(entry: KeyEntry): void {
    this.#expiring.add(entry)
    this.#nextExpiryMs = Math.min(this.#nextExpiryMs, entry.record.expiresAtMs)
  }
}
