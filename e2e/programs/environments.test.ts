/** A working copy gets a new virtual environment in place of the student's. */
import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, globSync, lstatSync, readFileSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'csv-parse/sync'
import { beforeAll, describe, expect, test } from 'vitest'
import { below, type Files, folderOf, fresh, prepareClass, tgz, zip } from './classes'
import { folderWith, lacks, reference, scratch, shell } from './testing'

const LEVEL = JSON.stringify({ name: 'Store', nodes: 1, steps: [{ put: { a: '1' }, expect: { writes: 'kept' } }] })
const LEVELS = `--levels "${join(folderWith('.', 'store.jsonc', LEVEL), 'store.jsonc')}"`
const NODE = reference('recursive.py')
const DRAFT = NODE.replace('node.store[body["key"]] = ', '')
/** An environment from the student's own machine. */
const ENVIRONMENT = {
  'pyvenv.cfg': 'home = /usr/bin\n',
  'bin/activate': 'PATH=/home/ada/env/bin:$PATH\n',
  'lib/python3.11/site-packages/extra/__init__.py': ''
}
const CAN_ISOLATE =
  process.platform === 'linux' &&
  process.getuid?.() === 0 &&
  spawnSync('/usr/bin/python3', ['-c', 'import ensurepip']).status === 0

/** `bin` comes first in the teacher's `PATH`. */
async function rowsOf(args: string, cwd: string, bin = fresh()): Promise<Record<string, string>[]> {
  const out = fresh()
  await shell(`env PATH="${bin}:$PATH" torus-lab grade ${args} --out ${out} ${LEVELS}`, cwd).ended
  return parse(readFileSync(join(out, 'grades.csv')), { columns: true, bom: true })
}

const stateOf = (cwd: string) => globSync('**', { cwd }).map((file) => [file, lstatSync(join(cwd, file)).mtimeMs])

/** A package that pip installs without a network. */
const wheel = (version: number): Files => ({
  [`course-${version}-py3-none-any.whl`]: zip({
    'course.py': `VERSION = ${version}\n`,
    ...below(`course-${version}.dist-info`, {
      METADATA: `Metadata-Version: 2.1\nName: course\nVersion: ${version}\n`,
      WHEEL: 'Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n',
      RECORD: ''
    })
  })
})
const needing = (version: number): string =>
  NODE.replace('import ', `import course; assert course.VERSION == ${version}\nimport `)
const INSTALL = 'pip install --isolated --no-index --disable-pip-version-check *.whl'

describe.skipIf(lacks('python3') || lacks('make'))('a Makefile that runs pip', () => {
  // The teacher's Python is an environment, so a fault cannot change the machine's.
  const teacher = join(scratch, 'teacher')
  beforeAll(() => {
    execFileSync('python3', ['-m', 'venv', teacher])
    execFileSync('sh', ['-c', `${teacher}/bin/${INSTALL}`], { cwd: folderOf(wheel(2)) })
  })
  const project = (environment: string, version: number): Files => ({
    Makefile: `all:\n\t. ${environment}/bin/activate && ${version === 1 ? INSTALL : 'true'}\n`,
    'run.sh': `. ${environment}/bin/activate\nexec python3 node.py\n`,
    'node.py': needing(version),
    ...wheel(1)
  })
  const pointsOf = async (cwd: string) => {
    const args = '* --build make --program "sh run.sh" --jobs 1 --no-isolate'
    return (await rowsOf(args, cwd, join(teacher, 'bin'))).map((row) => [row['score'], row['remarks']])
  }

  test.each([
    ['ada', 'env'],
    ["ada o'brien", 'env'],
    ['ada', '.']
  ])("in %s/%s changes neither the teacher's Python nor the original", async (name, environment) => {
    const classmate = { Makefile: 'all:', 'run.sh': 'exec python3 node.py', 'node.py': needing(2) }
    const folder = folderOf({ ...below(name, project(environment, 1)), ...below('bob', classmate) })
    execFileSync('python3', ['-m', 'venv', join(folder, name, environment)])
    const before = stateOf(folder)
    expect(await pointsOf(folder)).toEqual([
      ['1', ''],
      ['1', '']
    ])
    expect(stateOf(folder)).toEqual(before)
    expect(globSync('lib/*/site-packages/course-*', { cwd: teacher })).toEqual([expect.stringContaining('course-2')])
  })

  test("finds the student's packages if it installs nothing, but prefers the teacher's", async () => {
    const files = {
      Makefile: 'env/bin/python:\n\tfalse\n',
      'run.sh': 'exec env/bin/python node.py',
      'node.py': `import extra\n${needing(2)}`,
      ...below('env', { ...ENVIRONMENT, 'lib/python3.11/site-packages/course.py': 'for another system' })
    }
    expect(await pointsOf(folderOf({ ...below('ada', files), 'bob.zip': zip(files) }))).toEqual([
      ['1', ''],
      ['1', '']
    ])
  })

  test("in an archive leaves the teacher's package to a classmate's environment", async () => {
    const packed = (version: number): Buffer => zip({ ...project('env', version), ...below('env', ENVIRONMENT) })
    expect(await pointsOf(folderOf({ 'ada.zip': packed(1), 'bob.zip': packed(2) }))).toEqual([
      ['1', ''],
      ['1', '']
    ])
  })
})

describe.skipIf(lacks('python3') || lacks('make'))('an environment', () => {
  const BUILD = '--build "sh check.sh" --program "python3 node.py"'
  /** A Python that notes each attempt to make an environment, and then fails halfway. */
  function failingPython(): { bin: string; attempts: string } {
    const bin = fresh()
    const attempts = join(bin, 'attempts')
    const fail = `echo >> ${attempts}; mkdir -p "$FOLDER/bin"; touch "$FOLDER/bin/activate"; echo no pip >&2; exit 1`
    writeFileSync(
      join(bin, 'python3'),
      `#!/bin/sh\ncase "$*" in *venv*) ${fail};; esac\nexec ${scratch}/bin/python3 "$@"\n`,
      { mode: 0o755 }
    )
    return { bin, attempts }
  }

  test.for(['--no-isolate', '--isolate'])(
    "keeps the student's files and times, but no installed script, with %s",
    async (option, { skip }) => {
      skip(option === '--isolate' && !CAN_ISOLATE)
      const own = {
        'bin/mine': 'true\n',
        'lib/util.py': '',
        'venv.py': 'raise SystemExit(1)',
        'bin/pip-sync': '#!/home/ada/env/bin/python\n'
      }
      const folder = folderOf({
        ...below('ada/env', { ...ENVIRONMENT, ...own }),
        'ada/node.py': NODE,
        'ada/requirements.txt': '',
        'ada/check.sh': `set -ex; env/bin/mine; test -f env/lib/util.py; test ! -e env/bin/pip-sync; env/bin/pip -V
        grep -q 'site-packages = true' env/pyvenv.cfg; test env/bin/activate -ot requirements.txt; test env -ot requirements.txt`
      })
      for (const path of ['env', 'env/bin/activate']) utimesSync(join(folder, 'ada', path), 1000, 1000)
      // The users of --isolate cannot reach a Python in root's home folder.
      const bin = option === '--isolate' ? '/usr/bin' : fresh()
      expect(await rowsOf(`ada ${BUILD} ${option}`, folder, bin)).toMatchObject([{ score: '1', remarks: '' }])
    }
  )

  test('that cannot be made leaves no part of itself', async () => {
    const files = { 'node.py': NODE, ...below('env', ENVIRONMENT) }
    const folder = folderOf({
      ...below('ada', { ...files, 'check.sh': 'if [ -d env ]; then . env/bin/activate; false; fi' }),
      ...below('bob', { ...files, 'env/bin/mine': '', 'check.sh': 'test -f env/bin/mine -a ! -e env/bin/activate' })
    })
    const row = { score: '1', remarks: 'No new virtual environment could be made: no pip.' }
    expect(await rowsOf(`* ${BUILD} --no-isolate`, folder, failingPython().bin)).toMatchObject([row, row])
  })

  test('is not made in place of a `venv`', async () => {
    const folder = folderOf(
      below('bob', { 'node.py': NODE, 'check.sh': 'test ! -e venv/bin', ...below('venv', ENVIRONMENT) })
    )
    const { bin, attempts } = failingPython()
    expect(await rowsOf(`* ${BUILD} --no-isolate`, folder, bin)).toMatchObject([{ score: '1' }])
    expect(existsSync(attempts)).toBe(false)
  })

  test('at the top of a folder is no link that a wrong program may need', async () => {
    const folder = folderOf({
      'ada/pyvenv.cfg': '',
      'ada/bin/activate': '',
      'ada/node.py': DRAFT,
      'ada/run.sh': 'python3 node.py'
    })
    symlinkSync(process.execPath, join(folder, 'ada/bin/python3'))
    expect(await rowsOf('ada', folder)).toMatchObject([{ score: '0', status: 'graded' }])
  })

  test('makes a missing module need attention, even if no package has its name', async () => {
    const lazy = NODE.replace('node.store[body["key"]] = ', '__import__("editable"); node.store[body["key"]] = ')
    const folder = folderOf(below('ada', { 'node.py': lazy, ...below('venv', ENVIRONMENT) }))
    expect(await rowsOf('ada --no-isolate', folder)).toMatchObject([
      { status: 'needs attention', remarks: expect.stringContaining('may need a package') }
    ])
  })

  test('whose package the program imports makes lost points need attention, whatever the error', async () => {
    const quiet = DRAFT.replace('import ', 'try: import extra\nexcept ImportError: pass\nimport ')
    const files = { 'node.py': quiet, ...below('venv', ENVIRONMENT) }
    const plots = { ...files, 'node.py': DRAFT, 'plot.py': 'import extra' }
    const folder = folderOf({
      ...below('ada', files),
      'bob.zip': zip(files),
      ...below('cy', plots),
      'di.zip': zip(plots)
    })
    const doubted = { status: 'needs attention', remarks: expect.stringContaining('imports extra') }
    expect(await rowsOf('* --no-isolate', folder)).toMatchObject([
      doubted,
      doubted,
      { status: 'graded' },
      { status: 'graded' }
    ])
  })
})

test("finds the imported packages of an environment in a tar and in a class's zip, but not those of a classmate", async () => {
  const files = { ...below('.venv', ENVIRONMENT), 'node.py': 'import extra' }
  const tar = await tgz(
    ...Object.entries(files).map(([name, text]): [{ name: string }, string] => [{ name }, String(text)])
  )
  const download = zip({ ...below('ada', files), 'bob/node.py': 'import extra', 'cy.tgz': tar })
  const prepared = await prepareClass(join(folderOf({ 'class.zip': download }), 'class.zip'))
  expect(prepared.map(({ environments }) => environments.imported)).toEqual([['extra'], [], ['extra']])
})
