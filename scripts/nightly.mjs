// npm run nightly: several hours of searches for unknown bugs. A failure in one search does not stop the others.
import { ensureBuilt } from './lib/build.mjs'
import { ensureInstalled } from './lib/install.mjs'
import { inRoot, run, runScript, print } from './lib/project.mjs'

// A fresh seed each night; a test that fails with it prints it.
process.env.FUZZ_SEED ??= String(Date.now() % 2 ** 31)
process.env.FUZZ_CALLS ??= '5000'
process.env.TORUS_LAB_CHURNS ??= '50'
process.env.TORUS_LAB_PROGRAM_SEEDS ??= '100'
process.env.TORUS_LAB_USERS ??= '500'
process.env.TORUS_LAB_RESTARTS ??= 'all'
process.env.TORUS_LAB_RESTART_SEEDS ??= '50'
process.env.TORUS_LAB_DISK_FAULTS ??= '100'

const app = inRoot('out/main/cli.cjs')
/** A simulator search with a time limit. It fails if fewer than a tenth of its seeds were run. */
const sim = (seeds, minutes, ...args) =>
  [app, 'sim', ...args, '--seeds', seeds, '--min-seeds', seeds / 10, '--minutes', minutes].map(String)
/** The memory test, with the real limits (`full`) or with hours of churn (`churn`). */
const memory = (mode) => [
  `TORUS_LAB_MEMORY=${mode}`,
  inRoot('node_modules/vitest/vitest.mjs'),
  'run',
  'src/main/lab/test/memory-limits.isolated.test.ts',
  ...(mode === 'full' ? ['link-memory', 'stream-memory'] : [])
]
/** Lists the mutants of the tutorial's node that pass every level. */
const PROGRAM_MUTANTS = 'e2e/programs/tutorial/mutants.test.ts'
/** Each search is the arguments of `node`, after any environment variables that it needs. */
const SEARCHES = [
  sim(10000, 60, '--replicas', '3'),
  sim(5000, 30, '--clients', 'drawn'),
  sim(8000, 30, '--replicas', 'drawn', '--clients', 'drawn'),
  sim(4000, 20, '--replicas', '3', '--vnodes', 'drawn', '--clients', 'drawn'),
  [app, 'verify'],
  [app, 'verify', '--handoff'],
  [app, 'verify', '--views'],
  [app, 'verify', '--group', '--nightly'],
  sim(100000, 60, '--group'),
  [inRoot('scripts/fuzz.mjs'), '--messages', '1000000'],
  [
    inRoot('node_modules/vitest/vitest.mjs'),
    'run',
    '--project=pure',
    '--project=searches',
    '--project=rings',
    '--project=full'
  ],
  [inRoot('node_modules/vitest/vitest.mjs'), 'run', 'e2e/api/custom-node-churn.test.ts'],
  [inRoot('node_modules/vitest/vitest.mjs'), 'run', 'src/main/host/test/torus-churn.isolated.test.ts'],
  [inRoot('node_modules/vitest/vitest.mjs'), 'run', 'e2e/programs', '--exclude', PROGRAM_MUTANTS],
  [inRoot('node_modules/vitest/vitest.mjs'), 'run', PROGRAM_MUTANTS],
  [inRoot('scripts/test.mjs'), '--only', 'web', 'python.spec'],
  memory('full'),
  memory('churn'),
  [inRoot('scripts/mutants.mjs')],
  [inRoot('scripts/sim-mutants.mjs')],
  // These parts start child processes, which a change of the bundling can break.
  [inRoot('scripts/bench.mjs'), '--quick', '--only', 'unary,idle'],
  [app, 'torture'],
  [app, 'torture', '--seed', process.env.FUZZ_SEED, '--hangs', '30', '--cancels', '600'],
  [app, 'machines'],
  [inRoot('scripts/test.mjs'), '--only', 'browser']
]

await runScript(async () => {
  await ensureInstalled()
  await ensureBuilt()
  const failed = []
  const unjudged = []
  for (const search of SEARCHES) {
    const name = search.join(' ').replace(inRoot(''), '')
    print(`\n== ${name} ==`)
    const isVariable = (word) => /^[A-Z_]+=/.test(word)
    const env = { ...process.env, ...Object.fromEntries(search.filter(isVariable).map((word) => word.split('='))) }
    const args = search.filter((word) => !isVariable(word))
    const { code } = await run(process.execPath, args, { env })
    // The largest model checks are meant to end at their bound on states.
    if (code === 2 && search.includes('--nightly')) unjudged.push(name)
    else if (code !== 0) failed.push(name)
  }
  const passed = SEARCHES.length - failed.length - unjudged.length
  print(
    `\n${passed} passed, ${unjudged.length} not judged, ${failed.length} failed (FUZZ_SEED=${process.env.FUZZ_SEED})`
  )
  for (const name of unjudged) print(`not judged: ${name}`)
  for (const name of failed) print(`failed: ${name}`)
  return failed.length === 0 ? 0 : 1
})
