import { performance } from 'node:perf_hooks'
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

test('a stop request other than Ctrl+C never exits immediately', async () => {
  const stopRequested = untilStopRequested()
  process.emit('SIGTERM', 'SIGTERM')
  nowMs += 2000
  process.emit('SIGTERM', 'SIGTERM')
  press()
  await stopRequested
  expect(exited).toEqual([])
})
