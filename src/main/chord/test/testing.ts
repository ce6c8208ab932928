import type { StoredRecord } from '../messages'

/** A record for a test, which says only what matters to it. */
export function recordWith(changes: Partial<StoredRecord> = {}): StoredRecord {
  return {
    keyId: '50',
    key: 'k',
    value: new Uint8Array(),
    version: { wallMs: 1, counter: 0, writer: '99' },
    expiresAtMs: 0,
    deleted: false,
    operation: '',
    existed: false,
    partedMs: 0,
    ...changes
  }
}
