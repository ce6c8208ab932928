import { expect, test } from 'vitest'
import type { StoredRecord } from '../../chord/messages'
import { DataChecker } from './data-checker'
import type { Slot } from './slot'

const SLOT = { id: '10', address: 'n1' } as unknown as Slot
const recordOf = (key: string, wallMs: number, deleted = false) =>
  ({
    key,
    keyId: key,
    deleted,
    expiresAtMs: 0,
    version: { wallMs, counter: 0, writer: '10' }
  }) as unknown as StoredRecord

test.each([
  ['a later deletion of the key', recordOf('aa', 30, true), false],
  ['an earlier deletion of the key', recordOf('aa', 10, true), true],
  ['a later deletion of another key', recordOf('bb', 30, true), true]
])('K4 judges the drop of a last copy after a sole holder has collected %s', (_, tombstone, isViolation) => {
  const checker = new DataChecker({
    slots: [SLOT],
    clock: { now: () => 0 },
    ledger: { wasDestroyed: () => false },
    views: { hasForgotten: () => false }
  } as never)
  checker.dropping(SLOT, tombstone)
  checker.droppedAsForgotten(SLOT, tombstone.key)
  checker.dropping(SLOT, recordOf('aa', 20))
  checker.droppedAsHandedOff(SLOT, 'aa')
  expect(checker.fault?.predicate).toBe(isViolation ? 'K4 nothing dropped before another holds it' : undefined)
})
