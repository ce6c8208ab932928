// npm run nightly: searches that look for what nobody thought of, for some hours. Each goes on when another found something.
import { ensureBuilt } from './lib/build.mjs'
import { ensureInstalled } from './lib/install.mjs'
import { inRoot, run, runScript, print } from './lib/project.mjs'

// Draws of its own; a test that fails by them names the seed.
process.env.FUZZ_SEED ??= String(Date.now() % 2 ** 31)
process.env.TORUS_LAB_CHURNS ??= '50'

const app = inRoot('out/main/cli.cjs')
const SEARCHES = [
  [app, 'sim', '--seeds', '5000', '--minutes', '30'],
  [app, 'sim', '--seeds', '8000', '--replicas', 'drawn', '--clients', 'drawn', '--minutes', '30'],
  [app, 'sim', '--seeds', '4000', '--replicas', '3', '--places', 'drawn', '--clients', 'drawn', '--minutes', '20'],
  [app, 'verify'],
  [app, 'verify', '--handoff'],
  [app, 'verify', '--views'],
  [app, 'verify', '--group', '--nightly'],
  [app, 'sim', '--group', '--seeds', '100000', '--minutes', '60'],
  [inRoot('scripts/fuzz.mjs'), '--messages', '1000000'],
  [inRoot('node_modules/vitest/vitest.mjs'), 'run', '--project=pure', '--project=searches', '--project=rings'],
  [inRoot('node_modules/vitest/vitest.mjs'), 'run', 'e2e/api/custom-node-churn.test.ts'],
  [inRoot('scripts/mutants.mjs')],
  [app, 'torture'],
  [app, 'machines'],
  [inRoot('scripts/test.mjs'), '--only', 'browser']
]

await runScript(async () => {
  await ensureInstalled()
  await ensureBuilt()
  const failed = []
  for (const search of SEARCHES) {
    const name = search.join(' ').replace(inRoot(''), '')
    print(`\n== ${name} ==`)
    const { code } = await run(process.execPath, search)
    if (code !== 0) failed.push(name)
  }
  print(`\n${SEARCHES.length - failed.length} passed, ${failed.length} failed (FUZZ_SEED=${process.env.FUZZ_SEED})`)
  for (const name of failed) print(`failed: ${name}`)
  return failed.length === 0 ? 0 : 1
})
