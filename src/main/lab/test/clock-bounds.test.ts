/** The error bounds of clocks, and invariant T1, when sources crash or are forgotten. */
import { afterEach, beforeEach, expect, test } from 'vitest'
import type { VirtualLab } from '../virtual-lab'
import { nodeOf, ok, settled, virtualLab } from './testing'

let lab: VirtualLab
let [a, b, c] = ['', '', '']

beforeEach(async () => {
  lab = virtualLab()
  await ok(lab, 'lab.start', { count: 5 })
  ;[a = '', b = '', c = ''] = (await settled(lab, 5)).nodes.map(({ id }) => id)
})

afterEach(() => lab.close())

const skew = (nodes: string, offsetMs: number) => ok(lab, 'fault.set', { faults: [{ kind: 'clock', nodes, offsetMs }] })
const follow = (node: string, source: string) =>
  ok(lab, 'node.order', { node, order: { time: { do: 'follow', nodes: [source] } } })
const boundOf = (node: string) => nodeOf(lab, node).services?.time?.withinMs

async function agree(nodes: string[]): Promise<void> {
  for (const node of nodes) await ok(lab, 'node.order', { node, order: { time: { do: 'agree', nodes } } })
}

/** The violations that remain after every clock has had time to poll. */
async function violations(): Promise<unknown[]> {
  await lab.time.pass(10_000)
  return lab.model.health.services ?? []
}

test('a clock that agrees reports no bound until it has a sample of every source', async () => {
  await skew(a, 9000)
  await agree([a, b, c])
  await ok(lab, 'node.crash', { node: a })
  await ok(lab, 'node.crash', { node: b })
  await ok(lab, 'node.restart', { node: b })
  expect(await violations()).toEqual([])
  expect([boundOf(b), boundOf(c)]).toEqual([null, expect.any(Number)])

  await ok(lab, 'node.restart', { node: a })
  expect(await violations()).toEqual([])
  expect(boundOf(b)).toBeLessThan(10)
})

test.each([
  ['is forgotten', () => ok(lab, 'node.forget', { node: a, confirm: true })],
  ['loses its fault while it is down', () => ok(lab, 'fault.clear', {})]
])('T1 blames a follower only for its own error after its skewed source %s', async (_, change) => {
  await skew(a, 9000)
  await follow(b, a)
  await ok(lab, 'node.crash', { node: a })
  await change()
  expect(await violations()).toEqual([])

  await skew(b, 5000)
  expect(await violations()).toMatchObject([{ predicate: 'T1', level: 'broken', nodes: [b] }])
})

test.each(['node.crash', 'node.hang'] as const)('T1 counts the correction of a source after %s', async (command) => {
  await skew(c, 9000)
  await agree([a, c])
  await follow(b, a)
  await ok(lab, command, { node: a })
  expect(await violations()).toEqual([])
})
