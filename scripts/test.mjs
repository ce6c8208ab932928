// npm test: the quick tier, with the pure unit tests, one real ring and the desktop app's main workflow.
// `--ci` runs nearly all unit tests and a journey through each feature, as `.ci/run` does.
// `--all` runs the full tier: the checks and all that CI runs, and the rest that a release needs.
// `--only NAME` runs one whole suite, or a group of them: see GROUPS.
// Other arguments go to the runner: npm test -- --only browser nodes.spec
import { mkdirSync, rmSync } from 'node:fs'
import { resolve } from 'node:path'
import { binaryIn, windowEnvironment } from '../src/main/cli/launch/electron.mjs'
import { buildVirtualLab, ensureBuilt } from './lib/build.mjs'
import { ensureInstalled } from './lib/install.mjs'
import { parseOnce } from './lib/options.mjs'
import { setup as ownFolder } from './lib/own-folder.mjs'
import { PLATFORMS, missingFor } from './lib/platforms.mjs'
import { complain, inRoot, requireNode, requireUsablePath, run, print } from './lib/project.mjs'
import {
  addResults,
  noResults,
  playwrightResults,
  searchFailure,
  skippedSuite,
  slowestFiles,
  summaryOf,
  unhandledResults,
  vitestResults
} from './lib/results.mjs'
import {
  DIALOG_TOOLS,
  UNIT_TEST_TOOLS,
  setUpChromium,
  setUpDisplay,
  setUpElectron,
  setUpFirefox,
  setUpTools
} from './lib/setup.mjs'

requireNode()
// An old Node cannot load TypeScript, and must get the message above.
const { REQUIRED_SUITES, TIERS } = await import('./lib/tiers.ts')

const REPORTS = inRoot('test-results')
const INSTALLED_ELECTRON = inRoot('node_modules/electron/dist')
const GROUPS = {
  ...Object.fromEntries(TIERS.full.suites.map((suite) => [suite, [suite]])),
  web: ['web'],
  platforms: Object.keys(PLATFORMS),
  e2e: ['browser', 'firefox', 'electron', 'packaged']
}
/** In CI, a missing tool fails a suite instead of skipping it, and the tests set up their slower tools. */
const isCi = () => Boolean(process.env.CI)
/** A build in this process sets it to `production`, with which a test's `npm ci` would omit the development packages. */
const { NODE_ENV } = process.env

async function vitest(suite, node, more, env = process.env) {
  const report = inRoot(`test-results/${suite}.json`)
  const unhandled = inRoot(`test-results/${suite}-unhandled.json`)
  const reporters = [
    ...['--reporter=default', '--reporter=json', '--reporter=./scripts/lib/unhandled-reporter.mjs'],
    ...[`--outputFile.json=${report}`, `--outputFile.unhandled=${unhandled}`]
  ]
  const { code } = await run(node, [inRoot('node_modules/vitest/vitest.mjs'), 'run', ...reporters, ...more], { env })
  print(`The slowest files: ${slowestFiles(report).join(', ')}`)
  return settled(addResults(vitestResults(report), unhandledResults(unhandled)), code)
}

/** Installs the programs that some tests of a suite need. Those tests skip without them, which counts as a skip. */
async function withTools(tools, runSuite) {
  const missing = await setUpTools(tools)
  const results = await runSuite()
  return missing.length === 0 ? results : addResults(results, skippedSuite(`the tests that need ${missing.join(', ')}`))
}

async function checksSuite() {
  const { code } = await run(process.execPath, [inRoot('scripts/check.mjs'), '--no-tests'])
  return code === 0 ? { ...noResults(), passed: 1 } : { ...noResults(), failed: ['npm run check'] }
}

function unitSuite({ projects }, more) {
  return withTools(isCi() && projects.includes('programs') ? UNIT_TEST_TOOLS : {}, () =>
    vitest('unit', process.execPath, [...projects.map((name) => `--project=${name}`), ...more])
  )
}

/** Runs unit tests with Electron as their Node. Files among the arguments replace the selection. */
async function electronNodeSuite({ onElectronNode }, more) {
  const { folder, missing } = await setUpElectron()
  if (missing !== undefined) return withoutTools('electron-node', missing)
  if (isCi()) await setUpTools(UNIT_TEST_TOOLS)
  const electron = binaryIn(resolve(folder ?? INSTALLED_ELECTRON))
  const files = more.some((arg) => !arg.startsWith('-')) ? [] : onElectronNode
  return vitest('electron-node', electron, [...files, ...more], { ...process.env, ELECTRON_RUN_AS_NODE: '1' })
}

/**
 * Each simulator search, with one replica or several, counts as one test; `npm run nightly` runs more seeds. A search
 * uses one CPU, so they run in parallel.
 */
async function simulatorSuite(_part, more) {
  const seeds = process.env.TORUS_LAB_CASES === 'all' ? 100 : 25
  // CI must run every seed, however slow its machine is. Elsewhere the time limit keeps the suite short.
  const limits = isCi() ? ['--minutes', '30', '--min-seeds', `${seeds}`] : ['--minutes', '3', '--min-seeds', '10']
  const searches = [
    ['--clients', 'drawn'],
    ...['2', '3', 'drawn'].map((replicas, i) => [
      ...['--first-seed', `${i * seeds + 1}`],
      ...['--replicas', replicas, '--clients', 'drawn']
    ])
  ]
  const results = await Promise.all(
    searches.map(async (search) => {
      const args = [inRoot('out/main/cli.cjs'), 'sim', ...search, '--seeds', `${seeds}`, ...limits, ...more]
      const { code, output } = await run(process.execPath, args, { quiet: true })
      print(output)
      return code === 0 ? { ...noResults(), passed: 1 } : { ...noResults(), failed: [searchFailure(output)] }
    })
  )
  return results.reduce(addResults)
}

async function playwright(projects, { wrap = [], env = {} }, { tag }, more) {
  const [suite] = projects
  const report = inRoot(`test-results/${suite}.json`)
  const command = [...wrap, process.execPath, inRoot('node_modules/@playwright/test/cli.js'), 'test']
  const args = [
    ...command,
    ...projects.map((name) => `--project=${name}`),
    `--output=test-results/${suite}-artifacts`,
    ...tag,
    ...more
  ]
  const { code } = await run(args[0], args.slice(1), {
    env: { ...windowEnvironment(), NODE_ENV, ...env, PLAYWRIGHT_JSON_OUTPUT_NAME: report }
  })
  return settled(playwrightResults(report), code)
}

/** A runner that fails without a failed test (a crash, or an error outside the tests) counts as one failure. */
function settled(results, code) {
  if (code === 0 || results.failed.length > 0) return results
  return { ...results, failed: [`the runner ended with code ${code}, and no test failed`] }
}

/** A suite whose tools are missing: skipped with the reason, or in CI failed. */
function withoutTools(suite, reason) {
  print(`The ${suite} suite ${isCi() ? 'failed' : 'was skipped'}: ${reason}.`)
  return isCi() ? { ...noResults(), failed: [`${suite} suite: ${reason}`] } : skippedSuite(reason)
}

/** Builds the HTML file. A failure counts as a failed test, so that the other suites still run. */
async function buildPage() {
  try {
    await (await import('./lib/web-files.mjs')).ensureWebBuilt()
    return noResults()
  } catch (error) {
    complain(error.message)
    return { ...noResults(), failed: ['npm run build:web'] }
  }
}

async function inChromium(projects, part, more) {
  const { path, missing } = await setUpChromium()
  if (missing !== undefined) return withoutTools('browser', missing)
  const env = path === undefined ? {} : { CHROMIUM_PATH: path }
  await buildVirtualLab()
  return addResults(await buildPage(), await playwright(projects, { env }, part, more))
}

/** A platform whose programs are missing is skipped, in CI too. */
async function onPlatform(name, part, more) {
  const display = name === 'compose' ? {} : await setUpDisplay()
  const electron = name === 'wayland' ? await setUpElectron() : {}
  const missing = (await missingFor(name)) ?? display.missing ?? electron.missing
  if (missing !== undefined) {
    print(`The ${name} suite was skipped: ${missing}.`)
    return skippedSuite(missing)
  }
  if (name === 'compose')
    return vitest(name, process.execPath, ['--project=compose', ...more], { ...process.env, TORUS_LAB_COMPOSE: '1' })
  const built = name === 'webkit' ? await buildPage() : noResults()
  const env = electron.folder ? { ELECTRON_OVERRIDE_DIST_PATH: electron.folder } : {}
  return addResults(built, await playwright([name], { wrap: display.wrap, env }, part, more))
}

const SUITES = {
  ...Object.fromEntries(Object.keys(PLATFORMS).map((name) => [name, (part, more) => onPlatform(name, part, more)])),
  checks: checksSuite,
  unit: unitSuite,
  'electron-node': electronNodeSuite,
  simulator: simulatorSuite,
  // Most window tests run in only one of the two projects (playwright.config.ts).
  browser: (part, more) => inChromium(['browser', 'web'], part, more),
  web: (part, more) => inChromium(['web'], part, more),
  async firefox(part, more) {
    const { path, missing } = await setUpFirefox()
    if (missing !== undefined) return withoutTools('Firefox', missing)
    return addResults(await buildPage(), await playwright(['firefox'], { env: { FIREFOX_PATH: path } }, part, more))
  },
  async electron(part, more) {
    const electron = await setUpElectron()
    if (electron.missing !== undefined) return withoutTools('Electron', electron.missing)
    const display = await setUpDisplay()
    if (display.missing !== undefined) return withoutTools('Electron', display.missing)
    const env = electron.folder === null ? {} : { ELECTRON_OVERRIDE_DIST_PATH: electron.folder }
    // The test of sharing opens the link in a browser.
    const { path } = await setUpChromium()
    if (path !== undefined) env.CHROMIUM_PATH = path
    return withTools(part.tag.length === 0 ? DIALOG_TOOLS : {}, () =>
      playwright(['electron'], { wrap: display.wrap, env }, part, more)
    )
  },
  async packaged(part, more) {
    const electron = await setUpElectron()
    if (electron.missing !== undefined) return withoutTools('packaged', electron.missing)
    const display = await setUpDisplay()
    if (display.missing !== undefined) return withoutTools('packaged', display.missing)
    const { buildDeb, packFolder } = await import('./lib/package.mjs')
    const startedMs = performance.now()
    const folder = await packFolder(electron.folder ?? INSTALLED_ELECTRON)
    const { files: [deb] = [], missing } = part.withoutDeb ? {} : await buildDeb(folder, { quick: true })
    print(`Packed ${folder} in ${((performance.now() - startedMs) / 1000).toFixed(0)} s.`)
    if (missing !== undefined) print(`No deb, and no test of it: ${missing}.`)
    const env = deb === undefined ? {} : { TORUS_LAB_DEB: inRoot('dist', deb) }
    return playwright(['packaged'], { wrap: display.wrap, env }, part, more)
  }
}

function readArgs() {
  const options = {
    only: { type: 'string' },
    ci: { type: 'boolean' },
    all: { type: 'boolean' }
  }
  const { values, positionals } = parseOnce({ options, allowPositionals: true })
  const given = Object.keys(options).filter((name) => name in values)
  if (given.length > 1) throw new Error(`these options exclude each other: --${given.join(', --')}`)
  const tier = values.all ? TIERS.full : values.ci ? TIERS.ci : TIERS.quick
  if (values.only === undefined) return { part: tier, more: positionals }
  const suites = GROUPS[values.only]
  if (suites === undefined) throw new Error(`unknown suite: ${values.only} (one of ${Object.keys(GROUPS).join(', ')})`)
  return { part: { ...TIERS.full, suites }, more: positionals }
}

async function main() {
  const { part, more } = readArgs()
  // The full tier replaces `.ci/run`, so it runs in the same environment.
  if (part === TIERS.full) Object.assign(process.env, { CI: 'true', ELECTRON_RUN_AS_NODE: '1' })
  requireUsablePath()
  await ensureInstalled()
  await ensureBuilt()
  rmSync(REPORTS, { recursive: true, force: true })
  mkdirSync(REPORTS, { recursive: true })
  const bySuite = {}
  for (const name of part.suites) {
    print(`\n== ${name} ==`)
    const startedMs = performance.now()
    const results = await SUITES[name](part, more)
    const took = ((performance.now() - startedMs) / 1000).toFixed(0)
    print(`${name}: ${results.passed} passed, ${results.failed.length} failed, ${results.skipped} skipped in ${took} s`)
    bySuite[name] = results
    // The browser's quick tests repeat the desktop app's workflow, so outside CI they only stand in for it.
    if (part === TIERS.quick && name === 'electron' && results.skipped === 0 && !isCi()) break
  }
  if (part === TIERS.quick)
    print('\nLeft out: most tests of rings, of the window and of the app, searches, and the packed program.')
  if (part === TIERS.quick)
    print('`npm test -- --ci` runs the tests of CI, and `npm run test:full` those of a release.')
  const { lines, hasPassed } = summaryOf(bySuite, part === TIERS.full ? REQUIRED_SUITES : [])
  print(`\n${lines.join('\n')}`)
  return hasPassed ? 0 : 1
}

const removeFolder = ownFolder()
try {
  process.exitCode = await main()
} catch (error) {
  complain(error.message)
  process.exitCode = 1
} finally {
  removeFolder()
}
