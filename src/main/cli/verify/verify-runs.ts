/** Runs a series of exhaustive checks and prints their reports. */
import { EXIT, EXIT_OF } from '../../startup/exit-codes'
import { print } from '../../startup/pipes'
import type { Exploration } from '../../model-check/explore'

interface Runs<Run, Report extends { readonly outcome: string }> {
  readonly runs: readonly Run[]
  readonly codes: Readonly<Record<Report['outcome'], number>>
  check(run: Run): Report
  /** The run's `--json` report, without its duration. */
  toJson(run: Run, report: Report): object
  describe(run: Run, report: Report, tookMs: number): readonly string[]
}

/** Runs the checks until one finds a violation, prints their figures, and returns the exit code. */
export function verifyRuns<Run, Report extends { readonly outcome: string }>(
  { runs, codes, check, toJson, describe }: Runs<Run, Report>,
  json: boolean
): number {
  const reports: object[] = []
  let code: number = EXIT.done
  for (const run of runs) {
    const began = performance.now()
    const report = check(run)
    const tookMs = Math.round(performance.now() - began)
    reports.push({ ...toJson(run, report), tookMs })
    if (!json) print(`${describe(run, report, tookMs).join('\n  ')}\n\n`)
    if (report.outcome === 'clean') continue
    code = codes[report.outcome as Report['outcome']]
    if (report.outcome !== 'undecided') break
  }
  if (json) print(`${JSON.stringify(reports, null, 2)}\n`)
  return code
}

interface Explorations<Budget, Report extends Exploration> {
  /** The event budget of each run. */
  readonly budgets: readonly Budget[]
  readonly check: (budget: Budget) => Report
  readonly of: string
  /** Further counts to print after states and transitions. */
  readonly counted?: (report: Report) => string
}

/** Like `verifyRuns`, for bounded searches: one that reaches the bound is not judged. */
export function verifyAll<Budget extends object, Report extends Exploration>(
  { budgets, check, of, counted = () => '' }: Explorations<Budget, Report>,
  json: boolean
): number {
  const describe = (budget: Budget, report: Report, tookMs: number): string[] => {
    const { states, transitions, broken, schedule, outcome, steps } = report
    return [
      `${of}, ${allowedBy(budget)}`,
      `${count(states)} states, ${count(transitions)} transitions${counted(report)}, ${(tookMs / 1000).toFixed(1)} s`,
      ...(broken === ''
        ? []
        : [`broken: ${broken}`, `shortest schedule (${schedule.length}): ${schedule.join(' · ')}`]),
      outcome === 'undecided'
        ? `not judged: stopped at the bound of ${count(MAX_STATES)} states, with no violation in any schedule of up to ${steps} steps`
        : outcome
    ]
  }
  const codes = { ...EXIT_OF, undecided: EXIT.undecided }
  return verifyRuns(
    { runs: budgets, codes, check, toJson: (budget, report) => ({ budget, ...report }), describe },
    json
  )
}

/** Lists the nonzero entries of a budget. */
function allowedBy(budget: object): string {
  return Object.entries(budget)
    .flatMap(([what, most]) => (most > 0 ? [`${what} ${most}`] : []))
    .join(', ')
}

/** The bound on states per run, which ends the larger runs after a few minutes. */
export const MAX_STATES = 200_000

/** Formats a number with thousands separators. */
export const count = (value: number): string => value.toLocaleString('en-US')
