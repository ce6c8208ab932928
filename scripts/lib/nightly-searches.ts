/** The searches of the nightly tier, by the area of the product that they test. */
import { otherSystemTests } from './electron-node.mjs'

export interface Search {
  /** The arguments of `node`, with paths from the project's root. */
  args: readonly string[]
  env?: Readonly<Record<string, string>>
  /** Replaces the arguments in the output, where they are too many to read. */
  name?: string
}

export const VITEST = 'node_modules/vitest/vitest.mjs'

const node = (...args: string[]): Search => ({ args })
const app = (...args: string[]): Search => node('out/main/cli.cjs', ...args)
const vitest = (...args: string[]): Search => node(VITEST, 'run', ...args)
const suite = (...args: string[]): Search => node('scripts/test.mjs', '--only', ...args)

/** A simulator search with a time limit. It fails if fewer than a tenth of its seeds were run. */
const sim = (seeds: number, minutes: number, ...args: string[]): Search =>
  app('sim', ...args, '--seeds', `${seeds}`, '--min-seeds', `${seeds / 10}`, '--minutes', `${minutes}`)

/** Gives searches the larger budgets that CONTRIBUTING.md lists. A variable that the user has set wins. */
const withBudgets = (env: Record<string, string>, ...searches: Search[]): Search[] =>
  searches.map((search) => ({ ...search, env }))

const EVERY_CASE = { TORUS_LAB_CASES: 'all' }
const MEMORY_TEST = 'src/main/lab/test/memory-limits.isolated.test.ts'
const CHURN_TEST = 'e2e/api/custom-node-churn.test.ts'
/** Lists the mutants of the tutorial's node that pass every level. */
const PROGRAM_MUTANTS = 'e2e/programs/tutorial/mutants.test.ts'
const PROGRAM_SEEDS = { TORUS_LAB_PROGRAM_SEEDS: '100' }

/** The searches of each area. The run's seed is in `FUZZ_SEED`, and `torture` takes it as an argument. */
export const searchesByArea = (seed: string): Record<string, Search[]> => ({
  protocol: [
    ...withBudgets(EVERY_CASE, suite('simulator')),
    sim(10000, 60, '--replicas', '3'),
    sim(5000, 30, '--clients', 'drawn'),
    sim(8000, 30, '--replicas', 'drawn', '--clients', 'drawn'),
    sim(4000, 20, '--replicas', '3', '--vnodes', 'drawn', '--clients', 'drawn'),
    app('verify'),
    app('verify', '--handoff'),
    app('verify', '--views'),
    node('scripts/mutants.mjs'),
    node('scripts/sim-mutants.mjs')
  ],
  raft: [app('verify', '--group', '--nightly'), sim(100000, 60, '--group')],
  network: [
    node('scripts/fuzz.mjs', '--messages', '1000000'),
    ...withBudgets(
      { TORUS_LAB_CHURNS: '50' },
      vitest(CHURN_TEST),
      vitest('src/main/host/test/torus-churn.isolated.test.ts')
    ),
    // These parts start child processes, which a change of the bundling can break.
    node('scripts/bench.mjs', '--quick', '--only', 'unary,idle'),
    app('torture'),
    app('torture', '--seed', seed, '--hangs', '30', '--cancels', '600'),
    app('machines')
  ],
  restarts: withBudgets({ TORUS_LAB_RESTARTS: 'all', TORUS_LAB_RESTART_SEEDS: '50' }, vitest('e2e/restarts')),
  lab: withBudgets(
    { ...EVERY_CASE, FUZZ_CALLS: '5000', TORUS_LAB_USERS: '500', TORUS_LAB_DISK_FAULTS: '100' },
    vitest('--project=pure', '--project=searches', '--project=rings', '--project=full', '--exclude=e2e/restarts/**'),
    vitest('e2e/api/five-views.isolated.test.ts')
  ),
  memory: [
    ...withBudgets({ TORUS_LAB_MEMORY: 'full' }, vitest(MEMORY_TEST, 'link-memory', 'stream-memory')),
    ...withBudgets({ TORUS_LAB_MEMORY: 'churn' }, vitest(MEMORY_TEST))
  ],
  programs: withBudgets(
    PROGRAM_SEEDS,
    vitest('e2e/programs', `--exclude=${PROGRAM_MUTANTS}`),
    vitest(PROGRAM_MUTANTS),
    suite('web', 'python.spec', 'editor.spec')
  ),
  window: [suite('browser')],
  electron: [{ ...suite('electron-node', ...otherSystemTests()), name: "the other unit tests on Electron's Node" }]
})
