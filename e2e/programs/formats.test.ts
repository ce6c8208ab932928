/** The format of a class and its rows, from names alone, and from generated names and archives. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { Entry } from '../../src/main/programs/grading/entries'
import { type Format, layoutOf } from '../../src/main/programs/grading/layout'
import { submissionsOf } from '../../src/main/programs/grading/submissions'
import { fresh, prepareClass, PROGRAM_FILES, tgz, zip } from './classes'
import { IS_NIGHTLY } from './testing'

/** A name that ends in `/` is a folder. */
const entryOf = (name: string): Entry =>
  name.endsWith('/')
    ? { name: name.slice(0, -1), kind: 'folder', source: [] }
    : { name, kind: 'file', bytes: 0, source: name }

/** The format, and then the id of each row, or its name if it has none. */
function read(names: readonly string[], given?: Format): string {
  const layout = layoutOf(names.map(entryOf), PROGRAM_FILES, given)
  const rows = submissionsOf(layout).map(({ name, student }) => student?.id || name)
  return `${layout.doubt === null ? layout.format : 'ambiguous'}: ${rows.join(' ')}`
}

test.each([
  ['lovelaceada_LATE_1008_88124_node-1.py', { id: '1008', name: 'lovelaceada', isLate: true }, 'node-1.py'],
  ['de_la_cruz_7_88129_2024_node.py', { id: '7', name: 'de_la_cruz', isLate: false }, '2024_node.py'],
  ['team_2_1008_88124_node.py', { id: '1008', name: 'team_2' }, 'node.py'],
  ['team_101_5002_88124_node.py', { id: '5002', name: 'team_101' }, 'node.py'],
  ['cs_425_2026_5002_88124_node.py', { id: '5002', name: 'cs_425_2026' }, 'node.py'],
  ['red_101_LATE_5002_88124_1_node.py', { id: '5002', name: 'red_101', isLate: true }, '1_node.py'],
  ['101_5002_88124_node.py', { id: '5002', name: '101' }, 'node.py'],
  ['ada_1008_88124_2024_10_node.py', { id: '1008', name: 'ada' }, '2024_10_node.py'],
  ['ada_17_88124_20241001_node.py', { id: '17', name: 'ada' }, '20241001_node.py'],
  ['ada_1008_88124_Bob_8_assignsubmission_file.zip', { id: '1008' }, 'Bob_8_assignsubmission_file.zip'],
  ['LATE_anon_x7Kq2_88124_node.py', { id: 'anon_x7Kq2', name: '', isLate: true }, 'node.py'],
  ['王芳_1008_text.html', { id: '1008', name: '王芳' }, 'text.html'],
  ['Ada Lovelace_71_assignsubmission_file_/', { platform: 'moodle', id: '71', name: 'Ada Lovelace' }, ''],
  ['Ada Lovelace_71_assignsubmission_file_my_node.py', { platform: 'moodle', id: '71' }, 'my_node.py'],
  ['Ada_71_assignsubmission_file_1_2_Bob_8_assignsubmission_file', { id: '71' }, '1_2_Bob_8_assignsubmission_file']
])('reads the name %s', (name, student, file) => {
  const classmate = student.id === '71' ? 'Bob_8_assignsubmission_file/' : 'bob_1009_88100_node.py'
  const { doubt, groups } = layoutOf([name, classmate].map(entryOf), PROGRAM_FILES)
  expect({ doubt, groups }).toMatchObject({ doubt: null, groups: [{ student, items: [{ file }] }, {}] })
})

test.each([
  ['c_7_11_node.py c_7_12_node.py c_7_13_node.py', 'plain: c_7_11_node.py c_7_12_node.py c_7_13_node.py'],
  ['cs_425_2026_ada/ cs_425_2026_bob.zip', 'plain: cs_425_2026_ada cs_425_2026_bob'],
  ['cs_425_2026_ada.zip bob.zip cy/', 'plain: cs_425_2026_ada bob cy'],
  ['ada_2026_11_node.py bob_2026_12_node.py', 'plain: ada_2026_11_node.py bob_2026_12_node.py'],
  ['ada_2026_01_15.py', 'plain: ada_2026_01_15.py'],
  ['s_11_2026_node.py s_11_2026_a.py s_12_2026_node.py', 'plain: s_11_2026_node.py s_12_2026_node.py'],
  ['ada_node.py ada_ring.py bob_node.py bob_ring.py', 'plain: ada_node.py bob_node.py'],
  ['li_node.py li_wei_node.py', 'plain: li_node.py li_wei_node.py'],
  ['li_node.py li_wei.py bob_node.py', 'ambiguous: li_node.py bob_node.py'],
  ['cs_425_2026_ada/', 'ambiguous: cs_425_2026_ada'],
  ['cs101_2026_10001_node.py cs101_2026_10002_node.py', 'ambiguous: cs101_2026_10001_node.py cs101_2026_10002_node.py'],
  ['cs_7_11_ada.zip cs_7_12_bob.zip', 'ambiguous: cs_7_11_ada cs_7_12_bob'],
  ['a_11_1_node.py a_12_2_node.py a_13_3_node.py', 'ambiguous: a_11_1_node.py a_12_2_node.py a_13_3_node.py'],
  ['ada_11_1_x.zip bob_12_1_x.zip', 'ambiguous: ada_11_1_x bob_12_1_x'],
  ['a_11_20260115_x.zip b_12_20260116_x.zip', 'ambiguous: a_11_20260115_x b_12_20260116_x'],
  ['Ada_11_1_x.zip Bob_12_2_x.zip', 'ambiguous: Ada_11_1_x Bob_12_2_x'],
  ['red_101_5002_9001_x.zip', 'ambiguous: red_101_5002_9001_x'],
  ['ada_11_90_x.zip Bob_8_assignsubmission_file/', 'ambiguous: ada_11_90_x Bob_8_assignsubmission_file'],
  ['ada_11_90_x.zip bob_12_91_x.zip cs_425_2026_cy.zip', 'ambiguous: ada_11_90_x bob_12_91_x cs_425_2026_cy'],
  ['ada_11_90_x.zip ada_11_90_x/ bob_12_91_x.zip cs_425_2026_cy/', 'canvas: 11 12 cs_425_2026_cy'],
  ['ada_11_90_node.py ada_11_91_ring.py notes.txt key.pdf', 'canvas: 11 notes.txt key.pdf'],
  ['ada_2025_9001_x.zip bob_2026_9002_x.zip', 'canvas: 2025 2026'],
  ['team_101_5002_9001_node.py', 'canvas: 5002'],
  ['red_101_5002_9001_x.zip red_102_5003_9002_x.zip', 'canvas: 5002 5003'],
  ['red_101_5002_9001_node.py red_101_5002_9002_ring.py', 'canvas: 5002'],
  [
    'A_7_assignsubmission_file/ A_7_assignsubmission_onlinetext/ B_8_assignsubmission_file/ c_1_2_x.zip',
    'moodle: 7 8 c_1_2_x'
  ],
  ['A_7_assignsubmission_file/ B_7_assignsubmission_file/', 'moodle: A B']
])('reads the class %s', (names, rows) => expect(read(names.split(' '))).toBe(rows))

test.each<[Format, string, string]>([
  ['plain', 'ada_11_90_x.zip bob_12_91_x.zip', 'plain: ada_11_90_x bob_12_91_x'],
  ['canvas', 'cs_7_11_a.zip cs_7_12_b.zip', 'canvas: 7'],
  ['canvas', 'ada_7_11_x.zip bob_7_12_x.zip red_101_5002_9001_x.zip', 'canvas: ada bob red'],
  ['moodle', 'ada_11_90_x.zip Bob_8_assignsubmission_file/', 'moodle: ada_11_90_x 8']
])('--format %s reads %s', (format, names, rows) => expect(read(names.split(' '), format)).toBe(rows))

describe('for generated classes', () => {
  const word = fc.constantFrom('ada', 'li', 'müller', '王芳', 'de_la_cruz', 'red', 'cs101', 'x9')
  const number = fc.oneof(fc.integer({ min: 1, max: 200 }), fc.constantFrom(425, 2026, 10_001, 20_260_115))

  test('a download of Canvas gives each user exactly their files', async () => {
    const name = fc.oneof(
      word,
      fc.tuple(word, number).map((parts) => parts.join('_'))
    )
    const prefix = fc.oneof(
      fc.constant(''),
      fc.constant(''),
      number.map((n) => `${n}_`)
    )
    const files = fc.subarray(['node.py', 'sha-1.py', 'report.pdf'], { minLength: 1 })
    const student = fc.record({
      name,
      prefix,
      files,
      late: fc.constantFrom('', '', 'LATE_'),
      id: fc.integer({ min: 11_000, max: 90_000 })
    })
    const students = fc.uniqueArray(student, { minLength: 1, maxLength: 12, selector: ({ id }) => id })
    await fc.assert(
      fc.property(students, fc.integer({ min: 200_000, max: 5_000_000 }), (others, firstUpload) => {
        const all = [{ name: 'bob', prefix: '', files: ['node.py'], late: '', id: 10_999 }, ...others]
        let upload = firstUpload
        const own = all.map((one) =>
          one.files.map((file) => `${one.name}_${one.late}${one.id}_${upload++}_${one.prefix}${file}`)
        )
        const { doubt, groups } = layoutOf(own.flat().map(entryOf), PROGRAM_FILES)
        expect(doubt).toBeNull()
        const rows = groups.map((group) => [group.student?.id, group.items.map(({ entry }) => entry.name).reverse()])
        expect(rows).toEqual(all.map(({ id }, i) => [String(id), own[i]]))
      }),
      { numRuns: IS_NIGHTLY ? 5000 : 300 }
    )
  })

  test('names that a teacher made from one pattern get a row each, and no id', async () => {
    const parts = fc.array(fc.oneof(word, number), { minLength: 1, maxLength: 4 })
    const ending = fc.constantFrom('_node.py', '.py', '.zip', '_code.zip', '/')
    const numbers = fc.uniqueArray(fc.integer({ min: 10_000, max: 99_999 }), { minLength: 3, maxLength: 8 })
    const own = fc.oneof(numbers, fc.subarray(['ada', 'bob', 'cy', 'dee'], { minLength: 3 }))
    await fc.assert(
      fc.property(parts, fc.nat(4), own, ending, (pattern, at, students, end) => {
        const names = students.map((one) => [...pattern.slice(0, at), one, ...pattern.slice(at)].join('_') + end)
        const rows = submissionsOf(layoutOf(names.map(entryOf), PROGRAM_FILES))
        expect(rows.map(({ student }) => student)).toEqual(names.map(() => null))
      }),
      { numRuns: IS_NIGHTLY ? 5000 : 300 }
    )
  })

  test('a bad file name or a damaged archive affects no other submission, and leaves no partial file', async () => {
    const odd = fc.constantFrom(
      '..',
      '.',
      'a',
      'con',
      'a:b',
      'x\0y',
      ' ',
      'é'.repeat(140),
      'n'.repeat(264),
      'b.zip',
      'c.tgz'
    )
    const part = fc.oneof(odd, fc.string({ unit: 'grapheme', minLength: 1, maxLength: 8 }))
    const path = fc.array(part, { minLength: 1, maxLength: 3 }).map((parts) => `x${parts.join('/')}`)
    const damage = fc.option(fc.record({ at: fc.nat(), isCut: fc.boolean() }), { freq: 2 })
    const archive = fc.record({ paths: fc.uniqueArray(path, { maxLength: 4 }), isTar: fc.boolean(), damage })
    const filler = Array.from({ length: 20_000 }, (_, i) => (i * 7919) % 10_007).join()
    await fc.assert(
      fc.property(fc.array(archive, { minLength: 2, maxLength: 3 }), async (archives) => {
        const download: Record<string, Buffer> = {}
        for (const [i, { paths, isTar, damage: fault }] of archives.entries()) {
          const files: [string, string][] = [
            ...paths.map((one): [string, string] => [`${one}z`, filler]),
            ['node.py', `${i}${filler}`]
          ]
          const bytes = isTar
            ? await tgz(...files.map(([name, text]): [{ name: string }, string] => [{ name }, text]))
            : zip(Object.fromEntries(files))
          const at = (fault?.at ?? 0) % bytes.length
          if (fault?.isCut === false) bytes[at]! ^= 0x55
          download[`s${i}_${100 + i}_${900 + i}_code.${isTar ? 'tgz' : 'zip'}`] =
            fault?.isCut === true ? bytes.subarray(0, at) : bytes
        }
        const file = join(fresh(), 'class.zip')
        writeFileSync(file, zip(download, 0))
        const rows = await prepareClass(file)
        expect(rows.map(({ student }) => student?.id)).toEqual(archives.map((_, i) => String(100 + i)))
        for (const [i, { program, text, root }] of rows.entries()) {
          const { damage: fault, isTar, paths } = archives[i]!
          // A null byte in a name can make the header of a tar archive invalid.
          if (isTar && fault === null && paths.join().includes('\0') && typeof program === 'string')
            expect(program).toContain('contains a null byte. ')
          else if (fault === null || typeof program !== 'string') expect(text).toBe(`${i}${filler}`)
          expect(readdirSync(dirname(root))).toEqual(['files'])
          const written = readdirSync(root, { recursive: true, withFileTypes: true }).filter(
            (one) => one.isFile() && one.parentPath !== root
          )
          expect(
            written.filter((one) => !readFileSync(join(one.parentPath, one.name), 'utf8').endsWith(filler))
          ).toEqual([])
        }
      }),
      { numRuns: IS_NIGHTLY ? 300 : 20 }
    )
  })
})
