import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { ran } from '../test/testing'

// What the page is made of has tests of its own, and takes minutes.
vi.mock('../../verify/paper/run', () => ({ runExperiments: async () => ({}), checksOf: () => [] }))
vi.mock('../../verify/paper/page', () => ({
  pageOf: () => [
    { path: 'images/a.svg', text: 'a' },
    { path: 'paper.md', text: 'new' }
  ]
}))

test.each([
  [['--seed', 'abc'], 'seed is not a whole number from 0 to 4294967295: abc'],
  [['--seed', '-1'], '--seed'],
  [['--seed', '4294967296'], 'seed is not a whole number from 0 to 4294967295: 4294967296'],
  [['--slow'], '--slow'],
  [['extra'], 'extra']
])('%j is refused by name with exit code 2', async (argv, named) => {
  expect(await ran('paper', ...argv)).toMatchObject({ code: 2, err: expect.stringContaining(named) })
})

test('a folder that cannot be written is bad input, as for every command', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'paper-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  expect(await ran('paper', '--out', folder)).toMatchObject({ code: 0 })
  writeFileSync(join(folder, 'file'), '')
  const { code, err } = await ran('paper', '--out', join(folder, 'file'))
  expect([code, err]).toEqual([2, `torus-lab: no such folder: ${join(folder, 'file', 'images', 'a.svg')}\n`])
})

test.each([
  ['replaces the committed page', readFileSync('docs/learn/paper.md', 'utf8'), []],
  ["keeps the user's own page", '# My paper\n', ['paper.md.old']]
])('%s', async (_, before, backups) => {
  const folder = mkdtempSync(join(tmpdir(), 'paper-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  writeFileSync(join(folder, 'paper.md'), before)
  await ran('paper', '--out', folder)
  expect(readdirSync(folder).sort()).toEqual(['images', 'paper.md', ...backups])
  expect(readFileSync(join(folder, 'paper.md'), 'utf8')).toBe('new')
})

test('--help lists the options', async () => {
  expect(await ran('paper', '--help')).toMatchObject({
    code: 0,
    out: expect.stringMatching(/--seed N[^]*--out DIR[^]*--quick/)
  })
})
