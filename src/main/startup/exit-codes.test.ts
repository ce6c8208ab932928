import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { EXIT } from './exit-codes'

test('the table of the docs has each exit code, and no other', () => {
  const [, table = ''] = readFileSync('docs/reference/command-line.md', 'utf8').split('| Exit code | Meaning |')
  const rows = [...table.matchAll(/^\| (\d+) \|/gm)].map(([, code]) => Number(code))
  expect(rows).toEqual([...new Set(Object.values(EXIT))])
})
