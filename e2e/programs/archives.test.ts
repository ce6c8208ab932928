/** What the archives in a student's folder mean for the grade. */
import { globSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'csv-parse/sync'
import { describe, expect, test } from 'vitest'
import { below, type Files, folderOf, fresh, prepareClass, tgz, zip } from './classes'
import { folderWith, lacks, reference, ROOT, shell } from './testing'

const LEVEL = JSON.stringify({ name: 'Store', nodes: 1, steps: [{ put: { a: '1' }, expect: { writes: 'kept' } }] })
const LEVELS = `--levels "${join(folderWith('.', 'store.jsonc', LEVEL), 'store.jsonc')}"`
const NODE = reference('recursive.py')
const DRAFT = NODE.replace('node.store[body["key"]] = ', '')
const STARTER = readFileSync(join(ROOT, 'resources/starters/node.py'), 'utf8')
const HANDOUT = zip({
  'hw/node.py': STARTER,
  'hw/run.sh': 'python3 node.py\n',
  'hw/README.txt': 'Set in_reply_to (see below).'
})
const FIGURES = zip({ 'hops.png': '', 'plot.py': 'for tick in ticks(): pass', 'trace.json': '{"in_reply_to": 1}' })

async function rowsOf(args: string, cwd: string): Promise<Record<string, string>[]> {
  const out = fresh()
  await shell(`torus-lab grade ${args} --no-isolate --out ${out} ${LEVELS}`, cwd).ended
  return parse(readFileSync(join(out, 'grades.csv')), { columns: true, bom: true })
}

const stateOf = (cwd: string) => globSync('**', { cwd }).map((file) => [file, statSync(join(cwd, file)).mtimeMs])

describe.skipIf(lacks('python3'))('a draft', () => {
  test.each<[string, string | Buffer, string]>([
    ['handout.zip', HANDOUT, 'graded'],
    ['figures.zip', FIGURES, 'graded'],
    ['copy.zip', zip({ 'chord/node.py': DRAFT }), 'graded'],
    ['final.zip', zip({ 'chord/node.py': NODE }), 'needs attention'],
    ['final.tar.xz', '\u00fd7zXZ\0', 'needs attention'],
    ['final.txz', '\u00fd7zXZ\0', 'needs attention'],
    ['final.rar', 'Rar!', 'needs attention'],
    ['final.7z', '7z', 'needs attention']
  ])('beside %s has the same status in a class as alone, and stays unchanged', async (name, archive, status) => {
    const folder = folderOf({
      'ada/node.py': DRAFT,
      [`ada/${name}`]: archive,
      'bob/node.py': NODE,
      [`bob/${name}`]: archive
    })
    const before = stateOf(folder)
    const ada = { score: '0', status, remarks: status === 'graded' ? '' : expect.stringContaining(name) }
    expect(await rowsOf('ada bob', folder)).toMatchObject([ada, { score: '1', status: 'graded' }])
    expect(await rowsOf('ada --program "python3 -B node.py"', folder)).toMatchObject([ada])
    expect(stateOf(folder)).toEqual(before)
  })

  test('keeps its row in a subfolder beside figures.zip, if the command names no file', async () => {
    const folder = folderOf({ 'ada/hw/node.py': DRAFT, 'ada/figures.zip': FIGURES })
    expect(await rowsOf('ada --build true --program "python3 -m node"', folder)).toMatchObject([
      { score: '0', status: 'graded' }
    ])
  })
})

const C = (version: number): string => `int main() { reply("in_reply_to", ${version}); }`
const SPLIT = { 'node.py': 'import ring\nprint("in_reply_to")', 'ring.py': 'size = 1' }

test.each<[string, string, Files, Files, boolean]>([
  ['another version of a module', 'python3 node.py', SPLIT, { ...SPLIT, 'ring.py': 'size = 2' }, true],
  ['only a corrected module', 'python3 node.py', SPLIT, { 'fix/ring.py': 'size = 2' }, true],
  ['another node among its libraries', 'python3 node.py', SPLIT, { 'node_modules/a/node.py': NODE }, false],
  ['the same modules and a report', 'python3 node.py', SPLIT, { ...SPLIT, 'report.pdf': 'Chord' }, false],
  ['a node that uses a shared library', 'python3 node.py', { 'node.py': 'a' }, { 'node.py': 'b' }, true],
  ['a node that was saved as text', 'python3 node.py', SPLIT, { 'final.txt': NODE }, true],
  ['only tests', 'python3 node.py', SPLIT, { 'test_node.py': NODE }, false],
  ['another node in C', 'make run', { Makefile: '', 'node.c': C(1) }, { 'node.c': C(2) }, true],
  ['the same node in C', 'make run', { Makefile: '', 'node.c': C(1) }, { 'node.c': C(1) }, false],
  [
    'another node behind the same script',
    'sh run.sh',
    { 'run.sh': 'make', 'a.c': C(1) },
    { 'run.sh': 'make', 'a.c': C(2) },
    true
  ],
  [
    'the same files from Windows',
    'sh run.sh',
    { 'run.sh': 'make\r\n', 'a.c': C(1) },
    { 'run.sh': 'make\r\n', 'a.c': C(1) },
    false
  ]
])('tells whether an archive with %s is another program', async (_, command, own, packed, isOther) => {
  const folder = folderOf({ ...below('ada', { ...own, 'a.zip': zip(packed), 'b.zip': zip(packed) }), 'bob/x': '' })
  const [ada] = await prepareClass(folder, [{ command }])
  expect(ada?.program).toMatchObject({ unused: isOther ? ['a.zip', 'b.zip'] : [] })
})

test.each<[string, Files, string[]]>([
  ['at the top', { 'node.py': 'A' }, ['node.py']],
  ['in a subfolder', { 'hw/node.py': 'A' }, ['hw/node.py']],
  ['in an archive', { 'hw.zip': zip({ 'node.py': 'A' }) }, ['hw.zip', 'hw.zip.unpacked/node.py']]
])('a program %s is built beside the other archives, but not their files', async (_, files, expected) => {
  const all = { ...files, 'old.tgz': await tgz([{ name: 'a/b/node.py' }, 'B']) }
  for (const name of ['Ada', 'Ada_71_assignsubmission_file']) {
    const [ada] = await prepareClass(
      folderOf({ ...below(name, all), [name.replace('Ada', 'Bob').replace('71', '72') + '/node.py']: '' })
    )
    // This includes whatever is beside the copy.
    const found = globSync('**/*.{py,zip,tgz}', { cwd: join(ada!.root, '..') })
    expect(found.toSorted()).toEqual([...expected, 'old.tgz'].map((file) => join('files', file)))
  }
})

test.each<Files>([{}, { 'test_node.py': NODE }, { 'node.py': STARTER }])(
  'a build finds the files of the archives if the folder has no node of its own: %#',
  async (beside) => {
    const folder = folderOf({
      ...below('ada', { ...beside, Makefile: '', 'src.zip': zip({ 'node.c': C(1) }) }),
      'bob/x': ''
    })
    const [ada] = await prepareClass(folder, [{ build: 'make', command: 'make run' }])
    expect(globSync('*/node.c', { cwd: ada!.root })).toHaveLength(1)
    expect(ada?.remarks).toEqual([])
  }
)

test('an archive keeps its time, because a Makefile may unpack it', async () => {
  const folder = folderOf({ 'ada/node.py': NODE, 'ada/src.zip': zip({ 'ring.py': '' }), 'bob/x': '' })
  const [ada] = await prepareClass(folder, [{ build: 'make', command: 'python3 node.py' }])
  expect(statSync(join(ada!.root, 'src.zip')).mtimeMs).toBeCloseTo(statSync(join(folder, 'ada/src.zip')).mtimeMs, -1)
})

test('a compressed table holds no code, and the libraries of an idle archive are not unpacked', async () => {
  const packed = {
    'old.zip': zip({ 'node_modules/a/index.js': '' }),
    'old.tgz': await tgz([{ name: 'node_modules/b.js' }, ''])
  }
  const [ada] = await prepareClass(
    folderOf({ ...below('ada', { 'node.py': NODE, 'hops.csv.xz': '', ...packed }), 'bob/x': '' })
  )
  expect(ada?.mayLackCode).toBe(false)
  expect(ada?.files.filter((file) => file.includes('node_modules'))).toEqual([])
})
