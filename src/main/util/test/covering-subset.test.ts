import { afterEach, expect, test, vi } from 'vitest'
import { casesToPlay, pairsOf } from './covering-subset'

const VALUES = [0, 1, 2]
const CASES = VALUES.flatMap((a) => VALUES.flatMap((b) => VALUES.map((c) => ({ a, b, c }))))

afterEach(() => void vi.unstubAllEnvs())

test('a subset has every pair of values in fewer cases', () => {
  vi.stubEnv('TORUS_LAB_CASES', undefined)
  const played = casesToPlay(CASES, pairsOf)
  expect(new Set(played.flatMap(pairsOf)).size).toBe(3 * VALUES.length ** 2)
  expect(played.length).toBeLessThan(CASES.length / 2)
})

test('TORUS_LAB_CASES=all plays every case', () => {
  vi.stubEnv('TORUS_LAB_CASES', 'all')
  expect(casesToPlay(CASES, pairsOf)).toEqual(CASES)
})
