import { lstatSync, mkdtempSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { writeOutput } from './output-file'

test.skipIf(process.platform === 'win32')('a linked table stays linked, and its copy stays private', () => {
  const folder = mkdtempSync(join(tmpdir(), 'torus-lab-output-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const [link, target] = [join(folder, 'grades.csv'), join(folder, 'shared.csv')]
  writeFileSync(target, 'old', { mode: 0o600 })
  symlinkSync(target, link)
  writeOutput(link, 'new')
  expect(lstatSync(link).isSymbolicLink()).toBe(true)
  expect([readFileSync(target, 'utf8'), readFileSync(`${link}.old`, 'utf8')]).toEqual(['new', 'old'])
  expect(statSync(`${link}.old`).mode & 0o777).toBe(0o600)
})

test.skipIf(process.platform === 'win32')('if the copy of a table cannot be made, the error names the copy', () => {
  const folder = mkdtempSync(join(tmpdir(), 'torus-lab-output-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  // The copy's name is too long. Permissions would not stop root.
  const table = join(folder, `${'a'.repeat(250)}.csv`)
  writeFileSync(table, 'old')
  expect(() => writeOutput(table, 'new')).toThrow(/\.csv\.old$/)
  expect(readFileSync(table, 'utf8')).toBe('old')
})
