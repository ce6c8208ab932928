/** Finds a small part of a failing run's faults that still makes it fail in the same way. */
import { type PlannedFault, profileOf } from './profile'
import { type RunOptions, type RunResult, simulate } from './simulation'
import { smallest } from '../../util/delta-debug'

/** Runs spent on one failure at most. */
const MAX_RUNS = 150

/** The failing run again with as few faults as were needed; the run itself when none could be left out. */
export async function shrink(failing: RunResult, options: RunOptions): Promise<RunResult> {
  let best = failing
  const { events, replicas, clients, places, blackouts } = options
  const { faults } = profileOf(failing.seed, events, replicas, clients, places, blackouts)
  const fails = async (some: readonly PlannedFault[]): Promise<boolean> => {
    const result = await simulate(failing.seed, { ...options, faults: some })
    const isSame = sameFailure(result, failing)
    if (isSame) best = result
    return isSame
  }
  await smallest(faults, fails, MAX_RUNS)
  return best
}

function sameFailure(a: RunResult, b: RunResult): boolean {
  return a.failure !== null && a.failure.kind === b.failure?.kind && a.failure.predicate === b.failure.predicate
}
