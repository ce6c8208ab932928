/** Importing a range from a Torus node while clients write at both nodes. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import type { Id } from '../../../shared/ring/ids'
import type { StoredRecord } from '../../chord/messages'
import type { Handler } from '../../chord/ports'
import type { TorusPeer } from './peer'
import { UnnamedValueStore } from './unnamed-values'
import { RangeImport } from './range-import'

const KEY = '1'.repeat(40)
const OTHER = '2'.repeat(40)

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

/** The old owner holds `KEY`. `onServed` runs when the range begins here, `onCheck` after each answer of the old owner. */
function scene() {
  const there = new Map<Id, string>([[KEY, 'old']])
  const here = new Map<Id, StoredRecord>()
  const unnamedValues = new UnnamedValueStore(Date.now, () => undefined)
  const hooks = { onServed: (): void => undefined, onCheck: (_count: number): void => undefined }
  const write = (keyId: Id, value: string): void => {
    const version = { wallMs: Date.now(), counter: 1, writer: KEY }
    here.set(keyId, { keyId, key: keyId, value: Buffer.from(value), version } as unknown as StoredRecord)
  }
  let polls = 0
  const peer = {
    range: async () => {
      const items = [...there].map(([keyId, value]) => ({ keyId, value: Buffer.from(value), ttlSeconds: 0 }))
      hooks.onCheck(++polls)
      return items
    },
    deleteRange: async () => there.clear()
  } as unknown as TorusPeer
  const handle = (method: string, { key, value }: { key: Id; value: Buffer }): void =>
    method === 'put' ? write(key, value.toString()) : hooks.onServed()
  const taking = new RangeImport({
    self: { id: '8'.repeat(40), address: '127.0.0.1:1' },
    handler: () => ({ handle }) as unknown as Handler,
    peer,
    unnamedValues,
    held: (keyId) => here.get(keyId),
    serves: () => true,
    wall: Date.now,
    onUnnamedStored: () => undefined,
    predecessor: () => '0'.repeat(40)
  })
  const take = (): void => taking.takeFrom({ id: '9'.repeat(40), address: '127.0.0.1:2' })
  const read = (keyId: Id): string | undefined => (here.get(keyId) ?? unnamedValues.get(keyId))?.value.toString()
  return { there, hooks, write, take, read, taking }
}

test('a write that reaches the old owner right after a poll is not lost', async () => {
  const { there, hooks, take, read } = scene()
  hooks.onCheck = (count) => void (count === 2 && there.set(OTHER, 'late'))
  take()
  await vi.advanceTimersByTimeAsync(10_000)
  expect([read(OTHER), there.size]).toEqual(['late', 0])
})

test('the first fetch does not replace later local writes', async () => {
  const { hooks, write, take, read } = scene()
  hooks.onServed = () => write(KEY, 'new')
  take()
  await vi.advanceTimersByTimeAsync(10_000)
  expect(read(KEY)).toBe('new')
})

test('a leftover at a later successor does not replace an unnamed value that this node serves', async () => {
  const { taking, take, read } = scene()
  taking.storeUnnamed({ keyId: KEY, value: Buffer.from('new'), ttlSeconds: 0 })
  take()
  await vi.advanceTimersByTimeAsync(10_000)
  expect(read(KEY)).toBe('new')
})

test('of two writes between two polls the local one wins, and later writes at the old owner apply', async () => {
  const { there, write, take, read } = scene()
  take()
  await vi.advanceTimersByTimeAsync(1100)
  there.set(KEY, 'first')
  write(KEY, 'second')
  await vi.advanceTimersByTimeAsync(1000)
  expect(read(KEY)).toBe('second')
  for (const value of ['third', 'fourth']) {
    there.set(KEY, value)
    await vi.advanceTimersByTimeAsync(250)
    expect(read(KEY)).toBe(value)
  }
})

test.each([
  ['a key that is deleted at the old owner goes here too', [KEY], [undefined, 'other']],
  ['keys that another joiner takes from the old owner stay here', [KEY, OTHER], ['old', 'other']]
])('%s', async (_, gone, values) => {
  const { there, take, read } = scene()
  there.set(OTHER, 'other')
  take()
  await vi.advanceTimersByTimeAsync(1000)
  for (const keyId of gone) there.delete(keyId)
  await vi.advanceTimersByTimeAsync(10_000)
  expect([read(KEY), read(OTHER)]).toEqual(values)
})
