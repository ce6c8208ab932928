import { expect, test } from 'vitest'
import type { StoredRecord, Version } from '../../chord/messages'
import { MemoryStore } from '../../store/memory-store'
import { AckedWrites } from './acked-writes'

const [KEY_ID, KEY] = ['1'.repeat(40), 'key']
const at = (wallMs: number): Version => ({ wallMs, counter: 0, writer: KEY_ID })

function diskWith(wallMs: number): MemoryStore {
  const store = new MemoryStore()
  store.set({ keyId: KEY_ID, key: KEY, value: new Uint8Array(0), version: at(wallMs) } as StoredRecord)
  return store
}

test.each([
  ['must survive if another disk has it, although a newer write is destroyed', 1, [1]],
  ['need not survive once its last copy is destroyed', 2, []]
])('an acknowledged write %s', (_, acknowledged, owed) => {
  const [before, after] = [new AckedWrites(), new AckedWrites()]
  before.acknowledge(KEY_ID, KEY, at(acknowledged))
  for (const ledger of [before, after]) ledger.destroy(diskWith(2), [diskWith(1)], 0)
  after.acknowledge(KEY_ID, KEY, at(acknowledged))
  for (const { debts } of [before, after])
    expect([...debts.values()].map(({ version }) => version.wallMs)).toEqual(owed)
})

test('a write acknowledged after its last copy was destroyed is not expected to survive', () => {
  const ledger = new AckedWrites()
  ledger.destroy(diskWith(2), [diskWith(1)], 0)
  ledger.destroy(diskWith(1), [], 0)
  ledger.acknowledge(KEY_ID, KEY, at(2))
  expect(ledger.debts.size).toBe(0)
})
