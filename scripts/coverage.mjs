// npm run coverage: runs the unit tests and the desktop app's tests, and writes the line coverage of src/main and
// src/shared to coverage/index.html. Other arguments go to Vitest, and leave out the desktop app.
import { chmodSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ensureBuilt } from './lib/build.mjs'
import { ensureInstalled } from './lib/install.mjs'
import { inRoot, print, run, runScript, runTool } from './lib/project.mjs'
import { TIERS } from './lib/tiers.ts'

/** Runs the tests, and returns whether they passed. Their child processes and threads write into `dumps`. */
async function runTests(dumps, more) {
  // V8 counts less precisely in functions that come from the compile cache.
  const env = { ...process.env, TORUS_LAB_COVERAGE: dumps, NODE_DISABLE_COMPILE_CACHE: '1' }
  const args = ['run', '--coverage', ...TIERS.ci.projects.map((name) => `--project=${name}`), ...more]
  const unit = await runTool('vitest/vitest.mjs', args, { env })
  if (more.length > 0) return unit.code === 0
  const desktop = await run(process.execPath, [inRoot('scripts/test.mjs'), '--only', 'electron'], {
    env: { ...process.env, NODE_V8_COVERAGE: dumps }
  })
  return unit.code === 0 && desktop.code === 0
}

/** Vitest's map decides which lines count. A line that ran only in a bundle gets a count for its first statement. */
function addLines(map, linesByFile) {
  for (const file of map.files()) {
    const lines = new Set(linesByFile.get(file))
    const { statementMap, s: counts } = map.fileCoverageFor(file)
    for (const [id, { start }] of Object.entries(statementMap)) if (lines.delete(start.line)) counts[id] ||= 1
  }
}

async function report(dumps) {
  // These need the installed packages.
  const { linesRunIn } = await import('./lib/bundle-coverage.mjs')
  const { default: libCoverage } = await import('istanbul-lib-coverage')
  const { default: libReport } = await import('istanbul-lib-report')
  const { default: reports } = await import('istanbul-reports')
  const coverageMap = libCoverage.createCoverageMap(
    JSON.parse(readFileSync(inRoot('coverage/coverage-final.json'), 'utf8'))
  )
  addLines(coverageMap, await linesRunIn(dumps, inRoot('out/main')))
  const context = libReport.createContext({ dir: inRoot('coverage'), coverageMap })
  for (const name of ['html', 'json']) reports.create(name).execute(context)
  for (const folder of ['src/main', 'src/shared']) {
    const sum = libCoverage.createCoverageSummary()
    for (const file of coverageMap.files())
      if (file.startsWith(inRoot(folder))) sum.merge(coverageMap.fileCoverageFor(file).toSummary())
    print(`${folder}: ${sum.lines.covered} of ${sum.lines.total} lines, ${sum.lines.pct} %`)
  }
  print('Wrote coverage/index.html')
}

await runScript(async () => {
  await ensureInstalled()
  await ensureBuilt()
  const dumps = mkdtempSync(join(tmpdir(), 'torus-coverage-'))
  // Some tests run the lab as another user.
  chmodSync(dumps, 0o1777)
  try {
    const hasPassed = await runTests(dumps, process.argv.slice(2))
    await report(dumps)
    return hasPassed ? 0 : 1
  } finally {
    rmSync(dumps, { recursive: true, force: true })
  }
})
