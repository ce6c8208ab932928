/** Shrinks the fault schedule of a failing run to a small subset that still fails in the same way. */
import type { PlannedFault } from './planned-fault'
import { profileOf } from './profile'
import { type RunOptions, type RunResult, simulate } from './simulation'
import { smallest } from '../../util/delta-debug'

/** Maximum number of runs per failure. */
const MAX_RUNS = 150

/** Resolves to the failing run with the fewest faults found; the original run if no fault could be removed. */
export async function shrink(failing: RunResult, options: RunOptions): Promise<RunResult> {
  let best = failing
  const { events, replicas, clients, virtualNodes, blackouts } = options
  const { faults } = profileOf(failing.seed, events, replicas, clients, virtualNodes, blackouts)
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
