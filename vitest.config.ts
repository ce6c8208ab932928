import { readFileSync, readdirSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { defineConfig } from 'vitest/config'
import { BaseSequencer, type TestSpecification } from 'vitest/node'

const cores = availableParallelism()

/** Rooms whose tests compute and hardly wait: one process runs many files, which saves reading the same modules again. */
const PURE = [
  'src/{renderer,shared}/**/*.test.{ts,tsx}',
  'src/main/{chord,door,faults,files,recorder,scenario,shell,store}/**/*.test.ts',
  'bench/**/*.test.ts'
]
/** Histories, seeds and states by the thousand. */
const SEARCHES = ['src/main/sim/**/*.test.ts']
const testsWith = (text: RegExp): string[] =>
  readdirSync('src', { recursive: true, encoding: 'utf8' })
    .filter((name) => /\.test\.tsx?$/.test(name))
    .map((name) => `src/${name.replaceAll('\\', '/')}`)
    .filter((path) => text.test(readFileSync(path, 'utf8')))
/** Files that put something in the place of a module: those that share their process would get it as well. */
const MOCKS = testsWith(/\bvi\.(mock|doMock)\(/)
/** Tests of real rings share processes too, except those that run a command in theirs, change it, or count what it holds. */
const ALONE = testsWith(
  /\bran\(|\bvi\.(stub|useFakeTimers)|\.prototype\b|\bprocess\.(on|emit|listeners|getActive|memoryUsage)|\/proc\/self/
)
const RINGS = testsWith(/^/).filter(
  (path) => /^src\/main\/(cli|cluster|gateway|host|rpc|torus)\//.test(path) && !ALONE.includes(path)
)
/** What a first look at a real ring needs. */
const ONE_RING = ['src/main/cluster/lab.test.ts']

/** What takes longest. Begun last, as small files are, it would keep one processor busy and leave the others idle. */
const LONG = [
  'e2e/install/install.test.ts',
  'src/main/cluster/scenarios.test.ts',
  'src/main/cluster/small-disks.test.ts',
  'src/main/cli/check-node/mutants.test.ts',
  'src/main/sim/simulation.test.ts',
  'src/main/sim/mutants/view-mutants.test.ts',
  'src/main/sim/checker/views/check.test.ts'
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

export default defineConfig({
  test: {
    environment: 'node',
    setupFiles: ['scripts/lib/patient-tests.ts'],
    globalSetup: ['scripts/lib/own-folder.mjs'],
    // Real rings and real sockets on a busy machine: bounds against hanging, not measures of speed.
    testTimeout: 180_000,
    hookTimeout: 180_000,
    expect: { poll: { timeout: 60_000 } },
    sequence,
    // `npm test` runs the first and the third, `npm test -- --rest` the others.
    projects: [
      { extends: true, test: { name: 'pure', include: PURE, exclude: MOCKS, ...together } },
      { extends: true, test: { name: 'searches', include: SEARCHES, exclude: MOCKS, ...together } },
      { extends: true, test: { name: 'ring', include: [...ONE_RING, ...MOCKS], ...apart } },
      {
        extends: true,
        test: { name: 'rings', include: RINGS, exclude: [...ONE_RING, ...MOCKS], ...apart, ...sharing }
      },
      {
        extends: true,
        test: {
          name: 'programs',
          include: ['{src,scripts,e2e}/**/*.test.ts'],
          exclude: ['**/node_modules/**', ...PURE, ...SEARCHES, ...RINGS, ...ONE_RING, ...MOCKS],
          ...apart
        }
      }
    ]
  }
})
