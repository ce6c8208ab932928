/** Faults of what a node keeps of records. */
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
      'return this.#acknowledge(done)',
      "return { kind: 'written', ...done, copies: 0, members: 0 }",
      'records/storage'
    ],
    [
      'a record from a disk makes its node forget the write that it outranks',
      'if (this.#fromDisk.has(held) && replaces(held, record)) this.#noteReplaced(record, held)',
      '',
      'test/replication/retries'
    ],
    [
      'a stray makes the coordinator forget the write that it outranks',
      'if (held !== undefined) this.#noteReplaced(held, record)',
      '',
      'test/replication/retries'
    ],
    [
      'an older record replaces a newer one',
      'if (held !== undefined && !replaces(record, held)) {',
      'if (held === record) {',
      'records/storage'
    ],
    [
      'a retry is applied twice',
      'held?.operation === operation ? held : this.recent.replaced.find(operation, keyId, held)',
      'undefined',
      'records/storage'
    ],
    ['a doubtful retry is applied', "return { kind: 'doubtful' }", 'void 0', 'records/storage'],
    [
      'an expired record is dropped in place of kept as deleted',
      'this.store.set({ ...record, value: NO_BYTES, deleted: true })',
      'this.store.delete(record.keyId, record.key)',
      'records/storage'
    ]
  ]),
  ...rowsOf('records/dedup-log.ts', [
    [
      'a write passes for done that was left behind',
      'for (const write of this.past(keyId, held)) if (write.operation === operation) return write',
      'return this.#pasts.get(keyId)?.writes.find((one) => one.operation === operation)',
      'records/dedup-log test/replication/pasts'
    ]
  ]),
  ...rowsOf('records/records.ts', [
    ['a clock that runs behind loses a write', 'if (wallMs > floor.wallMs) return', 'return', 'records/records'],
    [
      'what a minority wrote passes for deleted',
      'Math.max(record.version.wallMs, partedUntilMs(record))',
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
