/** A node of Torus as this one speaks to it: its place, and its store by ids, without a lookup on the other side. */
import { type Id, inArc } from '../../shared/ids'
import type { NodeRef } from '../../shared/model'
import type { StoredRecord } from '../chord/messages'
import { isVisible } from '../chord/records/records'
import type { TorusClient } from './client'
import { hexOf, idFromHex, idToRequest, nodeFromWire } from './ids'

/** Nodes behind the owner that keep copies in Torus. */
const COPIES = 3
/** Torus ends the call with a panic when an id of DeleteTransferredKeys has fewer hex digits than this. */
const LEAST_DELETE_DIGITS = 8
const ID_DIGITS = 40

/** A key as Torus stores it. */
export interface StoredItem {
  readonly keyId: Id
  readonly value: Uint8Array
  /** Seconds; 0 for ever. */
  readonly ttlSeconds: number
}

export interface TorusPlace {
  /** Null when it does not know. */
  readonly predecessor: NodeRef | null
  readonly successors: readonly NodeRef[]
}

export class TorusPeer {
  readonly #client: TorusClient
  readonly #wall: () => number

  constructor(client: TorusClient, wall: () => number) {
    this.#client = client
    this.#wall = wall
  }

  async place(address: string, timeoutMs: number): Promise<TorusPlace> {
    const [predecessor, after] = await Promise.all([
      this.predecessor(address, timeoutMs),
      this.#client.call(address, 'GetSuccessorList', {}, timeoutMs)
    ])
    return { predecessor, successors: after.successors.map((node) => nodeFromWire(node, 'successor')) }
  }

  /** Null when it does not know. */
  async predecessor(address: string, timeoutMs: number): Promise<NodeRef | null> {
    const { predecessor } = await this.#client.call(address, 'GetPredecessor', {}, timeoutMs)
    return predecessor === null ? null : nodeFromWire(predecessor, 'predecessor')
  }

  /** What it holds of (start, end]. */
  async range(address: string, start: Id, end: Id, timeoutMs: number): Promise<StoredItem[]> {
    const request = { startId: idToRequest(start), endId: idToRequest(end) }
    const { keys } = await this.#client.call(address, 'TransferKeys', request, timeoutMs)
    return keys.flatMap(({ key, value, ttlSeconds }) => {
      const keyId = idFromHex(key)
      return keyId === null || !inArc(start, keyId, end) ? [] : [{ keyId, value: new Uint8Array(value), ttlSeconds }]
    })
  }

  /** One key; null when it has none. */
  async read(address: string, keyId: Id, timeoutMs: number): Promise<StoredItem | null> {
    const items = await this.range(address, before(keyId), keyId, timeoutMs)
    return items.find((item) => item.keyId === keyId) ?? null
  }

  /**
   * Brings one record: a value, or a deletion. Those who keep copies hear of it as they would from the owner itself: else old
   * values and deleted keys came back with them when it goes.
   */
  async store(address: string, record: StoredRecord, timeoutMs: number): Promise<void> {
    const isLive = isVisible(record, this.#wall())
    if (isLive) await this.storeAll(address, [record], timeoutMs)
    else await this.delete(address, record, timeoutMs)
    const { successors } = await this.#client.call(address, 'GetSuccessorList', {}, timeoutMs)
    const behind = successors.map((node) => nodeFromWire(node, 'successor')).filter((one) => one.address !== address)
    const key = hexOf(record.keyId)
    const tell = (to: string): Promise<unknown> =>
      isLive
        ? this.#client.call(to, 'SetReplica', { key, value: Buffer.from(record.value), ttlSeconds: 0 }, timeoutMs)
        : this.#client.call(to, 'DeleteReplica', { key }, timeoutMs)
    await Promise.allSettled(behind.slice(0, COPIES).map((one) => tell(one.address)))
  }

  /** Brings the values among `records`; deletions have nothing to bring where nothing is. */
  async storeAll(address: string, records: readonly StoredRecord[], timeoutMs: number): Promise<void> {
    const live = records.filter((record) => isVisible(record, this.#wall()))
    await this.storeItems(address, live, timeoutMs)
  }

  /** Brings values by their ids. */
  async storeItems(
    address: string,
    live: readonly Pick<StoredItem, 'keyId' | 'value'>[],
    timeoutMs: number
  ): Promise<void> {
    if (live.length === 0) return
    const items = Object.fromEntries(live.map(({ keyId, value }) => [hexOf(keyId), Buffer.from(value)]))
    const { count, error } = await this.#client.call(address, 'BulkStore', { items }, timeoutMs)
    if (count !== live.length) throw new Error(`node took ${count} of ${live.length} keys: ${address} ${error}`)
  }

  /** Deletes one key, by its id where Torus can and by its name where it cannot. */
  async delete(address: string, { keyId, key }: Pick<StoredRecord, 'keyId' | 'key'>, timeoutMs: number): Promise<void> {
    const start = before(keyId)
    if (isSafe(start) && isSafe(keyId)) await this.deleteRange(address, start, keyId, timeoutMs)
    else await this.#client.call(address, 'Delete', { key }, timeoutMs)
  }

  /** Deletes (start, end] where Torus survives it; what is left elsewhere is nothing that anybody asks it for. */
  async deleteRange(address: string, start: Id, end: Id, timeoutMs: number): Promise<boolean> {
    if (!isSafe(start) || !isSafe(end)) return false
    const request = { startId: idToRequest(start), endId: idToRequest(end) }
    await this.#client.call(address, 'DeleteTransferredKeys', request, timeoutMs)
    return true
  }

  /** The owner of an id by its routing. */
  async findOwner(address: string, id: Id, timeoutMs: number): Promise<NodeRef> {
    // It resolves the id after the one it is asked for.
    const request = { id: idToRequest(before(id)) }
    const { successor } = await this.#client.call(address, 'FindSuccessor', request, timeoutMs)
    return nodeFromWire(successor, 'successor')
  }

  async closestPreceding(address: string, id: Id, timeoutMs: number): Promise<NodeRef> {
    const { node } = await this.#client.call(address, 'ClosestPrecedingFinger', { id: idToRequest(id) }, timeoutMs)
    return nodeFromWire(node, 'node')
  }

  async fingers(address: string, timeoutMs: number): Promise<NodeRef[]> {
    const { entries } = await this.#client.call(address, 'GetFingerTable', {}, timeoutMs)
    const refs = entries.flatMap(({ node }) => (node === null ? [] : [nodeFromWire(node, 'finger')]))
    return [...new Map(refs.map((ref) => [ref.id, ref])).values()]
  }
}

/** The id right before another one. */
export function before(id: Id): Id {
  const size = 1n << 160n
  return ((BigInt(`0x${id}`) + size - 1n) % size).toString(16).padStart(ID_DIGITS, '0')
}

function isSafe(id: Id): boolean {
  return hexOf(id).length >= LEAST_DELETE_DIGITS
}
