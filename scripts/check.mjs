// npm run check: everything that must pass before a commit. `--no-tests` skips the unit tests.
import { availableParallelism } from 'node:os'
import { ensureInstalled } from './lib/install.mjs'
import { complain, inRoot, run, runNpm, runScript, print } from './lib/project.mjs'

/** Each further checker repeats much of the work, and two steps run at a time. */
const CHECKERS = ['--checkers', `${Math.min(4, Math.ceil(availableParallelism() / 2))}`]

const STEPS = [
  { name: 'format', tool: 'oxfmt/bin/oxfmt', args: ['--check', '.'], hint: 'npm run format fixes it' },
  { name: 'lint', tool: 'oxlint/bin/oxlint', args: ['--deny-warnings'] },
  { name: 'types', tool: 'typescript/bin/tsc', args: ['-p', '.', ...CHECKERS] },
  { name: 'types of the window', tool: 'typescript/bin/tsc', args: ['-p', 'src/renderer', ...CHECKERS] },
  { name: 'types of the end-to-end tests', tool: 'typescript/bin/tsc', args: ['-p', 'e2e', ...CHECKERS] },
  { name: 'types of the protocol', script: 'scripts/proto-types.mjs', args: ['--check'] },
  {
    name: 'pins of packages and actions',
    script: 'scripts/supply.mjs',
    args: [],
    hint: 'node scripts/complete-lock.mjs completes the lock file'
  },
  { name: 'icons', script: 'scripts/icons.mjs', args: ['--check'], hint: 'npm run icons regenerates them' },
  { name: 'dead code', tool: 'knip/bin/knip.js', args: [] },
  { name: 'code used only by tests', tool: 'knip/bin/knip.js', args: ['--production', '--exports'] },
  {
    name: 'quick unit tests',
    tool: 'vitest/vitest.mjs',
    args: ['run', '--reporter=dot', '--project=pure'],
    isTest: true
  }
]

/** npm's errors when it cannot fetch the signing keys, which most closed networks cannot reach. */
const OUT_OF_REACH = /ENOTFOUND|EAI_AGAIN|ECONNREFUSED|ECONNRESET|ETIMEDOUT|ENETUNREACH|not found any.*keys/

/** Verifies the registry signatures of the packages. Returns false if one is invalid. */
async function checkSignatures() {
  const { code, output } = await runNpm(['audit', 'signatures', '--fetch-retries=0'], { quiet: true })
  if (code === 0) print('ok     signatures of the packages')
  else if (OUT_OF_REACH.test(output)) print('skip   signatures of the packages: the signing keys are unreachable')
  else {
    print('FAILED signatures of the packages')
    print(output)
    return false
  }
  return true
}

/** Runs a step and reports it. Returns whether it passed. */
async function check({ name, tool, script, args, hint }) {
  const startedMs = performance.now()
  const { code, output } = await run(process.execPath, [inRoot(script ?? `node_modules/${tool}`), ...args], {
    quiet: true
  })
  const took = `${((performance.now() - startedMs) / 1000).toFixed(1)} s`
  print(`${code === 0 ? 'ok    ' : 'FAILED'} ${name} (${took})`)
  if (code === 0) return true
  print(output)
  if (hint !== undefined) print(hint)
  return false
}

async function main() {
  await ensureInstalled()
  const withTests = !process.argv.includes('--no-tests')
  const waiting = STEPS.filter(({ isTest }) => withTests || !isTest)
  const failed = []
  // Most steps use one processor, so two run at a time.
  const work = async () => {
    for (let step; (step = waiting.shift());) if (!(await check(step))) failed.push(step.name)
  }
  await Promise.all([work(), work()])
  if (!(await checkSignatures())) failed.push('signatures of the packages')
  if (failed.length > 0) complain(`check failed: ${failed.join(', ')}`)
  return failed.length === 0 ? 0 : 1
}

await runScript(main)
