import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, readdirSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { installedDiffers } from './lib/install.mjs'
import { missingOptionals, unpinnedActions, withoutIntegrity } from './lib/lock.mjs'
import { makeWhole } from './lib/make-whole.mjs'
import { parseOnce } from './lib/options.mjs'
import { run } from './lib/project.mjs'
import {
  playwrightResults,
  searchFailure,
  skippedSuite,
  summaryOf,
  unhandledResults,
  vitestResults
} from './lib/results.mjs'
import { setUpElectron } from './lib/setup.mjs'
import { REQUIRED_SUITES } from './lib/tiers'

const lock = {
  '': { version: '1.0.0' },
  'node_modules/a': { version: '1.0.0' },
  'node_modules/b': { version: '2.0.0', optional: true }
}

describe('what is installed', () => {
  it('is enough without the optional packages of other platforms', () => {
    expect(installedDiffers(lock, { 'node_modules/a': { version: '1.0.0' } })).toBeNull()
  })

  it.each([
    [undefined, 'nothing is installed yet'],
    [{}, 'a is missing'],
    [{ 'node_modules/a': { version: '1.0.1' } }, 'a is another version']
  ])('is reported as outdated: %j', (installed, difference) => {
    expect(installedDiffers(lock, installed)).toBe(difference)
  })
})

describe('the options of a script', () => {
  it('are refused if one is given twice', () => {
    const config = { options: { only: { type: 'string' } }, allowPositionals: true } as const
    expect(parseOnce({ ...config, args: ['--only', 'unit', 'a'] })).toMatchObject({ values: { only: 'unit' } })
    expect(() => parseOnce({ ...config, args: ['--only', 'a', '--only=b'] })).toThrow('option given twice: --only')
  })
})

describe('a script that is asked to stop', () => {
  it('stops its whole process tree, and leaves no partial file', async () => {
    const file = join(mkdtempSync(join(tmpdir(), 'whole-')), 'made')
    const made = makeWhole(file, (part: string) =>
      // The inner shell holds the pipe: the run is over when that one has ended too.
      run('sh', ['-c', 'echo half > "$1"; sh -c "echo up; sleep 600" & wait', 'sh', part], {
        quiet: true,
        onLine: () => process.emit('SIGTERM', 'SIGTERM')
      })
    )
    await expect(made).rejects.toThrow('stopped: sh')
    expect(readdirSync(dirname(file))).toEqual([])
    await makeWhole(file, (part: string) => run('sh', ['-c', 'echo whole > "$1"', 'sh', part], { quiet: true }))
    expect(readFileSync(file, 'utf8')).toBe('whole\n')
  })
})

describe.skipIf(process.platform === 'win32')('the Electron of the tests', () => {
  it('comes from the script that TORUS_LAB_ELECTRON_RUNTIME names', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'runtime-'))
    writeFileSync(join(folder, 'script'), `#!/bin/sh\necho '${folder}'\n`, { mode: 0o755 })
    vi.stubEnv('ELECTRON_OVERRIDE_DIST_PATH', '')
    vi.stubEnv('TORUS_LAB_ELECTRON_RUNTIME', join(folder, 'script'))
    onTestFinished(() => void vi.unstubAllEnvs())
    expect(await setUpElectron()).toEqual({ folder })
  })
})

// What `npm run check` finds in the lock file and the workflows.
describe('a third-party dependency', () => {
  it('lacks the optional dependencies of a platform', () => {
    const packages = {
      'node_modules/a': { optionalDependencies: { 'a-linux': '1.0.0', 'a-win32': '1.0.0' } },
      'node_modules/a/node_modules/a-linux': {},
      'node_modules/c': { optionalDependencies: { a: '1.0.0' } }
    }
    expect(missingOptionals(packages)).toEqual(['a-win32'])
  })

  it('lacks a checksum', () => {
    const packages = {
      '': {},
      'node_modules/a': { version: '1.0.0', integrity: 'sha512-x' },
      'node_modules/a/node_modules/@b/c': { version: '2.0.0', optional: true },
      'node_modules/d': { link: true }
    }
    expect(withoutIntegrity(packages)).toEqual(['@b/c@2.0.0'])
  })

  it('is not pinned by commit', () => {
    const steps = `
      - uses: actions/checkout@v4
      - uses: ./local
      - name: x
        uses: a/b@${'0'.repeat(40)} # v1
      - uses: a/b@main`
    expect(unpinnedActions(steps)).toEqual(['actions/checkout@v4', 'a/b@main'])
  })
})

describe('test results', () => {
  const report = (text: string) => {
    const path = join(mkdtempSync(join(tmpdir(), 'results-')), 'report.json')
    writeFileSync(path, text)
    return path
  }

  it('come from the reports of both runners, with a line for each failed test', () => {
    const failed = {
      status: 'failed',
      fullName: 'a ring heals',
      failureMessages: ['AssertionError: \u001B[31mtoo late\u001B[39m\n    at x.ts:1']
    }
    const testResults = [
      { name: resolve('src/ring.test.ts'), status: 'failed', assertionResults: [{ status: 'todo' }, failed] },
      { name: resolve('src/broken.test.ts'), status: 'failed', message: 'no such module', assertionResults: [] },
      { name: resolve('src/root.test.ts'), status: 'passed', assertionResults: [{ status: 'skipped' }] }
    ]
    const vitest = { numPassedTests: 3, numPendingTests: 1, numTodoTests: 1, testResults }
    expect(vitestResults(report(JSON.stringify(vitest)))).toEqual({
      passed: 3,
      failed: ['src/ring.test.ts > a ring heals: AssertionError: too late', 'src/broken.test.ts: no such module'],
      skipped: 2,
      skips: [
        { what: 'src/ring.test.ts, 1 of 2 tests', isWhole: false },
        { what: 'src/root.test.ts, 1 of 1 tests', isWhole: true }
      ]
    })
    const spec = (title: string, status: string) => ({
      file: 'app.spec.ts',
      title,
      tests: [{ status, results: [{ error: { message: 'Error: first' } }, { error: { message: 'Error: last\n1' } }] }]
    })
    const playwright = {
      config: { rootDir: resolve('e2e') },
      suites: [
        {
          specs: [spec('opens', 'flaky'), spec('saves', 'skipped')],
          suites: [{ specs: [spec('closes', 'unexpected')] }]
        }
      ],
      errors: [{ message: 'Error: no such fixture' }],
      stats: { expected: 4, flaky: 1, unexpected: 1, skipped: 3 }
    }
    expect(playwrightResults(report(JSON.stringify(playwright)))).toEqual({
      passed: 5,
      failed: ['end-to-end tests: Error: no such fixture', 'e2e/app.spec.ts > closes: Error: last'],
      skipped: 3,
      skips: [{ what: 'e2e/app.spec.ts, 1 of 3 tests', isWhole: false }]
    })
  })

  it.each([
    ['wine', skippedSuite('no wine'), true],
    ['unit', { ...skippedSuite(''), skips: [{ what: 'a.test.ts, 1 of 2 tests', isWhole: false }] }, true],
    ['unit', skippedSuite('a.test.ts, 2 of 2 tests'), false],
    ['firefox', skippedSuite('no Firefox'), false]
  ])(
    'name a skip in the suite %s, and fail a release unless a platform or a single test skips',
    (suite, results, passes) => {
      const skip = `${suite}: ${results.skips[0]?.what}`
      expect(summaryOf({ [suite]: results }, REQUIRED_SUITES)).toEqual({
        lines: [
          `skipped: ${skip}`,
          ...(passes ? [] : [`failed: may not be skipped: ${skip}`]),
          `0 passed, ${passes ? 0 : 1} failed, 1 skipped`
        ],
        hasPassed: passes
      })
      expect(summaryOf({ [suite]: results }).hasPassed).toBe(true)
    }
  )

  it('name an exception that was thrown outside of a test, with its file and its origin', () => {
    const unhandled = report('')
    const root = dirname(unhandled)
    const test =
      'test("passes", () => new Promise((done) => { setTimeout(done, 50); Promise.reject(new Error("late")) }))'
    writeFileSync(join(root, 'late.test.mjs'), test)
    const reporter = [
      `--reporter=${resolve('scripts/lib/unhandled-reporter.mjs')}`,
      `--outputFile.unhandled=${unhandled}`
    ]
    spawnSync(process.execPath, [resolve('node_modules/vitest/vitest.mjs'), 'run', '--globals', ...reporter], {
      cwd: root
    })
    expect(unhandledResults(unhandled).failed).toEqual([
      expect.stringMatching(/late\.test\.mjs > outside of a test: late at .*late\.test\.mjs:1/)
    ])
  })

  it('count a missing or broken report as failed', () => {
    expect(vitestResults('/no/such/report').failed).toEqual(['unit tests: no report'])
    expect(playwrightResults(report('{')).failed).toEqual(['end-to-end tests: no report'])
  })

  it('name the seeds of a failed search, or how it ended', () => {
    const output = 'FAILED safety: x\n  replay: npm run sim -- --seed 7\n  replay: npm run sim -- --seed 9\n2 failed\n'
    expect(searchFailure(output)).toBe('simulator: npm run sim -- --seed 7; npm run sim -- --seed 9')
    expect(searchFailure('Error: out of memory\n')).toBe('simulator: Error: out of memory')
  })
})

it('repeats an installation from which npm left out the binary of the bundler', () => {
  const installed = { 'node_modules/rolldown': { version: '1.0.0' } }
  const lock = { ...installed, 'node_modules/@rolldown/binding-darwin-arm64': { version: '1.0.0', optional: true } }
  expect(installedDiffers(lock, installed)).toBe("the bundler's binary is missing")
  expect(installedDiffers(lock, lock)).toBeNull()
})
