/**
 * Brings copies of an arc to be the same at two nodes: their trees of digests say in which ids they differ, and only the
 * records of those ids travel, many in a message. Versions decide what stays, so it matters neither which way comes first
 * nor what is written meanwhile.
 */
import type { Id } from '../../../shared/ids'
import { type Arc, idBefore } from '../arcs'
import { CHUNK_BYTES, CHUNK_RECORDS, chunksOf } from '../records/chunks'
import type { NodeEnvironment } from '../environment'
import type { Incarnation } from '../incarnation'
import { PAGE } from '../records/dedup-log'
import { buried, replaces } from '../records/records'
import type { Storage } from '../records/storage'
import { differingIds } from '../records/tree-compare'
import type { Method, RecordPosition, ReplacedWrite, RequestOf, ResponseOf, StoredRecord } from '../messages'
import type { Peers } from '../peers'
import type { Clock, Store } from '../ports'
import type { Activity } from '../tracing'
import { isForgotten } from './tombstones'
import type { View } from './view'

/** Ids asked for in one message. */
const CHUNK_IDS = 256
/** Messages with records that are under way to one node at once. */
const AT_ONCE = 4

/** On a circle whose ids have so many digits at most several keys may share one. */
const SMALL_ID_DIGITS = 8

/** An arc of a view, and what that view has forgotten. */
export type Held = Arc & Pick<View, 'epoch' | 'forgottenMs'>

export interface AntiEntropyDeps extends Pick<NodeEnvironment, 'giveAhead'> {
  readonly incarnation: Incarnation
  readonly storage: Storage
  readonly peers: Peers
  readonly clock: Clock
  /** Epoch of the view of an id that this node is a member of; undefined where it is in none. */
  epochAt(keyId: Id): number | undefined
  /** Throws ChordError `invalid` for a record that may not be taken in. */
  check(record: StoredRecord): void
}

export class AntiEntropy {
  readonly #deps: AntiEntropyDeps
  readonly #by: Activity | null
  readonly #onAnswer: () => void

  constructor(deps: AntiEntropyDeps, by: Activity | null = null, onAnswer = () => {}) {
    this.#deps = deps
    this.#by = by
    this.#onAnswer = onAnswer
  }

  /** The same, as a part of `activity`. */
  within(activity: Activity): AntiEntropy {
    return new AntiEntropy(this.#deps, activity)
  }

  /** The same, and `listener` is told of each answer of the peer. */
  watched(listener: () => void): AntiEntropy {
    return new AntiEntropy(this.#deps, this.#by, listener)
  }

  /** Ids in the arc whose records are not the same here and there. */
  differing(peer: Id, { start, end }: Arc): Promise<Id[]> {
    const { storage, peers, giveAhead } = this.#deps
    const by = this.#by ?? peers.tracing.current
    return differingIds(storage.store.tree, { start, end }, async (prefixes) => {
      const request = { start, end, prefixes: prefixes.map((prefix) => ({ prefix })) }
      if (giveAhead !== undefined) await giveAhead(peers.ref(peer), { start, end }, this.#onAnswer)
      const { branches } = await this.#call(peer, 'branches', request, by)
      return branches.map(({ bytes }) => bytes)
    })
  }

  #call<M extends Method>(peer: Id, method: M, request: RequestOf<M>, by = this.#by): Promise<ResponseOf<M>> {
    const { peers } = this.#deps
    const answered = peers.call(peer, method, request, peers.timeoutMs, by ?? peers.tracing.current)
    answered.then(this.#onAnswer, () => {})
    return answered
  }

  /** Takes in everything that the peer holds newer, and the writes of the last moments that are no records any more. */
  async pull(peer: Id, arc: Arc): Promise<void> {
    const ids = await this.differing(peer, arc)
    await this.#pullReplaced(peer, arc)
    for await (const records of this.#fetch(peer, ids))
      for (const record of records) this.#deps.storage.keepCopy(record)
  }

  /** Learns which writes were replaced in the last moments. That comes before the records: a retry may come at once. */
  async #pullReplaced(peer: Id, { start, end }: Arc): Promise<void> {
    const { storage, clock } = this.#deps
    for (let after: ReplacedWrite | null = null, more = true; more;) {
      const page: ResponseOf<'replacedWrites'> = await this.#call(peer, 'replacedWrites', { start, end, after })
      for (const write of page.replaced) storage.recent.replaced.add(write, clock.now())
      after = page.replaced.at(-1) ?? null
      more = page.more
    }
  }

  /**
   * Makes a member hold the same as this coordinator, both ways. Returns true if nothing differed. It sends replaced writes
   * only for the keys that differ, because under load some always do.
   */
  async repair(peer: Id, view: Held): Promise<boolean> {
    const ids = await this.differing(peer, view)
    if (ids.length === 0) return true
    await this.#takeIn(peer, view, ids)
    const graves = await this.#gravesFor(peer, view, ids)
    const records = [...graves, ...recordsIn(this.#deps.storage.store, ids)]
    const { replaced } = this.#deps.storage.recent
    await this.#sendReplaced(
      peer,
      view,
      records.flatMap((record) => [...replaced.past(record.keyId, record)])
    )
    await this.#sendAll(peer, view, chunksOf(records), () => {})
    return false
  }

  /** Takes in what a member holds newer of these ids, but for what was deleted long ago. */
  async #takeIn(peer: Id, view: Held, ids: readonly Id[]): Promise<void> {
    const { storage } = this.#deps
    const isNews = (record: StoredRecord): boolean => {
      const held = storage.store.get(record.keyId, record.key)
      // An old tombstone is taken back, so that the digests match. The next rise of `forgottenMs` drops it everywhere.
      return held === undefined ? record.deleted || !isForgotten(record, view) : replaces(record, held)
    }
    let pulled: Promise<void> | undefined
    for await (const records of this.#fetch(peer, ids)) {
      if (records.some(isNews)) await (pulled ??= this.#pullReplaced(peer, view))
      for (const record of records) if (isNews(record)) storage.keepCopy(record)
    }
  }

  /** What the peer holds of these ids, message by message. */
  async *#fetch(peer: Id, ids: readonly Id[]): AsyncGenerator<readonly StoredRecord[]> {
    const { check } = this.#deps
    for (let at = 0; at < ids.length; at += CHUNK_IDS) {
      const some = ids.slice(at, at + CHUNK_IDS)
      for (let after: RecordPosition | null = null; ;) {
        const answer: ResponseOf<'fetch'> = await this.#call(peer, 'fetch', { ids: some, after })
        answer.records.forEach(check)
        yield answer.records
        const last: StoredRecord | undefined = answer.records[answer.records.length - 1]
        if (!answer.more || last === undefined) break
        after = { keyId: last.keyId, key: last.key }
      }
    }
  }

  /**
   * Brings everything that is here to the peer, and the writes that were replaced in the last moments with it. What the peer holds of things
   * deleted long ago it is told to bury. `onMoved` is told how many records arrived. Returns the number of ids that differed.
   */
  async push(peer: Id, arc: Held, onMoved: (count: number) => void = () => {}): Promise<number> {
    const { storage } = this.#deps
    const ids = await this.differing(peer, arc)
    const graves = await this.#gravesFor(peer, arc, ids)
    // Should this node die on the way, nobody is to have a record without its past.
    await this.pushReplaced(peer, arc)
    await this.#sendAll(peer, arc, chunksOf([...graves, ...recordsIn(storage.store, ids)]), onMoved)
    return ids.length
  }

  /** Tells the peer which writes were replaced here in the last moments. */
  async pushReplaced(peer: Id, arc: Arc): Promise<void> {
    const { storage, clock } = this.#deps
    await this.#sendReplaced(peer, arc, [...storage.recent.replaced.of(arc.start, arc.end, clock.now())])
  }

  async #sendReplaced(peer: Id, arc: Arc, replaced: readonly ReplacedWrite[]): Promise<void> {
    for (let at = 0; at < replaced.length; at += PAGE) await this.#send(peer, arc, [], replaced.slice(at, at + PAGE))
  }

  /**
   * Whether this node can still tell what was deleted in a view. It cannot after the view has ended: what it handed over and
   * dropped since then was not deleted.
   */
  knowsDeleted({ end, epoch, forgottenMs }: Held): boolean {
    return forgottenMs === 0 || (this.#deps.epochAt(end) ?? Number.POSITIVE_INFINITY) <= epoch
  }

  /** Tombstones for what the peer holds of these ids and was deleted long ago. */
  async #gravesFor(peer: Id, view: Held, ids: readonly Id[]): Promise<StoredRecord[]> {
    if (view.forgottenMs === 0) return []
    const { storage, incarnation: party } = this.#deps
    const graves: StoredRecord[] = []
    // Of a record that is here the peer gets the newest version anyway.
    const unknown = ids.filter(
      (id) => id.length <= SMALL_ID_DIGITS || recordsAt(storage.store, id).next().done === true
    )
    for await (const records of this.#fetch(peer, unknown))
      for (const record of records) {
        if (!this.knowsDeleted({ ...view, end: record.keyId })) continue
        const isUnknown = storage.store.get(record.keyId, record.key) === undefined
        if (isUnknown && !record.deleted && isForgotten(record, view)) graves.push(buried(record, party.id))
      }
    return graves
  }

  async #sendAll(peer: Id, arc: Arc, parts: Iterator<StoredRecord[]>, onMoved: (count: number) => void): Promise<void> {
    const send = async (): Promise<void> => {
      for (let next = parts.next(); next.done !== true; next = parts.next()) {
        await this.#send(peer, arc, next.value, [])
        onMoved(next.value.length)
      }
    }
    await Promise.all(Array.from({ length: AT_ONCE }, send))
  }

  async #send(peer: Id, { start, end }: Arc, records: StoredRecord[], replaced: ReplacedWrite[]): Promise<void> {
    const { incarnation: party } = this.#deps
    await this.#call(peer, 'push', { from: party, start, end, records, replaced })
  }
}

/** All records of one id: several keys of a small circle may share it. */
function* recordsAt(store: Store, id: Id): Generator<StoredRecord, undefined> {
  const before = idBefore(id)
  for (const record of store.range(before, id)) if (record.keyId === id) yield record
}

/** All records of these ids, in the order of the ids. */
function* recordsIn(store: Store, ids: readonly Id[]): Iterable<StoredRecord> {
  for (const id of ids) yield* recordsAt(store, id)
}

/** One answer to `fetch`: records of these ids, in the order of the ids and then of the keys, behind `after`. */
export function recordsOf(store: Store, ids: readonly Id[], after: RecordPosition | null): ResponseOf<'fetch'> {
  const records: StoredRecord[] = []
  let bytes = 0
  const from = after === null ? 0 : ids.indexOf(after.keyId)
  for (const id of ids.slice(Math.max(0, from))) {
    for (const record of recordsAt(store, id)) {
      if (after !== null && record.keyId === after.keyId && record.key <= after.key) continue
      if (records.length >= CHUNK_RECORDS || bytes >= CHUNK_BYTES) return { records, more: true }
      records.push(record)
      bytes += record.value.length + record.key.length
    }
  }
  return { records, more: false }
}
