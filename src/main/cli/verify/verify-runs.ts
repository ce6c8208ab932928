/** Exhaustive checks one after the other, each with what may happen in it, as the command line tells of them. */
import { EXIT, EXIT_OF } from '../../startup/exit-codes'
import { print } from '../../startup/pipes'
import type { Exploration } from '../../model-check/explore'

interface Runs<Run, Report extends { readonly outcome: string }> {
  readonly runs: readonly Run[]
  readonly codes: Readonly<Record<Report['outcome'], number>>
  check(run: Run): Report
  /** What `--json` says of it, beside the time that it took. */
  toJson(run: Run, report: Report): object
  describe(run: Run, report: Report, tookMs: number): readonly string[]
}

/** Runs them until one is not clean, prints their figures, and returns the exit code. */
export function verifyRuns<Run, Report extends { readonly outcome: string }>(
  { runs, codes, check, toJson: plain, describe }: Runs<Run, Report>,
  json: boolean
): number {
  const reports: object[] = []
  let code: number = EXIT.done
  for (const run of runs) {
    const began = performance.now()
    const report = check(run)
    const tookMs = Math.round(performance.now() - began)
    reports.push({ ...plain(run, report), tookMs })
    if (!json) print(`${describe(run, report, tookMs).join('\n  ')}\n\n`)
    code = codes[report.outcome as Report['outcome']]
    if (code !== EXIT.done) break
  }
  if (json) print(`${JSON.stringify(reports, null, 2)}\n`)
  return code
}

interface Explorations<Budget, Report extends Exploration> {
  /** What may happen in each run. */
  readonly budgets: readonly Budget[]
  readonly check: (budget: Budget) => Report
  readonly of: string
  /** What there is to count beside states and transitions. */
  readonly counted?: (report: Report) => string
}

/** The same for what is explored up to a bound: to come to that is no flaw. */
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
        ? `ended at its bound of ${count(MAX_STATES)} states: nothing is broken in any schedule of up to ${steps} steps`
        : outcome
    ]
  }
  const codes = { ...EXIT_OF, undecided: EXIT.done }
  return verifyRuns(
    { runs: budgets, codes, check, toJson: (budget, report) => ({ budget, ...report }), describe },
    json
  )
}

/** What may happen, by name and number; what may not is left out. */
function allowedBy(budget: object): string {
  return Object.entries(budget)
    .flatMap(([what, most]) => (most > 0 ? [`${what} ${most}`] : []))
    .join(', ')
}

/** More states than this are not looked at in one run: each of the larger ones ends after some minutes. */
export const MAX_STATES = 200_000

/** A number as people read it. */
export const count = (value: number): string => value.toLocaleString('en-US')
