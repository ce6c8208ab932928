/** Which of a submission's programs is graded, and which others are reported. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { describe, expect, test } from 'vitest'
import { inspect } from '../../src/main/programs/grading/prepare'
import { fingerprintOf, isStarter } from '../../src/main/programs/grading/starters'
import { starterOf } from '../../src/shared/programs/starters'
import { type Files, folderOf, fresh, prepareClass, tgz, zip } from './classes'

const textsIn = (folder: string): [string, string][] =>
  readdirSync(join(import.meta.dirname, folder))
    .filter((name) => name.includes('node.'))
    .map((name) => [name, readFileSync(join(import.meta.dirname, folder, name), 'utf8')])
const CURRENT = textsIn('../../resources/starters')
const RELEASED = textsIn('../released/0.3.0/starters')
const STARTER = new Map(CURRENT).get('node.py')!
const OLD_STARTER = new Map(RELEASED).get('node.py.txt')!
/** The smallest text that counts as a node. */
const node = (name: string): string => `print("in_reply_to", "tick", "${name}")\n`

describe('a starter', () => {
  test.each([...CURRENT, ...RELEASED])('%s is recognized', (_, text) => {
    const advice = `add '${fingerprintOf(text)}' to src/main/programs/grading/starters.ts`
    expect(isStarter(text), advice).toBe(true)
  })

  test("is recognized as Windows saves it, and with the student's name", () => {
    const saved = `\ufeff# Ada\n${STARTER.replaceAll('python3 node.py', 'py node.py')}`.replaceAll('\n', '\r\n')
    expect(isStarter(saved)).toBe(true)
  })

  test('with one more statement no longer counts as an unchanged starter', () =>
    expect(isStarter(`${STARTER}node.x = 1\n`)).toBe(false))
})

/** The graded file and the unused ones, or why there is none. */
async function choiceOf(files: Files): Promise<unknown> {
  const { program } = (await prepareClass(folderOf({ ...files, 'bob_2_9_node.py': '', 'cy_3_10_node.py': '' })))[0]!
  return typeof program === 'string' ? program : [program.file, ...program.unused]
}
const choiceIn = async (files: Files): Promise<unknown> =>
  JSON.parse(JSON.stringify(await choiceOf({ 'ada_1_1_a.zip': zip(files) })).replaceAll('a.zip/', ''))

test.each<[string, Files, string[] | string]>([
  ['a deeper program over the starter', { 'starter/node.py': STARTER, 'a/b/node.py': node('A') }, ['a/b/node.py']],
  ['a program of another name over an old starter', { 'node.py': OLD_STARTER, 'my.py': node('A') }, ['my.py']],
  ['a program in another language over the starter', { 'node.py': STARTER, 'node.mjs': node('A') }, ['node.mjs']],
  ['a program over a renamed starter', { 'node (1).py': STARTER, 'chord.py': node('A') }, ['chord.py']],
  ['the starter over a tool', { 'node.py': STARTER, 'plot.py': 'print(1)' }, ['node.py']],
  ['one of two starters', { 'a/node.py': STARTER, 'b/node.py': OLD_STARTER }, ['a/node.py']],
  [
    'nothing if two programs could replace the starter',
    { 'node.py': STARTER, 'a.py': node('A'), 'b.py': node('B') },
    'node.py is the unchanged starter, and the program may be a.py, b.py.'
  ],
  [
    'nothing if the program imports the starter',
    { 'node.py': STARTER, 'my.py': 'from node import *\nasync def tick(): pass' },
    'node.py is the unchanged starter, and the program may be my.py.'
  ],
  ['the only program, not its module', { 'chord.py': 'import rpc', 'rpc.py': node('A') }, ['chord.py']]
])('grades %s', async (_, files, choice) => expect(await choiceIn(files)).toEqual(choice))

test.each<[string, Files, string[]]>([
  ['a second version', { 'node_fixed.py': node('B') }, ['node_fixed.py']],
  ['a file of the same name in a folder', { 'old/node.py': 'pass' }, ['old/node.py']],
  ['a program in another language', { 'chord.mjs': node('B') }, ['chord.mjs']],
  ['a version that only a comment names', { 'node.py': `# import v2\n${node('A')}`, 'v2.py': node('B') }, ['v2.py']],
  ['a version with the name of a function', { 'node.py': `${node('A')}main()`, 'main.py': node('B') }, ['main.py']],
  [
    'a version that shares a module',
    { 'node.py': 'import rpc', 'v2.py': 'import rpc\ndef tick(): pass', 'rpc.py': node('A') },
    ['v2.py']
  ],
  ['a version, but not its module', { 'v2/my.py': 'import rpc', 'v2/rpc.py': node('B') }, ['v2/my.py']],
  ['a version that was saved as text', { 'node_final.txt': `${STARTER}node.x = 1\n` }, ['node_final.txt']],
  ['a version without a type', { final: `${OLD_STARTER}node.x = 1\n` }, ['final']],
  ['no log of messages, and no starter as text', { 'log.txt': 'tick state_ok in_reply_to', 'start.txt': STARTER }, []],
  ['no identical copy and no starter', { 'backup.py': node('A'), 'starter.py': STARTER }, []],
  ['no test and no tool', { 'test_node.py': node('B'), 'plot.py': 'import node' }, []],
  [
    'no module, however it is imported',
    {
      'node.py': 'from lib import (\n  a,\n)\nimport_module("sha-1")',
      'lib/a.py': `from .b import x\n${node('A')}`,
      'lib/b.py': node('B'),
      'sha-1.py': node('C')
    },
    []
  ]
])('beside node.py, reports %s', async (_, files, unused) =>
  expect(await choiceIn({ 'node.py': node('A'), ...files })).toEqual(['node.py', ...unused])
)

test.each<[string, Files, string[]]>([
  ['a module of JavaScript', { 'node.mjs': "import './lib/rpc.js'", 'lib/rpc.js': node('A') }, ['node.mjs']],
  ['a file of Go without `main`', { 'node.go': node('A'), 'rpc.go': node('B') }, ['node.go']],
  ['the files of a script that runs `make`', { 'run.sh': 'make -s run', 'node.py': node('A') }, ['run.sh']],
  [
    'the file that a script runs, unlike its second version',
    { 'run.sh': 'exec python3 node.py', 'node.py': node('A'), 'v2.py': node('B') },
    ['run.sh', 'v2.py']
  ]
])('does not report %s', async (_, files, choice) => expect(await choiceIn(files)).toEqual(choice))

test.each([
  ['a.zip', async (text: string) => zip({ 'node.py': text }, 0)],
  ['a.tar', async (text: string) => gunzipSync(await tgz([{ name: 'node.py' }, text]))]
])('the uncompressed archive %s is no second program', async (name, pack) =>
  expect(await choiceOf({ [`ada_1_1_${name}`]: await pack(`${STARTER}node.x = 1\n`) })).toEqual([`${name}/node.py`])
)

test.each([starterOf('go', false), starterOf('go', true), { build: 'go build -o ./out node.go', command: './out' }])(
  'grades a source of another name, not the output of $build',
  async (recipe) => {
    const files = { 'ada_1_1_main.go': node('A'), 'bob_2_9_b.zip': zip({ 'chord.exe': 'MZ', 'node.go': node('B') }) }
    expect(await prepareClass(folderOf(files), [recipe])).toMatchObject([
      { program: { file: 'main.go' }, text: node('A') },
      { program: { file: 'b.zip/node.go' }, text: node('B') }
    ])
  }
)

test.each<[string, string, string, string[]]>([
  ['reports a different earlier one', node('A'), node('B'), ['node.py', 'the earlier upload node.py']],
  ['does not report an identical earlier one', node('A'), node('A'), ['node.py']],
  ['does not report an earlier starter', STARTER, node('A'), ['node.py']]
])('of two uploads to Canvas, %s', async (_, earlier, later, choice) =>
  expect(await choiceOf({ 'ada_1_1_node.py': earlier, 'ada_1_2_node-1.py': later })).toEqual(choice)
)

test('of two uploads to Canvas, a later starter does not replace the program', async () => {
  const files = { 'ada_1_1_node.py': node('A'), 'ada_1_2_node-1.py': STARTER, 'bob_2_9_node.py': '' }
  expect((await prepareClass(folderOf(files)))[0]?.text).toBe(node('A'))
})

test('a folder that is graded in place reports other programs, and needs a copy to replace a starter', async () => {
  const inPlace = (files: Files) => inspect(folderOf(files), { command: 'python3 node.py' }, fresh())
  expect(await inPlace({ 'node.py': node('A'), 'x/v2.py': node('B') })).toMatchObject({
    program: { unused: ['x/v2.py'] }
  })
  expect(await inPlace({ 'node.py': STARTER, 'x/node.py': node('B') })).toBeNull()
})
