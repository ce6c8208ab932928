import type { StoredRecord } from '../../chord/messages'

const FNV_OFFSET = 0x811c9dc5
const FNV_PRIME = 0x01000193

/**
 * A 32-bit hash of a record's key, value and expiry time. It omits the version, which a restore assigns anew. The sum of
 * these hashes identifies a set of records, whatever the order of the writes.
 */
export function recordDigest({ key, value, expiresAtMs }: StoredRecord): number {
  const head = `${expiresAtMs} ${key.length} ${key}`
  let hash = FNV_OFFSET
  for (let i = 0; i < head.length; i++) hash = Math.imul(hash ^ head.charCodeAt(i), FNV_PRIME)
  for (let i = 0; i < value.length; i++) hash = Math.imul(hash ^ (value[i] as number), FNV_PRIME)
  // FNV-1a is nearly linear in its last byte, so without MurmurHash3's finalizer two changes could cancel in the sum.
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b)
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35)
  return hash ^ (hash >>> 16)
}
