/** Stepping through a ring, one change at a time. */
import { expect, test } from 'vitest'
import type { Recorded } from '../../../shared/model/events'
import { endsStep } from '../../../shared/model/stepping'
import type { VirtualLab } from '../virtual-lab'
import { ok, refusal, send } from './testing'
import { eventsOf, ringAtRest } from './walkthrough-oracle'

const FIVE = ['10', '40', '70', 'a0', 'd0']
const full = (prefix: string) => prefix.padEnd(40, '0')

/** Takes steps until nothing changes, and lets a minute pass after each. Returns the changes of each step. */
async function stepsToRest(lab: VirtualLab): Promise<Recorded[][]> {
  const steps: Recorded[][] = []
  for (;;) {
    const state = await ok(lab, 'lab.state', {})
    const { changed } = await ok(lab, 'held.next', {})
    if (!changed) return steps
    const batches = lab.model.record
      .batches(state.atMs - 1000, Infinity, Infinity)
      .filter(({ lastSeq }) => lastSeq > state.seq)
    steps.push(batches.flatMap(({ events }) => events).filter((event) => endsStep(event, lab.model.nodes)))
    await lab.time.pass(60_000)
  }
}

test('a join advances one change at a time, and no deadline passes in between', async () => {
  const { lab } = await ringAtRest(FIVE, { replicas: 1 })
  await ok(lab, 'held.stepThrough', {})
  const added = send(lab, 'node.add', { id: full('50') })
  await lab.time.pass(60_000)
  expect(lab.model.nodes.get(full('50'))).toMatchObject({ state: 'starting', successors: [full('50')] })
  const steps = await stepsToRest(lab)
  const stepOf = (type: string, node: string) =>
    steps.findIndex((step) => step.some((event) => event.type === type && 'node' in event && event.node === full(node)))
  const order = [
    stepOf('successors-changed', '50'),
    stepOf('predecessor-changed', '70'),
    stepOf('successors-changed', '40'),
    stepOf('record-written', '50'),
    stepOf('view-changed', '50')
  ]
  expect(order[0]).toBe(0)
  expect(order).toEqual([...new Set(order)].sort((a, b) => a - b))
  await added
  expect(lab.model.nodes.get(full('50'))!.state).toBe('running')
  const events = eventsOf(lab)
  expect(
    events.filter((event) => event.type === 'peer-dead' || (event.type === 'rpc' && event.error === 'timeout'))
  ).toEqual([])
  // The nodes' clock lags by many minutes now, but calls are still recorded in lab time.
  const call = [...events].reverse().find((event) => event.type === 'rpc')!
  expect(Math.abs(call.atMs - call.startedMs - call.tookMs)).toBeLessThan(5)
})

test('steps find a hung node down, and running again delivers what is held', async () => {
  const { lab } = await ringAtRest(FIVE)
  expect((await refusal(lab, 'held.next', {})).message).toBe(
    'not stepping through the ring: send held.stepThrough first'
  )
  await ok(lab, 'held.stepThrough', {})
  expect((await ok(lab, 'held.next', {})).changed).toBe(false)
  await ok(lab, 'node.hang', { node: full('70') })
  await lab.time.pass(60_000)
  expect(lab.model.nodes.get(full('40'))!.successors[0]).toBe(full('70'))
  for (let steps = 0; steps < 30 && lab.model.nodes.get(full('40'))!.successors[0] === full('70'); steps++)
    await ok(lab, 'held.next', {})
  expect(lab.model.nodes.get(full('40'))!.successors[0]).toBe(full('a0'))
  expect((await ok(lab, 'snapshot.export', {})).clock).toEqual({ rate: 1, paused: true })
  expect(await ok(lab, 'clock.set', { paused: false })).toEqual({ rate: 1, paused: false })
  expect(await lab.time.until(() => lab.model.state().health.level === 'ideal', 10_000)).toBe(true)
  expect(lab.model.held).toEqual([])
})

test('a reset ends stepping', async () => {
  const { lab } = await ringAtRest(FIVE)
  await ok(lab, 'held.stepThrough', {})
  await ok(lab, 'lab.reset', { confirm: true })
  await ok(lab, 'lab.start', { count: 3 })
  expect((await ok(lab, 'key.put', { key: 'a', value: { encoding: 'utf8', data: 'b' } })).ok).toBe(true)
  expect(lab.model.clock).toEqual({ rate: 1, paused: false })
})

test.each([100, 200, 400])('steps follow a put through a delay of %i ms, and no node seems dead', async (ms) => {
  const { lab } = await ringAtRest(FIVE, { fingersOnly: true })
  await ok(lab, 'fault.set', { faults: [{ kind: 'delay', from: null, to: null, ms }] })
  await ok(lab, 'held.stepThrough', {})
  void send(lab, 'key.put', { key: 'a', value: { encoding: 'utf8', data: 'b' }, from: full('10') })
  await lab.time.pass(100)
  const types = (await stepsToRest(lab)).flat().map(({ type }) => type)
  expect(types).toEqual(expect.arrayContaining(['record-written', 'lookup']))
  expect(eventsOf(lab).filter(({ type }) => type === 'peer-dead')).toEqual([])
})
