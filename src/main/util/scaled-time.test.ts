import { expect, test } from 'vitest'
import { ScaledTime } from './scaled-time'

/** A source that advances only when told to. */
function manualSource() {
  const timers = new Set<{ atMs: number; task: () => void }>()
  let nowMs = 0
  return {
    now: () => nowMs,
    deadline(delayMs: number, task: () => void) {
      const timer = { atMs: nowMs + delayMs, task }
      timers.add(timer)
      return () => void timers.delete(timer)
    },
    advanceTo(toMs: number) {
      for (;;) {
        const [next] = [...timers].filter(({ atMs }) => atMs <= toMs).sort((a, b) => a.atMs - b.atMs)
        nowMs = next?.atMs ?? toMs
        if (next === undefined) return
        timers.delete(next)
        next.task()
      }
    }
  }
}

test('timers fire at their scaled time across changes of speed and a stop, and readings convert back', () => {
  const source = manualSource()
  const time = new ScaledTime(source)
  const fired: [number, number][] = []
  const note = () => fired.push([time.now(), source.now()])
  time.deadline(100, note)
  source.advanceTo(50)
  time.setSpeed(0.25)
  time.deadline(10, note)
  const cancel = time.deadline(40, note)
  source.advanceTo(130)
  time.setSpeed(0)
  time.deadline(5, note)
  source.advanceTo(1000)
  time.setSpeed(1)
  cancel()
  source.advanceTo(2000)
  expect(fired).toEqual([
    [60, 90],
    [75, 1005],
    [100, 1030]
  ])
  expect([20, 60, 70, 100].map((ms) => time.sourceMs(ms))).toEqual([20, 90, 1000, 1030])
  expect(time.lagMs).toBe(930)
})

test('a deadline that has passed sets a timer without delay', () => {
  const delaysMs: number[] = []
  const deadline = (delayMs: number) => (delaysMs.push(delayMs), () => {})
  new ScaledTime({ now: () => 0, deadline }).deadline(-116, () => {})
  expect(delaysMs).toEqual([0])
})
