/** Mutants of a node's record storage. */
import { rowsOf } from './rows.mjs'

const LATE = 'test/replication/late-attempts'

export const RECORDS = [
  ...rowsOf('records/storage.ts', [
    ['a version may lie below its floor', 'floor.wallMs < nextMs) return nextMs', 'true) return nextMs', LATE],
    ['a floor moves versions any distance ahead', 'return isTooFar ? nextMs :', 'return false ? nextMs :', LATE],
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
    ],
    ['floors are ignored', 'if (floor === undefined) return null', 'return null', LATE],
    ['a floor that is too far ahead is accepted', 'if (floor.wallMs > wallMs) return needed', '', LATE],
    [
      'a late attempt ignores collected tombstones',
      'floor.wallMs > forgottenMs || forgottenMs === 0 ? null : needed',
      'null',
      LATE
    ],
    ['a gap in the history is ignored', 'return isWhole ? null : held.version', 'return null', LATE],
    ['the log does not extend the known history', 'if (compareVersions(oldest, floor) <= 0) return null', '', LATE],
    [
      'the history of a new key counts as incomplete',
      'return isWhole ? null : held.version',
      'return held.version',
      LATE
    ]
  ]),
  ...rowsOf('records/floors.ts', [
    ['a floor falls below that of an attempt in flight', 'compareVersions(floor, current) >= 0 && ', '', LATE],
    ['a floor rises after the log has forgotten the write', ' && inDoubtMs < RETRY_MS', '', 'records/floors'],
    ['an origin keeps using a clock that is too far ahead', 'clock.now() < this.#distrustedUntilMs', 'false', LATE],
    ['an origin never uses its clock again', 'clock.now() + DISTRUST_MS', 'Infinity', LATE]
  ]),
  ...rowsOf('records/dedup-log.ts', [
    ['entries with a gap count as a chain', 'compare(last.by, entry.version) === 0 ?', 'true ?', 'records/dedup-log']
  ]),
  ...rowsOf('routing/requests.ts', [
    [
      'a ring that may lack keys answers "not found"',
      'outcome?.record === null && whyIncomplete !== undefined',
      'false',
      '../cli/test/rejoin.isolated'
    ],
    ['the floor in a late reply is ignored', 'this.#adoptFloor(reply.floor, this.#deps.clock.now())', 'return', LATE]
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
