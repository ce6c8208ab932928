import { afterEach, expect, test } from 'vitest'
import type { ForkRun } from '../../../shared/api/fork'
import { foldBatch } from '../../../shared/lab-state'
import type { LabState } from '../../../shared/model'
import { actsIn } from '../fork/acts'
import type { Lab } from '../lab'
import { inlineLab, ok, refusal, settled } from './testing'

let lab: Lab
afterEach(() => lab.close())

const endOf = ({ state, batches }: ForkRun): LabState => batches.reduce(foldBatch, state)

async function ringOf(count: number, keys: number, replicas = 1): Promise<void> {
  lab = inlineLab({ stabilizeIntervalMs: 200, replicas })
  await ok(lab, 'lab.start', { count, sampleKeys: keys })
  await settled(lab, count)
}

test('a fork begins with the ring, the keys and the beliefs of the moment, and runs the same for the same seed', async () => {
  await ringOf(8, 40)
  const { atMs, nodes } = lab.model.state()
  const victim = nodes[2]?.id ?? ''
  await ok(lab, 'node.crash', { node: victim })
  await settled(lab, 7)
  const request = { atMs, forMs: 4000, seed: 7, settings: { successors: 2 } }
  const fork = await ok(lab, 'fork.run', request)
  const beliefs = (state: LabState) => state.nodes.map(({ id, predecessor, keys }) => ({ id, predecessor, keys }))
  const moment = await ok(lab, 'record.moment', { atMs, events: 0 })
  expect(beliefs(fork.same.state)).toEqual(beliefs(moment.state))
  expect(fork.same.state.keys).toBe(40)
  expect(fork.same.state.health.level).toBe('ideal')
  // What was done to the real ring is done to both.
  expect(fork.again.map(({ do: what, node }) => [what, node])).toEqual([['crash', victim]])
  for (const run of [fork.same, fork.changed]) {
    const end = endOf(run)
    expect(end.nodes.find((node) => node.id === victim)?.state).toBe('crashed')
    expect({ level: end.health.level, live: end.health.live, behind: end.health.behind }).toEqual({
      level: 'ideal',
      live: 7,
      behind: []
    })
  }
  expect(endOf(fork.same).nodes.find((node) => node.id !== victim)?.successors).toHaveLength(6)
  expect(endOf(fork.changed).nodes.find((node) => node.id !== victim)?.successors).toHaveLength(2)
  // The one copy of its keys went with it, as in the real ring.
  const lost = (await ok(lab, 'losses.list', {})).total
  expect(endOf(fork.same).health.lostKeys).toBe(lost)
  const later = await ok(lab, 'fork.run', { atMs: lab.model.atMs(), forMs: 500, seed: 7 })
  expect(later.same.state.health.lostKeys).toBe(lost)
  expect(await ok(lab, 'fork.run', request)).toEqual(fork)
  const other = await ok(lab, 'fork.run', { ...request, seed: 8 })
  expect(JSON.stringify(other.same.batches)).not.toBe(JSON.stringify(fork.same.batches))
})

test('a fork of a quiet ring begins as quiet as that was', async () => {
  await ringOf(8, 40, 3)
  const { same } = await ok(lab, 'fork.run', { atMs: lab.model.atMs(), forMs: 8000, seed: 1 })
  const callsIn = (fromMs: number, toMs: number): number =>
    same.batches
      .filter(({ atMs }) => atMs - same.state.atMs > fromMs && atMs - same.state.atMs <= toMs)
      .reduce((sum, { rpcs }) => sum + rpcs, 0)
  // Copies are compared once at the start.
  expect(callsIn(0, 1000)).toBeLessThan(2.5 * callsIn(7000, 8000))
})

test('with one copy in place of three a crash loses what the node owned, whichever node had a spare one', async () => {
  await ringOf(4, 40, 3)
  const { atMs, nodes } = lab.model.state()
  const victim = nodes.reduce((most, node) => (node.keys > most.keys ? node : most))
  const acts = [{ afterMs: 100, do: 'crash' as const, node: victim.id }]
  const { changed } = await ok(lab, 'fork.run', { atMs, forMs: 1000, seed: 1, settings: { replicas: 1 }, acts })
  expect(changed.state.keys).toBe(40)
  expect(endOf(changed).health.lostKeys).toBe(victim.keys)
})

test('extra actions apply only to the changed run: joins take keys, leaves give them, a hang hides them', async () => {
  await ringOf(6, 60)
  const { atMs, nodes } = lab.model.state()
  const [leaver = '', hung = ''] = [nodes[1]?.id, nodes[4]?.id]
  const fresh = `8${'0'.repeat(39)}`
  const acts = [
    { afterMs: 0, do: 'join' as const, node: fresh },
    { afterMs: 1500, do: 'leave' as const, node: leaver },
    { afterMs: 3000, do: 'hang' as const, node: hung }
  ]
  const { same, changed, again } = await ok(lab, 'fork.run', { atMs, forMs: 8000, seed: 1, acts })
  expect(again).toEqual([])
  expect(endOf(same).nodes.map(({ state }) => state)).toEqual(nodes.map(() => 'running'))
  const end = endOf(changed)
  expect(Object.fromEntries(end.nodes.map(({ id, state }) => [id, state]))).toMatchObject({
    [fresh]: 'running',
    [leaver]: 'left',
    [hung]: 'hung'
  })
  expect(end.nodes.find((node) => node.id === fresh)?.servedFrom).not.toBeNull()
  expect(end.transfers.map(({ cause, state }) => [cause, state])).toEqual(
    expect.arrayContaining([
      ['join', 'done'],
      ['leave', 'done']
    ])
  )
  // What the hung node alone holds is out of reach.
  expect(end.health.lostKeys).toBe(end.nodes.find((node) => node.id === hung)?.keys)
  expect(end.keys).toBe(60)
  // The live ring is unaffected.
  expect(lab.model.state().nodes.map(({ id }) => id)).toEqual(nodes.map(({ id }) => id))
})

test('faults of the moment are in both runs, others in the changed one alone', async () => {
  await ringOf(5, 20)
  const { nodes } = lab.model.state()
  const [first = '', second = ''] = nodes.map(({ id }) => id)
  await ok(lab, 'fault.preset', { preset: 'isolated', nodes: [first] })
  const { atMs } = lab.model.state()
  const faults = (['from', 'to'] as const).map((end) => ({ kind: 'cut' as const, from: null, to: null, [end]: second }))
  const { same, changed } = await ok(lab, 'fork.run', { atMs, forMs: 6000, seed: 1, faults })
  const successorsOf = (run: ForkRun, id: string) => endOf(run).nodes.find((node) => node.id === id)?.successors
  // The nodes on the other side soon drop it from their lists.
  const others = nodes.map(({ id }) => id).slice(2)
  for (const id of others) {
    expect(successorsOf(same, id)).not.toContain(first)
    expect(successorsOf(same, id)).toContain(second)
    expect(successorsOf(changed, id)).not.toContain(second)
  }
  const held = [{ kind: 'hold' as const, from: null, to: null }]
  expect((await refusal(lab, 'fork.run', { atMs, forMs: 1000, seed: 1, faults: held })).message).toBe(
    'fault not supported in a fork: hold'
  )
})

test('a ring with more copies, or fewer, makes or drops them', async () => {
  for (const [before, after] of [
    [1, 3],
    [3, 2],
    [3, 1]
  ] as const) {
    await ringOf(6, 60, before)
    const copiesOf = (state: LabState): number =>
      state.nodes.reduce((sum, { keys, copies = 0 }) => sum + keys + copies, 0)
    await expect.poll(() => copiesOf(lab.model.state())).toBe(60 * before)
    const { atMs } = lab.model.state()
    const request = { atMs, forMs: 20_000, seed: 1, settings: { replicas: after } }
    const { same, changed } = await ok(lab, 'fork.run', request)
    expect([copiesOf(endOf(same)), copiesOf(endOf(changed))]).toEqual([60 * before, 60 * after])
    expect(endOf(changed).health).toMatchObject({ live: 6, lostKeys: 0 })
    await lab.close()
  }
})

test('an invalid fork is refused, naming the value', async () => {
  await ringOf(2, 0)
  const { atMs } = lab.model.state()
  const run = (more: object) => refusal(lab, 'fork.run', { atMs, forMs: 1000, seed: 1, ...more })
  expect(await run({ acts: [{ afterMs: 0, do: 'crash', node: 'abcd' }] })).toEqual({
    code: 'not-found',
    message: 'unknown node: abcd'
  })
  expect(await run({ acts: [{ afterMs: 0, do: 'join', node: 'abcd' }] })).toMatchObject({
    message: 'not an id of 160 bits: abcd'
  })
  expect((await run({ atMs: 9e9 })).message).toMatch(/^moment not in the recording: 9000000000 ms \(it covers /)
  expect((await run({ forMs: 1e9 })).code).toBe('invalid')
  expect((await refusal(lab, 'fork.restore', { atMs })).code).toBe('confirm')
})

test('a moment becomes the live ring: its nodes, its keys and their values', async () => {
  await ringOf(4, 10)
  await ok(lab, 'key.put', { key: 'colour', value: { encoding: 'utf8', data: 'blue' } })
  const before = lab.model.state()
  await ok(lab, 'key.put', { key: 'colour', value: { encoding: 'utf8', data: 'green' } })
  await ok(lab, 'key.delete', { key: 'user:0001' })
  await ok(lab, 'node.crash', { node: before.nodes[0]?.id ?? '' })
  const { nodes } = await ok(lab, 'fork.restore', { atMs: before.atMs, confirm: true })
  expect(nodes.sort()).toEqual(before.nodes.map(({ id }) => id))
  const after = await settled(lab, 4)
  expect(after.keys).toBe(11)
  expect((await ok(lab, 'key.get', { key: 'colour' })).value?.data).toBe('blue')
  // The earlier recording is still there.
  const past = await ok(lab, 'key.history', { key: 'colour', atMs: before.atMs })
  expect(past.value?.data).toBe('blue')
})

test('acts are derived from node events, once each', () => {
  const reported = (atMs: number, node: string, before: string | null, after: string) =>
    ({ type: 'node-state', node, address: '', before, after, seq: atMs, atMs }) as never
  const events = [
    reported(5, 'a', 'running', 'crashed'),
    reported(20, 'b', 'running', 'hung'),
    reported(30, 'b', 'hung', 'running'),
    reported(40, 'c', 'running', 'leaving'),
    reported(41, 'c', 'leaving', 'left'),
    reported(50, 'a', 'crashed', 'starting'),
    reported(51, 'a', 'starting', 'joining'),
    reported(52, 'a', 'joining', 'running')
  ]
  // Events that the moment's batch did not yet include happen at once.
  expect(actsIn([{ events } as never], 4, 10)[0]).toEqual({ afterMs: 0, do: 'crash', node: 'a' })
  expect(actsIn([{ events } as never], 5, 10)).toEqual([
    { afterMs: 10, do: 'hang', node: 'b' },
    { afterMs: 20, do: 'resume', node: 'b' },
    { afterMs: 30, do: 'leave', node: 'c' },
    { afterMs: 40, do: 'join', node: 'a' }
  ])
})

test('a fork of a ring with copies begins with them: a crash loses nothing, and the copies are recreated', async () => {
  await ringOf(6, 60, 3)
  const whole = (state: LabState): boolean =>
    state.nodes.filter(({ state: one }) => one === 'running').reduce((sum, { copies = 0 }) => sum + copies, 0) === 120
  await expect.poll(() => whole(lab.model.state())).toBe(true)
  const { atMs, nodes } = lab.model.state()
  const acts = [{ afterMs: 0, do: 'crash' as const, node: nodes[1]?.id ?? '' }]
  const { same, changed } = await ok(lab, 'fork.run', { atMs, forMs: 8000, seed: 1, acts })
  expect(same.state.nodes.map(({ id, keys, copies }) => [id, keys, copies])).toEqual(
    nodes.map(({ id, keys, copies }) => [id, keys, copies])
  )
  const end = endOf(changed)
  expect(end.health).toMatchObject({ level: 'ideal', live: 5, lostKeys: 0 })
  expect([end.keys, whole(end)]).toEqual([60, true])
})
