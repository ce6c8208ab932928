/**
 * An undo log of all replica changes, oldest first. The keys at a past time are the current keys with the later changes
 * undone. Overwritten and deleted values stay here while there is space; the oldest changes are evicted first.
 */
import { type Id, inArc } from '../../../shared/ring/ids'
import { MAX_KEY_CHANGE_BYTES, MAX_KEY_CHANGES } from '../../../shared/ring/limits'
import type { KeyChange } from '../../../shared/recording/types'
import { eachPaced } from '../../util/pace'
import { formatVersion, isVisible } from '../../chord/records/records'
import type { StoredRecord } from '../../chord/messages'
import type { KeyQuery } from '../protocol/operations'
import { type KeyEntry, KeyLists, newestOf } from './key-lists'
import type { Write } from './write'

/** A key with its replicas. */
export type HeldKey = Pick<KeyEntry, 'key' | 'holders' | 'replicas'>

/** The keys at a past time. */
export interface ThenKeys {
  lists: KeyLists
  entries: readonly KeyEntry[]
}

interface Change {
  /** Lab time. */
  atMs: number
  node: Id
  before: Write | null
  after: Write | null
}

export interface KeyHistoryBounds {
  mostChanges: number
  mostBytes: number
}

const BOUNDS: KeyHistoryBounds = { mostChanges: MAX_KEY_CHANGES, mostBytes: MAX_KEY_CHANGE_BYTES }
/** The memory of a change: four slots of 8 bytes, in columns that have spare capacity and evicted slots. */
const CHANGE_BYTES = 56
/** The columns are compacted when this share of them is evicted. */
const EVICTED_SHARE = 1 / 8

export class KeyHistory {
  readonly #bounds: KeyHistoryBounds
  /** Stored in columns, because an object per change would dominate garbage collection. */
  readonly #times: number[] = []
  readonly #nodes: Id[] = []
  readonly #befores: (Write | null)[] = []
  readonly #afters: (Write | null)[] = []
  /** Changes before this index are evicted. The columns are compacted periodically. */
  #first = 0
  /** The memory of the changes, and of the retired writes that they mention. */
  #bytes = 0
  /** The lab time since which every change is known. */
  fromMs: number
  /** Why earlier changes are unknown; null if they were simply evicted. */
  reason: string | null = null
  #cached: { atMs: number; query: string; keys: Promise<ThenKeys> } | null = null

  constructor(fromMs: number, bounds: Partial<KeyHistoryBounds> = {}) {
    this.fromMs = fromMs
    this.#bounds = { ...BOUNDS, ...bounds }
  }

  /** Records a change to a node's replica of a key. Null means no replica. */
  note(atMs: number, node: Id, before: Write | null, after: Write | null): void {
    this.#times.push(atMs)
    this.#nodes.push(node)
    this.#befores.push(before)
    this.#afters.push(after)
    if (before !== null) before.references++
    if (after !== null) after.references++
    this.#bytes += CHANGE_BYTES
    if (this.#cached !== null && atMs <= this.#cached.atMs) this.#cached = null
    this.#evict()
  }

  /** Takes over a write whose last replica is gone. Call it after noting that change. */
  retire(write: Write): void {
    if (write.references === 0) return
    write.retire()
    this.#bytes += write.bytes
    this.#evict()
  }

  #evict(): void {
    const { mostChanges, mostBytes } = this.#bounds
    while (this.#times.length - this.#first > mostChanges || this.#bytes > mostBytes) this.#evictOldest()
  }

  #evictOldest(): void {
    const oldest = this.#first++
    this.#bytes -= CHANGE_BYTES
    this.#release(this.#befores, oldest)
    this.#release(this.#afters, oldest)
    this.fromMs = this.#times[oldest]!
    this.reason = null
    // A cached result would keep evicted values alive.
    if (this.#cached !== null && this.#cached.atMs < this.fromMs) this.#cached = null
    if (this.#first < 1024 || this.#first < this.#times.length * EVICTED_SHARE) return
    for (const column of [this.#times, this.#nodes, this.#befores, this.#afters]) column.splice(0, this.#first)
    this.#first = 0
  }

  #release(column: (Write | null)[], i: number): void {
    const write = column[i]!
    column[i] = null
    if (write !== null && --write.references === 0) this.#bytes -= write.bytes
  }

  #keyOf(i: number): string | undefined {
    return (this.#afters[i] ?? this.#befores[i])?.key
  }

  #changeAt(i: number): Change {
    return { atMs: this.#times[i]!, node: this.#nodes[i]!, before: this.#befores[i]!, after: this.#afters[i]! }
  }

  /**
   * The replicas at lab time `atMs`, which was wall time `wallMs`, of all keys or of those in an arc. `now` must return a
   * stable snapshot of the current ones, because this work yields to the event loop.
   */
  at(atMs: number, wallMs: number, now: () => Iterable<HeldKey>, arc?: KeyQuery['within']): Promise<ThenKeys> {
    const query = JSON.stringify([wallMs, arc])
    const cached = this.#cached
    if (cached !== null && cached.atMs === atMs && cached.query === query) return cached.keys
    const keys = keysAt(this.between(atMs, Infinity), wallMs, now(), arc)
    this.#cached = { atMs, query, keys }
    return keys
  }

  /** Like `at`, for one key, which is much cheaper. `now` need hold only that key. */
  async keyAt(key: string, atMs: number, wallMs: number, now: Iterable<HeldKey>): Promise<KeyEntry | undefined> {
    const { entries } = await keysAt(this.between(atMs, Infinity, key), wallMs, now)
    return entries.find((entry) => entry.key === key)
  }

  /** The changes in (afterMs, toMs] to all keys or to one, oldest first. */
  between(afterMs: number, toMs: number, key?: string): Change[] {
    const changes: Change[] = []
    for (let i = this.#times.length - 1; i >= this.#first && this.#times[i]! > afterMs; i--)
      if (this.#times[i]! <= toMs && (key === undefined || this.#keyOf(i) === key)) changes.push(this.#changeAt(i))
    return changes.reverse()
  }

  /** The last `limit` changes to one key's replicas up to `toMs`, oldest first. */
  historyOf(key: string, toMs: number, limit: number): KeyChange[] {
    const changes: KeyChange[] = []
    for (let i = this.#times.length - 1; i >= this.#first && changes.length < limit; i--) {
      if (this.#times[i]! <= toMs && this.#keyOf(i) === key) changes.push(viewOf(this.#changeAt(i)))
    }
    return changes.reverse()
  }
}

/** The current replicas with the changes undone. */
async function keysAt(
  changes: Change[],
  wallMs: number,
  now: Iterable<HeldKey>,
  arc?: KeyQuery['within']
): Promise<ThenKeys> {
  const isWanted = ({ keyId }: StoredRecord): boolean => arc === undefined || inArc(arc.after, keyId, arc.upTo)
  const undone = new Map<string, Map<Id, Write | null>>()
  await eachPaced(changes.reverse(), ({ node, before, after }) => {
    const { key } = (before ?? after) as Write
    let replicas = undone.get(key)
    if (replicas === undefined) undone.set(key, (replicas = new Map()))
    replicas.set(node, before)
  })
  const entries: KeyEntry[] = []
  const add = (holders: Id[], replicas: StoredRecord[]): void => {
    if (replicas[0] !== undefined && isWanted(replicas[0])) entries.push(entryOf(holders, replicas, wallMs))
  }
  const undo = (held: Map<Id, StoredRecord>, befores: ReadonlyMap<Id, Write | null>): void => {
    for (const [node, before] of befores) {
      if (before === null) held.delete(node)
      else held.set(node, before.record)
    }
    add([...held.keys()], [...held.values()])
  }
  await eachPaced(now, ({ key, holders, replicas }) => {
    const befores = undone.get(key)
    if (befores === undefined) return add(holders, replicas)
    undone.delete(key)
    undo(new Map(holders.map((node, i) => [node, replicas[i] as StoredRecord])), befores)
  })
  await eachPaced(undone.values(), (befores) => undo(new Map(), befores))
  return { entries, lists: new KeyLists(() => entries) }
}

function entryOf(holders: Id[], replicas: StoredRecord[], wallMs: number): KeyEntry {
  const record = newestOf(replicas)
  const { key, keyId } = record
  const live = isVisible(record, wallMs)
  return { key, keyId, record, holders, replicas, newest: record, missing: null, live, gone: false, listedSize: 0 }
}

function viewOf({ atMs, node, before, after }: Change): KeyChange {
  const { version, deleted, value } = ((after ?? before) as Write).record
  const did = after === null ? 'dropped' : before === null ? 'took' : 'replaced'
  return { atMs, node, did, version: formatVersion(version), deleted, size: value.length }
}
