import { expect, test } from 'vitest'
import { SimClock } from '../../sim/clock'
import { RETRY_MS } from './dedup-log'
import { Floors } from './floors'

test.each([
  ['rises if every attempt was answered', 1, null, true],
  ['falls if every attempt was answered', -1, null, true],
  ['rises while the log must remember an unanswered attempt', 1, RETRY_MS - 1, true],
  ['stays once the log may have forgotten an unanswered attempt', 1, RETRY_MS, false],
  ['does not fall below that of an unanswered attempt', -1, 1, false]
])('a floor %s', (_, changeMs, inDoubtMs, isAdopted) => {
  const floor = new Floors('80', new SimClock()).begin()
  const first = floor.current
  const requested = { ...first, wallMs: first.wallMs + changeMs }
  expect(floor.adopt(requested, inDoubtMs)).toBe(isAdopted)
  expect(floor.current).toBe(isAdopted ? requested : first)
})
