/** Tests each row of docs/run/torus.md on our ring: what loses keys in Torus, and what happens to them here. */
import { afterEach, beforeEach, expect, test } from 'vitest'
import type { Lab } from '../lab'
import { inlineLab, ok, send, settled, waitFor } from './testing'

let lab: Lab
beforeEach(() => {
  lab = inlineLab()
})
afterEach(() => lab.close())

const ids = (): string[] => [...lab.model.nodes.keys()].sort()
// A request can miss its deadline on a busy machine, and is then repeated. An answer that a key is missing is final.
const put = (key: string, data: string, ttlSeconds?: number) => {
  const request = {
    key,
    value: { encoding: 'utf8', data } as const,
    ...(ttlSeconds === undefined ? {} : { ttlSeconds })
  }
  return waitFor(lab, () => ok(lab, 'key.put', request))
}
const get = async (key: string): Promise<string | null> =>
  (await waitFor(lab, () => ok(lab, 'key.get', { key }))).value?.data ?? null

/** Fifty at a time: on a busy machine the last of hundreds at once would wait past its deadline. */
async function requestAll<T>(keys: readonly string[], request: (key: string) => Promise<T>): Promise<T[]> {
  const answers: T[] = []
  for (let at = 0; at < keys.length; at += 50)
    answers.push(...(await Promise.all(keys.slice(at, at + 50).map(request))))
  return answers
}

async function putAll(count: number): Promise<string[]> {
  const keys = Array.from({ length: count }, (_, i) => `user:${i}`)
  await requestAll(keys, (key) => put(key, `value of ${key}`))
  return keys
}

async function unreadable(keys: readonly string[]): Promise<string[]> {
  const values = await requestAll(keys, get)
  return keys.filter((key, i) => values[i] !== `value of ${key}`)
}

/** Writes new keys, eight at a time, while `work` goes on. Returns those that were acknowledged. */
async function writingDuring(work: () => Promise<unknown>): Promise<string[]> {
  const acknowledged: string[] = []
  let isOver = false
  let next = 0
  const writer = async (): Promise<void> => {
    while (!isOver) {
      const key = `load:${next++}`
      const reply = await send(lab, 'key.put', { key, value: { encoding: 'utf8', data: `value of ${key}` } })
      if (reply.ok) acknowledged.push(key)
    }
  }
  const writers = Promise.all(Array.from({ length: 8 }, writer))
  await work().finally(() => (isOver = true))
  await writers
  return acknowledged
}

test('with three copies, no key is lost when two owners crash with a repair in between', async () => {
  await lab.close()
  lab = inlineLab({ replicas: 3 })
  await ok(lab, 'lab.start', { count: 5 })
  await settled(lab, 5)
  const keys = await putAll(500)
  for (const live of [4, 3]) {
    const [most] = lab.model
      .state()
      .nodes.filter(({ state }) => state === 'running')
      .sort((a, b) => b.keys - a.keys)
    expect((await ok(lab, 'node.crash', { node: most?.id ?? '' })).keysLost).toBe(0)
    expect(await unreadable(keys)).toEqual([])
    await settled(lab, live)
    await expect.poll(() => lab.model.state().copies).toMatchObject({ wanted: 3, short: 0 })
  }
  expect(lab.model.state()).toMatchObject({ keys: 500, health: { lostKeys: 0 } })
})

test('no key is lost when a node leaves gracefully', async () => {
  await ok(lab, 'lab.start', { count: 3 })
  const keys = await putAll(300)
  // Ids are random, so pick a node that has a key.
  const [row] = (await ok(lab, 'key.list', {})).rows
  const { keysHandedOver, unfinished } = await ok(lab, 'node.leave', { node: row?.owner as string })
  expect(unfinished).toBeUndefined()
  expect(keysHandedOver).toBeGreaterThan(0)
  expect(await unreadable(keys)).toEqual([])
})

test('no write acknowledged during a join is lost', async () => {
  await ok(lab, 'lab.start', { count: 4 })
  const keys = await writingDuring(() => ok(lab, 'node.add', {}))
  expect(keys.length).toBeGreaterThan(0)
  expect(await unreadable(keys)).toEqual([])
})

test('all keys are readable after two concurrent joins', async () => {
  await ok(lab, 'lab.start', { count: 3 })
  const keys = await putAll(500)
  await Promise.all([ok(lab, 'node.add', {}), ok(lab, 'node.add', {})])
  expect(await unreadable(keys)).toEqual([])
})

test('a deleted key stays deleted when its owner crashes and restarts', async () => {
  await ok(lab, 'lab.start', { count: 4 })
  const owner = (await put('gone', 'x')).owner as string
  await ok(lab, 'key.delete', { key: 'gone' })
  await ok(lab, 'node.crash', { node: owner })
  expect(await get('gone')).toBeNull()
  await ok(lab, 'node.restart', { node: owner })
  await settled(lab, 4)
  expect(await get('gone')).toBeNull()
})

test('with three copies and a hung node, writes first succeed, time out or are in doubt, and then all succeed', async () => {
  await lab.close()
  lab = inlineLab({ replicas: 3 })
  await ok(lab, 'lab.start', { count: 4 })
  const [hung, ...others] = ids() as [string, ...string[]]
  await ok(lab, 'node.hang', { node: hung })
  const write = (round: number) =>
    Promise.all(
      Array.from({ length: 40 }, (_, i) =>
        send(lab, 'key.put', {
          key: `${round}:${i}`,
          from: others[i % others.length] as string,
          value: { encoding: 'utf8', data: 'x' }
        })
      )
    )
  const codes = (await write(1)).map((reply) => (reply.ok ? 'done' : reply.error.code))
  // A write sent to the hung node before it was suspected may take effect when it resumes.
  expect(codes.filter((code) => code !== 'done' && code !== 'timeout' && code !== 'in-doubt')).toEqual([])
  expect((await write(2)).filter((reply) => !reply.ok)).toEqual([])
  expect((await ok(lab, 'key.list', {})).rows.filter(({ key }) => key.startsWith('2:')).length).toBe(40)
})

test('a join completes with 8 MB of values in the ring, and all stay readable', async () => {
  await ok(lab, 'lab.start', { count: 1 })
  const data = 'x'.repeat(512 * 1024)
  for (let i = 0; i < 16; i++) await put(`large:${i}`, data)
  const added = await ok(lab, 'node.add', {})
  expect(added.node.state).toBe('running')
  for (let i = 0; i < 16; i++) expect((await get(`large:${i}`))?.length).toBe(data.length)
})

test('keys expire by their TTL, even after a join has moved them', async () => {
  await ok(lab, 'lab.start', { count: 1 })
  await Promise.all(Array.from({ length: 32 }, (_, i) => put(`short:${i}`, 'x', 1)))
  await put('long', 'x', 3600)
  await ok(lab, 'node.add', {})
  await expect
    .poll(async () => (await Promise.all(Array.from({ length: 32 }, (_, i) => get(`short:${i}`)))).filter(Boolean))
    .toEqual([])
  expect(await get('long')).toBe('x')
})
