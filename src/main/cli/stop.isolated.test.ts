import { performance } from 'node:perf_hooks'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { untilStopRequested } from './stop'

let nowMs = 0
let said = ''
let exited: unknown[] = []
const before = new Map(
  ['SIGINT', 'SIGTERM', 'SIGHUP', 'disconnect'].map((wish) => [wish, process.listeners(wish as 'SIGINT')])
)

beforeEach(() => {
  said = ''
  exited = []
  nowMs = 0
  vi.spyOn(performance, 'now').mockImplementation(() => nowMs)
  vi.spyOn(process.stderr, 'write').mockImplementation((text) => ((said += String(text)), true))
  vi.spyOn(process, 'exit').mockImplementation(((code: unknown) => exited.push(code)) as never)
})

afterEach(() => {
  vi.restoreAllMocks()
  for (const [wish, ours] of before)
    for (const listener of process.listeners(wish as 'SIGINT'))
      if (!ours.includes(listener)) process.off(wish, listener)
})

const press = () => process.emit('SIGINT', 'SIGINT')

test('one press of Ctrl+C that comes twice, as npm passes it on, only asks to stop', async () => {
  const asked = untilStopRequested(() => '42 keys not handed over')
  press()
  nowMs += 300
  press()
  await asked
  expect([said, exited]).toEqual(['', []])
  nowMs += 2000
  press()
  expect([said, exited]).toEqual(['Ended at once: 42 keys not handed over.\n', [130]])
})

test('a wish to stop that is none of Ctrl+C never ends the process at once', async () => {
  const asked = untilStopRequested()
  process.emit('SIGTERM', 'SIGTERM')
  nowMs += 2000
  process.emit('SIGTERM', 'SIGTERM')
  press()
  await asked
  expect(exited).toEqual([])
})
