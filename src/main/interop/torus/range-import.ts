/**
 * Imports a range from a Torus node, which cannot hand it off: this node fetches the range and hands it to itself as a
 * foreign node would. Values arrive without key, version or expiry, and wait in the UnnamedValueStore until a request
 * names their key. Metadata that this node remembers from earlier is restored.
 */
import { createHash } from 'node:crypto'
import { clockwiseFrom, type Id } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import { isVisible } from '../../chord/records/records'
import type { StoredRecord, Version } from '../../chord/messages'
import type { Handler } from '../../chord/ports'
import { lifeOf } from './ids'
import type { StoredItem, TorusPeer } from './peer'
import type { UnnamedValueStore } from './unnamed-values'
import { TORUS_TIMEOUT_MS } from './client'

/** The maximum number of records lent to Torus nodes whose key and expiry are remembered. */
const MAX_LENT = 100_000
const SWEEP_MS = 1000
/**
 * The old owner is polled until it has had no writes for QUIET_MS. Other Torus nodes keep writing there until their
 * next stabilize, which runs every 3 s.
 */
const POLL_MS = 250
const QUIET_MS = 7000
/** Marks a key that was seen to be deleted. */
const DELETED = new Uint8Array(0)

interface Lent {
  readonly address: string
  readonly key: string
  readonly keyId: Id
  readonly version: Version
  readonly expiresAtMs: number
  readonly digest: string
}

export interface RangeImportDeps {
  readonly self: NodeRef
  /** This node's RPC handler. */
  readonly handler: () => Handler
  readonly peer: TorusPeer
  readonly unnamedValues: UnnamedValueStore
  /** The local record of an id, if any. */
  readonly held: (keyId: Id) => StoredRecord | undefined
  readonly serves: (keyId: Id) => boolean
  readonly wall: () => number
  /** Called after an unnamed value is stored. */
  readonly onUnnamedStored: () => void
  /** The start of this node's range according to its pointers. */
  readonly predecessor: () => Id
}

export class RangeImport {
  readonly #deps: RangeImportDeps
  /** The imports in progress, by the old owner's address. */
  readonly #running = new Map<string, Promise<void>>()
  readonly #over = new Set<string>()
  #closed = false
  readonly #taken = new Set<string>()
  readonly #lent = new Map<Id, Lent>()
  #sweep: NodeJS.Timeout | null = null
  #count = 0

  constructor(deps: RangeImportDeps) {
    this.#deps = deps
  }

  /**
   * Whether this node's range is still to come from its Torus successor. A node that serves its range may never import
   * from a new successor: it sends no notify if a leaving node has already introduced it.
   */
  isPendingFrom({ address }: NodeRef): boolean {
    const { self, serves } = this.#deps
    return !this.#taken.has(address) && (this.#running.has(address) || !serves(self.id))
  }

  /** The start of the range that a Torus node still holds when it has only just learned of this node. */
  startBefore({ id }: NodeRef): Id {
    const predecessor = this.#deps.predecessor()
    return predecessor === this.#deps.self.id ? id : predecessor
  }

  /** Imports this node's range, once, from a Torus node that it has notified. */
  takeFrom(to: NodeRef): void {
    if (this.#running.has(to.address) || this.#taken.has(to.address)) return
    const taken = this.#take(to)
      .catch(() => undefined)
      .finally(() => this.#running.delete(to.address))
    this.#running.set(to.address, taken)
  }

  /** Stops importing from the node, because records sent to it from now on belong to it. */
  async stopTaking({ address }: NodeRef): Promise<void> {
    this.#over.add(address)
    await this.#running.get(address)
  }

  async #take(to: NodeRef): Promise<void> {
    const { self, peer, handler, wall, serves, unnamedValues } = this.#deps
    const start = this.startBefore(to)
    // Delete nothing there while writes still arrive: a write between a poll and the deletion would be lost.
    const seen = new Map<Id, Uint8Array>()
    let polledMs = wall()
    const fetch = async (): Promise<number> => {
      const atMs = wall()
      const items = await peer.range(to.address, start, self.id, TORUS_TIMEOUT_MS)
      const written = items.filter(({ keyId, value }) => !isSame(seen.get(keyId), value))
      const deleted = deletedOf(seen, items, start)
      for (const item of written) {
        await this.#takeIn(item, seen.get(item.keyId), polledMs)
        seen.set(item.keyId, item.value)
      }
      for (const keyId of deleted) {
        await this.#takeOut(keyId, seen.get(keyId))
        seen.set(keyId, DELETED)
      }
      polledMs = atMs
      return written.length + deleted.length
    }
    for (const item of await peer.range(to.address, start, self.id, TORUS_TIMEOUT_MS)) {
      // A later successor may hold leftovers from before this node served the range.
      if (!serves(item.keyId) || unnamedValues.get(item.keyId) === null) this.storeUnnamed(item)
      seen.set(item.keyId, item.value)
    }
    const from = { id: to.id, life: lifeOf(to.address) }
    const range = { start, end: self.id, whole: true }
    await handler().handle('bringHome', { from, records: [], range }, TORUS_TIMEOUT_MS)
    this.#taken.add(to.address)
    for (let changedMs = wall(); wall() < changedMs + QUIET_MS && !this.#closed && !this.#over.has(to.address);) {
      if ((await fetch().catch(() => 0)) > 0) changedMs = wall()
      if (!this.#over.has(to.address)) await new Promise((resolve) => setTimeout(resolve, POLL_MS).unref())
    }
    if (this.#closed) return
    await fetch()
    if (seen.size > 0) await peer.deleteRange(to.address, start, self.id, TORUS_TIMEOUT_MS)
  }

  /**
   * Applies a write that the old owner received after `sinceMs`, when the value there was `before`. If the key is
   * known, this is an ordinary put.
   */
  async #takeIn(item: StoredItem, before: Uint8Array | undefined, sinceMs: number): Promise<void> {
    const { handler, held } = this.#deps
    const record = held(item.keyId)
    if (record === undefined) return this.storeUnnamed(item)
    if (isSame(record.value, item.value)) return
    // On concurrent writes the local one wins, because writers move from the old owner to this node.
    if (record.version.wallMs >= sinceMs && !isSame(before, record.value)) return
    const ttlMs = item.ttlSeconds * 1000
    const request = { key: record.key, value: item.value, ttlMs, consistency: 'quorum' } as const
    await handler().handle('put', request, TORUS_TIMEOUT_MS)
  }

  /** Applies a delete from the old owner, unless the key was written here since. */
  async #takeOut(keyId: Id, before: Uint8Array | undefined): Promise<void> {
    const { handler, held, unnamedValues, serves } = this.#deps
    if (!serves(keyId)) return
    const record = held(keyId)
    if (record === undefined) unnamedValues.delete(keyId)
    else if (isSame(before, record.value))
      await handler().handle('delete', { key: record.key, consistency: 'quorum' }, TORUS_TIMEOUT_MS)
  }

  /** Stores an unnamed value, with its expiry if that is known. */
  storeUnnamed({ keyId, value, ttlSeconds }: StoredItem): void {
    const { unnamedValues, wall, held } = this.#deps
    // A local write or delete is newer than a value that has no version.
    if (held(keyId) !== undefined) return
    const known = this.#knownAs(keyId, value)
    const expiresAtMs = ttlSeconds > 0 ? wall() + ttlSeconds * 1000 : (known?.expiresAtMs ?? 0)
    if (expiresAtMs !== 0 && expiresAtMs <= wall()) return
    unnamedValues.put({ keyId, value, expiresAtMs, owned: true, atMs: wall() })
    this.#deps.onUnnamedStored()
  }

  /** Converts a Torus item to a record; null if it has expired. */
  recordOf({ keyId, value }: StoredItem, writer: Id): StoredRecord | null {
    const known = this.#knownAs(keyId, value)
    const record: StoredRecord = {
      keyId,
      key: known?.key ?? '',
      value,
      version: known?.version ?? { wallMs: 0, counter: 0, writer },
      expiresAtMs: known?.expiresAtMs ?? 0,
      deleted: false,
      operation: '',
      existed: false,
      forkedAtMs: 0
    }
    return isVisible(record, this.#deps.wall()) ? record : null
  }

  newVersion(): Version {
    return { wallMs: this.#deps.wall(), counter: ++this.#count, writer: this.#deps.self.id }
  }

  /** Remembers the metadata of a record sent to a Torus node, which stores only the value. */
  lent(address: string, { keyId, key, value, version, expiresAtMs, deleted }: StoredRecord): void {
    this.#lent.delete(keyId)
    if (deleted || this.#lent.size >= MAX_LENT) return
    this.#lent.set(keyId, { address, keyId, key, version, expiresAtMs, digest: digestOfValue(value) })
    if (expiresAtMs > 0) this.#sweep ??= setInterval(() => this.#expire(), SWEEP_MS).unref()
  }

  close(): void {
    this.#closed = true
    this.#stopSweeping()
  }

  #stopSweeping(): void {
    if (this.#sweep !== null) clearInterval(this.#sweep)
    this.#sweep = null
  }

  #knownAs(keyId: Id, value: Uint8Array): Lent | null {
    const lent = this.#lent.get(keyId)
    return lent !== undefined && lent.digest === digestOfValue(value) ? lent : null
  }

  /** Torus never expires keys, so this node deletes a lent key when it expires, unless it was overwritten. */
  #expire(): void {
    const now = this.#deps.wall()
    let waiting = false
    for (const lent of [...this.#lent.values()]) {
      if (lent.expiresAtMs === 0) continue
      if (lent.expiresAtMs > now) waiting = true
      else {
        this.#lent.delete(lent.keyId)
        void this.#takeBack(lent).catch(() => undefined)
      }
    }
    if (!waiting) this.#stopSweeping()
  }

  async #takeBack(lent: Lent): Promise<void> {
    const { peer } = this.#deps
    const item = await peer.read(lent.address, lent.keyId, SWEEP_MS)
    if (item !== null && digestOfValue(item.value) === lent.digest) await peer.delete(lent.address, lent, SWEEP_MS)
  }
}

/**
 * The keys that were seen earlier but are missing from `items`. Keys after the last remaining one do not count: a node
 * that joins between the two takes the range up to its end, and a restarted old owner holds nothing.
 */
function deletedOf(seen: ReadonlyMap<Id, Uint8Array>, items: readonly StoredItem[], start: Id): Id[] {
  const left = new Set(items.map(({ keyId }) => keyId))
  const ids = [...seen].flatMap(([id, value]) => (value === DELETED ? [] : [id])).sort(clockwiseFrom(start))
  const last = ids.map((id) => left.has(id)).lastIndexOf(true)
  return ids.filter((id, i) => i < last && !left.has(id))
}

function isSame(a: Uint8Array | undefined, b: Uint8Array): boolean {
  return a !== undefined && Buffer.compare(a, b) === 0
}

function digestOfValue(value: Uint8Array): string {
  return createHash('sha256').update(value).digest('base64')
}
