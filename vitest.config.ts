import { availableParallelism } from 'node:os'
import { defineConfig } from 'vitest/config'
import { BaseSequencer, type TestSpecification } from 'vitest/node'
import { plainExports } from './scripts/lib/plain-exports.ts'
import { TEST_DEADLINE_MS } from './src/main/util/test/deadline.ts'

const cores = availableParallelism()

/**
 * Most test files share a process, which saves loading the same modules again. A file that mocks a module, patches a global,
 * measures memory or runs a command in its own process is named `*.isolated.test.ts` and gets a process to itself.
 */
const ISOLATED = ['{src,e2e}/**/*.isolated.test.ts']
const PURE_MODULES = '{api,chord,desktop,faults,recorder,scenario,startup,store,util,web}'
/** The tests of the narration and of the grader that need no socket and no process. */
const NARRATION_AND_GRADER = [
  'src/main/lab/slow-motion/*.test.ts',
  'src/main/lab/test/narration.test.ts',
  'src/main/programs/**/!(portability|*.isolated).test.ts',
  'e2e/programs/{choice,launch,time-meter}.test.ts'
]
/** Tests that compute and hardly wait. */
const PURE = [
  'src/{renderer,shared}/**/*.test.{ts,tsx}',
  `src/main/${PURE_MODULES}/**/*.test.ts`,
  'bench/**/*.test.ts',
  ...NARRATION_AND_GRADER
]
/** Tests of pure modules that take too long for `npm test`: seconds for each file, and together half of its time. */
const HEAVY = [
  'src/main/chord/records/merkle-tree.test.ts',
  'src/main/chord/replication/{merges,range-manager}.test.ts',
  'src/main/chord/services/kademlia/kademlia.test.ts',
  'src/main/chord/test/replication-factor.test.ts',
  'src/main/chord/test/replication/{deletions,load,merge-faults,outdated-view,retries,versions}.test.ts',
  'src/main/scenario/test/silence.test.ts'
]
/** Tests that search thousands of histories, seeds or states. */
const SEARCHES = [
  ...HEAVY,
  'src/main/{invariants,model-check,sim}/**/*.test.ts',
  'src/main/verify/{paper,simulation,test}/**/*.test.ts'
]
const API_TESTS = 'e2e/{api,released}/!(*.isolated).test.ts'
/** Tests of rings on real sockets. */
const RINGS = [
  'src/main/{cli,cluster,gateway,host,interop,lab,rpc}/**/*.test.ts',
  'src/main/verify/torture/*.test.ts',
  API_TESTS
]
/** The part of `npm test` that needs separate processes: one real ring, and the isolated tests of pure modules. */
const QUICK_ISOLATED = [
  'src/main/lab/lab.test.ts',
  `src/main/${PURE_MODULES}/**/*.isolated.test.ts`,
  'src/main/programs/*.isolated.test.ts'
]

/** Only `npm run test:full` runs these, because each takes more than a minute. */
const FULL = [
  'e2e/install/install.test.ts',
  'e2e/restarts/{three-nodes,five-nodes,search}.test.ts',
  'e2e/lost-machines/*.test.ts',
  'src/main/cli/test/machines.isolated.test.ts',
  'src/main/lab/test/failover/all-pairs.test.ts',
  'src/main/lab/test/lesson-actions-all.test.ts',
  'src/main/lab/test/memory-limits.isolated.test.ts',
  'src/main/lab/test/scenarios.test.ts'
]

/** The platform `compose` of `npm run platforms`. */
const COMPOSE = ['e2e/compose/compose.test.ts']

/** These run no test without a variable that `npm run nightly` sets. */
const NIGHTLY = ['e2e/programs/tutorial/mutants.test.ts', 'src/main/host/test/torus-churn.isolated.test.ts']

/** What takes longest. Begun last, as small files are, it would keep one processor busy and leave the others idle. */
const LONG = [
  'src/main/lab/test/lesson-actions-all.test.ts',
  'src/main/lab/test/failover/all-pairs.test.ts',
  'e2e/restarts/five-nodes.test.ts',
  'e2e/restarts/three-nodes.test.ts',
  'e2e/install/install.test.ts',
  'e2e/api/go-client.test.ts',
  'e2e/api/custom-node.test.ts',
  'src/main/lab/test/scenarios.test.ts',
  'src/main/lab/test/narration.test.ts',
  'src/main/lab/test/small-disks.test.ts',
  'src/main/interop/conformance/test/mutants.test.ts',
  'src/main/verify/simulation/simulation.test.ts',
  'src/main/model-check/test/mutants/view-mutants.test.ts',
  'src/main/model-check/views/check.test.ts'
]

class LongFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files)
    const isLong = ({ moduleId }: TestSpecification) => LONG.some((path) => moduleId.endsWith(path))
    return [...sorted.filter(isLong), ...sorted.filter((file) => !isLong(file))]
  }
}

/** `npm run nightly` draws the order of the files, so that it finds a test that depends on the one before it. */
const seed = process.env['FUZZ_SEED']
const sequence = seed === undefined ? { sequencer: LongFirst } : { shuffle: { files: true }, seed: Number(seed) }

const sharing = { isolate: false, setupFiles: ['scripts/lib/shared-process.ts'] }
const together = { ...sharing, maxWorkers: cores, sequence: { groupOrder: 0 } }
// Tests of real rings wait for half of their time: with more files than processors none of these stands idle.
const apart = { maxWorkers: 2 * cores, sequence: { groupOrder: 1 } }

/**
 * Tests keep every processor busy, so V8's background work is not free. These flags trade memory and peak speed for less
 * compiling and collecting.
 */
const V8_FLAGS = [
  '--max-inlined-bytecode-size=100',
  '--max-inlined-bytecode-size-cumulative=200',
  '--min-semi-space-size=64',
  '--max-semi-space-size=64',
  '--single-threaded-gc',
  '--no-flush-bytecode'
]

/** `npm run coverage` names the folder in which the tests' child processes and threads leave their measurements. */
const dumps = process.env['TORUS_LAB_COVERAGE']

export default defineConfig({
  // The code that the plugin appends has no source map.
  plugins: dumps === undefined ? [plainExports] : [],
  test: {
    execArgv: V8_FLAGS,
    environment: 'node',
    env: dumps === undefined ? {} : { NODE_V8_COVERAGE: dumps },
    coverage: {
      include: ['src/{main,shared}/**/*.ts'],
      // Only the tests and their helpers.
      exclude: ['**/*.test.ts', '**/test/**'],
      reporter: ['json'],
      reportOnFailure: true
    },
    setupFiles: ['scripts/lib/patient-tests.ts'],
    globalSetup: ['scripts/lib/own-folder.mjs'],
    // Real rings and real sockets on a busy machine: bounds against hanging, not measures of speed.
    testTimeout: 180_000,
    hookTimeout: 180_000,
    expect: { poll: { timeout: TEST_DEADLINE_MS } },
    sequence,
    // scripts/lib/tiers.ts assigns the projects to tiers.
    projects: [
      { extends: true, test: { name: 'pure', include: PURE, exclude: [...ISOLATED, ...HEAVY], ...together } },
      { extends: true, test: { name: 'searches', include: SEARCHES, exclude: ISOLATED, ...together } },
      { extends: true, test: { name: 'ring', include: QUICK_ISOLATED, ...apart } },
      {
        extends: true,
        test: {
          name: 'rings',
          include: RINGS,
          exclude: [...ISOLATED, ...QUICK_ISOLATED, ...NARRATION_AND_GRADER, ...FULL],
          ...apart,
          ...sharing
        }
      },
      {
        extends: true,
        test: {
          name: 'programs',
          include: [...ISOLATED, '{src/preload,src/main/programs,scripts,e2e}/**/*.test.ts'],
          exclude: [
            '**/node_modules/**',
            ...QUICK_ISOLATED,
            ...NARRATION_AND_GRADER,
            ...FULL,
            ...COMPOSE,
            ...NIGHTLY,
            API_TESTS
          ],
          ...apart
        }
      },
      { extends: true, test: { name: 'full', include: FULL, ...apart } },
      { extends: true, test: { name: 'compose', include: COMPOSE, ...apart } },
      { extends: true, test: { name: 'nightly', include: NIGHTLY, ...apart } }
    ]
  }
})
