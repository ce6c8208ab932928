/** The workflow must run every suite, and on macOS and Windows only the tests that can pass there. */
import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { posix, relative, resolve } from 'node:path'
import { expect, test } from 'vitest'
import { createVitest } from 'vitest/node'
import { parse } from 'yaml'
import { searchesByArea } from './lib/nightly-searches'
import { REQUIRED_SUITES } from './lib/tiers'

interface Job {
  'runs-on': string
  needs?: string[]
  strategy?: { matrix: { os?: string[]; include?: { suite?: string }[] } }
  steps: { run?: string }[]
}

const ROOT = resolve(import.meta.dirname, '..')
const read = (path: string): string => readFileSync(resolve(ROOT, path), 'utf8')
const { jobs } = parse(read('.github/workflows/build.yml')) as { jobs: Record<string, Job> }

test('the installers wait for every suite', () => {
  expect(jobs['suite']?.strategy?.matrix.include?.map(({ suite }) => suite)).toEqual(REQUIRED_SUITES)
  expect(jobs['installers']?.needs).toEqual(Object.keys(jobs).filter((job) => !['installers', 'release'].includes(job)))
})

test('the nightly workflow searches every area', () => {
  const { searches } = parse(read('.github/workflows/nightly.yml')).jobs
  expect(searches.strategy.matrix.area).toEqual(Object.keys(searchesByArea('1')))
})

test("macOS and Windows run the README's two commands", () => {
  expect(jobs['readme']?.strategy?.matrix.os?.map((os) => os.split('-')[0])).toEqual(['macos', 'windows'])
  expect(jobs['readme']?.steps.flatMap(({ run }) => run ?? [])).toEqual([
    'node e2e/platforms/npm-start.mjs window',
    'npm test'
  ])
})

/** The files, and all test support that they import, directly or not. */
function withSupport(files: string[]): string[] {
  const found = new Set(files)
  for (const file of found)
    for (const [, name = ''] of read(file).matchAll(/ from '(\.[^']+)'/g)) {
      const imported = posix.join(posix.dirname(file), `${name}.ts`)
      if (/^e2e\/|\/test\//.test(imported) && existsSync(resolve(ROOT, imported))) found.add(imported)
    }
  return [...found]
}

test('a test that runs outside Linux uses POSIX features only behind a check of the platform', async () => {
  const vitest = await createVitest('test', { root: ROOT, watch: false, project: ['pure', 'ring', 'searches'] })
  const units = (await vitest.globTestSpecifications()).map(({ moduleId }) => relative(ROOT, moduleId))
  await vitest.close()
  const specs = execFileSync('git', ['grep', '-l', "'@first'", '*.spec.ts'], { cwd: ROOT, encoding: 'utf8' })
  const files = withSupport([...units, ...specs.trim().split('\n')])
  expect(files).toContain('e2e/harness/process.ts')
  const usesPosix = /kill\('SIG(?!KILL)|mkfifo|chmodSync\(|'\/(proc|dev)\b|\('((ba)?sh|python3|npm)'|127\.0\.0\.[2-9]/
  expect(files.filter((file) => usesPosix.test(read(file)) && !read(file).includes('process.platform'))).toEqual([])
})

// Timers of closed sockets outlive their test. One that fires under a false clock can disable timeouts in later files.
test('a test that shares its process with real sockets does not replace a clock', async () => {
  const vitest = await createVitest('test', { root: ROOT, watch: false, project: ['rings'] })
  const files = (await vitest.globTestSpecifications()).map(({ moduleId }) => relative(ROOT, moduleId))
  await vitest.close()
  expect(files).toContain('src/main/gateway/rest/stream.test.ts')
  const replacesClock = /spyOn\((performance|Date)\b|useFakeTimers|setSystemTime/
  expect(withSupport(files).filter((file) => replacesClock.test(read(file)))).toEqual([])
})

// A test installs a missing server only as root, and GitHub runs the jobs as an ordinary user.
test.each(['build', 'nightly'])('%s.yml installs every server that a test needs', (name) => {
  const calls = execFileSync('git', ['grep', '-ohE', "missingServer\\('[a-z-]+", 'e2e'], {
    cwd: ROOT,
    encoding: 'utf8'
  })
  const servers = calls.match(/(?<=')[a-z-]+/g) ?? []
  const installed = /apt-get install -y (.*)/.exec(read(`.github/workflows/${name}.yml`))?.[1]?.split(' ')
  expect(servers).toContain('prometheus')
  expect(installed).toEqual(expect.arrayContaining(servers))
})
