/** The lab on a network in memory, in real time and on virtual time. */
import { createHash } from 'node:crypto'
import { setTimeout as realDelay } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import type { Lab } from '../lab'
import { memoryLab } from '../memory-lab'
import { VirtualLab } from '../virtual-lab'
import { ok, refusal, settled } from './testing'

const VALUE = { encoding: 'utf8', data: 'value' } as const

function closedAfterTest<L extends Lab>(lab: L): L {
  onTestFinished(() => lab.close())
  return lab
}

test('a lab in memory serves keys, survives a crash, and refuses what needs the system', async () => {
  const lab = closedAfterTest(memoryLab({ settings: { replicas: 3 }, maxNodes: 5 }))
  const { nodes } = await ok(lab, 'lab.start', { count: 5 })
  await ok(lab, 'key.put', { key: 'a', value: VALUE })
  await ok(lab, 'node.crash', { node: nodes[0]!, confirm: true })
  await settled(lab, 4)
  expect((await ok(lab, 'key.get', { key: 'a' })).value?.data).toBe('value')
  expect((await refusal(lab, 'node.add', {})).message).toBe('too many nodes: 6 (limit 5)')
  expect((await refusal(lab, 'node.add', { process: true })).message).toBe('this lab cannot start processes')
})

/** The hash of the stream and of the exported recording of an eventful run. */
async function hashOfRun(seed: number): Promise<string> {
  const lab = closedAfterTest(new VirtualLab({ seed, settings: { replicas: 3 } }))
  const hash = createHash('sha256')
  lab.subscribe((update) => hash.update(JSON.stringify(update)))
  const { nodes } = await ok(lab, 'lab.start', { count: 6 })
  await ok(lab, 'key.generate', { count: 200 })
  await ok(lab, 'key.put', { key: 'brief', value: VALUE, ttlSeconds: 1 })
  await ok(lab, 'node.addMany', { count: 1, places: 2 })
  await ok(lab, 'fault.set', { faults: [{ kind: 'cut', from: nodes[1]!, to: null }], forMs: 1500 })
  await ok(lab, 'node.crash', { node: nodes[0]!, confirm: true })
  await lab.time.pass(5000)
  await ok(lab, 'node.restart', { node: nodes[0]! })
  expect(await lab.time.until(() => lab.model.health.level === 'ideal', 60_000)).toBe(true)
  expect(lab.model.keys).toBe(200)
  return hash.update((await ok(lab, 'record.export', { format: 'snapshot' })).text).digest('hex')
}

test('one seed gives the same recording twice, even side by side, and another seed does not', async () => {
  const first = await hashOfRun(7)
  const [again, other] = await Promise.all([hashOfRun(7), hashOfRun(8)])
  expect(again).toBe(first)
  expect(other).not.toBe(first)
})

test('virtual time does not advance during real asynchronous work', async () => {
  const lab = closedAfterTest(new VirtualLab())
  await ok(lab, 'lab.start', { count: 2 })
  const { time } = lab
  const startedMs = time.now()
  const tookMs = time.outside(realDelay(20)).then(() => time.now() - startedMs)
  await time.pass(10_000)
  expect(await tookMs).toBeLessThan(1)
})
