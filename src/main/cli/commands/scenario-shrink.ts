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
  const at = failedStep(failure)
  if (run.outcome !== 'failed' || at === null) return run
  const numbers = scenario.steps.slice(0, at).map((_, i) => i + 1)
  const fails = async (some: readonly number[]): Promise<boolean> => {
    const steps = some.flatMap((number) => scenario.steps[number - 1] ?? [])
    const { failures } = await playSimulated({ ...scenario, steps }, run.file)
    return failures.some((one) => withoutStep(one) === withoutStep(failure))
  }
  // A step that fails on its own, such as a read of a key that was never put, would hide the real cause.
  if (await fails([at])) return { ...run, enough: numbers }
  return { ...run, enough: await smallest(numbers, fails, MAX_RUNS) }
}

const STEP = /^step (\d+): /

/** The number of the step that failed; null if the failure belongs to no step. */
function failedStep(failure: string | undefined): number | null {
  const found = STEP.exec(failure ?? '')
  return found === null ? null : Number(found[1])
}

/** Numbers vary between runs, so failures are compared by their words only. */
const withoutStep = (failure = ''): string => failure.replace(STEP, '').replace(/\d+(\.\d+)?/g, '#')
