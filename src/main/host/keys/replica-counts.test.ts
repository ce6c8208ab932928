import { expect, test } from 'vitest'
import { SPACE_160 } from '../../../shared/ring/ids'
import type { StoredRecord } from '../../chord/messages'
import { KeyIndex } from './key-index'
import { recordWith } from '../../chord/test/testing'

const NODES = ['a', 'b', 'c', 'd'].map((digit) => digit.repeat(40))
const [A = '', B = '', C = '', D = ''] = NODES

function recordAt(wallMs: number, deleted = false): StoredRecord {
  const version = { wallMs, counter: 0, writer: A }
  return recordWith({ keyId: B, key: 'k', value: new Uint8Array(1), version, deleted })
}

test('a key counts as short of copies until all exist, and as repaired once a lost copy is replaced', () => {
  const index = new KeyIndex({ space: SPACE_160, wall: () => 10, atMs: () => 0 })
  const { replicaCounts } = index
  replicaCounts.want(3, index.all())
  index.written(A, recordAt(1))
  expect(replicaCounts.take()).toMatchObject({ wanted: 3, short: 1, repaired: 0 })
  index.written(B, recordAt(1))
  index.written(C, recordAt(1))
  expect(replicaCounts.take()).toMatchObject({ short: 0, repaired: 0 })
  expect(replicaCounts.take()).toBeUndefined()
  index.nodeGone(A, [recordAt(1)], 'crashed')
  expect(replicaCounts.take()).toMatchObject({ short: 1 })
  index.written(D, recordAt(1))
  expect(replicaCounts.take()).toMatchObject({ short: 0, repaired: 1 })
  // With fewer nodes than replicas, the target is lower.
  replicaCounts.want(4, index.all())
  expect(replicaCounts.take()).toMatchObject({ wanted: 4, short: 1 })
  replicaCounts.want(3, index.all())
  for (const node of [B, C, D]) index.written(node, recordAt(2, true))
  index.nodeGone(B, [recordAt(2, true)], 'crashed')
  expect(replicaCounts.take()).toMatchObject({ short: 0, repaired: 1 })
})

test('a read is stale when a newer write had been acknowledged before it began', () => {
  const index = new KeyIndex({ space: SPACE_160, wall: () => 10, atMs: () => 0 })
  const { replicaCounts } = index
  index.written(A, recordAt(2))
  const entry = index.find('k')
  replicaCounts.wrote(entry, { version: recordAt(2).version })
  const before = entry?.acknowledged
  replicaCounts.read({ record: recordAt(2) }, entry, before)
  replicaCounts.read({ record: recordAt(3) }, entry, before)
  replicaCounts.read({ record: recordAt(1) }, entry, undefined)
  expect(replicaCounts.take()).toMatchObject({ acknowledged: 1, staleReads: 0 })
  replicaCounts.read({ record: recordAt(1) }, entry, before)
  replicaCounts.read({ record: null }, entry, before)
  expect(replicaCounts.take()).toMatchObject({ staleReads: 2 })
  index.written(A, recordAt(4, true))
  replicaCounts.read({ record: null }, entry, before)
  // It was written again while the reply was in flight.
  index.written(A, recordAt(5))
  replicaCounts.read({ record: null }, entry, before)
  expect(replicaCounts.take()).toBeUndefined()
})
