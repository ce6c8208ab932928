import { setImmediate } from 'node:timers/promises'
import * as fc from 'fast-check'
import { expect, onTestFinished, test, vi } from 'vitest'
import { idSpace, toId } from '../../../shared/ring/ids'
import type { StoredRecord } from '../../chord/messages'
import { recordWith } from '../../chord/test/testing'
import type { KeyQuery } from '../protocol/operations'
import { KeyIndex } from './key-index'
import { keyAnswers } from './queries'

const space = idSpace(16)
const live = ['4000']
const newIndex = () => new KeyIndex({ space, wall: () => 1, atMs: () => 1 })

let writes = 0
function record(n: number, size: number): StoredRecord {
  const version = { wallMs: ++writes, counter: 0, writer: 'aaaa' }
  return recordWith({ keyId: toId(space, BigInt(n)), key: `key:${n}`, value: new Uint8Array(size), version })
}

async function keysOf(index: KeyIndex, sort: KeyQuery['sort'], limit = 200) {
  const query = { search: '', node: null, offset: 0, limit, sort, descending: false }
  return (await index.lists.page(query, live)).rows.map(({ key }) => key)
}

test('every order stays right while keys are added, resized and removed, a few or many at a time', async () => {
  const change = fc.record({ n: fc.nat(199), size: fc.option(fc.nat(5), { freq: 3 }) })
  const rounds = fc.array(fc.array(change, { maxLength: 150, size: 'max' }), { maxLength: 6 })
  await fc.assert(
    fc.property(rounds, async (all) => {
      const index = newIndex()
      const sizes = new Map<number, number>()
      for (const changes of all) {
        for (const { n, size } of changes) {
          if (size === null) index.dropped('4000', `key:${n}`)
          else index.written('4000', record(n, size))
          if (size === null) sizes.delete(n)
          else sizes.set(n, size)
        }
        const byId = [...sizes.keys()].sort((a, b) => a - b)
        const byKey = [...sizes.keys()].sort()
        const bySize = [...byKey].sort((a, b) => sizes.get(a)! - sizes.get(b)!)
        expect(await Promise.all((['id', 'key', 'size'] as const).map((sort) => keysOf(index, sort)))).toEqual(
          [byId, byKey, bySize].map((order) => order.map((n) => `key:${n}`))
        )
      }
    }),
    { numRuns: 30 }
  )
})

test('a long list is sorted over many turns of the event loop, and is right although keys change meanwhile', async () => {
  const index = newIndex()
  const sizes = Array.from({ length: 20_000 }, (_, n) => (n * 7919) % 101)
  const resize = (n: number, size: number) => index.written('4000', record(n, (sizes[n] = size)))
  sizes.forEach((size, n) => resize(n, size))
  let nowMs = 0
  vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += 100))
  onTestFinished(() => void vi.restoreAllMocks())
  // The second round follows more changes than are merged at once.
  for (const changes of [0, 5000]) {
    for (let n = 0; n < changes; n++) resize(n, n % 89)
    let turns = 0
    let keys: string[] | undefined
    void keysOf(index, 'size', Infinity).then((all) => (keys = all))
    for (await setImmediate(); !keys; await setImmediate()) resize((++turns * 613) % sizes.length, turns % 101)
    expect(turns).toBeGreaterThan(10)
    const byKey = [...sizes.keys()].sort()
    expect(keys).toEqual(byKey.sort((a, b) => sizes[a]! - sizes[b]!).map((n) => `key:${n}`))
  }
})

test('a page, or the history of one key, does not read every record after a write', async () => {
  const index = newIndex()
  const visited = new Set<number>()
  for (let n = 0; n < 2000; n++) {
    const get = (one: StoredRecord, name: keyof StoredRecord) => {
      // The history is searched by key.
      if (name !== 'key') visited.add(n)
      return one[name]
    }
    index.written('4000', new Proxy(record(n, 1), { get }))
  }
  await keysOf(index, 'size')
  index.written('4000', record(7, 0))
  visited.clear()
  expect((await keysOf(index, 'size'))[0]).toBe('key:7')
  const { keyHistory } = keyAnswers(
    index,
    () => live,
    () => 1
  )
  const { row } = await keyHistory({ key: 'key:7', past: { atMs: 1, wallMs: 1, live }, limit: 9 })
  expect(row?.size).toBe(0)
  expect(visited.size).toBeLessThan(250)
})
