/** `verify --views` and `--handoff`: model-checks view changes exhaustively. */
import { checkViews } from '../../model-check/views/check'
import type { Budget } from '../../model-check/views/world'
import { count, MAX_STATES, verifyAll } from './verify-runs'

const NOTHING: Budget = { changes: 0, writes: 0, crashes: 0, restarts: 0, losses: 0 }
/** The event budget of each run. Together they take about a minute. */
const RUNS: readonly Budget[] = [
  { ...NOTHING, changes: 1, writes: 1 },
  { ...NOTHING, changes: 1, writes: 1, losses: 1 },
  { ...NOTHING, changes: 1, crashes: 1, restarts: 1 },
  { ...NOTHING, changes: 2 }
]
const NIGHTLY: readonly Budget[] = [
  { ...NOTHING, changes: 1, writes: 1, crashes: 1, restarts: 1 },
  { ...NOTHING, changes: 2, writes: 1 },
  { ...NOTHING, changes: 2, writes: 1, losses: 1 },
  { ...NOTHING, changes: 2, crashes: 1 }
]

interface ViewsOptions {
  /** Replication factor. */
  readonly replicas: number
  readonly nightly: boolean
  readonly json: boolean
}

/** Runs the checks, prints their figures, and returns the exit code. */
export function verifyViews({ replicas, nightly, json }: ViewsOptions): number {
  return verifyAll(
    {
      budgets: nightly ? [...RUNS, ...NIGHTLY] : RUNS,
      check: (budget) => checkViews({ budget, replicas, maxStates: MAX_STATES }),
      of: `views of one key with ${replicas === 1 ? 'one copy' : `${replicas} copies`}, four nodes`,
      counted: ({ views }) => `, ${count(views)} next views`
    },
    json
  )
}
