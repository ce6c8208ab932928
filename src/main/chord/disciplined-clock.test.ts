import { expect, test } from 'vitest'
import { DisciplinedClock } from './disciplined-clock'

/** A clock with millisecond resolution, like a real one, that the test can set. */
function steered() {
  const time = { ms: 1_000_000, turnedMs: 0 }
  const nothing = () => () => {}
  const clock = new DisciplinedClock({
    now: () => time.ms,
    wall: () => Math.floor(time.ms) + time.turnedMs,
    schedule: nothing,
    deadline: nothing
  })
  return { time, clock }
}

test('slewing never turns the clock back, whenever it begins and ends', () => {
  const { time, clock } = steered()
  let before = clock.wall()
  for (const toMs of [-20, 5, 0, 40, 39.5, -60, 0, 0]) {
    clock.steer(toMs)
    for (let i = 0; i < 20_000; i++, time.ms += 0.13) {
      const now = clock.wall()
      if (now < before) expect.unreachable(`${before}, then ${now}, on the way to ${toMs}`)
      before = now
    }
    expect(clock.wall()).toBe(Math.floor(Math.floor(time.ms) + toMs))
  }
})

test('a clock may go back when it is stepped, or when the underlying clock is set back', () => {
  const { time, clock } = steered()
  clock.steer(20)
  time.ms += 1000
  expect(clock.wall()).toBe(1_001_020)
  expect(clock.steer(-500)).toBe(true)
  expect(clock.wall()).toBe(1_000_500)
  time.turnedMs = -90_000
  expect(clock.wall()).toBe(910_500)
})
