import { afterEach, expect, test } from 'vitest'
import { steadyDelay } from '../../../shared/model/fault'
import { forkResult, type ForkRun } from '../../../shared/api/fork'
import { foldBatch } from '../../../shared/model/lab-state'
import type { LabState } from '../../../shared/model/types'
import { actsIn } from '../fork/acts'
import { inMemorySettings, withReplicas } from '../settings/settings-store'
import { VirtualLab } from '../virtual-lab'
import { ok, refusal, send } from './testing'

let lab: VirtualLab
afterEach(() => lab.close())

const endOf = ({ state, batches }: ForkRun): LabState => batches.reduce(foldBatch, state)

const PERIOD_MS = 200

async function until(done: () => boolean): Promise<void> {
  expect(await lab.time.until(done, 60_000)).toBe(true)
}

/** Waits until the ring has this many nodes, and every pointer is right. */
async function settled(count: number): Promise<LabState> {
  await until(() => {
    const { live, joining, behind, broken } = lab.model.health
    return live === count && joining + behind.length + broken.length === 0
  })
  return lab.model.state()
}

async function ringOf(count: number, keys: number, replicas = 1): Promise<void> {
  lab = new VirtualLab({
    settings: { stabilizeIntervalMs: PERIOD_MS },
    settingsFile: withReplicas(inMemorySettings(), replicas)
  })
  await ok(lab, 'lab.start', { count, sampleKeys: keys })
  await settled(count)
}

test('a fork starts with the nodes, keys and pointers of its moment, and is deterministic for a seed', async () => {
  await ringOf(8, 40)
  const { atMs, nodes } = lab.model.state()
  const victim = nodes[2]?.id ?? ''
  await ok(lab, 'node.crash', { node: victim })
  await settled(7)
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
  expect(await ok(lab, 'fork.run', request)).toEqual({ ...fork, real: expect.anything() })
  const other = await ok(lab, 'fork.run', { ...request, seed: 8 })
  expect(JSON.stringify(other.same.batches)).not.toBe(JSON.stringify(fork.same.batches))
})

test('a fork of an idle ring starts idle: only stabilization rounds at the slow period', async () => {
  await ringOf(8, 40, 3)
  await lab.time.pass(5000)
  const { atMs, nodes } = lab.model.state()
  const { same } = await ok(lab, 'fork.run', { atMs, forMs: 8000, seed: 1 })
  const events = same.batches.flatMap((batch) => batch.events)
  // No pointer, view or state changes, and no record moves.
  expect([...new Set(events.map(({ type }) => type))]).toEqual(['stabilized'])
  expect(same.state.nodes.map(({ id, address, sinceMs }) => [id, address, sinceMs])).toEqual(
    nodes.map(({ id, address, sinceMs }) => [id, address, sinceMs])
  )
  // After a change, a node would run its rounds at short intervals.
  for (const { id } of nodes) {
    const rounds = events.filter((event) => event.type === 'stabilized' && event.node === id)
    const gapsMs = rounds.slice(1).map((round, i) => round.atMs - rounds[i]!.atMs)
    expect(rounds.length).toBeGreaterThan(8000 / PERIOD_MS / 2)
    expect(Math.min(...gapsMs)).toBeGreaterThan(PERIOD_MS * 0.7)
  }
})

test('a fork continues a hang, a leave and a join, and restarts a node that was down', async () => {
  await ringOf(6, 60)
  const [hung = '', dead = '', leaver = ''] = [0, 2, 4].map((i) => lab.model.state().nodes[i]!.id)
  const fresh = `8${'0'.repeat(39)}`
  await ok(lab, 'node.crash', { node: dead })
  await settled(5)
  await ok(lab, 'node.hang', { node: hung })
  await ok(lab, 'fault.set', { faults: [steadyDelay(null, null, 50)] })
  const changes = Promise.all([send(lab, 'node.leave', { node: leaver }), send(lab, 'node.add', { id: fresh })])
  await until(() => lab.model.nodes.get(leaver)?.state === 'leaving' && lab.model.nodes.has(fresh))
  const { atMs, health, seq } = lab.model.state()
  await changes
  const acts = [
    { afterMs: 200, do: 'resume' as const, node: hung },
    { afterMs: 5000, do: 'join' as const, node: dead }
  ]
  const { changed } = await ok(lab, 'fork.run', { atMs, forMs: 20_000, seed: 1, acts, again: false })
  const statesOf = ({ nodes }: LabState) =>
    [hung, dead, leaver, fresh].map((id) => nodes.find((node) => node.id === id)?.state)
  expect(statesOf(changed.state)).toEqual(['hung', 'crashed', 'leaving', 'starting'])
  expect(changed.state).toMatchObject({ atMs, health: { lostKeys: health.lostKeys, lostBy: health.lostBy } })
  expect(changed.state.seq).toBeGreaterThanOrEqual(seq)
  expect(changed.batches[0]?.firstSeq).toBe(changed.state.seq + 1)
  expect(statesOf(endOf(changed))).toEqual(['running', 'running', 'left', 'running'])
  expect(endOf(changed).health.lostKeys).toBe(health.lostBy?.crashed ?? 0)
  expect(forkResult.shape.changed.parse(changed)).toEqual(changed)
})

test('a fork from three copies to one loses all keys of a crashed owner, despite the former replicas', async () => {
  await ringOf(4, 40, 3)
  const { atMs, nodes } = lab.model.state()
  const victim = nodes.reduce((most, node) => (node.keys > most.keys ? node : most))
  const acts = [{ afterMs: 100, do: 'crash' as const, node: victim.id }]
  const { changed } = await ok(lab, 'fork.run', { atMs, forMs: 1000, seed: 1, settings: { replicas: 1 }, acts })
  expect(changed.state.keys).toBe(40)
  expect(endOf(changed).health.lostKeys).toBe(victim.keys)
})

test('extra joins, leaves and hangs apply only to the changed run of a fork', async () => {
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

test('existing faults apply to both runs of a fork, and added faults only to the changed run', async () => {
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

test('a fork with a different replication factor creates or drops copies to match', async () => {
  for (const [before, after] of [
    [1, 3],
    [3, 2],
    [3, 1]
  ] as const) {
    await ringOf(6, 60, before)
    const replicasOf = (state: LabState): number =>
      state.nodes.reduce((sum, { keys, copies = 0 }) => sum + keys + copies, 0)
    await until(() => replicasOf(lab.model.state()) === 60 * before)
    const { atMs } = lab.model.state()
    const request = { atMs, forMs: 20_000, seed: 1, settings: { replicas: after } }
    const { same, changed } = await ok(lab, 'fork.run', request)
    expect([replicasOf(endOf(same)), replicasOf(endOf(changed))]).toEqual([60 * before, 60 * after])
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

test('fork.restore makes a past moment the live ring, with its nodes, keys and values', async () => {
  await ringOf(4, 10)
  await ok(lab, 'key.put', { key: 'colour', value: { encoding: 'utf8', data: 'blue' } })
  const before = lab.model.state()
  await ok(lab, 'key.put', { key: 'colour', value: { encoding: 'utf8', data: 'green' } })
  await ok(lab, 'key.delete', { key: 'user:0001' })
  await ok(lab, 'node.crash', { node: before.nodes[0]?.id ?? '' })
  const { nodes } = await ok(lab, 'fork.restore', { atMs: before.atMs, confirm: true })
  expect(nodes.sort()).toEqual(before.nodes.map(({ id }) => id))
  const after = await settled(4)
  expect(after.keys).toBe(11)
  expect((await ok(lab, 'key.get', { key: 'colour' })).value?.data).toBe('blue')
  // The earlier recording is still there.
  const past = await ok(lab, 'key.history', { key: 'colour', atMs: before.atMs })
  expect(past.value?.data).toBe('blue')
})

const expiryOf = async (key: string) => (await ok(lab, 'key.get', { key })).value?.expiresAt
const putBrief = (key: string, ttlSeconds: number) =>
  ok(lab, 'key.put', { key, value: { encoding: 'utf8', data: 'v' }, ttlSeconds })

test('fork.restore resumes TTLs, even of keys that have expired since the moment', async () => {
  await ringOf(4, 10)
  await putBrief('expired', 10)
  await putBrief('alive', 60)
  await lab.time.pass(1000)
  const { atMs } = lab.model.state()
  await lab.time.pass(20_000)
  await ok(lab, 'fork.restore', { atMs, confirm: true })
  const secondsLeft = async (key: string) => Math.round((Number(await expiryOf(key)) - lab.time.wall()) / 1000)
  expect([await secondsLeft('expired'), await secondsLeft('alive')]).toEqual([9, 59])
  expect(await expiryOf('user:0001')).toBeNull()
})

test('the keys of a snapshot and of a parked ring expire at their original times', async () => {
  await ringOf(4, 0)
  await putBrief('brief', 60)
  const expiresAt = Number(await expiryOf('brief'))
  const text = JSON.stringify(await ok(lab, 'snapshot.export', {}))
  await ok(lab, 'lab.reset', { confirm: true, aside: true })
  await lab.time.pass(10_000)
  await ok(lab, 'lab.reopen', {})
  expect(await expiryOf('brief')).toBeCloseTo(expiresAt, -2)
  await lab.time.pass(10_000)
  await ok(lab, 'snapshot.restore', { text, confirm: true })
  expect(await expiryOf('brief')).toBeCloseTo(expiresAt, -2)
})

test('fork.restore of a moment of paused slow motion starts a ring at normal speed', async () => {
  await ringOf(4, 10)
  await ok(lab, 'clock.slow', { messageMs: 500, paused: true })
  await lab.time.pass(500)
  const { atMs, clock } = lab.model.state()
  expect(clock.paused).toBe(true)
  await ok(lab, 'fork.restore', { atMs, confirm: true })
  expect(lab.model.clock).toEqual({ rate: 1, paused: false })
  expect((await ok(lab, 'key.get', { key: 'user:0001' })).value).not.toBeNull()
})

test('fork.restore keeps the rate and the pause of maintenance', async () => {
  await ringOf(4, 0)
  const clock = await ok(lab, 'clock.set', { rate: 0.5, paused: true })
  await lab.time.pass(500)
  await ok(lab, 'fork.restore', { atMs: lab.model.atMs(), confirm: true })
  expect(lab.model.clock).toEqual(clock)
})

test('a fork that spans a reset replays only the events of its own ring', async () => {
  await ringOf(8, 10)
  const { atMs, nodes } = lab.model.state()
  await ok(lab, 'node.crash', { node: nodes[0]!.id })
  await ok(lab, 'lab.reset', { confirm: true })
  const emptyAtMs = lab.model.atMs()
  await ok(lab, 'lab.start', { count: 5 })
  await settled(5)
  const { same, again } = await ok(lab, 'fork.run', { atMs, forMs: 10_000, seed: 1 })
  expect(again).toMatchObject([{ do: 'crash' }])
  expect(endOf(same).nodes.map(({ id }) => id)).toEqual(nodes.map(({ id }) => id))
  const next = await ok(lab, 'fork.run', { atMs: emptyAtMs, forMs: 10_000, seed: 1 })
  expect(endOf(next.same).health.live).toBe(5)
})

test('a fork’s actions are derived from node state events, one for each user action', () => {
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
  expect(actsIn(events, 4, 10)[0]).toEqual({ afterMs: 0, do: 'crash', node: 'a' })
  expect(actsIn(events, 5, 10)).toEqual([
    { afterMs: 10, do: 'hang', node: 'b' },
    { afterMs: 20, do: 'resume', node: 'b' },
    { afterMs: 30, do: 'leave', node: 'c' },
    { afterMs: 40, do: 'join', node: 'a' }
  ])
})

test('the crashes of one command are one instant, however long they took', () => {
  const crashed = (atMs: number, node: string) => ({ type: 'node-state', node, after: 'crashed', seq: atMs, atMs })
  const command = (atMs: number, nodes: string[]) => ({ type: 'user', action: 'node.crash', nodes, seq: atMs, atMs })
  const events = [command(9, ['a', 'b']), crashed(12, 'a'), crashed(17, 'b'), command(18, ['c']), crashed(19, 'c')]
  expect(actsIn(events as never, 9, 10).map(({ afterMs }) => afterMs)).toEqual([2, 2, 9])
})

test('a fork of a ring with copies begins with them: a crash loses nothing, and the copies are recreated', async () => {
  await ringOf(6, 60, 3)
  const whole = (state: LabState): boolean =>
    state.nodes.filter(({ state: one }) => one === 'running').reduce((sum, { copies = 0 }) => sum + copies, 0) === 120
  await until(() => whole(lab.model.state()))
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
