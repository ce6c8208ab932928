/**
 * Takes a range over from a node of Torus, which cannot give it: this one fetches it, and brings it to itself in the way of
 * plain nodes. Keys come without names, versions and expiry: they wait on the shelf until somebody asks for them by name; what
 * this node knows of them from before is put back.
 */
import { createHash } from 'node:crypto'
import { clockwiseFrom, type Id } from '../../../shared/ids'
import type { NodeRef } from '../../../shared/model'
import { isVisible } from '../../chord/records/records'
import type { StoredRecord, Version } from '../../chord/messages'
import type { Handler } from '../../chord/ports'
import { lifeOf } from './ids'
import type { StoredItem, TorusPeer } from './peer'
import type { UnnamedValueStore } from './unnamed-values'
import { TORUS_TIMEOUT_MS } from './client'

/** Records lent to nodes of Torus whose name and expiry are remembered, at most. */
const MAX_LENT = 100_000
const SWEEP_MS = 1000
/**
 * The old owner is looked at again until nothing has come to it for so long, ms: other nodes of Torus learn of a new one with
 * their next stabilize, every 3 s, and write there until then.
 */
const LOOK_MS = 250
const QUIET_MS = 7000
/** Stands for the value of a key that was seen to be deleted. */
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
  /** This node, as its own server asks it. */
  readonly handler: () => Handler
  readonly peer: TorusPeer
  readonly unnamedValues: UnnamedValueStore
  /** The record of an id here; undefined where there is none. */
  readonly held: (keyId: Id) => StoredRecord | undefined
  readonly serves: (keyId: Id) => boolean
  readonly wall: () => number
  /** A key was put on the shelf. */
  readonly shelved: () => void
  /** Start of this node's own range by its pointers. */
  readonly predecessor: () => Id
}

export class RangeImport {
  readonly #deps: RangeImportDeps
  /** Old owners that are looked at, each with the end of that. */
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

  hasTakenFrom({ address }: NodeRef): boolean {
    return this.#taken.has(address)
  }

  /** From where a node serves that has just learned of this one: this node's range is still with it. */
  startBefore({ id }: NodeRef): Id {
    const predecessor = this.#deps.predecessor()
    return predecessor === this.#deps.self.id ? id : predecessor
  }

  /** The node has heard that this one lies before it: takes what is this node's own, once. */
  takeFrom(to: NodeRef): void {
    if (this.#running.has(to.address) || this.#taken.has(to.address)) return
    const taken = this.#take(to)
      .catch(() => undefined)
      .finally(() => this.#running.delete(to.address))
    this.#running.set(to.address, taken)
  }

  /** What is brought to the node from now on is its own: nothing is taken from it any more. */
  async stopTaking({ address }: NodeRef): Promise<void> {
    this.#over.add(address)
    await this.#running.get(address)
  }

  async #take(to: NodeRef): Promise<void> {
    const { self, peer, handler, wall } = this.#deps
    const start = this.startBefore(to)
    // Nothing is deleted there while writes still come: one between a look and the deletion would go unseen.
    const seen = new Map<Id, Uint8Array>()
    let lookedMs = wall()
    const fetch = async (): Promise<number> => {
      const atMs = wall()
      const items = await peer.range(to.address, start, self.id, TORUS_TIMEOUT_MS)
      const written = items.filter(({ keyId, value }) => !isSame(seen.get(keyId), value))
      const deleted = deletedOf(seen, items, start)
      for (const item of written) {
        await this.#takeIn(item, seen.get(item.keyId), lookedMs)
        seen.set(item.keyId, item.value)
      }
      for (const keyId of deleted) {
        await this.#takeOut(keyId, seen.get(keyId))
        seen.set(keyId, DELETED)
      }
      lookedMs = atMs
      return written.length + deleted.length
    }
    for (const item of await peer.range(to.address, start, self.id, TORUS_TIMEOUT_MS)) {
      this.shelve(item)
      seen.set(item.keyId, item.value)
    }
    const from = { id: to.id, life: lifeOf(to.address) }
    const range = { start, end: self.id, whole: true }
    await handler().handle('bringHome', { from, records: [], range }, TORUS_TIMEOUT_MS)
    this.#taken.add(to.address)
    for (let newsMs = wall(); wall() < newsMs + QUIET_MS && !this.#closed && !this.#over.has(to.address);) {
      if ((await fetch().catch(() => 0)) > 0) newsMs = wall()
      if (!this.#over.has(to.address)) await new Promise((resolve) => setTimeout(resolve, LOOK_MS).unref())
    }
    if (this.#closed) return
    await fetch()
    if (seen.size > 0) await peer.deleteRange(to.address, start, self.id, TORUS_TIMEOUT_MS)
  }

  /**
   * A key that was written at the old owner after `sinceMs`, where it had the value `before`: where its name is known it is a
   * write like any other.
   */
  async #takeIn(item: StoredItem, before: Uint8Array | undefined, sinceMs: number): Promise<void> {
    const { handler, held } = this.#deps
    const record = held(item.keyId)
    if (record === undefined) return this.shelve(item)
    if (isSame(record.value, item.value)) return
    // Written here in the same time: writers move from the old owner to this node, so this one is taken for the later.
    if (record.version.wallMs >= sinceMs && !isSame(before, record.value)) return
    const ttlMs = item.ttlSeconds * 1000
    const request = { key: record.key, value: item.value, ttlMs, consistency: 'quorum' } as const
    await handler().handle('put', request, TORUS_TIMEOUT_MS)
  }

  /** A key that was deleted at the old owner goes here too, unless it was written here since. */
  async #takeOut(keyId: Id, before: Uint8Array | undefined): Promise<void> {
    const { handler, held, unnamedValues: shelf, serves } = this.#deps
    if (!serves(keyId)) return
    const record = held(keyId)
    if (record === undefined) shelf.delete(keyId)
    else if (isSame(before, record.value))
      await handler().handle('delete', { key: record.key, consistency: 'quorum' }, TORUS_TIMEOUT_MS)
  }

  /** Puts a key that came without its name on the shelf, with what is known of its expiry. */
  shelve({ keyId, value, ttlSeconds }: StoredItem): void {
    const { unnamedValues: shelf, wall } = this.#deps
    const known = this.#knownAs(keyId, value)
    const expiresAtMs = ttlSeconds > 0 ? wall() + ttlSeconds * 1000 : (known?.expiresAtMs ?? 0)
    if (expiresAtMs !== 0 && expiresAtMs <= wall()) return
    shelf.put({ keyId, value, expiresAtMs, owned: true, atMs: wall() })
    this.#deps.shelved()
  }

  /** A key of another node as a record; null once its life is over. */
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
      partedMs: 0
    }
    return isVisible(record, this.#deps.wall()) ? record : null
  }

  newVersion(): Version {
    return { wallMs: this.#deps.wall(), counter: ++this.#count, writer: this.#deps.self.id }
  }

  /** A node of Torus got this record: it keeps the value alone, so the rest is remembered here. */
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

  /** Torus keeps keys for ever: who lent it one with a life takes it back at its end, unless it was written since. */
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
 * The keys that were seen, and are missing among `items`. Those behind the last key that is left do not count: a joiner
 * between the two nodes takes the range up to its end, and an old owner that starts again holds nothing.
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
