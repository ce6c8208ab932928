import { expect, test } from 'vitest'
import type { SnapshotRecord } from '../../../shared/formats/snapshot'
import { MAX_SNAPSHOT_KEYS } from '../../../shared/ring/limits'
import { fitting } from './moments'

const records = (count: number, deleted: boolean) => Array(count).fill({ deleted }) as SnapshotRecord[]

test('a snapshot omits its tombstones only if it would otherwise have too many keys', () => {
  const full = [...records(30, false), ...records(MAX_SNAPSHOT_KEYS - 30, true)]
  expect(fitting(full)).toHaveLength(MAX_SNAPSHOT_KEYS)
  expect(fitting([...full, ...records(1, true)])).toEqual(records(30, false))
  expect(() => fitting(records(MAX_SNAPSHOT_KEYS + 1, false))).toThrow('too many keys for a snapshot: 200001')
})
