/** Shrinks a failing scenario, in the simulator, to the steps that reproduce the failure. */
import type { Scenario } from '../../../shared/formats/scenario'
import { smallest } from '../../util/delta-debug'
import type { RunReport } from '../../scenario/report'
import { playSimulated } from './scenario-run'

/** Maximum number of runs spent on one failure. */
const MAX_RUNS = 100

/** Adds to a failed run the numbers of the steps that reproduce it. Returns any other run unchanged. */
export async function shrunk(run: RunReport, scenario: Scenario): Promise<RunReport> {
  const [failure] = run.failures
  const at = run.failedStep
  if (run.outcome !== 'failed' || at === undefined) return run
  const numbers = scenario.steps.slice(0, at).map((_, i) => i + 1)
  const fails = async (some: readonly number[]): Promise<boolean> => {
    const steps = some.flatMap((number) => scenario.steps[number - 1] ?? [])
    const { failures } = await playSimulated({ ...scenario, steps }, run.file)
    return failures.some((one) => wordsOf(one) === wordsOf(failure))
  }
  // A step that fails on its own, such as a read of a key that was never put, would hide the real cause.
  if (await fails([at])) return { ...run, enough: numbers }
  return { ...run, enough: await smallest(numbers, fails, MAX_RUNS) }
}

/** Numbers vary between runs, as does that of the step, so failures are compared by their words only. */
const wordsOf = (failure = ''): string => failure.replace(/\d+(\.\d+)?/g, '#')
