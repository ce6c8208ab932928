/** The key methods of the Torus service. */
import { type Id, inArc } from '../../../shared/ring/ids'
import { MAX_VALUE_BYTES } from '../../../shared/ring/limits'
import { idBefore } from '../../chord/arcs'
import { ChordError } from '../../chord/errors'
import { isVisible } from '../../chord/records/records'
import type { StoredRecord } from '../../chord/messages'
import type { TorusMethods } from '../../rpc/server/torus-service'
import type { FacadeDeps } from './deps'
import { hexOf, idFromBytes, idFromHex } from './ids'
import { TORUS_TIMEOUT_MS } from './client'

type KeyMethod =
  | 'Get'
  | 'Set'
  | 'Delete'
  | 'SetReplica'
  | 'GetReplica'
  | 'DeleteReplica'
  | 'TransferKeys'
  | 'DeleteTransferredKeys'
  | 'BulkStore'

/** The maximum reply size: the 4 MiB that a Torus node accepts, less a margin for framing. */
const MAX_ANSWER_BYTES = 4 * 1024 * 1024 - 64 * 1024
/** The overhead of an item besides its value. */
const ITEM_BYTES = 64
const NO_BYTES = Buffer.alloc(0)

export function keyMethods(deps: FacadeDeps): Pick<TorusMethods, KeyMethod> {
  return { ...requests(deps), ...replicas(deps), ...ranges(deps) }
}

function requests(deps: FacadeDeps): Pick<TorusMethods, 'Get' | 'Set' | 'Delete'> {
  const { handler } = deps
  return {
    async Get({ key }, timeoutMs) {
      if (key === '') throw new ChordError('invalid', 'key cannot be empty')
      const { found, value } = await handler.handle('get', { key, consistency: 'quorum' }, timeoutMs)
      return { found, value: Buffer.from(value) }
    },
    async Set({ key, value, ttlSeconds }, timeoutMs) {
      if (key === '') throw new ChordError('invalid', 'key cannot be empty')
      if (ttlSeconds < 0) throw new ChordError('invalid', `time to live is negative: ${ttlSeconds}`)
      if (value.length > MAX_VALUE_BYTES) {
        throw new ChordError('invalid', `value is longer than ${MAX_VALUE_BYTES} bytes: ${value.length}`)
      }
      const ttlMs = ttlSeconds * 1000
      await handler.handle('put', { key, value: new Uint8Array(value), ttlMs, consistency: 'quorum' }, timeoutMs)
      return { success: true }
    },
    async Delete({ key }, timeoutMs) {
      if (key === '') throw new ChordError('invalid', 'key cannot be empty')
      await handler.handle('delete', { key, consistency: 'quorum' }, timeoutMs)
      return { success: true }
    }
  }
}

function replicas(deps: FacadeDeps): Pick<TorusMethods, 'SetReplica' | 'GetReplica' | 'DeleteReplica'> {
  const { unnamedValues, hash, wall } = deps
  return {
    SetReplica({ key, value, ttlSeconds }) {
      if (ttlSeconds < 0) throw new ChordError('invalid', `time to live is negative: ${ttlSeconds}`)
      const expiresAtMs = ttlSeconds === 0 ? 0 : wall() + ttlSeconds * 1000
      const keyId = storedKey(key)
      unnamedValues.put({ keyId, value: new Uint8Array(value), expiresAtMs, owned: false, atMs: wall() })
      return { success: true }
    },
    GetReplica({ key }) {
      const keyId = storedKey(key)
      const value = unnamedValues.get(keyId)?.value ?? liveAt(deps, keyId)?.value
      return value === undefined ? { found: false, value: NO_BYTES } : { found: true, value: Buffer.from(value) }
    },
    DeleteReplica({ key }) {
      if (key === '') throw new ChordError('invalid', 'key cannot be empty')
      const asId = idFromHex(key)
      if (asId !== null) unnamedValues.delete(asId)
      // Torus sends the key here where it should send the id.
      unnamedValues.delete(hash(key))
      return { success: true }
    }
  }
}

function ranges(deps: FacadeDeps): Pick<TorusMethods, 'TransferKeys' | 'DeleteTransferredKeys' | 'BulkStore'> {
  const { taking, handedOut, wall } = deps
  return {
    async TransferKeys({ startId, endId }) {
      const [start, end] = [idFromBytes(startId), idFromBytes(endId)]
      const keys: { key: string; value: Buffer; ttlSeconds: number }[] = []
      let bytes = 0
      for (const record of await held(deps, start, end)) {
        bytes += record.value.length + ITEM_BYTES
        if (bytes > MAX_ANSWER_BYTES) break
        const ttlSeconds = record.expiresAtMs === 0 ? 0 : Math.max(1, Math.ceil((record.expiresAtMs - wall()) / 1000))
        keys.push({ key: hexOf(record.keyId), value: Buffer.from(record.value), ttlSeconds })
        handedOut.add(record)
      }
      return { keys, count: keys.length }
    },
    async DeleteTransferredKeys({ startId, endId }) {
      const [start, end] = [idFromBytes(startId), idFromBytes(endId)]
      const count = handedOut.count(await held(deps, start, end))
      return { success: true, count }
    },
    BulkStore({ items }) {
      let count = 0
      let error = ''
      for (const [key, value] of Object.entries(items)) {
        try {
          taking.storeUnnamed({ keyId: storedKey(key), value: new Uint8Array(value), ttlSeconds: 0 })
          count++
        } catch (cause) {
          if (error === '') error = ChordError.from(cause).message
        }
      }
      return { success: count > 0 || error === '', count, error }
    }
  }
}

/** The live records in (start, end] that the node serves. */
async function held({ self, handler, store, wall }: FacadeDeps, start: Id, end: Id): Promise<StoredRecord[]> {
  const { servedFrom } = await handler.handle('neighbours', {}, TORUS_TIMEOUT_MS)
  if (servedFrom === null) return []
  const now = wall()
  return [...store.range(start, end)].filter(
    (record) => isVisible(record, now) && inArc(servedFrom, record.keyId, self.id)
  )
}

function liveAt({ store, wall }: FacadeDeps, keyId: Id): StoredRecord | undefined {
  const now = wall()
  // Start just before the key: an arc that starts where it ends would be the whole ring.
  for (const record of store.range(idBefore(keyId), keyId)) if (isVisible(record, now)) return record
  return undefined
}

function storedKey(key: string): Id {
  const id = idFromHex(key)
  if (id === null) throw new ChordError('invalid', `key is not a hex id: ${JSON.stringify(key.slice(0, 60))}`)
  return id
}
