/** `verify --group`: model-checks Raft exhaustively. */
import { checkGroup } from '../../model-check/raft/check'
import { type Budget, NOTHING } from '../../model-check/raft/world'
import { MAX_STATES, verifyAll } from './verify-runs'

/** The event budget of each run, which starts once a member has become a candidate. */
const RUNS: readonly Budget[] = [
  { ...NOTHING, terms: 2, crashes: 1 },
  { ...NOTHING, terms: 2, wipes: 1 },
  { ...NOTHING, terms: 2, entries: 1 },
  { ...NOTHING, terms: 2, late: 1 },
  { ...NOTHING, terms: 1, preVotes: 2 }
]
const NIGHTLY: readonly Budget[] = [
  { ...NOTHING, terms: 2, entries: 2, crashes: 1, lost: 1 },
  { ...NOTHING, terms: 2, entries: 2, late: 1 },
  { ...NOTHING, terms: 2, entries: 2, crashes: 1, late: 1 },
  { ...NOTHING, terms: 2, entries: 1, changes: 2 },
  { ...NOTHING, terms: 2, entries: 2, compactions: 1, again: 1 }
]

/** Runs the checks, prints their figures, and returns the exit code. */
export function verifyGroup({ nightly, json }: { readonly nightly: boolean; readonly json: boolean }): number {
  return verifyAll(
    {
      budgets: nightly ? [...RUNS, ...NIGHTLY] : RUNS,
      check: (budget) => checkGroup({ budget, after: ['a stands'], maxStates: MAX_STATES }),
      of: 'a Raft group of three'
    },
    json
  )
}
