/** Which steps of a failing scenario are enough to make it fail in the same way, in the simulator. */
import type { Scenario } from '../../../shared/formats/scenario'
import { smallest } from '../../util/delta-debug'
import type { RunReport } from '../../scenario/report'
import { playSimulated } from './scenario-run'

/** Runs spent on one failure at most. */
const MAX_RUNS = 100

/** A failed run with the numbers of the steps that were needed for it; any other run as it is. */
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
  return { ...run, enough: await smallest(numbers, fails, MAX_RUNS) }
}

const STEP = /^step (\d+): /

/** The number of the step that failed; null for what no step did. */
function failedStep(failure: string | undefined): number | null {
  const found = STEP.exec(failure ?? '')
  return found === null ? null : Number(found[1])
}

/** Figures differ from run to run: the same failure is the one of the same words. */
const withoutStep = (failure = ''): string => failure.replace(STEP, '').replace(/\d+(\.\d+)?/g, '#')
