/** An opened snapshot shows the ring as it was when it was exported. */
import { readFileSync } from 'node:fs'
import { afterEach, describe, expect, test } from 'vitest'
import { releasedPath, releasesWith } from '../../util/test/released'
import type { LabState } from '../../../shared/model/types'
import type { VirtualLab } from '../virtual-lab'
import { ok, settled, virtualLab } from './testing'

let lab: VirtualLab
afterEach(() => lab.close())

async function start(replicas = 3): Promise<string[]> {
  lab = virtualLab({ replicas })
  await ok(lab, 'lab.start', { count: 16, sampleKeys: 200 })
  return (await settled(lab, 16)).nodes.map(({ id }) => id)
}

const partition = (ids: string[]) => {
  const sides = [ids.filter((_, i) => i % 2 === 0), ids.filter((_, i) => i % 2 === 1)]
  const cuts = [sides, [...sides].reverse()].map(([from, to]) => ({ kind: 'cut' as const, from: from!, to: to! }))
  return ok(lab, 'fault.set', { faults: cuts })
}

const open = (document: unknown) => ok(lab, 'snapshot.read', { text: JSON.stringify(document) })

/** The document as releases up to 0.7.2 wrote it. */
async function olderDocument() {
  const { sum: _, health, ...rest } = await ok(lab, 'snapshot.export', {})
  const { level, sentence, broken, lostKeys } = health
  return { ...rest, health: { level, sentence, broken, lostKeys } }
}

const countsOf = ({ nodes }: LabState) => nodes.map(({ id, keys, copies }) => ({ id, keys, copies }))

const healthOf = ({ health }: LabState) => ({ ...health, behind: new Set(health.behind) })

const ACTIONS: Record<string, (ids: string[]) => Promise<unknown>> = {
  nothing: async () => undefined,
  'a join': () => ok(lab, 'node.add', {}),
  'a crash': (ids) => ok(lab, 'node.crash', { node: ids[3]! }),
  'a hang': (ids) => ok(lab, 'node.hang', { node: ids[3]! }),
  'a partition': partition
}

describe.each([1, 3])('with %i copies', (replicas) => {
  test.each(Object.keys(ACTIONS))('a snapshot after %s opens with the ring’s counts and health', async (action) => {
    await ACTIONS[action]!(await start(replicas))
    await lab.time.pass(15_000)
    const exported = await ok(lab, 'snapshot.export', {})
    const live = lab.model.state()
    const { state } = await open(exported)
    expect(countsOf(state)).toEqual(countsOf(live))
    expect(healthOf(state)).toEqual(healthOf(live))
    expect(countsOf((await open(await olderDocument())).state)).toEqual(countsOf(live))
  })
})

test('the keys of a student’s program are not copies, although its nodes report no range', async () => {
  await start(1)
  const { settings, nodes, ...rest } = await olderDocument()
  const { state } = await open({
    ...rest,
    settings: { ...settings, program: true },
    nodes: nodes.map((node) => ({ ...node, servedFrom: null }))
  })
  expect(state.nodes.filter(({ copies }) => copies !== undefined)).toEqual([])
})

test('an older file opens with its verdict, and without computed predicates that contradict it', async () => {
  await partition(await start())
  await lab.time.pass(3000)
  const { level, sentence, broken, sides } = lab.model.state().health
  expect(broken).toContain('I2')
  const { health } = (await open(await olderDocument())).state
  expect(health).toMatchObject({ level, sentence, short: sentence, broken, predicates: [] })
  expect(health.sides!.map(({ nodes }) => nodes)).toEqual(sides!.map(({ nodes }) => nodes))
})

test.each([false, true])(
  'an older file has the predicates that agree with it (after a crash: %s)',
  async (hasCrash) => {
    const ids = await start()
    await ok(lab, 'clock.set', { paused: true })
    if (hasCrash) await ok(lab, 'node.crash', { node: ids[3]! })
    const { state } = await open(await olderDocument())
    const verdicts = ({ health }: LabState) =>
      health.predicates.map(({ name, level, nodes }) => [name, level, new Set(nodes)])
    expect(state.health.broken).toEqual(hasCrash ? ['L0'] : [])
    expect(verdicts(state)).toHaveLength(10)
    expect(verdicts(state)).toEqual(verdicts(lab.model.state()))
  }
)

test('an older file with a recording opens with the recorded predicates', async () => {
  await partition(await start())
  await lab.time.pass(3000)
  const [first, ...recording] = (await ok(lab, 'record.export', { format: 'snapshot' })).text.split('\n')
  const {
    sum: _,
    health: { details, ...health },
    ...rest
  } = JSON.parse(first!)
  const text = [JSON.stringify({ ...rest, health }), ...recording].join('\n')
  expect(details.regime).toBe('full')
  expect((await ok(lab, 'snapshot.read', { text })).state.health).toMatchObject(details)
})

test('health details that cannot be read do not spoil the file', async () => {
  await start()
  const document = await olderDocument()
  const { state } = await open({
    ...document,
    health: { ...document.health, details: { predicates: [{ name: 'Z9' }] } }
  })
  expect(state.health).toMatchObject({ level: 'ideal', short: '16 nodes · ideal' })
  expect(state.health).toEqual((await open(document)).state.health)
})

test.each(releasesWith('snapshot.torus.json'))(
  'in the snapshot of release %s, the owned keys add up to the ring’s keys, and no predicate is missing',
  async (version) => {
    lab = virtualLab()
    const file = releasedPath(version, 'snapshot.torus.json')
    const { state, snapshot } = await ok(lab, 'snapshot.read', { text: readFileSync(file, 'utf8') })
    expect(state.keys).toBeGreaterThan(0)
    expect(state.nodes.reduce((sum, { keys }) => sum + keys, 0)).toBe(state.keys)
    const { details: _, ...verdict } = snapshot.health
    expect(state.health).toMatchObject(verdict)
    expect(state.health.predicates).toHaveLength(10)
  }
)

test('45 s after a partition, a snapshot still holds the actions and the fault', async () => {
  await partition(await start())
  await lab.time.pass(45_000)
  const exported = await ok(lab, 'snapshot.export', {})
  const past = await ok(lab, 'record.export', { format: 'snapshot', toMs: exported.lab.atMs - 5000 })
  for (const { events } of [exported, JSON.parse(past.text.split('\n')[0]!) as typeof exported]) {
    expect(events).toHaveLength(5000)
    expect(events.filter((event) => event.type === 'user').map(({ action }) => action)).toContain('lab.start')
    expect(events.map(({ type }) => type)).toContain('fault')
    const numbers = events.map(({ seq }) => seq)
    expect(numbers).toEqual([...new Set(numbers)].sort((a, b) => a - b))
  }
})
