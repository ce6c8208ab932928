/** Students' files and output that are not UTF-8. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'csv-parse/sync'
import { expect, test } from 'vitest'
import { folderOf } from './classes'
import { folderWith, play, reference, scratch, shell } from './testing'

test('a program with a Latin-1 comment is found by its content, and graded', async () => {
  const source = Buffer.concat([Buffer.from('// Zoë Müller\n', 'latin1'), Buffer.from(reference('recursive.mjs'))])
  const level = { name: 'Store', nodes: 1, points: 10, steps: [{ put: { a: '1' }, expect: { writes: 'kept' } }] }
  folderWith('.', 'store.jsonc', JSON.stringify(level))
  const download = folderOf({ 'zoe_1_1_chord.mjs': source })
  const { output } = await shell(`torus-lab grade --class ${download} --format canvas --levels store.jsonc --out out`)
    .ended
  const rows = parse(readFileSync(join(scratch, 'out/grades.csv')), { columns: true, bom: true })
  expect(rows, output).toMatchObject([{ score: '10', status: 'graded' }])
})

test.each(['stdout', 'stderr'])('invalid bytes on %s are quoted in the result', async (stream) => {
  const program = `process.${stream}.write(Buffer.from('caf\\xe9\\n', 'latin1'), () => process.exit(1))`
  const { failure } = await play(folderWith(stream, 'node.mjs', program), 1, { command: 'node node.mjs' })
  expect(JSON.stringify(failure)).toContain('caf\ufffd')
})
