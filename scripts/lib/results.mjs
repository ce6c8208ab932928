/** Reads the reports of the test runners. */
import { readFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { ROOT } from './project.mjs'

const SHOWN_FRAMES = 6

/**
 * Counts of passed and skipped tests, and one line per failed test: file, name and the first line of its error. `skips`
 * has an entry for each suite or file that skipped tests, with `isWhole` if it ran none.
 *
 * @returns {{ passed: number, failed: string[], skipped: number, skips: { what: string, isWhole: boolean }[] }}
 */
export function noResults() {
  return { passed: 0, failed: [], skipped: 0, skips: [] }
}

export function addResults(a, b) {
  return {
    passed: a.passed + b.passed,
    failed: [...a.failed, ...b.failed],
    skipped: a.skipped + b.skipped,
    skips: [...a.skips, ...b.skips]
  }
}

/** The results of a suite that cannot run. */
export function skippedSuite(reason) {
  return { ...noResults(), skipped: 1, skips: [{ what: reason, isWhole: true }] }
}

function skipsOfFile(file, statuses) {
  const count = statuses.filter((status) => ['skipped', 'pending', 'todo'].includes(status)).length
  return count === 0
    ? []
    : [{ what: `${file}, ${count} of ${statuses.length} tests`, isWhole: count === statuses.length }]
}

/**
 * The last lines of a run, which name every skip and failure, and whether the run passed. A suite among `required`
 * fails if it was skipped, or if one of its files ran no test.
 *
 * @param {Record<string, ReturnType<typeof noResults>>} bySuite
 * @param {readonly string[]} required
 */
export function summaryOf(bySuite, required = []) {
  const sum = Object.values(bySuite).reduce(addResults, noResults())
  const skips = Object.entries(bySuite).flatMap(([suite, results]) =>
    results.skips.map(({ what, isWhole }) => ({
      text: `${suite}: ${what}`,
      fails: isWhole && required.includes(suite)
    }))
  )
  const failed = [...sum.failed, ...skips.filter(({ fails }) => fails).map(({ text }) => `may not be skipped: ${text}`)]
  const lines = [
    ...skips.map(({ text }) => `skipped: ${text}`),
    ...failed.map((test) => `failed: ${test}`),
    `${sum.passed} passed, ${failed.length} failed, ${sum.skipped} skipped`
  ]
  return { lines, hasPassed: failed.length === 0 }
}

function failure(test, error = '') {
  const [first] = stripVTControlCharacters(error).trim().split('\n')
  return `${test}: ${first || 'see its output'}`
}

function read(path) {
  try {
    return JSON.parse(readFileSync(path, 'utf8'))
  } catch {
    return undefined
  }
}

/** Vitest's JSON report. A file that fails to load counts as one failed test, and so does a missing report. */
export function vitestResults(path) {
  const report = read(path)
  if (report === undefined) return { ...noResults(), failed: [failure('unit tests', 'no report')] }
  return {
    passed: report.numPassedTests,
    failed: report.testResults.flatMap(failuresOfFile),
    skipped: report.numPendingTests + report.numTodoTests,
    skips: report.testResults.flatMap(({ name, assertionResults }) =>
      skipsOfFile(
        relative(ROOT, name),
        assertionResults.map(({ status }) => status)
      )
    )
  }
}

function failuresOfFile({ name, status, message, assertionResults }) {
  const file = relative(ROOT, name)
  const failed = assertionResults.filter((test) => test.status === 'failed')
  if (status === 'failed' && failed.length === 0) return [failure(file, message)]
  return failed.map(({ fullName, failureMessages }) => failure(`${file} > ${fullName.trim()}`, failureMessages[0]))
}

/** The errors that unhandled-reporter.mjs saved, each with its test file and its innermost frames. */
export function unhandledResults(path) {
  const failed = (read(path) ?? []).map(({ file, message, stack = '' }) => {
    const frames = (stack.match(/(?<=^\s+)at .*/gm) ?? []).slice(0, SHOWN_FRAMES)
    const where = file === undefined ? 'unit tests' : relative(ROOT, file)
    return [failure(`${where} > outside of a test`, message), ...frames].join(' ')
  })
  return { ...noResults(), failed }
}

/** The slowest files in Vitest's report, with their durations. */
export function slowestFiles(path, count = 10) {
  const took = ({ startTime, endTime }) => (endTime - startTime) / 1000
  const files = (read(path)?.testResults ?? []).sort((a, b) => took(b) - took(a)).slice(0, count)
  return files.map((file) => `${relative(ROOT, file.name)} ${took(file).toFixed(0)} s`)
}

/** Playwright's JSON report. A test that passed on a retry counts as passed. */
export function playwrightResults(path) {
  const report = read(path)
  if (report?.stats === undefined) return { ...noResults(), failed: [failure('end-to-end tests', 'no report')] }
  const { config, suites, errors, stats } = report
  const outsideTests = errors.map(({ message }) => failure('end-to-end tests', message))
  const tests = suites.flatMap((suite) => testsOf(suite, relative(ROOT, config.rootDir)))
  const failed = tests
    .filter(({ status }) => status === 'unexpected')
    .map(({ file, title, results }) => failure(`${file} > ${title}`, results.at(-1)?.error?.message))
  const skips = [...Map.groupBy(tests, ({ file }) => file)].flatMap(([file, own]) =>
    skipsOfFile(
      file,
      own.map(({ status }) => status)
    )
  )
  return { passed: stats.expected + stats.flaky, failed: [...outsideTests, ...failed], skipped: stats.skipped, skips }
}

function testsOf({ specs, suites = [] }, folder) {
  const own = specs.flatMap(({ file, title, tests }) =>
    tests.map((test) => ({ ...test, file: join(folder, file), title }))
  )
  return [...own, ...suites.flatMap((suite) => testsOf(suite, folder))]
}

/** Summarizes a failed simulator search: the commands that replay its failing seeds, or else its last line. */
export function searchFailure(output) {
  const replays = [...output.matchAll(/^ *replay: (.+)$/gm)].map(([, command]) => command)
  return failure('simulator', replays.join('; ') || output.trim().split('\n').at(-1))
}
