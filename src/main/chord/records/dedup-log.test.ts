import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import type { ReplacedWrite, StoredRecord } from '../messages'
import { recordWith } from '../test/testing'
import { MAX_REPLACED, replaced, DedupLog, RETRY_MS } from './dedup-log'

/** What an operation wrote at a moment. */
const record = (operation: string, wallMs = 1, keyId = '50'): StoredRecord =>
  recordWith({ operation, keyId, version: { wallMs, counter: 0, writer: '99' } })

const notes = (...pairs: [StoredRecord, StoredRecord | null][]): DedupLog => {
  const writes = new DedupLog()
  for (const [before, by] of pairs) writes.add(replaced(before, by?.version ?? null), 0)
  return writes
}

test('the log finds a write only while it is an ancestor of the stored record', () => {
  const writes = notes([record('a', 1), record('b', 2)], [record('b', 2), record('c', 3)])
  expect(writes.find('a', '50', record('c', 3))).toMatchObject({ operation: 'a' })
  expect(writes.find('b', '50', record('c', 3))).toMatchObject({ operation: 'b' })
  // An abandoned write: the stored record has a different history.
  expect(writes.find('a', '50', record('x', 3.5))).toBeUndefined()
  expect(writes.find('a', '50', undefined)).toBeUndefined()
})

test('the histories of two nodes with the same writes stay separate, whichever arrives last', () => {
  const [one, two, three] = [record('one', 1), record('two', 5), record('three', 6)]
  const [lost, twoThere, fourThere] = [record('lost', 2), record('two', 3), record('four', 4)]
  const here: [StoredRecord, StoredRecord][] = [
    [one, two],
    [two, three]
  ]
  const there: [StoredRecord, StoredRecord][] = [
    [one, lost],
    [lost, twoThere],
    [twoThere, fourThere]
  ]
  for (const pairs of [
    [...here, ...there],
    [...there, ...here]
  ]) {
    const found = ['one', 'two', 'lost'].map(
      (operation) => notes(...pairs).find(operation, '50', three)?.version.wallMs
    )
    expect(found).toEqual([1, 5, undefined])
  }
})

test('a write without an operation id does not hide what it replaced', () => {
  const writes = notes([record('a', 1), record('', 2)], [record('', 2), record('', 3)], [record('', 3), record('b', 4)])
  expect(writes.find('a', '50', record('b', 4))).toMatchObject({ operation: 'a' })
})

test('a collected tombstone is an ancestor of the next write, and of a missing record', () => {
  const writes = notes([record('a', 1), record('deletion', 2)], [record('deletion', 2), null])
  for (const held of [undefined, record('b', 3)])
    for (const operation of ['a', 'deletion']) expect(writes.find(operation, '50', held)).toMatchObject({ operation })
  expect(writes.find('a', '60', undefined)).toBeUndefined()
})

test('a cycle of entries, which no node creates, does not cause an endless loop', () => {
  const writes = notes([record('a', 1), record('b', 2)], [record('b', 2), record('a', 1)], [record('c', 3), null])
  expect(writes.find('c', '60', record('a', 1))).toBeUndefined()
})

test('an entry expires after the retry window and not before, even if the log is full', () => {
  const writes = new DedupLog()
  for (let i = 0; i < MAX_REPLACED; i++)
    writes.add(replaced(record(`${i}`, i), { ...record('').version, wallMs: i + 1 }), 0)
  const held = record('now', 1)
  expect([writes.isFull(RETRY_MS - 1), writes.find('0', '50', held)]).toMatchObject([true, { operation: '0' }])
  expect(writes.isFull(RETRY_MS + 1000)).toBe(false)
  expect(writes.find('0', '50', held)).toBeUndefined()
})

test('the entries of an arc are listed page by page', () => {
  const writes = new DedupLog()
  const all = ['50', '70', '55', '50', '60'].map((keyId, i) =>
    replaced(record(`${i}`, i, keyId), { wallMs: i, counter: 1, writer: '99' })
  )
  for (const write of all) writes.add(write, 0)
  const of = (after?: ReplacedWrite): string[] => [...writes.of('40', '60', 0, after)].map((one) => one.operation)
  expect([of(), of(all[0]), of(all[3]), of(replaced(record('forgotten'), null))]).toEqual([
    ['0', '3', '2', '4'],
    ['3', '2', '4'],
    ['2', '4'],
    ['0', '3', '2', '4']
  ])
})

test('the history is known back to its first gap, in whatever order entries arrive and expire', async () => {
  // Write n replaces write n - 1, or one of another history.
  const arrival = fc.record({ by: fc.integer({ min: 2, max: 12 }), afterMs: fc.constantFrom(0, 0, 0, 4000) })
  const inOrder = fc.integer({ min: 1, max: 11 }).map((n) => Array.from({ length: n }, (_, i) => i + 2))
  await fc.assert(
    fc.property(inOrder, fc.array(arrival), fc.array(fc.nat(12), { maxLength: 2 }), (first, later, foreign) => {
      const log = new DedupLog()
      const arrivals = [...first.filter((by) => by % 5 !== 0).map((by) => ({ by, afterMs: 1000 })), ...later]
      let nowMs = 0
      for (const { by, afterMs } of arrivals) {
        const before = record('a', foreign.includes(by) ? by - 1.5 : by - 1)
        log.add(replaced(before, record('b', by).version), (nowMs += afterMs))
        for (let wallMs = 1; wallMs <= 12; wallMs++) {
          const held = record('b', wallMs)
          expect(log.knownFrom(held)).toEqual(([...log.past('50', held)].at(-1) ?? held).version)
        }
      }
    })
  )
})
