import * as fc from 'fast-check'
import { afterEach, expect, test } from 'vitest'
import type { FaultInput } from '../../../shared/model/fault'
import { foldBatch } from '../../../shared/model/lab-state'
import type { LabState } from '../../../shared/model/types'
import type { Batch } from '../../../shared/model/schemas/stream'
import type { Lab } from '../lab'
import { Listener, ok, send, refusal, settled, virtualLab, waitFor } from './testing'

let lab: Lab
afterEach(() => lab.close())

/** A state as plain data, without the time at which it was queried. */
const comparable = (state: LabState): unknown => {
  const { atMs: _, ...rest } = state
  return JSON.parse(JSON.stringify(rest))
}

test('any moment of a random run is rebuilt as it was', async () => {
  lab = virtualLab({ stabilizeIntervalMs: 200 })
  await ok(lab, 'lab.start', { count: 6, sampleKeys: 40 })
  const truths: { atMs: number; state: unknown; keys: unknown }[] = []
  const note = async (): Promise<void> => {
    const state = lab.model.state()
    const keys = await ok(lab, 'key.list', { limit: 1000 })
    truths.push({ atMs: state.atMs, state: comparable(state), keys })
  }
  const act = fc.oneof(
    fc.record({ do: fc.constant('put'), key: fc.integer({ min: 0, max: 30 }) }),
    fc.record({
      do: fc.constantFrom('add', 'crash', 'leave', 'hang', 'resume', 'restart', 'forget', 'pause'),
      key: fc.nat()
    })
  )
  const acts = await fc.sample(act, { numRuns: 25, seed: 7 })
  for (const { do: what, key } of acts) {
    const nodes = [...lab.model.nodes.values()]
    const node = nodes[key % Math.max(1, nodes.length)]?.id ?? ''
    // A request waits seconds for a hung node, and a leave twice as long. Waiting would show nothing more.
    if (what === 'put' || what === 'leave')
      for (const { id, state } of nodes) if (state === 'hung') await ok(lab, 'node.resume', { node: id })
    if (what === 'put') await send(lab, 'key.put', { key: `k${key}`, value: { encoding: 'utf8', data: String(key) } })
    else if (what === 'add') await send(lab, 'node.add', {})
    else if (what === 'pause') await send(lab, 'clock.set', { paused: !lab.model.clock.paused })
    else if (what === 'crash' || what === 'leave') await send(lab, `node.${what}`, { node, confirm: true })
    else await send(lab, `node.${what as 'hang'}`, { node })
    await note()
  }
  expect(new Set(truths.map(({ state }) => JSON.stringify(state))).size).toBeGreaterThan(15)
  for (const { atMs, state, keys } of truths) {
    const moment = await ok(lab, 'record.moment', { atMs, events: 0 })
    expect(comparable(moment.state)).toEqual(state)
    expect(await ok(lab, 'key.list', { limit: 1000, atMs }), `keys at ${atMs}`).toEqual(keys)
  }
})

test('any moment of a random run with faults, held messages and breakpoints is rebuilt as it was', async () => {
  lab = virtualLab({ stabilizeIntervalMs: 200 })
  await ok(lab, 'lab.start', { count: 5, sampleKeys: 10 })
  const truths: { atMs: number; state: unknown }[] = []
  const note = (): void => {
    const state = lab.model.state()
    truths.push({ atMs: state.atMs, state: comparable(state) })
  }
  const set = (fault: FaultInput, forMs?: number) =>
    send(lab, 'fault.set', { faults: [fault], ...(forMs === undefined ? {} : { forMs }) })
  const act = fc.record({
    kind: fc.constantFrom('drop', 'delay', 'cut', 'hold', 'hang', 'crash', 'slow', 'clear', 'decide', 'break', 'put'),
    at: fc.nat(),
    forMs: fc.option(fc.integer({ min: 1, max: 60 }), { nil: undefined })
  })
  for (const { kind, at, forMs } of await fc.sample(act, { numRuns: 40, seed: 11 })) {
    const ids = [...lab.model.nodes.keys()]
    const [from = '', to = ''] = [ids[at % ids.length], ids[(at + 1) % ids.length]]
    if (kind === 'drop') await set({ kind, from, to: null, percent: 30 }, forMs)
    else if (kind === 'delay') await set({ kind, from, to, ms: 3 }, forMs)
    else if (kind === 'cut') await set({ kind, from, to }, forMs)
    else if (kind === 'hold') await set({ kind, from, to: null, count: 2 }, forMs)
    else if (kind === 'slow') await set({ kind, nodes: from, ms: 1 }, forMs)
    else if (kind === 'hang' || kind === 'crash') await set({ kind, nodes: from }, forMs)
    else if (kind === 'clear') await send(lab, 'fault.clear', {})
    else if (kind === 'decide') await send(lab, 'held.decide', { decision: 'deliver' })
    else if (kind === 'break') await send(lab, 'break.set', { when: { keys: 1000 + (at % 5) } })
    // Do not await the reply: it may be held.
    else void send(lab, 'key.put', { key: `k${at % 30}`, value: { encoding: 'utf8', data: 'x' } })
    note()
  }
  await send(lab, 'fault.clear', {})
  await send(lab, 'node.add', {})
  await set({ kind: 'hold', from: null, to: null })
  await waitFor(lab, () => expect(lab.model.state().held).not.toEqual([]))
  note()
  expect(truths.some(({ state }) => (state as LabState).breaks.length > 0)).toBe(true)
  expect(new Set(truths.map(({ state }) => JSON.stringify((state as LabState).faults))).size).toBeGreaterThan(15)
  for (const { atMs, state } of truths)
    expect(comparable((await ok(lab, 'record.moment', { atMs, events: 0 })).state), `at ${atMs}`).toEqual(state)
})

test('record.batches returns the batches that subscribers received between two moments, including calls', async () => {
  lab = virtualLab()
  await ok(lab, 'lab.start', { count: 4, sampleKeys: 0 })
  const listener = new Listener(lab)
  const [first] = listener.updates
  const before = first?.kind === 'state' ? first.state : lab.model.state()
  await ok(lab, 'key.put', { key: 'user:1', value: { encoding: 'utf8', data: 'x' } })
  await ok(lab, 'node.add', {})
  await settled(lab, 5)
  const after = lab.model.state()
  listener.stop()
  const { batches, more } = await ok(lab, 'record.batches', { afterMs: before.atMs, toMs: after.atMs })
  expect(more).toBe(false)
  const plain = (all: readonly Batch[]): unknown => JSON.parse(JSON.stringify(all))
  expect(plain(batches)).toEqual(plain(listener.batches))
  expect(batches.some((batch) => batch.events.some((event) => event.type === 'rpc'))).toBe(true)
  expect(comparable(batches.reduce(foldBatch, before))).toEqual(comparable(after))
})

test('every call is in the recording, including those whose events were dropped', async () => {
  lab = virtualLab()
  await ok(lab, 'lab.start', { count: 8, sampleKeys: 0 })
  const { task } = await ok(lab, 'key.generate', { count: 3000 })
  expect(task.state).toBe('running')
  const listener = new Listener(lab)
  await waitFor(lab, () => expect(lab.model.tasks.find((one) => one.task === task.task)?.state).toBe('done'))
  listener.stop()
  const [first, last] = [listener.batches[0] as Batch, listener.batches.at(-1) as Batch]
  const calls = lab.model.record.calls(first.atMs, last.atMs, 1_000_000)
  const recorded = calls.reduce((sum, { rows }) => sum + rows.length, 0)
  const reported = listener.batches
    .slice(1)
    .flatMap((batch) => batch.events.filter((event) => event.type === 'rpc')).length
  // A fast computer drops some events and a slow one none; the recording has every call either way.
  expect(recorded).toBeGreaterThanOrEqual(reported)
  expect(recorded).toBe(listener.batches.slice(1).reduce((sum, batch) => sum + batch.rpcs, 0))
})

test('a moment outside the recording is refused with the available range', async () => {
  lab = virtualLab()
  await ok(lab, 'lab.start', { count: 2, sampleKeys: 0 })
  expect((await refusal(lab, 'record.moment', { atMs: 1e9 })).message).toMatch(
    /^moment not in the recording: 1000000000 ms \(it covers \d+ to \d+ ms\)$/
  )
  expect((await refusal(lab, 'record.moment', { seq: 1e9 })).message).toMatch(
    /^event not in the recording: 1000000000 \(it covers 0 to \d+\)$/
  )
  expect((await refusal(lab, 'record.moment', {})).code).toBe('invalid')
  expect((await refusal(lab, 'record.batches', { afterMs: 9, toMs: 3 })).message).toBe(
    'span ends before it begins: 3 (after 9)'
  )
})

test('a reset does not end the recording: earlier moments can still be viewed', async () => {
  lab = virtualLab()
  await ok(lab, 'lab.start', { count: 3, sampleKeys: 0 })
  const before = lab.model.state()
  await ok(lab, 'lab.reset', { confirm: true })
  const now = lab.model.state()
  expect((await ok(lab, 'record.moment', { atMs: before.atMs })).state.nodes).toHaveLength(3)
  expect((await ok(lab, 'record.moment', { atMs: now.atMs })).state.nodes).toHaveLength(0)
})
