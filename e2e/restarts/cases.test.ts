import { expect, test } from 'vitest'
import { ALL_CASES, type RestartCase, pairwiseCases } from './cases'

const PARAMETERS = ['size', 'signal', 'folder', 'procedure'] as const
const subset = pairwiseCases()

const valuesOf = (cases: readonly RestartCase[], ...names: (keyof RestartCase)[]): Set<string> =>
  new Set(cases.map((restart) => names.map((name) => restart[name]).join('/')))

test('the pairwise subset has at most a fifth of the 136 cases', () => {
  expect(valuesOf(ALL_CASES, ...PARAMETERS, 'order').size).toBe(136)
  expect(subset.length).toBeLessThanOrEqual(136 / 5)
})

test('the pairwise subset covers every pair of parameter values', () => {
  for (const a of PARAMETERS)
    for (const b of PARAMETERS) expect(valuesOf(subset, a, b)).toEqual(valuesOf(ALL_CASES, a, b))
})

test('the pairwise subset covers every order of every procedure', () => {
  expect(valuesOf(subset, 'procedure', 'order')).toEqual(valuesOf(ALL_CASES, 'procedure', 'order'))
})
