import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { mainHelp } from './command-line'
import { EXIT } from './exit-codes'

test('the table of the docs has each exit code, and no other', () => {
  const [, table = ''] = readFileSync('docs/reference/command-line.md', 'utf8').split('| Exit code | Meaning |')
  const rows = [...table.matchAll(/^\| (\d+) \|/gm)].map(([, code]) => Number(code))
  expect(rows).toEqual([...new Set(Object.values(EXIT))])
})

test.each(['success', 'negative result', 'bad input', 'no answer'])('--help and the docs agree on "%s"', (meaning) => {
  const docs = readFileSync('docs/reference/command-line.md', 'utf8').toLowerCase()
  const documented = new RegExp(`^\\| (\\d+) \\|.*${meaning}`, 'm').exec(docs)?.[1]
  expect(mainHelp({})).toMatch(new RegExp(`^Exit codes:.* ${documented} [^,]*${meaning}`, 'm'))
})
