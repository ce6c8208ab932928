/** From the items of a class to the folder that a program runs in. */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { gzipSync } from 'node:zlib'
import { zipSync } from 'fflate'
import { type Headers, pack } from 'tar-stream'
import { afterAll, describe, expect, test } from 'vitest'
import { parseDownloadName } from '../../src/main/programs/grading/download-names'
import { diskEntry } from '../../src/main/programs/grading/entries'
import { withoutPaths } from '../../src/main/programs/grading/graded'
import { defaultRecipes, filesOf, locate } from '../../src/main/programs/grading/locate'
import { ClassReader, submissionsOf } from '../../src/main/programs/grading/submissions'
import { UNPACK_LIMITS, Unpacker } from '../../src/main/programs/grading/unpack'

type Files = Record<string, string | Uint8Array>
const scratch = mkdtempSync(join(tmpdir(), 'torus-class-'))
afterAll(() => rmSync(scratch, { recursive: true }))
const fresh = (): string => mkdtempSync(join(scratch, 'x'))

const zip = (files: Files, level: 0 | 6 = 6): Buffer =>
  Buffer.from(
    zipSync(Object.fromEntries(Object.entries(files).map(([name, is]) => [name, Buffer.from(is)])), { level })
  )

async function tgz(...entries: [Headers, string][]): Promise<Buffer> {
  const tar = pack()
  for (const [header, text] of entries) tar.entry(header, text)
  tar.finalize()
  return gzipSync(await buffer(tar))
}

function folderOf(files: Files): string {
  const folder = fresh()
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), content)
  }
  return folder
}

/** The content of the file that would run for each submission, or why none would. */
async function programsOf(files: Files): Promise<Record<string, string>> {
  const reader = new ClassReader(fresh(), ['node.py'])
  const programs: Record<string, string> = {}
  const items = await reader.flatten(await reader.open(diskEntry(folderOf(files))), true)
  for (const { name, entries } of submissionsOf(items)) {
    const root = fresh()
    const unpacker = new Unpacker(root)
    await unpacker.add(entries)
    try {
      const located = locate(root, unpacker.found, defaultRecipes())
      programs[name] = readFileSync(join(located.folder, filesOf(located)[0]!), 'utf8')
    } catch (cause) {
      programs[name] = (cause as Error).message
    }
  }
  reader.close()
  return programs
}

test.each([
  ['lovelaceada_LATE_1008_88124_node-1.py', { id: '1008', name: 'lovelaceada', isLate: true }, 'node-1.py'],
  ['de_la_cruz_7_9_2024_node.py', { id: '7', name: 'de_la_cruz', isLate: false }, '2024_node.py'],
  ['team_2_1008_88124_node.py', { id: '1008', name: 'team_2' }, 'node.py'],
  ['ada_1008_88124_2024_10_node.py', { id: '1008', name: 'ada' }, '2024_10_node.py'],
  ['ada_17_88124_2024_node.py', { id: '17', name: 'ada' }, '2024_node.py'],
  ['LATE_anon_x7Kq2_88124_node.py', { id: 'anon_x7Kq2', name: '', isLate: true }, 'node.py'],
  ['王芳_1008_text.html', { id: '1008', name: '王芳' }, 'text.html'],
  ['Ada Lovelace_71_assignsubmission_file_', { platform: 'moodle', id: '71', name: 'Ada Lovelace' }, ''],
  ['Ada Lovelace_71_assignsubmission_file_my_node.py', { platform: 'moodle', id: '71' }, 'my_node.py']
])('reads the name %s', (name, student, file) => {
  expect(parseDownloadName(name)).toMatchObject({ student, file })
})

describe('finds the submissions in', () => {
  const canvas = { 'ada_101_1_node.py': 'A', 'bob_102_2_code.zip': zip({ 'src\\node.py': 'B' }) }
  const moodle = { 'Ada_7_assignsubmission_file/node.py': 'A', 'Bob_8_assignsubmission_file_node.py': 'B' }
  const below = (folder: string, files: Files): Files =>
    Object.fromEntries(Object.entries(files).map(([name, is]) => [`${folder}/${name}`, is]))
  test.each<[string, Files, Record<string, string>]>([
    ['a download of Canvas', { ...canvas, '.DS_Store': '' }, { ada_101: 'A', bob_102: 'B' }],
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
])('finds the program of submission %#', async (files, program) => {
  const programs = await programsOf({ 'ada.zip': zip(files), 'bob/node.py': '' })
  expect(programs['ada']).toContain(program)
})

describe('unpacking', () => {
  async function unpack(folder: string, limits = UNPACK_LIMITS) {
    const outer = fresh()
    const unpacker = new Unpacker(join(outer, 'files'), limits)
    const entry = diskEntry(folder)
    await unpacker.add(entry.kind === 'folder' ? entry.list() : [])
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

  test('keeps to its limits, and continues after a large file', async () => {
    const limits = { bytes: 2 ** 20, entries: 20, nestedArchives: 1 }
    const large = 'x'.repeat(2 ** 21)
    const files = {
      'a.zip': zip({ large, 'node.py': '', 'b.zip': zip({}) }),
      'c.tgz': await tgz([{ name: 'large' }, large])
    }
    const { errors, has } = await unpack(folderOf(files), limits)
    expect(errors).toMatch(/nested 1 deep[^]*large was not unpacked: a submission may have 1 MiB[^]*c.tgz .* too large/)
    expect(has('a.zip.unpacked/node.py')).toBe(true)
    const many = zip(Object.fromEntries(Array.from({ length: 30 }, (_, i) => [`f${i}`, ''])))
    expect((await unpack(folderOf({ 'a.zip': many }), limits)).errors).toBe('Only the first 20 files were unpacked.')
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
