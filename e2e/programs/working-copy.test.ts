/** The working copy of a folder on the disk behaves as the folder itself does. */
import { chmodSync, existsSync, lstatSync, mkdirSync, readdirSync, readFileSync, realpathSync } from 'node:fs'
import { statSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { copyFolder } from '../../src/main/programs/grading/folder-copy'
import { Users } from '../../src/main/programs/grading/isolation'
import { defaultRecipes, locate } from '../../src/main/programs/grading/locate'
import { below, folderOf, fresh, prepareClass, tgz, zip } from './classes'
import { folderWith, lacks, reference, ROOT, scratch, shell } from './testing'

const LEVEL = JSON.stringify({ name: 'Store', nodes: 1, steps: [{ put: { a: '1' }, expect: { writes: 'kept' } }] })
const LEVELS = `--levels "${join(folderWith('.', 'store.jsonc', LEVEL), 'store.jsonc')}"`
const NODE = reference('recursive.py')
const IS_ROOT = process.platform === 'linux' && process.getuid?.() === 0
const LONG_AGO = new Date('2020-01-01')

const grade = (args: string) => shell(`torus-lab grade ${args} ${LEVELS}`).ended

describe.skipIf(lacks('python3') || lacks('make'))('a stale build', () => {
  test.each([
    'stale/* --program "make -s run"',
    'stale/* --build make --program "python3 node"',
    '--class stale --program "make -s run"',
    'stale/*'
  ])('is made again with %s', async (args) => {
    for (const name of ['stale/ann', 'stale/bob']) {
      folderWith(name, 'Makefile', 'node: main.src\n\tcp main.src node\nrun: node\n\tpython3 node\n')
      folderWith(name, 'run.sh', 'exec make -s run\n')
      folderWith(name, 'main.src', NODE)
      const folder = folderWith(name, 'node', NODE.replace('node.store[body["key"]] = ', ''))
      utimesSync(join(folder, 'node'), LONG_AGO, LONG_AGO)
    }
    const { output } = await grade(`${args} --no-isolate --out stale-out`)
    expect(output.match(/: 1 of 1$/gm)).toHaveLength(2)
  })
})

test('a repaired script keeps its time, and a file of an archive gets a new one', async () => {
  const folder = folderOf({
    'ada/run.sh': 'true\r\n',
    'bob.tgz': await tgz([{ name: 'run.sh', mtime: LONG_AGO }, 'true\n'])
  })
  utimesSync(join(folder, 'ada/run.sh'), LONG_AGO, LONG_AGO)
  const [ada, bob] = await prepareClass(folder)
  expect(ada!.text).toBe('true\n')
  expect(statSync(join(ada!.root, 'run.sh')).mtime).toEqual(LONG_AGO)
  expect(statSync(join(bob!.root, 'bob.tgz.unpacked/run.sh')).mtime.getFullYear()).toBeGreaterThan(2020)
})

test('the binaries of an archive are older than its other files, in any order', async () => {
  const [binary, report] = ['\u007fELF\u0002\u0001\u0001\0', '%PDF-1.7\n\0']
  const files = { 'a.o': binary, 'node.c': '', 'node.py': '', 'report.pdf': report, 'z/node': binary }
  const entries = Object.entries(files).map(([name, text]): [{ name: string }, string] => [{ name }, text])
  for (const { name, root } of await prepareClass(
    folderOf({ 'ada.zip': zip(files), 'bob.tgz': await tgz(...entries) })
  )) {
    const folder = join(root, name === 'ada' ? 'ada.zip.unpacked' : 'bob.tgz.unpacked')
    const isOld = (file: string): boolean => statSync(join(folder, file)).mtime < LONG_AGO
    expect(Object.keys(files).filter(isOld)).toEqual(['a.o', 'z/node'])
  }
})

test.skipIf(lacks('python3') || lacks('make'))(
  "an archive's binary is made again, or runs if it is alone",
  async () => {
    // A shell does not read beyond `exec`, so the null byte only makes the script a binary.
    const binary = (file: string): string => `#!/bin/sh\nexec python3 ${file}\n\0`
    const stale = { Makefile: 'node: main.src\n\tcp main.src node\n', 'main.src': binary('node.txt').slice(0, -1) }
    // Writing these takes longer than a tick of the file system's clock.
    const between = Object.fromEntries(Array.from({ length: 200 }, (_, i) => [`more/${i}`, '']))
    const folder = folderOf({
      'ada.tgz': await tgz(
        ...Object.entries({ ...stale, ...between, 'node.txt': NODE, node: binary('gone.py') }).map(
          ([name, text]): [{ name: string }, string] => [{ name }, text]
        )
      ),
      'bob.zip': zip({ Makefile: 'node:\n\tfalse\n', node: binary('node.txt'), 'node.txt': NODE })
    })
    const { output } = await grade(`--class ${folder} --build make --program ./node --no-isolate --out binary-out`)
    expect(output.match(/: 1 of 1$/gm)).toHaveLength(2)
  }
)

test.skipIf(lacks('python3') || lacks('make'))(
  "a clone's old binary is made again, as that of its zip is",
  async () => {
    const [source, old] = ['#!/bin/sh\nexec python3 node.txt\n', '#!/bin/sh\nexec python3 old.txt\n\0']
    const draft = NODE.replace('node.store[body["key"]] = ', '')
    const files = {
      Makefile: 'node: main.src\n\tcp main.src node\n',
      'main.src': source,
      'node.txt': NODE,
      'old.txt': draft,
      node: old
    }
    const folder = folderOf({ ...below('ada', files), 'bob.zip': zip(files) })
    // Git writes the files of a clone in the order of their names.
    utimesSync(join(folder, 'ada/main.src'), LONG_AGO, LONG_AGO)
    const { mtime } = statSync(join(folder, 'ada/node'))
    const { output } = await grade(`--class ${folder} --build make --program ./node --no-isolate --out clone-out`)
    expect(output.match(/: 1 of 1$/gm)).toHaveLength(2)
    expect([statSync(join(folder, 'ada/node')).mtime, readFileSync(join(folder, 'ada/node'), 'utf8')]).toEqual([
      mtime,
      old
    ])
  }
)

describe.skipIf(process.platform === 'win32')('links', () => {
  const SCRIPT = 'echo outside\r\n'

  test('of a copy lead only into the copy, and no repair changes a file outside it', async () => {
    const folder = folderOf({ 'ada/node.py': 'A', 'ada/lib/x': '', 'bob/node.py': 'B', 'bob/run.sh': SCRIPT })
    const inside = { absolute: join(folder, 'ada/lib'), back: '../ada/lib', top: '.', 'lib/up': '..', plain: 'lib/x' }
    const outside = {
      'other.sh': '../bob/run.sh',
      chain: 'other.sh',
      climb: 'top/../bob',
      parent: '..',
      gone: '../none'
    }
    for (const [name, target] of Object.entries({ ...inside, ...outside }))
      symlinkSync(target, join(folder, 'ada', name))
    const [{ root, remarks, mayLackCode } = expect.unreachable()] = await prepareClass(folder)
    expect(readdirSync(root).sort()).toEqual(['absolute', 'back', 'lib', 'node.py', 'plain', 'top'])
    const targets = Object.keys(inside).map((name) => realpathSync(join(root, name)))
    expect(targets).toEqual(['lib', 'lib', '', '', 'lib/x'].map((name) => join(realpathSync(root), name)))
    expect([remarks, mayLackCode, readFileSync(join(folder, 'bob/run.sh'), 'utf8')]).toEqual([[], false, SCRIPT])
  })

  test('are replaced, and not written through, by a program of another name', async () => {
    const starter = readFileSync(join(ROOT, 'resources/starters/node.py'), 'utf8')
    const folder = folderOf({ 'ada/given/start.py': starter, 'ada/mine.py': NODE, 'bob/node.py': '' })
    symlinkSync('given/start.py', join(folder, 'ada/node.py'))
    const [ada] = await prepareClass(folder)
    expect([ada!.text, readFileSync(join(ada!.root, 'given/start.py'), 'utf8')]).toEqual([NODE, starter])
  })

  test('show that a program is read before its new name is removed, which is the same file where case is ignored', () => {
    const root = folderOf({ 'node.py': NODE })
    chmodSync(join(root, 'node.py'), 0o700)
    symlinkSync('node.py', join(root, 'Node (1).py'))
    expect(locate(root, ['Node (1).py'], defaultRecipes()).remarks).toEqual(['Node (1).py was graded as node.py.'])
    expect(readFileSync(join(root, 'node.py'), 'utf8')).toBe(NODE)
    expect(statSync(join(root, 'node.py')).mode & 0o777).toBe(0o700)
  })

  test.skipIf(!IS_ROOT)("do not pass their targets to a submission's user", () => {
    const [work, outside] = [fresh(), folderOf({ file: '' })]
    symlinkSync(join(outside, 'file'), join(work, 'file'))
    symlinkSync(outside, join(work, 'folder'))
    const uid = new Users().take(work)
    const paths = [join(work, 'file'), outside, join(outside, 'file')]
    expect(paths.map((path) => lstatSync(path).uid)).toEqual([uid, 0, 0])
  })

  // The other users cannot reach a Python in root's home folder.
  test.skipIf(!IS_ROOT || !existsSync('/usr/bin/python3'))(
    'leave their targets with the same owner, mode and content under --isolate',
    async () => {
      const target = join(folderWith('private', 'target.sh', SCRIPT), 'target.sh')
      chmodSync(target, 0o644)
      for (const name of ['linked/ada', 'linked/bob']) {
        folderWith(name, 'run.sh', 'echo x >> out.sh; echo x >> own\r\nexec /usr/bin/python3 node.py\r\n')
        const folder = folderWith(name, 'node.py', NODE)
        writeFileSync(join(folder, 'log'), '')
        symlinkSync(target, join(folder, 'out.sh'))
        symlinkSync(join(folder, 'log'), join(folder, 'own'))
      }
      expect((await grade('linked/* --isolate --out linked-out')).output.match(/: 1 of 1$/gm)).toHaveLength(2)
      const stateOf = (path: string) => [statSync(path).uid, statSync(path).mode & 0o100, readFileSync(path, 'utf8')]
      expect([target, join(scratch, 'linked/ada/log')].map(stateOf)).toEqual([
        [0, 0, SCRIPT],
        [0, 0, '']
      ])
    }
  )
})

test.skipIf(process.platform === 'win32')('a copy can be changed, and only its scripts become executable', async () => {
  const files = { 'ada/bin/go.py': '#!/bin/sh\r\n', 'ada/start': 'exec bin/go.py\n', 'ada/data.txt': '' }
  const folder = folderOf({ ...files, 'ada/node.py': '', 'bob/node.py': '' })
  for (const file of Object.keys(files)) chmodSync(join(folder, file), 0o444)
  const [ada] = await prepareClass(folder)
  const modes = ['bin/go.py', 'start', 'data.txt'].map((file) => statSync(join(ada!.root, file)).mode & 0o777)
  expect(modes).toEqual([0o744, 0o744, 0o644])
})

test('the interpreter and packages of a virtual environment of any name are not copied', async () => {
  const parts = ['pyvenv.cfg', 'bin/python3', 'bin/activate', 'lib/python3.12/site-packages/six.py']
  const environment = Object.fromEntries(parts.map((part) => [`ada/env/${part}`, '']))
  const [ada] = await prepareClass(folderOf({ 'ada/node.py': '', ...environment, 'bob/node.py': '' }))
  const files = readdirSync(ada!.root, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile())
  expect(files.map(({ name }) => name).sort()).toEqual(['activate', 'node.py', 'pyvenv.cfg'])
})

test('a copy lacks all of `venv` and `.venv`, unless such a folder is no virtual environment', async () => {
  const root = join(fresh(), 'files')
  const files = { '.venv/pyvenv.cfg': '', 'a/venv/pyvenv.cfg': '', 'a/venv/bin/activate': '', 'venv/node.py': '' }
  expect(await copyFolder(folderOf(files), root, true)).toMatchObject({ files: ['venv/node.py'] })
  expect(['.venv', 'a/venv'].filter((name) => existsSync(join(root, name)))).toEqual([])
})

test('a copy keeps a program that lies in `venv` beside its pyvenv.cfg', async () => {
  const folder = folderOf({ 'venv/pyvenv.cfg': '', 'venv/bin/python': '', 'venv/node.py': '' })
  const { files } = await copyFolder(folder, join(fresh(), 'files'), true)
  expect(files.toSorted()).toEqual(['venv/node.py', 'venv/pyvenv.cfg'])
})

test('a copy keeps a package that lies in `venv`, but no `venv` for the sake of installed files', async () => {
  const installed = { 'venv/pyvenv.cfg': '', 'venv/bin/tool.py': '', 'venv/lib/python3.15/site-packages/extra.py': '' }
  const filesOf = async (files: Record<string, string>) =>
    (await copyFolder(folderOf(files), join(fresh(), 'files'), true)).files
  expect(await filesOf({ ...installed, 'venv/src/node.py': '' })).toContain('venv/src/node.py')
  const own = { 'venv/src/chord/node.py': '', 'venv/src/chord/pyproject.toml': '' }
  expect(await filesOf({ ...installed, ...own })).toContain('venv/src/chord/node.py')
  const cloned = { 'venv/src/chord/node.py': '', 'venv/src/chord/.git/HEAD': '' }
  expect(await filesOf({ ...installed, ...cloned })).toContain('venv/src/chord/node.py')
  const editable = { 'venv/src/dep/.git/HEAD': '', 'venv/src/dep/python/setup.py': '' }
  expect(await filesOf({ ...installed, ...editable, 'node.py': '' })).toEqual(['node.py'])
})

describe.skipIf(lacks('python3'))('a program', () => {
  test.each([
    ['alone', 'packed/ada'],
    ['in a class', 'packed/* --no-isolate']
  ])('in an archive beside the starter is graded %s', async (_, args) => {
    for (const name of ['packed/ada', 'packed/bob']) {
      const folder = folderWith(name, 'node.py', readFileSync(join(ROOT, 'resources/starters/node.py'), 'utf8'))
      writeFileSync(join(folder, 'mine.zip'), zip({ 'node.py': NODE }))
    }
    expect((await grade(`${args} --program "python3 node.py" --out packed-out`)).output).toContain('ada: 1 of 1')
  })

  test("that is its folder's only package runs from the top with --class", async () => {
    for (const name of ['ada', 'bob']) folderWith(`package/${name}/chord`, '__main__.py', NODE)
    const { output } = await grade('--class package --program "python3 -m chord" --no-isolate --out package-out')
    expect(output.match(/: 1 of 1$/gm)).toHaveLength(2)
  })

  test("imports shared ES modules and packages with the manual's command", async () => {
    const course = join(scratch, 'course')
    const source = `import '../shared/rpc.mjs'\nimport 'helper'\n${reference('recursive.mjs').replace(/^#!.*/, '')}`
    for (const name of ['ada', 'bob']) folderWith(`course/submissions/${name}`, 'node.mjs', source)
    folderWith('course/node_modules/helper', 'index.js', '')
    mkdirSync(join(course, 'shared'))
    writeFileSync(join(course, 'shared/rpc.mjs'), '')
    const [command] = /^torus-lab grade .*node_modules.*$/m.exec(
      readFileSync(join(ROOT, 'docs/teach/grading.md'), 'utf8')
    )!
    const { output } = await shell(`${command} --no-isolate ${LEVELS}`, course).ended
    expect(output.match(/: 1 of 1$/gm)).toHaveLength(2)
  })
})
