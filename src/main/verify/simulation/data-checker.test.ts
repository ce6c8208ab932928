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

test.each([
  ['an unacknowledged write of a view that it still holds', 10, '10', true, false],
  ['an acknowledged write', 20, '10', true, true],
  ['a write of another coordinator', 10, '99', true, true],
  ['a write of a view that it has handed on', 10, '10', false, true]
])('K5 judges a node that leaves with the last copy of %s', (_, acknowledgedMs, id, isMember, isViolation) => {
  const slot = { id, store: { range: () => [recordOf('aa', 20)] }, node: { holds: () => isMember } } as unknown as Slot
  const debts = new Map([['aa', recordOf('aa', acknowledgedMs)]])
  const checker = new DataChecker({ slots: [slot], clock: { now: () => 0 }, ledger: { debts } } as never)
  checker.left(slot)
  expect(checker.fault?.predicate).toBe(isViolation ? 'K5 a leave loses nothing' : undefined)
})
