/** From the items of a class to the folder that a program runs in. */
import { existsSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { diskEntry, listFolder, listZip } from '../../src/main/programs/grading/entries'
import { withoutPaths } from '../../src/main/programs/grading/graded'
import { withCode } from '../../src/main/programs/grading/pages'
import { threadRunner } from '../../src/main/programs/grading/thread'
import { UNPACK_LIMITS, Unpacker } from '../../src/main/programs/grading/unpack'
import { below, type Files, folderOf, fresh, prepareClass, programsOf, scratch, tgz, zip } from './classes'

describe('finds the submissions in', () => {
  const canvas = { 'ada_101_1_node.py': 'A', 'bob_102_2_code.zip': zip({ 'src\\node.py': 'B' }) }
  const moodle = { 'Ada_7_assignsubmission_file/node.py': 'A', 'Bob_8_assignsubmission_file_node.py': 'B' }
  test.each<[string, Files, Record<string, string>]>([
    ['a download of Canvas', { ...canvas, '.DS_Store': '', '.directory': '' }, { ada_101: 'A', bob_102: 'B' }],
    [
      'a download beside its unpacked copy',
      { 'all.zip': zip(canvas), ...below('all', canvas) },
      { ada_101: 'A', bob_102: 'B' }
    ],
    ['a zip in a zip', { 'all.zip': zip({ 'inner.zip': zip(below('course', moodle)) }) }, { Ada_7: 'A', Bob_8: 'B' }],
    [
      'a folder around the class',
      below('hw', { 'ada/node.py': 'A', 'bob.zip': zip({ 'node.py': 'B' }) }),
      { ada: 'A', bob: 'B' }
    ],
    ['a class of one', { 'ada/src/node.py': 'A' }, { ada: 'A' }],
    [
      'loose files',
      { 'ada.py': 'A', 'ada/node.py': 'B', 'Ada.zip': zip({}) },
      { ada: 'B', 'ada.py': 'A', 'Ada-2': expect.stringContaining('No program') }
    ],
    ['two uploads of one file', { 'ada_101_9_node-1.py': 'old', 'ada_101_10_node-2.py': 'new' }, { ada_101: 'new' }],
    ['a class of one with several folders', { 'ada/src/node.py': 'A', 'ada/docs/a.svg': '' }, { ada: 'A' }],
    [
      'an archive beside a document',
      { 'ada.zip': zip({ 'x/node.py': 'A', 'y/z.py': '' }), 'bob.pdf': '' },
      { ada: 'A', 'bob.pdf': expect.any(String) }
    ],
    [
      "students' folders whose files have the form of Canvas",
      {
        'ada/hw_1_2_node.py': 'A',
        'bob.zip': zip({ 'hw_1_2_node.py': 'B' }),
        'cy/a_1_2_x.dat': '',
        'cy/b_3_4_x.dat': '',
        'cy/v/node.py': 'C'
      },
      { ada: 'A', bob: 'B', cy: 'C' }
    ],
    [
      'an archive whose name has the form of Canvas',
      { 'cs_425_2026_hw.zip': zip(canvas) },
      { ada_101: 'A', bob_102: 'B' }
    ],
    [
      "a student's archive with a classmate's name",
      { ...canvas, 'cy_103_3_all.zip': zip({ 'ada_101_4_node.py': 'C' }) },
      { ada_101: 'A', bob_102: 'B', cy_103: 'C' }
    ],
    ['two students of one name', { 'li_101_1_node.py': 'A', 'li_102_2_node.py': 'B' }, { li_101: 'A', li_102: 'B' }]
  ])('%s', async (_, files, programs) => expect(await programsOf(files)).toEqual(programs))
})

test.each<[Files, string]>([
  [{ 'node.py': 'A', 'old/node.py': 'B' }, 'A'],
  [{ 'a/node.py': 'A', 'a.zip': zip({ 'node.py': 'A' }) }, 'A'],
  [{ 'v1/node.py': 'A', 'v2/node.py': 'B' }, 'There are several programs'],
  [{ 'Node (1).py.txt': 'A', 'test.py': 'B' }, 'A'],
  [{ 'x/chord.py': 'A', 'x/node_modules/node.js': 'B', 'x/.ipynb_checkpoints/node.py': 'B' }, 'A'],
  [{ 'a.py': 'A', 'b.py': 'B' }, 'No program was found'],
  [{ 'run.sh': 'A', 'node.py': 'B' }, 'A']
])('takes the nearest or the only similar file as the program, and refuses a tie: case %#', async (files, program) => {
  const programs = await programsOf({ 'ada.zip': zip(files), 'bob/node.py': '' })
  expect(programs['ada']).toContain(program)
})

describe("undoes Canvas's renaming", () => {
  const UUID = '0b9c1f2e-7a41-4c3d-9e55-1d2f3a4b5c6d'
  /** The working copy of one student's uploads, the earliest first. */
  async function copyOf(uploads: Record<string, string>): Promise<Record<string, string>> {
    const named = Object.entries(uploads).map(([name, text], i) => [`ada_101_${5000 + i}_${name}`, text])
    const [{ root } = { root: '' }] = await prepareClass(
      folderOf({ ...Object.fromEntries(named), 'bob_102_5100_node.py': '', 'cy_103_5101_node.py': '' })
    )
    return Object.fromEntries(readdirSync(root).map((name) => [name, readFileSync(join(root, name), 'utf8')]))
  }

  test.each([
    [`node-${UUID}.py`, 'node.py'],
    ['ring-1.utils.py', 'ring.utils.py'],
    ['ring.utils-12.py', 'ring.utils.py'],
    ['node-1-2.py', 'node.py'],
    ['Makefile-3', 'Makefile'],
    ['sha-1-2.py', 'sha-1.py'],
    ['sha-1.py', 'sha-1.py']
  ])('so that %s is found as %s', async (upload, name) => expect((await copyOf({ [upload]: 'A' }))[name]).toBe('A'))

  test.each<[string, Record<string, string>, string[]]>([
    ['without a copy that would break a build', { 'node-1.go': '', 'Ring-2.java': '' }, ['Ring.java', 'node.go']],
    ['but not of a name that a script uses', { 'run.sh': 'cc sha-1.c', 'sha-1.c': '' }, ['run.sh', 'sha-1.c']],
    ['despite a comment', { 'node.go': '// uses sha-1 ids', 'sha-1.go': '' }, ['node.go', 'sha.go']],
    [
      'but not of other numbers',
      { 'sha-256.go': '', 'hw-01.go': '', 'v-1.2.go': '' },
      ['hw-01.go', 'sha-256.go', 'v-1.2.go']
    ]
  ])('%s', async (_, uploads, names) => expect(Object.keys(await copyOf(uploads)).sort()).toEqual(names))

  test('but keeps files apart that differ only in their number', async () => {
    const uploads = {
      'node.py': 'import sha; import_module("sha-1")',
      'sha.py': 'A',
      'sha-1.py': 'B',
      'k-1.txt': 'C',
      'k-2.txt': 'D'
    }
    expect(await copyOf(uploads)).toMatchObject(uploads)
  })
})

test('converts the line endings of scripts, and names those of the shell', async () => {
  const files = {
    'run.sh': '\ufeffcd x\r\n./n\r\n',
    'x/n': '#!/usr/bin/python3\r\n',
    data: 'a\r\n',
    'x/m': '#!/usr/bin/perl\r1'
  }
  const [ada] = await prepareClass(folderOf({ 'ada.zip': zip(files), 'bob/node.py': '' }))
  const copy = Object.keys(files).map((file) => readFileSync(join(ada!.root, 'ada.zip.unpacked', file), 'utf8'))
  expect(copy).toEqual(['cd x\n./n\n', '#!/usr/bin/python3\n', 'a\r\n', '#!/usr/bin/perl\n1'])
  expect(ada!.remarks).toEqual([expect.stringMatching(/^ada.zip\/run.sh .*CRLF/)])
})

test.each([
  ['notes.pdf', false],
  [`${'x'.repeat(261)}.py`, false],
  ['../up.py', false],
  ['helper.py', true]
])('flags a score as doubtful only if the damaged file could be code: %#', async (name, mayLackCode) => {
  const damaged = zip({ [name]: 'print(1)', 'node.py': 'A' }, 0)
  damaged.write('2', damaged.indexOf('(1)') + 1)
  const [ada] = await prepareClass(folderOf({ 'ada.zip': damaged, 'bob/node.py': '' }))
  expect(ada).toMatchObject({ text: 'A', mayLackCode, remarks: [expect.stringContaining(name.slice(0, 60))] })
})

test('a folder that makes the list of an archive too long is refused, and the others are listed', async () => {
  const many = Array.from({ length: 21_000 }, (_, i) => [`hw/ada/data/${i}`, ''])
  const files = { 'hw/ada/node.py': 'A', ...Object.fromEntries(many), 'hw/bob/node.py': 'B' }
  const list = await listZip(join(folderOf({ 'class.zip': zip(files, 0) }), 'class.zip'), 20_500)
  const data = { name: 'data', kind: 'refused', reason: 'it has more than 20,000 files' }
  const program = { name: 'node.py', kind: 'file' }
  expect(list).toMatchObject([{ source: [{ source: [data, program] }, { name: 'bob', source: [program] }] }])
})

describe('a thread', () => {
  function run(script: string, signal = new AbortController().signal, ms = 60_000): Promise<unknown> {
    const entry = join(fresh(), 'worker.cjs')
    writeFileSync(entry, script)
    return threadRunner(entry, signal, ms)('inspect', '', { command: '' }, '')
  }

  test.each([
    ['setImmediate(() => null.fd)', "reading 'fd'"],
    ['', 'ended without a result']
  ])('rejects with an error, without ending the main thread: %s', (script, message) =>
    expect(run(script)).rejects.toThrow(message)
  )

  test('ends at its time limit', () => expect(run('for (;;);', undefined, 100)).rejects.toThrow('more than 0.1 s'))

  test('ends on Ctrl+C', async () => {
    const [stop, started] = [new AbortController(), join(fresh(), 'started')]
    const running = run(`require('fs').writeFileSync(${JSON.stringify(started)}, ''); for (;;);`, stop.signal)
    await expect.poll(() => existsSync(started)).toBe(true)
    stop.abort()
    await expect(running).rejects.toThrow('interrupted')
  })
})

test("shows names in backticks as code, except in a program's own output", () =>
  expect(withCode('On `<init>`:\n  error: `x`')).toBe('On <code>&lt;init&gt;</code>:\n  error: `x`'))

describe('unpacking', () => {
  async function unpack(folder: string, limits = UNPACK_LIMITS) {
    const outer = fresh()
    const unpacker = new Unpacker(join(outer, 'files'), [], limits)
    const entry = diskEntry(folder)
    await unpacker.add(entry.kind === 'folder' ? listFolder(entry) : [])
    expect(readdirSync(outer)).toEqual(['files'])
    return { errors: unpacker.errors.join('\n'), has: (file: string) => existsSync(join(outer, 'files', file)) }
  }

  test('stays inside its folder', async () => {
    const folder = folderOf({
      'a.zip': zip({ '../../up': '', 'x\\..\\..\\..\\up': '', '/absolute/file': '', 'node.py': '' }),
      'b.tar-1.gz': await tgz(
        [{ name: 'link', type: 'symlink', linkname: scratch }, ''],
        [{ name: '../../up' }, 'x'],
        [{ name: 'link/file' }, 'x']
      )
    })
    symlinkSync(scratch, join(folder, 'outside'), 'junction')
    const { errors, has } = await unpack(folder)
    expect(errors.match(/leads out of the archive/g)).toHaveLength(3)
    expect(errors).toContain('outside was not unpacked: it is a link')
    expect(['a.zip.unpacked/node.py', 'a.zip.unpacked/absolute/file', 'b.tar-1.gz.unpacked/link/file'].every(has)).toBe(
      true
    )
    expect(existsSync(join(scratch, 'file'))).toBe(false)
  })

  test('skips files beyond the limits on size, entries and nesting, and unpacks the rest', async () => {
    const limits = { bytes: 2 ** 20, entries: 20, nestedArchives: 1 }
    const large = 'x'.repeat(2 ** 21)
    const files = {
      'a.zip': zip({ large, 'node.py': '', 'b.zip': zip({}) }),
      'c.tgz': await tgz([{ name: 'large' }, large], [{ name: 'node.py' }, 'x']),
      'd.tgz': await tgz([{ name: 'large' }, large.repeat(5)])
    }
    const { errors, has } = await unpack(folderOf(files), limits)
    expect(errors).toMatch(/nested 1 deep[^]*large was not unpacked: a submission may have 1 MiB[^]*d.tgz .* too large/)
    expect(['a.zip.unpacked/node.py', 'c.tgz.unpacked/node.py'].map(has)).toEqual([true, true])
    const many = zip(Object.fromEntries(Array.from({ length: 30 }, (_, i) => [`f${i}`, ''])))
    expect((await unpack(folderOf({ 'a.zip': many }), limits)).errors).toBe('Only the first 20 files were unpacked.')
  })

  test('leaves out a tar archive whose checksum or header is wrong', async () => {
    const wrong = await tgz([{ name: 'node.py' }, 'x'], [{ name: 'data' }, 'y'.repeat(2 ** 18)])
    wrong.writeUInt32LE(0, wrong.length - 8)
    const pax = { comment: 'x'.repeat(17 * 2 ** 20) }
    const { errors, has } = await unpack(
      folderOf({ 'a.tgz': wrong, 'b.tgz': await tgz([{ name: 'x', pax } as never, '']) })
    )
    expect(errors).toMatch(
      /a.tgz was not unpacked: incorrect data check[^]*b.tgz was not unpacked: Header exceeds max size/
    )
    expect(has('a.tgz.unpacked/node.py')).toBe(false)
  })

  test('leaves out a damaged file', async () => {
    const damaged = zip({ 'node.py': 'print(1)', 'other.py': '' }, 0)
    damaged.write('2', damaged.indexOf('(1)') + 1)
    const cut = (await tgz([{ name: 'node.py' }, String(Array.from({ length: 9999 }, (_, i) => i))])).subarray(0, 2000)
    const { errors, has } = await unpack(folderOf({ 'a.zip': damaged, 'b.tgz': cut, 'c.rar': '' }))
    expect(errors).toMatch(/checksum is wrong[^]*b.tgz[^]*c.rar was not unpacked: only zip/)
    expect(['a.zip.unpacked/node.py', 'b.tgz.unpacked/node.py', 'a.zip.unpacked/other.py'].map(has)).toEqual([
      false,
      false,
      true
    ])
  })
})

test.each([
  ['File "/Users/Dr Who/lib/json/decoder.py", line 3', 'File "…/decoder.py", line 3'],
  ['File "C:\\Program Files\\Python\\x.py"', 'File "…/x.py"'],
  ['at f (file:///opt/course/x.mjs:3:1) ~/go/src/y.go:4', 'at f (…/x.mjs:3:1) …/y.go:4'],
  ['src/node.py: 1/2 and/or "a\\nb\\n"', 'src/node.py: 1/2 and/or "a\\nb\\n"']
])('hides the paths in %s', (text, hidden) => expect(withoutPaths(text)).toBe(hidden))
