/** Work belongs to the ring on which it began. `overlap-search.test.ts` searches for further cases. */
import { afterEach, describe, expect, test } from 'vitest'
import { steadyDelay } from '../../../shared/model/fault'
import type { CommandName, Request } from '../../../shared/api/contract'
import { sleep } from '../../util/timers'
import { inlineReader, type TextReader } from '../import/reader'
import { memoryLab } from '../memory-lab'
import type { VirtualLab } from '../virtual-lab'
import { ok, refusal, send, settled, virtualLab, waitFor } from './testing'

let lab: VirtualLab
afterEach(() => lab.close())

const text = (data: string) => ({ encoding: 'utf8', data }) as const
const PARK = { confirm: true, aside: true } as const
const valueOf = async (key: string, from?: string) => (await ok(lab, 'key.get', { key, from })).value?.data
const runningTask = () => lab.model.tasks.find(({ state }) => state === 'running')
const importOf = (keys: number): Request<'key.import'> => ({
  format: 'json',
  text: JSON.stringify(Object.fromEntries(Array.from({ length: keys }, (_, i) => [`row:${i}`, 'x'])))
})

/** Starts a ring, and returns its snapshot. */
async function started(count = 4, sampleKeys = 20): Promise<string> {
  lab = virtualLab({ replicas: 3 })
  await ok(lab, 'lab.start', { count, sampleKeys })
  await settled(lab, count)
  return JSON.stringify(await ok(lab, 'snapshot.export', {}))
}

test('a leave of many nodes ends with its ring, and names the nodes that it did not reach', async () => {
  await started(8)
  const { atMs, nodes } = lab.model.state()
  const leaving = ok(lab, 'node.bulk', { act: 'leave', nodes: nodes.map(({ id }) => id), confirm: true })
  await lab.time.until(() => lab.model.live().length < 8, 60_000)
  await ok(lab, 'fork.restore', { atMs, confirm: true })
  const { failed } = await leaving
  expect(new Set(failed.map(({ reason }) => reason))).toEqual(new Set(['cancelled because the ring was replaced']))
  await settled(lab, 8)
})

test('a lesson cancels an import, which stays listed with the number of keys that return', async () => {
  await started(4, 0)
  const { task } = await ok(lab, 'key.import', importOf(3000))
  await lab.time.until(() => lab.model.keys > 100, 60_000)
  await ok(lab, 'lab.reset', PARK)
  await ok(lab, 'lab.start', { count: 2 })
  await ok(lab, 'lab.reopen', {})
  const view = lab.model.tasks.find((one) => one.task === task.task)
  expect(view).toMatchObject({ state: 'cancelled', reason: expect.stringMatching(/^the ring was set aside/) })
  expect(view?.done).toBeLessThan(3000)
  expect(lab.model.keys).toBeGreaterThanOrEqual(view!.done)
  await ok(lab, 'lab.reset', PARK)
  expect(lab.model.tasks).toEqual([])
})

test('a task is listed after the reset that cancelled it, but not after the next', async () => {
  await started(4, 0)
  const { task } = await ok(lab, 'key.import', importOf(3000))
  await ok(lab, 'lab.reset', { confirm: true })
  await ok(lab, 'lab.start', { count: 2, sampleKeys: 0 })
  expect(lab.model.tasks).toMatchObject([{ task: task.task, state: 'cancelled' }])
  await ok(lab, 'lab.reset', { confirm: true })
  expect(lab.model.tasks).toEqual([])
})

test('an import that is still being parsed fails with its ring', async () => {
  let finishParsing = (): void => {}
  const reader: TextReader = {
    read: async (kind, request, watch) => {
      if (kind === 'entries') await new Promise<void>((resolve) => (finishParsing = resolve))
      return inlineReader.read(kind, request, watch)
    },
    close: async () => {}
  }
  const file = await started()
  // A virtual lab stops its time while it parses, so this one runs in real time.
  const real = memoryLab({ reader })
  try {
    await ok(real, 'lab.start', { count: 2 })
    const importing = refusal(real, 'key.import', importOf(5))
    await ok(real, 'snapshot.restore', { text: file, confirm: true })
    finishParsing()
    expect(await importing).toEqual({ code: 'cancelled', message: 'import: cancelled because the ring was replaced' })
    expect((await ok(real, 'key.list', { search: 'row:' })).total).toBe(0)
  } finally {
    await real.close()
  }
})

describe.each<[string, (file: string) => [CommandName, object]]>([
  ['the return of the user’s ring', () => ['lab.reopen', {}]],
  ['a restore', (file) => ['snapshot.restore', { text: file, confirm: true }]]
])('%s', (_name, commandOf) => {
  const begin = (file: string) => send(lab, ...(commandOf(file) as ['lab.reopen', object]))

  test('refuses a put that was meant for the temporary ring', async () => {
    const file = await started()
    const before = await valueOf('user:0001')
    await ok(lab, 'lab.reset', PARK)
    await ok(lab, 'lab.start', { count: 2 })
    const replacing = begin(file)
    expect(await refusal(lab, 'key.put', { key: 'user:0001', value: text('of the lesson') })).toEqual({
      code: 'cancelled',
      message: 'put user:0001: cancelled because the ring was replaced'
    })
    expect((await replacing).ok).toBe(true)
    expect(await valueOf('user:0001')).toBe(before)
  })

  test.each([0.01, 0.3, 0.6, 1, 2])('lets a node that is added after %d ms join the next ring', async (delayMs) => {
    const file = await started()
    await ok(lab, 'lab.reset', PARK)
    const replacing = begin(file)
    await lab.time.until(() => lab.model.parked === null, 60_000)
    await lab.time.pass(delayMs)
    const { node } = await ok(lab, 'node.add', {})
    await replacing
    await settled(lab, 5)
    for (let i = 1; i < 10; i++) expect(await valueOf(`user:000${i}`, node.id)).toBeDefined()
  })
})

test.each(['lab.start', 'node.addMany'] as const)('a node that is added during %s joins that ring', async (command) => {
  lab = virtualLab({ replicas: 3 })
  const [, { node }] = await Promise.all([ok(lab, command, { count: 4 }), ok(lab, 'node.add', {})])
  expect(node.predecessor).not.toBe(node.id)
  await settled(lab, 5)
})

test('the first node of an empty lab founds a ring', async () => {
  lab = virtualLab()
  const { node } = await ok(lab, 'node.add', {})
  expect((await settled(lab, 1)).nodes).toMatchObject([{ id: node.id, state: 'running' }])
})

test('a node is added without waiting for the keys of a restore', async () => {
  const file = await started(4, 3000)
  const restoring = ok(lab, 'snapshot.restore', { text: file, confirm: true })
  await lab.time.until(() => runningTask() !== undefined, 60_000)
  await ok(lab, 'node.add', {})
  expect(runningTask()).toBeDefined()
  await restoring
})

describe('the lab is busy', () => {
  test.each(['lab.start', 'node.addMany'] as const)('during %s, which a reset preempts', async (command) => {
    const file = await started()
    await ok(lab, 'fault.set', { faults: [steadyDelay(null, null, 50)] })
    const adding = refusal(lab, command, { count: 3 })
    await lab.time.pass(1)
    expect((await refusal(lab, 'snapshot.restore', { text: file, confirm: true })).message).toMatch(/^lab is busy/)
    await ok(lab, 'lab.reset', { confirm: true })
    expect((await adding).code).toBe('cancelled')
    expect(lab.model.nodes.size).toBe(0)
  })

  test('during a restore, which a reset does not preempt', async () => {
    const file = await started(4, 1500)
    const restoring = ok(lab, 'snapshot.restore', { text: file, confirm: true })
    await lab.time.until(() => runningTask() !== undefined, 60_000)
    expect((await refusal(lab, 'lab.reset', { confirm: true })).message).toBe('lab is busy: restoring a snapshot')
    await restoring
  })

  test('for a scenario, which leaves the user’s faults alone', async () => {
    await started()
    await ok(lab, 'fault.set', { faults: [steadyDelay(null, null, 50)] })
    const adding = ok(lab, 'node.addMany', { count: 3 })
    await ok(lab, 'scenario.run', {
      text: JSON.stringify({ name: 'x', nodes: 2, steps: [{ after: 1 }] }),
      confirm: true
    })
    await adding
    expect(lab.model.scenario?.failures).toEqual(['start: snapshot.restore: lab is busy: adding 3 nodes'])
    expect(lab.model.faults).toHaveLength(1)
  })
})

test.each(['before', 'after'])('slow motion ends if it begins %s a put that waits for a refill', async (order) => {
  const file = await started(4, 1500)
  void send(lab, 'snapshot.restore', { text: file, confirm: true })
  await lab.time.until(() => runningTask() !== undefined, 60_000)
  const slowDown = () => ok(lab, 'clock.slow', { messageMs: 500 })
  if (order === 'before') await slowDown()
  const put = ok(lab, 'key.put', { key: 'a', value: text('b') })
  if (order === 'after') await slowDown()
  const late = sleep(lab.time, 5000).then(() => 'late')
  expect(await Promise.race([put, late])).not.toBe('late')
  expect(lab.model.clock.slow).toBeUndefined()
})

test('a Raft load after another starts at once, even if the leader is cut off or all messages are held', async () => {
  await started(3, 0)
  const [leader = '', ...nodes] = lab.model.nodes.keys()
  await ok(lab, 'node.order', { node: leader, order: { raft: { do: 'form', nodes } } })
  await lab.time.pass(2000)
  for (const disturb of [
    async () => {},
    () => ok(lab, 'fault.preset', { preset: 'isolated', nodes: [leader], forMs: 4000 }),
    () => ok(lab, 'fault.set', { faults: [{ kind: 'hold', from: null, to: null, freeze: true }] })
  ]) {
    await waitFor(lab, () => expect(lab.model.workload?.state ?? 'done').toBe('done'))
    await lab.time.pass(5000)
    await disturb()
    const reply = ok(lab, 'load.start', { asks: 'group', keys: 2, forMs: 300, ratePerSecond: 100 })
    expect(await Promise.race([reply, sleep(lab.time, 10).then(() => 'late')])).not.toBe('late')
  }
})
