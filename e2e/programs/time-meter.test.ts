import { expect, test } from 'vitest'
import { type Sample, SAMPLE_MS, TimeMeter } from '../../src/main/programs/time-meter'

/** The meter of a started program after `count` samples. */
function measure(count: number, sampleOf: (i: number) => Sample): TimeMeter {
  const meter = new TimeMeter()
  meter.add({ cpuMs: 0, isRunnable: false, step: null })
  for (let i = 1; i <= count; i++) meter.add(sampleOf(i))
  return meter
}

test.each([1, 10, 25])('two seconds of computing cost two seconds with 1/%i of a core', (load) => {
  const meter = measure(4 * load, (i) => ({ cpuMs: (i * SAMPLE_MS) / load, isRunnable: true, step: 2 }))
  expect(meter.totalMs).toBe(2000)
  expect(meter.stepMs).toBe(2000 - SAMPLE_MS / load)
})

test('blocking costs time in a step, but not between steps', () => {
  const blocked = measure(11, () => ({ cpuMs: 0, isRunnable: false, step: 2 }))
  expect(blocked).toMatchObject({ stepMs: 5000, computedMs: 0, totalMs: 5500 })
  expect(measure(11, () => ({ cpuMs: 0, isRunnable: false, step: null }))).toMatchObject({ stepMs: 0, totalMs: 0 })
})

test('short sleeps in many steps add up', () => {
  expect(measure(10, (i) => ({ cpuMs: 0, isRunnable: false, step: 9 * i }))).toMatchObject({ stepMs: 0, totalMs: 5000 })
})

test("the first step's time is not part of the total", () => {
  const meter = new TimeMeter()
  for (let i = 1; i <= 16; i++) meter.add({ cpuMs: 8 * i * SAMPLE_MS, isRunnable: true, step: 1 })
  meter.add({ cpuMs: 130 * SAMPLE_MS, isRunnable: false, step: null })
  expect(meter.totalMs).toBe(0)
})
