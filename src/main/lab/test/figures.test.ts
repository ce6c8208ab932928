/** The figures of an experiment, on a virtual lab. */
import { expect, onTestFinished, test } from 'vitest'
import { steadyDelay } from '../../../shared/model/fault'
import { figuresOf, survivingKeysOf } from '../../../shared/model/figures'
import { inArc } from '../../../shared/ring/ids'
import type { VirtualLab } from '../virtual-lab'
import { Listener, ok, virtualLab } from './testing'

const idOf = (digit: string): string => digit.padEnd(40, '0')

/** Runs `act` on eight nodes whose messages take 50 ms. `keysIn` counts the keys that an arc had before. */
async function measured(replicas: number, act: (lab: VirtualLab) => Promise<unknown>) {
  const lab = virtualLab({ replicas })
  onTestFinished(() => lab.close())
  await ok(lab, 'lab.start', { count: 8, ids: [...'13579bdf'].map(idOf), sampleKeys: 100 })
  await ok(lab, 'fault.set', { faults: [steadyDelay(null, null, 50)] })
  await lab.time.pass(3000)
  const { keys } = await ok(lab, 'snapshot.export', {})
  const state = lab.model.state()
  const listener = new Listener(lab)
  await act(lab)
  await lab.time.pass(20_000)
  const run = { state, batches: listener.batches }
  const survivingKeys = survivingKeysOf(run, keys, (await ok(lab, 'snapshot.export', {})).keys)
  const keysIn = (from: string, to: string) => keys.filter(({ id }) => inArc(idOf(from), id, idOf(to))).length
  return { figures: figuresOf({ ...run, survivingKeys }), run, keysIn }
}

const crash = (digits: string) => (lab: VirtualLab) =>
  ok(lab, 'node.bulk', { act: 'crash', nodes: [...digits].map(idOf), confirm: true })

test('a ring at rest has nothing to repair, and its moved keys are unknown without a list of keys', async () => {
  const { figures, run } = await measured(3, async () => undefined)
  expect(figures).toEqual({ keysLost: 0, keysMoved: 0, pointersMs: 0, copiesMs: 0, calls: 0 })
  expect(figuresOf(run).keysMoved).toBeNull()
})

test('crashes lose the keys whose holders all crashed, and move the others; the notice delays nothing', async () => {
  const { figures, run, keysIn } = await measured(2, crash('57'))
  expect(figures).toMatchObject({ keysLost: keysIn('3', '5'), keysMoved: keysIn('5', '7') })
  for (const ms of [figures.pointersMs, figures.copiesMs]) expect(ms).toSatisfy((ms) => ms > 100 && ms < 3000)
  const untilMs = run.state.atMs + Math.max(figures.pointersMs!, figures.copiesMs!) + 0.001
  expect(figures.calls).toBe(run.batches.reduce((sum, { atMs, rpcs }) => sum + (atMs <= untilMs ? rpcs : 0), 0))
  expect(figuresOf(run, run.state.atMs + 80)).toMatchObject({ pointersMs: null, copiesMs: null, calls: null })
})

test.each([1, 3])('a join moves the keys of its arc, but no key that is new, with %i copies', async (replicas) => {
  const { figures, keysIn } = await measured(replicas, async (lab) => {
    for (let i = 0; i < 30; i++) await ok(lab, 'key.put', { key: `new ${i}`, value: { encoding: 'utf8', data: '' } })
    await ok(lab, 'node.add', { id: idOf('4') })
  })
  expect(figures).toMatchObject({ keysLost: 0, keysMoved: keysIn('3', '4') })
})

test('writes after a repair do not delay it, although their copies take time', async () => {
  const { figures } = await measured(3, async (lab) => {
    await crash('5')(lab)
    await lab.time.pass(5000)
    await ok(lab, 'key.generate', { count: 20 })
  })
  expect(figures).toEqual((await measured(3, crash('5'))).figures)
})

test('more copies take time, although no node changes', async () => {
  const { figures } = await measured(1, (lab) => ok(lab, 'settings.set', { replicas: 3 }))
  expect(figures.copiesMs).toBeGreaterThan(50)
})

test('a key that returns to its owner has not moved', async () => {
  const { figures } = await measured(3, async (lab) => {
    await ok(lab, 'node.add', { id: idOf('4') })
    await ok(lab, 'node.leave', { node: idOf('4') })
  })
  expect(figures.keysMoved).toBe(0)
})

test('the keys of a hung node are not lost, and its copies are replaced', async () => {
  const hang = (lab: VirtualLab) => ok(lab, 'node.hang', { node: idOf('5') })
  expect((await measured(1, hang)).figures.keysLost).toBe(0)
  const { figures, keysIn } = await measured(3, hang)
  expect(figures).toMatchObject({ keysLost: 0, keysMoved: keysIn('3', '5') })
  expect(figures.copiesMs).toBeGreaterThan(500)
})
