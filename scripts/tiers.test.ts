/** No test falls between the tiers. */
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { relative } from 'node:path'
import { beforeAll, expect, test } from 'vitest'
import { FULL_TESTS } from './lib/electron-node.mjs'
import { searchesByArea, VITEST } from './lib/nightly-searches'
import { ROOT, inRoot } from './lib/project.mjs'
import { TIERS } from './lib/tiers'

const SEARCHES = Object.values(searchesByArea('1')).flat()

const git = (...args: string[]) => execFileSync('git', args, { cwd: ROOT, encoding: 'utf8' }).trim().split('\n')
const node = (...args: string[]) => execFileSync(process.execPath, args, { cwd: ROOT, encoding: 'utf8' })
const read = (file: string) => readFileSync(inRoot(file), 'utf8')
const UNIT_TESTS = git('ls-files', '*.test.ts', '*.test.tsx')

/** The files that Vitest runs with these arguments. */
function filesOf(args: readonly string[]) {
  const listed = JSON.parse(node(VITEST, 'list', ...args, '--filesOnly', '--json')) as { file: string }[]
  return listed.map(({ file }) => relative(ROOT, file))
}

let full: string[]
let nightly: { files: string[]; variables: string[] }[]

beforeAll(() => {
  full = filesOf([...TIERS.full.projects, 'compose'].map((name) => `--project=${name}`))
  nightly = SEARCHES.filter(({ args }) => args[0] === VITEST).map(({ args, env = {} }) => ({
    files: filesOf(args.slice(2)),
    variables: ['FUZZ_SEED', ...Object.keys(env)]
  }))
})

test('every unit test runs in the full or the nightly tier', () => {
  const run = new Set([...full, ...nightly.flatMap(({ files }) => files)])
  expect(UNIT_TESTS.filter((file) => !run.has(file))).toEqual([])
})

test('every end-to-end test runs in a suite of the full tier, or takes the pictures of the docs', () => {
  const projects = [...TIERS.full.suites, 'web', 'shots']
  const list = node('node_modules/@playwright/test/cli.js', 'test', '--list', '--reporter=list')
  const run = [...list.matchAll(/\[([\w-]+)\] › (\S+\.spec\.ts):/g)].flatMap(([, project = '', file]) =>
    projects.includes(project) ? [`e2e/${file}`] : []
  )
  expect(git('ls-files', '*.spec.ts').filter((file) => !run.includes(file))).toEqual([])
})

test('the full tier has short searches over captions and restarts', () => {
  const searches = [
    'e2e/api/impatient-user.test.ts',
    'src/main/lab/test/overlap-search.test.ts',
    'e2e/restarts/search.test.ts'
  ]
  expect(full).toEqual(expect.arrayContaining(searches))
})

test.each([
  ['TORUS_LAB_CASES', 'casesToPlay('],
  ['TORUS_LAB_RESTARTS', 'testRestarts('],
  ['TORUS_LAB_PROGRAM_SEEDS', 'IS_NIGHTLY'],
  ...['RESTART_SEEDS', 'USERS', 'DISK_FAULTS', 'CHURNS', 'MEMORY']
    .map((name) => `TORUS_LAB_${name}`)
    .concat('FUZZ_CALLS', 'FUZZ_SEED')
    .map((name) => [name, `process.env['${name}']`])
])('the nightly tier sets %s for every unit test that plays more with it', (variable, use) => {
  // `npm run fuzz` runs the fuzzer.
  const readers = UNIT_TESTS.filter((file) => !/^(scripts|e2e\/fuzz)\//.test(file) && read(file).includes(use))
  const run = nightly.filter(({ variables }) => variables.includes(variable)).flatMap(({ files }) => files)
  expect(readers).not.toEqual([])
  expect(readers.filter((file) => !run.includes(file))).toEqual([])
})

test('the nightly tier plays every seed of the suite `simulator`', () => {
  expect(SEARCHES).toContainEqual({
    args: ['scripts/test.mjs', '--only', 'simulator'],
    env: { TORUS_LAB_CASES: 'all' }
  })
})

test("every unit test of the system's modules runs on Electron's Node, in one tier only", () => {
  const inFull = FULL_TESTS.map((filter) => UNIT_TESTS.filter((file) => file.startsWith(filter)))
  expect(FULL_TESTS.filter((_, i) => inFull[i]?.length === 0)).toEqual([])
  const inNightly = SEARCHES.flatMap(({ args }) => (args[2] === 'electron-node' ? args.slice(3) : []))
  const run = [...inFull.flat(), ...inNightly]
  expect(run).toEqual(
    expect.arrayContaining(UNIT_TESTS.filter((file) => /^src\/main\/(cli|cluster|rpc|store|util)\//.test(file)))
  )
  expect(new Set(run).size).toBe(run.length)
})
