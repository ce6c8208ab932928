/** Mutants of a node's record storage. */
import { rowsOf } from './rows.mjs'

export const RECORDS = [
  ...rowsOf('records/storage.ts', [
    [
      'a write is acknowledged before the disk has it',
      'const flushed = this.store.flushed()',
      'const flushed = null',
      'test/records/disks'
    ],
    [
      'a retry is acknowledged before the disk has its first attempt',
      'return this.#acknowledge(previous)',
      "return { kind: 'written', ...previous, copies: 0, members: 0 }",
      'records/storage'
    ],
    [
      'a record from a disk makes its node forget the write that it outranks',
      'if (this.#fromDisk.has(current) && replaces(current, record)) this.#logReplaced(record, current)',
      '',
      'test/replication/retries'
    ],
    [
      'an orphan makes the coordinator forget the write that it outranks',
      'if (current !== undefined) this.#logReplaced(current, record)',
      '',
      'test/replication/retries'
    ],
    [
      'an older record replaces a newer one',
      'if (current !== undefined && !replaces(record, current)) {',
      'if (current === record) {',
      'records/storage'
    ],
    [
      'a retry is applied twice',
      'current?.operation === operation ? current : this.recent.replaced.find(operation, keyId, current)',
      'undefined',
      'records/storage'
    ],
    ['a doubtful retry is applied', 'if (refusal !== null) return refusal', '', 'records/storage'],
    [
      'an expired record is dropped instead of becoming a tombstone',
      'this.store.set({ ...record, value: NO_BYTES, deleted: true })',
      'this.store.delete(record.keyId, record.key)',
      'records/storage'
    ]
  ]),
  ...rowsOf('records/recent-writes.ts', [
    [
      "a retry's time in flight is ignored",
      "issuedMs - ageMs < restartMs ? { kind: 'doubtful' } : null",
      'null',
      'records/storage'
    ],
    [
      'a first attempt from before a restart is applied',
      "if (ticket === '') return",
      "if (ticket === '' || ageMs === 0) return",
      'test/replication/late-attempts'
    ]
  ]),
  ...rowsOf('records/dedup-log.ts', [
    [
      'an abandoned write counts as applied',
      'for (const write of this.past(keyId, held)) if (write.operation === operation) return write',
      'return this.#histories.get(keyId)?.writes.find((one) => one.operation === operation)',
      'records/dedup-log test/replication/pasts'
    ]
  ]),
  ...rowsOf('records/records.ts', [
    ['a clock that runs behind loses a write', 'if (wallMs > floor.wallMs) return', 'return', 'records/records'],
    [
      'a write by a minority counts as deleted',
      'Math.max(record.version.wallMs, forkExpiryMs(record))',
      'record.version.wallMs',
      'test/replication/deletions'
    ],
    [
      'a record replaces itself',
      'compareVersions(incoming.version, held.version) > 0',
      'compareVersions(incoming.version, held.version) >= 0',
      'records/records records/storage'
    ]
  ])
]
