/** Clocks of nodes, driven by the commands that a window sends. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Lab } from '../lab'
import { ok, refusal, settled, virtualLab } from './testing'

let lab: Lab
let ids: string[]

beforeAll(async () => {
  lab = virtualLab()
  await ok(lab, 'lab.start', { count: 5 })
  ids = (await settled(lab, 5)).nodes.map(({ id }) => id)
})

afterAll(() => lab.close())

const at = (index: number): string => ids[index] as string

test("a key expires at once if its owner's clock is ahead, and survives once that clock is synchronized", async () => {
  const { owner } = await ok(lab, 'key.lookup', { key: 'short' })
  const other = ids.find((id) => id !== owner) as string
  await ok(lab, 'fault.set', { faults: [{ kind: 'clock', nodes: owner!, offsetMs: 90_000 }] })
  const put = { key: 'short', value: { encoding: 'utf8', data: 'v' }, ttlSeconds: 60, from: other } as const
  const read = async () => (await ok(lab, 'key.get', { key: 'short', from: other })).value?.data ?? null
  await ok(lab, 'key.put', put)
  expect(await read()).toBe(null)

  const order = { time: { do: 'follow' as const, nodes: [other] } }
  const { answer } = await ok(lab, 'node.order', { node: owner!, order })
  expect(Math.abs(Number(answer.steeredMs) + 90_000)).toBeLessThanOrEqual(Number(answer.withinMs) + 1)
  await ok(lab, 'key.put', put)
  expect(await read()).toBe('v')
  const { nodes, health } = await ok(lab, 'lab.state', {})
  expect(nodes.find(({ id }) => id === owner)?.services?.time).toMatchObject({ does: 'follow', nodes: [other] })
  expect(health.services ?? []).toEqual([])
  await ok(lab, 'fault.clear', {})
})

const clockOf = async (node: string): Promise<unknown[]> => {
  const { nodes } = await ok(lab, 'lab.state', {})
  const { does, nodes: followed } = nodes.find(({ id }) => id === node)?.services?.time ?? {}
  return [does, followed]
}

test('a command that fails says why, and changes nothing', async () => {
  const before = await clockOf(at(0))
  const follow = (node: string, whom: string) =>
    refusal(lab, 'node.order', { node, order: { time: { do: 'follow', nodes: [whom] } } })
  expect(await follow(at(0), 'nobody')).toMatchObject({ code: 'not-found', message: 'unknown node: nobody' })
  expect((await follow(at(0), at(0))).message).toBe(`a clock cannot be compared with itself: ${at(0)}`)
  await ok(lab, 'node.crash', { node: at(1) })
  expect((await follow(at(0), at(1))).message).toBe(`node is crashed: ${at(1)}`)
  expect((await follow(at(1), at(0))).message).toBe(`node is crashed: ${at(1)}`)
  expect((await refusal(lab, 'node.order', { node: at(0), order: { time: { do: 'agree', nodes: [] } } })).code).toBe(
    'invalid'
  )
  expect(await clockOf(at(0))).toEqual(before)
})

test('a clock offset of a century is refused, and the error names the value', async () => {
  const fault = { kind: 'clock', nodes: at(2), offsetMs: 3_200_000_000_000 }
  expect((await refusal(lab, 'fault.set', { faults: [fault] })).message).toContain('3200000000000')
})

test('a fork says that it leaves clocks out, and opens without them', async () => {
  // Of two that follow each other neither would.
  for (const { id } of lab.model.live()) await ok(lab, 'node.order', { node: id, order: { time: { do: 'stop' } } })
  await ok(lab, 'node.order', { node: at(0), order: { time: { do: 'follow', nodes: [at(3)] } } })
  const { atMs } = await ok(lab, 'lab.state', {})
  const fork = await ok(lab, 'fork.run', { atMs, forMs: 500, seed: 1 })
  expect(fork.leftOut).toEqual(['time'])
  expect(fork.same.state.nodes.every(({ services }) => services === undefined)).toBe(true)
})
