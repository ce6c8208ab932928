import { expect, test } from 'vitest'
import { clockChecks, clockResults, worstShare } from '../../../verify/paper/clocks'
import { SimRandom } from '../../../sim/random'
import { TIME_MUTANTS } from './time-mutants'

const RUNS = 1000

test('no clock exceeds its error bound, and synchronized clocks are as close as promised', () => {
  const wrong = clockChecks(clockResults('test', RUNS)).filter((check) => !check.ok)
  expect(wrong).toEqual([])
})

test.each(Object.entries(TIME_MUTANTS))('%s breaks T1', (_, { steps }) => {
  const broken = Array.from({ length: RUNS }, (__, i) => worstShare(new SimRandom(`mutant ${i}`), steps) > 1)
  expect(broken).toContain(true)
})
