/**
 * An undo log of all replica changes, oldest first. The keys at a past time are the current keys with the later changes
 * undone. Overwritten and deleted values stay here while there is space; the oldest changes are evicted first.
 */
import { type Id } from '../../../shared/ids'
import { MAX_KEY_CHANGE_BYTES, MAX_KEY_CHANGES } from '../../../shared/limits'
import type { KeyChange } from '../../../shared/recording/types'
import { eachPaced } from '../../util/pace'
import { formatVersion, isVisible } from '../../chord/records/records'
import type { StoredRecord } from '../../chord/messages'
import { type KeyEntry, KeyLists, newestOf } from './key-lists'

/** A key with its replicas. */
export type HeldKey = Pick<KeyEntry, 'key' | 'holders' | 'copies'>

/** The keys at a past time. */
export interface ThenKeys {
  lists: KeyLists
  entries: readonly KeyEntry[]
}

interface Change {
  /** Lab time. */
  atMs: number
  node: Id
  before: StoredRecord | null
  after: StoredRecord | null
}

export interface KeyHistoryBounds {
  mostChanges: number
  mostBytes: number
}

const BOUNDS: KeyHistoryBounds = { mostChanges: MAX_KEY_CHANGES, mostBytes: MAX_KEY_CHANGE_BYTES }

export class KeyHistory {
  readonly #bounds: KeyHistoryBounds
  /** Stored in columns, because an object per change would dominate garbage collection. */
  readonly #times: number[] = []
  readonly #nodes: Id[] = []
  readonly #befores: (StoredRecord | null)[] = []
  readonly #afters: (StoredRecord | null)[] = []
  /** Changes before this index are evicted. The columns are compacted periodically. */
  #first = 0
  #bytes = 0
  #noted = 0
  /** The lab time since which every change is known. */
  fromMs: number
  /** Why earlier changes are unknown; null if they were simply evicted. */
  reason: string | null = null
  #cached: { atMs: number; wallMs: number; noted: number; keys: Promise<ThenKeys> } | null = null

  constructor(fromMs: number, bounds: Partial<KeyHistoryBounds> = {}) {
    this.fromMs = fromMs
    this.#bounds = { ...BOUNDS, ...bounds }
  }

  /** Records a change to a node's replica of a key. Null means no replica. */
  note(atMs: number, node: Id, before: StoredRecord | null, after: StoredRecord | null): void {
    this.#times.push(atMs)
    this.#nodes.push(node)
    this.#befores.push(before)
    this.#afters.push(after)
    this.#noted++
    this.#bytes += sizeOf(before)
    while (this.#times.length - this.#first > this.#bounds.mostChanges || this.#bytes > this.#bounds.mostBytes)
      this.#forgetOldest()
  }

  #forgetOldest(): void {
    const oldest = this.#changeAt(this.#first)
    this.#bytes -= sizeOf(oldest.before)
    this.fromMs = oldest.atMs
    this.reason = null
    this.#first++
    if (this.#first < 4096 || this.#first * 2 < this.#times.length) return
    for (const column of [this.#times, this.#nodes, this.#befores, this.#afters]) column.splice(0, this.#first)
    this.#first = 0
  }

  #changeAt(i: number): Change {
    return { atMs: this.#times[i]!, node: this.#nodes[i]!, before: this.#befores[i]!, after: this.#afters[i]! }
  }

  /**
   * All replicas at lab time `atMs`, which was wall time `wallMs`. `now` must return a stable snapshot of the current
   * ones, because this work yields to the event loop.
   */
  at(atMs: number, wallMs: number, now: () => Iterable<HeldKey>): Promise<ThenKeys> {
    // The result can be cached, unless `atMs` is so recent that more changes may still fall before it.
    const noted = (this.#times.at(-1) ?? 0) <= atMs ? this.#noted : -1
    const cached = this.#cached
    if (cached !== null && cached.atMs === atMs && cached.wallMs === wallMs && cached.noted === noted)
      return cached.keys
    const keys = keysAt(this.between(atMs, Infinity), wallMs, now())
    this.#cached = { atMs, wallMs, noted, keys }
    return keys
  }

  /** The changes in (afterMs, toMs], oldest first. */
  between(afterMs: number, toMs: number): Change[] {
    const changes: Change[] = []
    for (let i = this.#times.length - 1; i >= this.#first && this.#times[i]! > afterMs; i--)
      if (this.#times[i]! <= toMs) changes.push(this.#changeAt(i))
    return changes.reverse()
  }

  /** The last `limit` changes to one key's replicas up to `toMs`, oldest first. */
  lifeOf(key: string, toMs: number, limit: number): KeyChange[] {
    const life: KeyChange[] = []
    for (let i = this.#times.length - 1; i >= this.#first && life.length < limit; i--) {
      const change = this.#changeAt(i)
      if (change.atMs <= toMs && (change.after ?? change.before)?.key === key) life.push(viewOf(change))
    }
    return life.reverse()
  }
}

/** The current replicas with the changes undone. */
async function keysAt(changes: Change[], wallMs: number, now: Iterable<HeldKey>): Promise<ThenKeys> {
  const undone = new Map<string, Map<Id, StoredRecord | null>>()
  await eachPaced(changes.reverse(), ({ node, before, after }) => {
    const { key } = (before ?? after) as StoredRecord
    let copies = undone.get(key)
    if (copies === undefined) undone.set(key, (copies = new Map()))
    copies.set(node, before)
  })
  const entries: KeyEntry[] = []
  const add = (copies: ReadonlyMap<Id, StoredRecord | null>): void => {
    const held = [...copies].filter((one): one is [Id, StoredRecord] => one[1] !== null)
    if (held.length > 0) entries.push(entryOf(held, wallMs))
  }
  await eachPaced(now, ({ key, holders, copies }) => {
    const held = new Map<Id, StoredRecord | null>(holders.map((node, i) => [node, copies[i] as StoredRecord]))
    for (const [node, before] of undone.get(key) ?? []) held.set(node, before)
    undone.delete(key)
    add(held)
  })
  await eachPaced(undone.values(), add)
  return { entries, lists: new KeyLists(() => entries) }
}

const sizeOf = (record: StoredRecord | null): number => record?.value.length ?? 0

function entryOf(held: readonly [Id, StoredRecord][], wallMs: number): KeyEntry {
  const copies = held.map(([, record]) => record)
  const record = newestOf(copies)
  const { key, keyId } = record
  const holders = held.map(([node]) => node)
  const live = isVisible(record, wallMs)
  return { key, keyId, record, holders, copies, newest: record, missing: null, live, gone: false }
}

function viewOf({ atMs, node, before, after }: Change): KeyChange {
  const { version, deleted, value } = (after ?? before) as StoredRecord
  const did = after === null ? 'dropped' : before === null ? 'took' : 'replaced'
  return { atMs, node, did, version: formatVersion(version), deleted, size: value.length }
}
