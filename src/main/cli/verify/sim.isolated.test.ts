import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { ran } from '../test/testing'

let folder = ''
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'torus-lab-sim-'))
})
afterEach(() => rmSync(folder, { recursive: true }))

const run = (...argv: string[]) => ran('sim', ...argv)

test.each([
  [['--seed', 'x'], '--seed is not a whole number from 0 to 2147483648: x'],
  [['--seed', '2147483649'], '--seed is not a whole number from 0 to 2147483648: 2147483649'],
  [['--seeds', '0'], '--seeds is not a whole number from 1 to 2147483648: 0'],
  [['--events', '-1'], '--events is not a whole number from 1 to 10000000: -1'],
  [['--events', '0'], '--events is not a whole number from 1 to 10000000: 0'],
  [['--minutes', 'soon'], '--minutes is not a number above 0: soon'],
  [['--seed', '1', '--seeds', '2'], '--seed cannot be combined with --seeds or --first-seed: 1'],
  [['--save', 'x.json'], '--save needs --seed: x.json'],
  [['--replay', 'x.json', '--seed', '3'], '--replay cannot be combined with options that choose a run: x.json'],
  [['--seeds', '5', '--min-seeds', '6'], '--min-seeds is not a whole number from 0 to 5: 6'],
  [['--places', '2'], 'unknown option: --places'],
  [['--mutant', 'pad-self'], 'unknown option: --mutant']
])('a bad option is named: %j', async (argv, message) => {
  const { code, out, err } = await run(...argv)
  expect({ code, out }).toEqual({ code: 2, out: '' })
  expect(err).toContain(`torus-lab: ${message}`)
})

test('seeds are run and summed up', async () => {
  const { code, out } = await run('--seeds', '3', '--first-seed', '7', '--events', '500')
  expect(code).toBe(0)
  expect(out).toMatch(/^3 seeds from 7: \d+ events/)
  expect(out).toMatch(/0 failed\n$/)
})

test.each([[[]], [['--group']]])('running out of time fails only below --min-seeds: %j', async (mode) => {
  // 0.06 ms: at most one seed starts.
  const hurried = [...mode, '--events', '200', '--minutes', '0.000001']
  expect(await run(...hurried)).toMatchObject({ code: 0, out: expect.stringContaining('seeds not run') })
  expect(await run(...hurried, '--min-seeds', '100')).toMatchObject({
    code: 2,
    err: expect.stringMatching(/^torus-lab: too few seeds run before the time limit: [01] \(--min-seeds 100\)\n$/)
  })
  expect(await run(...mode, '--events', '200', '--seeds', '2', '--min-seeds', '2')).toMatchObject({ code: 0, err: '' })
})

test('a run of one seed prints a trace hash, and the same output when repeated', async () => {
  const [first, second] = [await run('--seed', '5', '--events', '500'), await run('--seed', '5', '--events', '500')]
  expect(first.out).toMatch(/\ntrace [0-9a-f]{16}\n$/)
  expect(second).toEqual(first)
})

test('a run is saved and replayed', async () => {
  const file = join(folder, 'run.json')
  const saved = await run('--seed', '4', '--events', '800', '--save', file)
  expect(saved.code).toBe(0)
  const replayed = await run('--replay', file)
  expect(replayed.code).toBe(0)
  expect(replayed.out).toContain('the same run as in the file')
  expect(replayed.out).toContain(/trace [0-9a-f]{16}/.exec(saved.out)?.[0])
})

test('a trace file of the first release is replayed', async () => {
  const file = join(folder, 'old.json')
  const fault = { atEvent: 40, kind: 'broken-link', a: 0.1, b: 0.6, c: 0.4, ms: 900 }
  const old = {
    format: 'torus-lab-trace',
    version: 1,
    seed: 3,
    events: 300,
    faults: [fault],
    trace: 'x',
    failure: null
  }
  writeFileSync(file, JSON.stringify(old))
  expect(await run('--replay', file)).toMatchObject({
    code: 0,
    out: expect.stringContaining('a different run from the file')
  })
})

test('a file that is not a trace, has another version or is malformed is named', async () => {
  const file = join(folder, 'run.json')
  await run('--seed', '4', '--events', '300', '--save', file)
  const good = JSON.parse(readFileSync(file, 'utf8'))
  const cases: [unknown, string][] = [
    [{}, `not a trace file: ${file}`],
    [{ ...good, version: 3 }, 'trace file version not supported: 3 (this lab reads up to 2)'],
    [{ ...good, faults: [{ ...good.faults[0], kind: 'earthquake' }] }, 'trace file is malformed at faults.0.kind']
  ]
  for (const [content, message] of cases) {
    writeFileSync(file, JSON.stringify(content))
    const { code, err } = await run('--replay', file)
    expect(code).toBe(2)
    expect(err).toContain(`torus-lab: ${message}`)
  }
  expect((await run('--replay', join(folder, 'none.json'))).err).toContain('trace file cannot be read')
})

test('--help lists the options and exit codes', async () => {
  const { code, out } = await run('--help')
  expect(code).toBe(0)
  expect(out).toContain('--first-seed N')
  expect(out).toContain('3 the ring did not heal')
})
