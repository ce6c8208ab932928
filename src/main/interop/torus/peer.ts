/** Operations on a Torus node: reads its position, and accesses its store by id, which needs no lookup on its side. */
import { addToId, type Id, inArc, SPACE_160 } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import { idBefore } from '../../chord/arcs'
import { ChordError } from '../../chord/errors'
import type { StoredRecord } from '../../chord/messages'
import { isVisible } from '../../chord/records/records'
import type { TorusClient } from './client'
import { hexOf, idFromHex, idToRequest, nodeFromWire } from './ids'

/** Torus panics if an id in DeleteTransferredKeys has fewer hex digits than this. */
const LEAST_DELETE_DIGITS = 8
/** The maximum size of a BulkStore, well below Torus's 4 MiB limit, and the overhead of an item besides its value. */
const MAX_STORE_BYTES = 2 * 1024 * 1024
const ITEM_BYTES = 64

/** A key as Torus stores it. */
export interface StoredItem {
  readonly keyId: Id
  readonly value: Uint8Array
  /** 0 if the key never expires. */
  readonly ttlSeconds: number
}

export interface TorusPosition {
  /** Null if the node knows none. */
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

  async position(address: string, timeoutMs: number): Promise<TorusPosition> {
    const [predecessor, after] = await Promise.all([
      this.predecessor(address, timeoutMs),
      this.#client.call(address, 'GetSuccessorList', {}, timeoutMs)
    ])
    return { predecessor, successors: after.successors.map((node) => nodeFromWire(node, 'successor')) }
  }

  /** Null if the node knows none. */
  async predecessor(address: string, timeoutMs: number): Promise<NodeRef | null> {
    const { predecessor } = await this.#client.call(address, 'GetPredecessor', {}, timeoutMs)
    return predecessor === null ? null : nodeFromWire(predecessor, 'predecessor')
  }

  /** Fetches the items in (start, end]. An arc that is too large for one message is fetched in halves. */
  async range(address: string, start: Id, end: Id, timeoutMs: number): Promise<StoredItem[]> {
    try {
      return await this.#transfer(address, start, end, timeoutMs)
    } catch (cause) {
      const middle = halfway(start, end)
      if (ChordError.from(cause).reasonCode !== 'too-large' || middle === start) throw cause
      const first = await this.range(address, start, middle, timeoutMs)
      return first.concat(await this.range(address, middle, end, timeoutMs))
    }
  }

  async #transfer(address: string, start: Id, end: Id, timeoutMs: number): Promise<StoredItem[]> {
    const request = { startId: idToRequest(start), endId: idToRequest(end) }
    const { keys } = await this.#client.call(address, 'TransferKeys', request, timeoutMs)
    return keys.flatMap(({ key, value, ttlSeconds }) => {
      const keyId = idFromHex(key)
      return keyId === null || !inArc(start, keyId, end) ? [] : [{ keyId, value: new Uint8Array(value), ttlSeconds }]
    })
  }

  /** Fetches one key; null if absent. */
  async read(address: string, keyId: Id, timeoutMs: number): Promise<StoredItem | null> {
    const items = await this.range(address, idBefore(keyId), keyId, timeoutMs)
    return items.find((item) => item.keyId === keyId) ?? null
  }

  /**
   * Stores one value or deletion, and updates the replicas as the owner would. Otherwise they would restore old values
   * and deleted keys when the owner fails.
   */
  async store(address: string, record: StoredRecord, timeoutMs: number): Promise<void> {
    const isLive = isVisible(record, this.#wall())
    if (isLive) await this.storeAll(address, [record], timeoutMs)
    else await this.delete(address, record, timeoutMs)
    const { successors } = await this.#client.call(address, 'GetSuccessorList', {}, timeoutMs)
    const behind = successors.map((node) => nodeFromWire(node, 'successor')).filter((one) => one.address !== address)
    const key = hexOf(record.keyId)
    const send = (to: string): Promise<unknown> =>
      isLive
        ? this.#client.call(to, 'SetReplica', { key, value: Buffer.from(record.value), ttlSeconds: 0 }, timeoutMs)
        : this.#client.call(to, 'DeleteReplica', { key }, timeoutMs)
    await Promise.allSettled(behind.map((one) => send(one.address)))
  }

  /** Stores the live values among `records`. Deletions are skipped, because the node has nothing to delete. */
  async storeAll(address: string, records: readonly StoredRecord[], timeoutMs: number): Promise<void> {
    const live = records.filter((record) => isVisible(record, this.#wall()))
    await this.storeItems(address, live, timeoutMs)
  }

  /** Stores values by id. `onAnswer` is called for each message that is accepted. */
  async storeItems(
    address: string,
    live: readonly Pick<StoredItem, 'keyId' | 'value'>[],
    timeoutMs: number,
    onAnswer = () => {}
  ): Promise<void> {
    if (live.length === 0) return
    if (live.length > 1 && live.reduce((sum, { value }) => sum + value.length + ITEM_BYTES, 0) > MAX_STORE_BYTES) {
      const half = live.length >> 1
      await this.storeItems(address, live.slice(0, half), timeoutMs, onAnswer)
      return this.storeItems(address, live.slice(half), timeoutMs, onAnswer)
    }
    const items = Object.fromEntries(live.map(({ keyId, value }) => [hexOf(keyId), Buffer.from(value)]))
    const { count, error } = await this.#client.call(address, 'BulkStore', { items }, timeoutMs)
    if (count !== live.length) throw new Error(`node took ${count} of ${live.length} keys: ${address} ${error}`)
    onAnswer()
  }

  /** Deletes one key: by id if Torus can handle that id, otherwise by name. */
  async delete(address: string, { keyId, key }: Pick<StoredRecord, 'keyId' | 'key'>, timeoutMs: number): Promise<void> {
    const start = idBefore(keyId)
    if (isSafe(start) && isSafe(keyId)) await this.deleteRange(address, start, keyId, timeoutMs)
    else await this.#client.call(address, 'Delete', { key }, timeoutMs)
  }

  /** Deletes (start, end] unless that would crash Torus. Leftover keys are never requested there. */
  async deleteRange(address: string, start: Id, end: Id, timeoutMs: number): Promise<boolean> {
    if (!isSafe(start) || !isSafe(end)) return false
    const request = { startId: idToRequest(start), endId: idToRequest(end) }
    await this.#client.call(address, 'DeleteTransferredKeys', request, timeoutMs)
    return true
  }

  /** Looks up the owner of an id through the node's routing. */
  async findOwner(address: string, id: Id, timeoutMs: number): Promise<NodeRef> {
    // Torus resolves the id after the requested one.
    const request = { id: idToRequest(idBefore(id)) }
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

function halfway(start: Id, end: Id): Id {
  const size = 1n << 160n
  const length = (BigInt(`0x${end}`) - BigInt(`0x${start}`) + size) % size || size
  return addToId(SPACE_160, start, length / 2n)
}

function isSafe(id: Id): boolean {
  return hexOf(id).length >= LEAST_DELETE_DIGITS
}
