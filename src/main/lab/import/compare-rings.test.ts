import { expect, test } from 'vitest'
import type { SnapshotRecord } from '../../../shared/formats/snapshot'
import { accountsFor } from './compare-rings'

const NOW_MS = 5000

const record = (fields: Partial<SnapshotRecord> = {}): SnapshotRecord => ({
  key: 'plum',
  id: '04',
  encoding: 'utf8',
  value: 'ripe',
  version: '1000.2.a',
  expiresAt: null,
  deleted: false,
  holders: [],
  ...fields
})

test.each([
  ['the same write', {}, [record()], true],
  ['a later write', {}, [record({ version: '1000.10.a', value: 'dried' })], true],
  ['a tombstone', {}, [record({ version: '2000.0.a', deleted: true })], true],
  ['nothing, after its expiry', { expiresAt: NOW_MS }, [], true],
  ['nothing, if it was deleted', { deleted: true }, [], true],
  ['nothing, before its expiry', { expiresAt: NOW_MS + 1 }, [], false],
  ['another key', {}, [record({ key: 'apple' })], false],
  ['an older write', {}, [record({ version: '999.0.a', value: 'green' })], false]
])('whether a key is accounted for by %s', (_, fields, keys, expected) => {
  const later = { keys, exportedAt: new Date(NOW_MS).toISOString() }
  expect(accountsFor(later, { keys: [record(fields)] })).toBe(expected)
})
