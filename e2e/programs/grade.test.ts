/** `grade`, `levels` and `scenario --program`, as a teacher runs them. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'csv-parse/sync'
import { describe, expect, test } from 'vitest'
import { inlineLab, ok } from '../../src/main/lab/test/testing'
import { folderWith, lacks, reference, scratch, shell } from './testing'

const PROGRAM = '--program "python3 node.py"'
const LEVELS = '--levels store.jsonc bonus.jsonc'
const NODE = reference('recursive.py')
const level = (name: string, more: object): string =>
  JSON.stringify({ name, nodes: 1, steps: [{ put: { a: '1' }, expect: { writes: 'kept' } }], ...more })
const read = (file: string): string => readFileSync(join(scratch, file), 'utf8')

folderWith('.', 'store.jsonc', level('Store', { points: 10 }))
folderWith('.', 'bonus.jsonc', level('Two nodes', { points: 2, bonus: true, nodes: 2 }))
folderWith('.', 'stabilize.jsonc', level('Stabilize', { nodes: 2, steps: [{ stabilize: 'n1' }] }))
folderWith('class/ada', 'node.py', NODE)
folderWith('class/=1+1', 'node.py', NODE.replace('await stabilize()', 'print("<script>\\x1b[2J")'))
folderWith('class/empty', 'notes.txt', '')

describe.skipIf(lacks('python3'))('grading', () => {
  test('writes a CSV, JUnit, pages and recordings, and keeps what programs say as text', async () => {
    const { code, output } = await shell(`torus-lab grade class/* ${PROGRAM} --no-isolate --out grades ${LEVELS}`).ended
    expect(output).toContain('ada: 12 of 10')
    expect(code).toBe(0)
    const rows = parse(read('grades/grades.csv'), { bom: true }) as string[][]
    expect(rows[0]).toEqual([
      'submission',
      'score',
      'max',
      'level 1',
      'level 2',
      'first failure',
      'status',
      'id',
      'late',
      'remarks'
    ])
    expect(
      rows
        .slice(1)
        .map((row) => row.slice(0, 7))
        .sort()
    ).toEqual([
      ["'=1+1", '0', '10', '0', '0', expect.stringContaining('wrote a line to stdout that is not JSON'), 'graded'],
      ['ada', '12', '10', '10', '2', '', 'graded'],
      ['empty', '0', '10', '0', '0', expect.stringContaining('could not be started'), 'needs attention']
    ])
    expect(read('grades/junit.xml')).toContain('<testsuite name="ada" tests="2" failures="0" time=')
    expect(read('grades/junit.xml')).toContain('<testsuite name="empty" tests="1" failures="1" time=')
    for (const file of ['grades/junit.xml', 'grades/=1+1/index.html']) {
      expect(read(file)).toContain('script')
      expect(read(file)).not.toContain('<script>')
      expect(read(file)).not.toContain('\u001b')
    }
    expect(read('grades/=1+1/index.html')).toContain('href="level-1.torus.json"')
    expect(read('grades/empty/index.html')).toContain('Not played, because the program did not start')
    expect(existsSync(join(scratch, 'grades/ada/level-1.torus.json'))).toBe(false)
    const lab = inlineLab()
    await ok(lab, 'snapshot.read', { text: read('grades/=1+1/level-1.torus.json') }).finally(() => lab.close())
  })

  test("writes Gradescope's results", async () => {
    await shell(`torus-lab grade class/ada ${PROGRAM} --gradescope results/results.json ${LEVELS}`).ended
    expect(JSON.parse(read('results/results.json'))).toMatchObject({
      score: 12,
      tests: [
        { name: 'Level 1: Store', score: 10, max_score: 10, status: 'passed' },
        { name: 'Level 2: Two nodes (bonus)', score: 2, max_score: 0, status: 'passed' }
      ]
    })
  })

  test('plays a scenario file on a program', async () => {
    const { code, output } = await shell('torus-lab scenario store.jsonc --program "python3 class/ada/node.py"').ended
    expect(output).toContain('passed Store (program, seed 1')
    expect(code).toBe(0)
  })

  test.each([
    [`grade class/nobody ${PROGRAM} --out grades`, 'not a folder: class/nobody'],
    [`grade class/* ${PROGRAM} --gradescope results.json`, '--gradescope takes one submission: 3'],
    ['grade --class store.jsonc --out grades', '--class cannot be read (not a zip archive, or cut short): store.jsonc'],
    ['grade --class class --out grades --gradebook moodle', "--gradebook moodle needs its students' ids"],
    ['grade --class class --out grades --format canvas', '--format canvas fits none of the names'],
    ['grade --class class --out grades --gradebook canvas --points 12,5', 'such as 20 or 12.5: 12,5'],
    [`levels ${PROGRAM} --levels stabilize.jsonc`, "not available for a program's nodes: steps.0.stabilize"],
    ['levels --program no-such-program', 'could not be started with "no-such-program"']
  ])('refuses %s', async (command, message) => {
    expect(await shell(`torus-lab ${command}`).ended).toEqual({ code: 2, output: expect.stringContaining(message) })
  })
})
