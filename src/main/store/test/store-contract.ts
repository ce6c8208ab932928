/** The contract of Store. Each implementation's test file runs it. */
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { Id } from '../../../shared/ring/ids'
import { clockwiseFrom, inArc } from '../../../shared/ring/ids'
import { digestOf } from '../../chord/records/records'
import type { StoredRecord } from '../../chord/messages'
import type { Store } from '../../chord/ports'
import { recordWith } from '../../chord/test/testing'

/** A record with this id, of one byte; `name` tells keys of one id apart. */
export function recordOf(keyId: Id, byte = 0, name = ''): StoredRecord {
  return recordWith({
    keyId,
    key: `key ${keyId}${name}`,
    value: Uint8Array.of(byte),
    version: { wallMs: 1_700_000_000_000 + byte, counter: byte, writer: keyId }
  })
}

type Step =
  | { op: 'set'; id: Id; name: string; byte: number }
  | { op: 'delete'; id: Id; name: string }
  | { op: 'range'; start: Id; end: Id; after: number }

/** Ids of one hex digit: few enough that deletes hit and ranges wrap. */
const smallId = fc.integer({ min: 0, max: 15 }).map((n) => n.toString(16))
/** Two keys for each id. */
const name = fc.constantFrom('', ' too')
const step: fc.Arbitrary<Step> = fc.oneof(
  fc.record({ op: fc.constant('set' as const), id: smallId, name, byte: fc.integer({ min: 0, max: 255 }) }),
  fc.record({ op: fc.constant('delete' as const), id: smallId, name }),
  fc.record({
    op: fc.constant('range' as const),
    start: smallId,
    end: smallId,
    after: fc.integer({ min: -1, max: 40 })
  })
)

/** The contract suite. `make` gives an empty store. */
export function storeContract(name: string, make: () => Store): void {
  describe(`${name} keeps the contract of Store`, () => {
    const filled = (...ids: Id[]): Store => {
      const store = make()
      for (const id of ids) store.set(recordOf(id))
      return store
    }
    const idsOf = (records: Iterable<StoredRecord>): Id[] => Array.from(records, (record) => record.keyId)

    test('stores its tombstone horizons until it is cleared', () => {
      const store = filled('4')
      expect(store.forgotten).toEqual([])
      const forgotten = [{ start: '1', end: '4', wallMs: 1_700_000_000_000 }]
      store.forgotten = forgotten
      expect(store.forgotten).toEqual(forgotten)
      store.clear()
      expect(store.forgotten).toEqual([])
    })

    test('returns the record that was set last for a key', () => {
      const store = filled('4')
      store.set(recordOf('4', 7))
      expect(store.get('4', 'key 4')).toEqual(recordOf('4', 7))
      expect(store.size).toBe(1)
      expect(store.get('5', 'key 5')).toBeUndefined()
    })

    test('keeps a tombstone as a record', () => {
      const store = make()
      store.set({ ...recordOf('4'), deleted: true })
      expect(store.get('4', 'key 4')?.deleted).toBe(true)
      expect(store.size).toBe(1)
    })

    test('delete removes a record, and returns false if it is already gone', () => {
      const store = filled('4', '5')
      expect(store.delete('4', 'key 4')).toBe(true)
      expect(store.delete('4', 'key 4')).toBe(false)
      expect(store.size).toBe(1)
      expect(idsOf(store.range('0', '0'))).toEqual(['5'])
    })

    test('returns the arc (start, end] clockwise, also past zero', () => {
      const store = filled('e', '1', '8', '3', 'c')
      expect(idsOf(store.range('3', 'c'))).toEqual(['8', 'c'])
      expect(idsOf(store.range('c', '3'))).toEqual(['e', '1', '3'])
      expect(idsOf(store.range('4', '7'))).toEqual([])
    })

    test('returns everything, beginning after start, when start equals end', () => {
      expect(idsOf(filled('e', '1', '8').range('8', '8'))).toEqual(['e', '1', '8'])
    })

    test('keeps keys of one id apart', () => {
      const store = make()
      store.set(recordOf('4', 1))
      store.set(recordOf('4', 2, ' too'))
      expect([store.get('4', 'key 4')?.value[0], store.get('4', 'key 4 too')?.value[0]]).toEqual([1, 2])
      expect(store.get('4', 'key 4 three')).toBeUndefined()
      expect(store.delete('4', 'key 4 three')).toBe(false)
      expect(store.delete('4', 'key 4')).toBe(true)
      expect([...store.range('0', '0')].map((record) => record.key)).toEqual(['key 4 too'])
    })

    test('resumes after a position, whether or not a record is still there', () => {
      const store = filled('e', '1', '8', 'c')
      expect(idsOf(store.range('a', '4', recordOf('c')))).toEqual(['e', '1'])
      expect(idsOf(store.range('a', '4', recordOf('f')))).toEqual(['1'])
      expect(idsOf(store.range('a', '4', recordOf('1')))).toEqual([])
      expect(idsOf(store.range('8', '8', recordOf('1')))).toEqual(['8'])
    })

    test('is empty after clear', () => {
      const store = filled('1', '2')
      store.clear()
      expect(store.size).toBe(0)
      expect(store.tree.digest('0', '0')).toBe(digestOf([]))
      expect(idsOf(store.range('0', '0'))).toEqual([])
      store.set(recordOf('2'))
      expect(idsOf(store.range('0', '0'))).toEqual(['2'])
    })

    test('a range iteration survives changes to the store', () => {
      const store = filled('1', '2', '3', '4')
      const seen: Id[] = []
      for (const record of store.range('0', 'f')) {
        seen.push(record.keyId)
        store.delete('3', 'key 3')
        store.set(recordOf('0'))
        expect(idsOf(store.range('0', '0')).length).toBe(4)
      }
      expect(seen).toEqual(['1', '2', '4'])
    })

    test('agrees with a sorted list after any sequence of steps', async () => {
      await fc.assert(
        fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
          const store = make()
          const model = new Map<string, StoredRecord>()
          for (const each of steps) {
            if (each.op === 'range') {
              const all = expectedRange(model, each.start, each.end)
              const after = all[each.after]
              expect([...store.range(each.start, each.end, after)]).toEqual(all.slice(all.indexOf(after!) + 1))
              continue
            }
            const { key } = recordOf(each.id, 0, each.name)
            if (each.op === 'set') {
              store.set(recordOf(each.id, each.byte, each.name))
              model.set(key, recordOf(each.id, each.byte, each.name))
            } else expect(store.delete(each.id, key)).toBe(model.delete(key))
            expect(store.get(each.id, key)).toEqual(model.get(key))
            expect(store.size).toBe(model.size)
            expect(store.tree.digest('3', 'c')).toBe(digestOf(expectedRange(model, '3', 'c')))
          }
        })
      )
    })
  })
}

function expectedRange(model: Map<string, StoredRecord>, start: Id, end: Id): StoredRecord[] {
  const order = clockwiseFrom(start)
  const byPlace = (a: StoredRecord, b: StoredRecord): number => order(a.keyId, b.keyId) || (a.key < b.key ? -1 : 1)
  const inside = [...model.values()].filter((record) => inArc(start, record.keyId, end)).sort(byPlace)
  // In the whole circle `start` itself comes last, although its distance from itself is zero.
  return [...inside.filter((record) => record.keyId !== start), ...inside.filter((record) => record.keyId === start)]
}
