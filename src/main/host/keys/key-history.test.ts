import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { idSpace, toId } from '../../../shared/ring/ids'
import type { StoredRecord } from '../../chord/messages'
import { MemoryStore } from '../../store/memory-store'
import { KeyHistory } from './key-history'
import { KeyIndex } from './key-index'
import type { KeyEntry } from './key-lists'
import { StoreListener } from './store-listener'
import { Write } from './write'
import { recordWith } from '../../chord/test/testing'

const space = idSpace(16)
const NODES = ['4000', '8000', 'c000']

const record = (n: number, wallMs: number, deleted = false): StoredRecord =>
  recordWith({
    keyId: toId(space, BigInt(n * 99)),
    key: `key:${n}`,
    value: new Uint8Array(deleted ? 0 : wallMs % 50),
    version: { wallMs, counter: 0, writer: 'aaaa' },
    deleted
  })

const write = (n: number, wallMs: number) => new Write(record(n, wallMs))

/** Which node holds which version of which key, in a canonical order. */
const picture = (entries: Iterable<KeyEntry>): string[] =>
  [...entries]
    .flatMap(({ key, holders, replicas }) => holders.map((node, i) => `${key} ${node} ${replicas[i]?.version.wallMs}`))
    .sort()

test('the history returns the replicas of any past moment, after any writes, drops, crashes and resets', async () => {
  const step = fc.record({
    do: fc.constantFrom('set', 'set', 'set', 'delete', 'tombstone', 'destroy', 'clear'),
    node: fc.constantFrom(...NODES),
    n: fc.integer({ min: 1, max: 8 })
  })
  await fc.assert(
    fc.property(fc.array(step, { minLength: 1, maxLength: 60 }), async (steps) => {
      let atMs = 0
      const index = new KeyIndex({ space, wall: () => atMs, atMs: () => atMs })
      const open = (node: string) => new StoreListener(new MemoryStore(), node, index)
      const stores = new Map(NODES.map((node) => [node, open(node)]))
      const truths = [{ atMs, replicas: picture(index.all()) }]
      for (const { do: what, node, n } of steps) {
        atMs += 10
        const store = stores.get(node) as StoreListener
        if (what === 'set') store.store.set(record(n, atMs))
        else if (what === 'tombstone') store.store.set(record(n, atMs, true))
        else if (what === 'delete') store.store.delete(record(n, 0).keyId, `key:${n}`)
        else if (what === 'destroy') {
          store.destroy('crashed')
          stores.set(node, open(node))
        } else {
          index.clear(space)
          for (const one of NODES) stores.set(one, open(one))
        }
        truths.push({ atMs, replicas: picture(index.all()) })
      }
      for (const { atMs: then, replicas } of truths)
        expect(picture((await index.history.at(then, then, () => index.held())).entries)).toEqual(replicas)
    }),
    { numRuns: 100 }
  )
})

test('the history of a key is in order, up to the requested time', () => {
  const history = new KeyHistory(0)
  const [first, second] = [write(1, 5), write(1, 9)]
  history.note(10, '4000', null, first)
  history.note(15, '8000', null, write(2, 5))
  history.note(20, 'c000', null, first)
  history.note(30, '4000', first, second)
  history.note(40, 'c000', first, null)
  const changes = history.historyOf('key:1', 35, 10)
  expect(changes.map(({ atMs, node, did, version }) => [atMs, node, did, version])).toEqual([
    [10, '4000', 'took', '5.0.aaaa'],
    [20, 'c000', 'took', '5.0.aaaa'],
    [30, '4000', 'replaced', '9.0.aaaa']
  ])
  expect(history.historyOf('key:1', 99, 1).map(({ did }) => did)).toEqual(['dropped'])
})

test('changes over the limits are evicted oldest first, and the start time shows it', () => {
  const few = new KeyHistory(0, { mostChanges: 3 })
  for (let i = 1; i <= 5; i++) few.note(i * 10, '4000', null, write(i, i))
  expect(few.fromMs).toBe(20)
  const small = new KeyHistory(0, { mostBytes: 25_000 })
  for (let i = 1; i <= 5; i++) {
    const dropped = new Write({ ...record(i, i), value: new Uint8Array(10_000) })
    small.note(i * 10, '4000', dropped, null)
    small.retire(dropped)
  }
  expect(small.fromMs).toBe(30)
})

test.each([0, 200, 5000])('a value of %i bytes that no node holds any more comes back unchanged', async (size) => {
  let atMs = 0
  const index = new KeyIndex({ space, wall: () => 0, atMs: () => ++atMs })
  const value = Uint8Array.from({ length: size }, (_, i) => 255 - i)
  for (const node of NODES) index.written(node, { ...record(1, 1), value: value.slice() })
  for (const node of NODES) index.written(node, record(1, 2))
  const { entries } = await index.history.at(4, 0, () => index.held())
  expect(entries[0]?.replicas.map((copy) => [...copy.value])).toEqual(NODES.map(() => [...value]))
})
