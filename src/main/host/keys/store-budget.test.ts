import { expect, it } from 'vitest'
import type { StoredRecord } from '../../chord/messages'
import { Storage } from '../../chord/records/storage'
import { SimClock } from '../../sim/clock'
import { MemoryStore } from '../../store/memory-store'
import { SPACE_160 } from '../../../shared/ring/ids'
import { MAX_STORED_KEYS } from '../../../shared/ring/limits'
import { KeyIndex } from './key-index'
import { StoreListener } from './store-listener'
import { StoreBudget } from './store-budget'
import { recordWith } from '../../chord/test/testing'

const ID = '4f'.repeat(20)
const record = (key: string, bytes: number): StoredRecord =>
  recordWith({
    keyId: key.padStart(40, '0'),
    key,
    value: new Uint8Array(bytes),
    version: { wallMs: 1, counter: 0, writer: ID }
  })

it('counts what stores hold, and refuses new values at the limit', () => {
  const budget = new StoreBudget(10_000)
  const index = new KeyIndex({ space: SPACE_160, wall: () => 0, atMs: () => 0 })
  const store = new StoreListener(new MemoryStore(), ID, index, budget)
  const take = (bytes: number): void => store.store.check(bytes)

  store.store.set(record('a', 5000))
  store.store.set(record('b', 4000))
  expect(() => take(1000)).toThrow('nodes of this process are full: 9514 bytes (limit 10000)')
  // Existing values can still shrink or be deleted, and hand-offs are still accepted.
  store.store.set(record('c', 2000))
  store.store.delete(record('c', 0).keyId, 'c')
  store.store.set(record('a', 1000))
  take(1000)
  store.store.delete(record('b', 0).keyId, 'b')
  take(8000)
  store.destroy('crashed')
  take(10_000)
})

it('lets keys be deleted or made smaller, and answers a retry, when the nodes are full', async () => {
  const index = new KeyIndex({ space: SPACE_160, wall: () => 0, atMs: () => 0 })
  const { store } = new StoreListener(new MemoryStore(), ID, index, new StoreBudget(1000))
  const storage = new Storage(ID, store, new SimClock(), () => {})
  const write = async (key: string, size: number, operation: string): Promise<string> => {
    const request = { ...record(key, size), operation, deleted: size === 0, ageMs: 0, consistency: 'quorum' } as const
    return (await storage.write(request)).kind
  }
  await write('a', 900, 'first')
  await expect(write('b', 1, 'second')).rejects.toThrow('full')
  expect(await write('a', 900, 'first')).toBe('written')
  expect(await write('a', 899, 'smaller')).toBe('written')
  expect(await write('a', 0, 'deletion')).toBe('written')
  expect(await write('b', 1, 'second')).toBe('written')
})

it('is half full once half of any limit of its thread is used up', () => {
  const budget = new StoreBudget(20_000)
  const index = new KeyIndex({ space: SPACE_160, wall: () => 0, atMs: () => 0 })
  const { store } = new StoreListener(new MemoryStore(), ID, index, budget)
  store.set(record('a', 5000))
  expect([store.isHalfFull, budget.isHalfFull(MAX_STORED_KEYS / 2)]).toEqual([false, true])
  budget.share(2)
  expect(store.isHalfFull).toBe(true)
  store.set(record('a', 0))
  expect(store.isHalfFull).toBe(false)
})

it.each([
  [4, 10_000],
  [2, 5000]
])('with a heap of %i GiB, tombstones that fill half of the limit leave room for %i bytes', (gib, space) => {
  const budget = new StoreBudget(10_000)
  budget.exemptTombstones(gib * 2 ** 30)
  const tombstone = { ...record('a'.repeat(4744), 0), deleted: true }
  budget.changed(undefined, tombstone)
  expect(() => budget.check(space, 1)).not.toThrow()
  expect(() => budget.check(space + 1, 1)).toThrow('full')
  // Further tombstones count in full, as does a key that is written again.
  budget.changed(undefined, tombstone)
  expect(() => budget.check(space - 4999, 2)).toThrow('full')
  for (let i = 0; i < 2; i++) budget.changed(tombstone, { ...tombstone, deleted: false })
  expect(() => budget.check(1, 2)).toThrow('full')
})
