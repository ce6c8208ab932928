import { expect, test } from 'vitest'
import { GROUP_MUTANTS } from '../test/mutants/raft-table'
import { checkGroup } from './check'
import { NOTHING } from './world'

test.each([
  ['a crash', { terms: 2, crashes: 1 }],
  ['pre-votes, whichever links are cut', { terms: 1, preVotes: 2 }],
  ['an emptied disk', { terms: 2, wipes: 1 }],
  ['entries and a log that is compacted', { terms: 1, entries: 2, compactions: 1 }]
])('Raft’s invariants hold in every schedule of three members with %s', (_name, more) => {
  // By symmetry, the first candidate is a.
  const report = checkGroup({ budget: { ...NOTHING, ...more }, after: ['a stands'] })
  expect(report).toMatchObject({ outcome: 'clean', broken: '' })
  expect(report.states).toBeGreaterThan(500)
})

test.each([...GROUP_MUTANTS])('the mutant %s violates its expected invariant', (_name, mutant) => {
  const { outcome, broken } = checkGroup(mutant)
  expect([outcome, broken.slice(0, 2)]).toEqual(['safety', mutant.predicate])
})
