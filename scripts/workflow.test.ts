/** The workflow must run every suite, and on macOS and Windows only the tests that can pass there. */
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { relative, resolve } from 'node:path'
import { expect, test } from 'vitest'
import { createVitest } from 'vitest/node'
import { parse } from 'yaml'

interface Job {
  'runs-on': string
  needs?: string[]
  strategy?: { matrix: { include?: { suite?: string }[] } }
  steps: { run?: string }[]
}

const ROOT = resolve(import.meta.dirname, '..')
const read = (path: string): string => readFileSync(resolve(ROOT, path), 'utf8')
const { jobs } = parse(read('.github/workflows/build.yml')) as { jobs: Record<string, Job> }

test('the installers wait for every suite', () => {
  const suites = /^const ALL = \[(.*)\]$/m.exec(read('scripts/test.mjs'))?.[1]?.match(/\w+/g)
  expect(jobs['suite']?.strategy?.matrix.include?.map(({ suite }) => suite)).toEqual(suites)
  expect(jobs['installers']?.needs).toEqual(Object.keys(jobs).filter((job) => !['installers', 'release'].includes(job)))
})

test('a test that runs outside Linux uses POSIX features only behind a check of the platform', async () => {
  const runs = Object.values(jobs)
    .filter((job) => !job['runs-on'].startsWith('ubuntu'))
    .flatMap(({ steps }) => steps.map(({ run = '' }) => run).filter((run) => /npm (run )?test|\.ci\/run/.test(run)))
  expect(runs).toEqual([expect.stringMatching(/^npm run test:unit --( --project=\w+)+$/)])
  const vitest = await createVitest('test', {
    root: ROOT,
    watch: false,
    project: runs.join().match(/(?<==)\w+/g) ?? []
  })
  const files = (await vitest.globTestSpecifications()).map(({ moduleId }) => relative(ROOT, moduleId))
  await vitest.close()
  expect(files).not.toEqual([])
  const usesPosix = /SIGSTOP|mkfifo|chmodSync|'\/(proc|dev)\/|\('(ba)?sh'/
  expect(files.filter((file) => usesPosix.test(read(file)) && !read(file).includes('process.platform'))).toEqual([])
})

test('every test file belongs to a project', async () => {
  const vitest = await createVitest('test', { root: ROOT, watch: false })
  const included = (await vitest.globTestSpecifications()).map(({ moduleId }) => relative(ROOT, moduleId))
  await vitest.close()
  const files = execFileSync('git', ['ls-files', '*.test.ts', '*.test.tsx'], { cwd: ROOT, encoding: 'utf8' })
  expect(included).toEqual(expect.arrayContaining(files.trim().split('\n')))
})
