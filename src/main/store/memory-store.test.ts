import { expect, test } from 'vitest'
import { digestOf } from '../chord/records/records'
import { MemoryStore } from './memory-store'
import { recordOf, storeContract } from './test/store-contract'

storeContract('MemoryStore', () => new MemoryStore())

test('ranges of 100,000 records do not sort them again', () => {
  const store = new MemoryStore()
  for (let i = 0; i < 100_000; i++) store.set(recordOf(((i * 7919) % 100_000).toString(16).padStart(5, '0')))
  expect([...store.range('00000', 'fffff')].length).toBe(99_999)

  // A sort would need comparisons; an order that is up to date needs none.
  const nativeSort = Array.prototype.sort
  let sorts = 0
  Array.prototype.sort = function (compare) {
    if (this.length > 1) sorts++
    return nativeSort.call(this, compare)
  }
  try {
    store.set(recordOf('fffff'))
    expect([...store.range('18690', '186a0')].length).toBe(15)
    expect([...store.range('00000', '00010')].length).toBe(16)
  } finally {
    Array.prototype.sort = nativeSort
  }
  expect(sorts).toBe(0)
})

test('the tree includes every write, however many there were since the last query', () => {
  const store = new MemoryStore()
  const idOf = (i: number): string => i.toString(16).padStart(4, '0')
  for (let i = 0; i < 10_000; i++) store.set(recordOf(idOf(i)))
  for (let i = 0; i < 10_000; i += 3) store.delete(idOf(i), recordOf(idOf(i)).key)
  for (let i = 0; i < 10_000; i += 6) store.set(recordOf(idOf(i)))
  expect(store.tree.digest('0000', 'ffff')).toBe(digestOf(store.range('0000', 'ffff')))
  expect(store.tree.digest('0100', '0200')).toBe(digestOf(store.range('0100', '0200')))
})
