import { performance } from 'node:perf_hooks'
import { setImmediate } from 'node:timers/promises'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { untilStopRequested } from './stop'

let nowMs = 0
let output = ''
let exited: unknown[] = []
const before = new Map(
  ['SIGINT', 'SIGTERM', 'SIGHUP', 'disconnect'].map((signal) => [signal, process.listeners(signal as 'SIGINT')])
)

beforeEach(() => {
  output = ''
  exited = []
  nowMs = 0
  vi.spyOn(performance, 'now').mockImplementation(() => nowMs)
  vi.spyOn(process.stderr, 'write').mockImplementation((text) => ((output += String(text)), true))
  vi.spyOn(process, 'exit').mockImplementation(((code: unknown) => exited.push(code)) as never)
})

afterEach(() => {
  vi.restoreAllMocks()
  for (const [signal, ours] of before)
    for (const listener of process.listeners(signal as 'SIGINT'))
      if (!ours.includes(listener)) process.off(signal, listener)
})

const press = () => process.emit('SIGINT', 'SIGINT')

test('one Ctrl+C that arrives twice, as npm forwards it, only requests a stop', async () => {
  const stopRequested = untilStopRequested(() => '42 keys not handed over')
  press()
  nowMs += 300
  press()
  await stopRequested
  expect([output, exited]).toEqual(['', []])
  nowMs += 2000
  press()
  expect([output, exited]).toEqual(['Stopped immediately: 42 keys not handed over.\n', [130]])
})

/** Lets `ms` pass, presses Ctrl+C, and waits for its effects. */
async function pressAfter(ms: number): Promise<void> {
  nowMs += ms
  press()
  await setImmediate()
}

function stopWith(objection: string | null): { isRequested: boolean } {
  const stop = { isRequested: false }
  void untilStopRequested(undefined, async () => objection).then(() => (stop.isRequested = true))
  return stop
}

test('after an objection, a second Ctrl+C requests the stop, and a third exits; each may arrive twice', async () => {
  const stop = stopWith('Unsaved.')
  for (const ms of [0, 300]) await pressAfter(ms)
  expect([output, stop.isRequested]).toEqual(['Unsaved.\n', false])
  for (const ms of [9000, 300]) await pressAfter(ms)
  expect([output, stop.isRequested, exited]).toEqual(['Unsaved.\n', true, []])
  await pressAfter(2000)
  expect(exited).toEqual([130])
})

test('a Ctrl+C more than ten seconds after the objection gets it again', async () => {
  const stop = stopWith('Unsaved.')
  for (const ms of [0, 10_001]) await pressAfter(ms)
  expect([output, stop.isRequested]).toEqual(['Unsaved.\nUnsaved.\n', false])
})

test('without an objection, the first Ctrl+C requests the stop', async () => {
  const stop = stopWith(null)
  await pressAfter(0)
  expect([output, stop.isRequested]).toEqual(['', true])
})

test('SIGTERM requests the stop despite an objection', async () => {
  const stop = stopWith('Unsaved.')
  process.emit('SIGTERM', 'SIGTERM')
  await setImmediate()
  expect([output, stop.isRequested]).toEqual(['', true])
})

test('a stop request other than Ctrl+C never exits immediately', async () => {
  const stopRequested = untilStopRequested()
  process.emit('SIGTERM', 'SIGTERM')
  nowMs += 2000
  process.emit('SIGTERM', 'SIGTERM')
  press()
  await stopRequested
  expect(exited).toEqual([])
})
