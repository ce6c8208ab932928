/** `grade --class` on downloads as Canvas and Moodle write them. */
import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'csv-parse/sync'
import { describe, expect, test } from 'vitest'
import { listProcesses, uidOf } from '../../src/main/programs/process-tree'
import { EDITOR_PYTHON } from '../../src/shared/programs/python-versions'
import { zip } from './classes'
import { folderWith, lacks, reference, ROOT, scratch, shell } from './testing'

const NODE = reference('recursive.py')
const LEVELS = '--levels store.jsonc bonus.jsonc'
const level = (name: string, more: object): string =>
  JSON.stringify({ name, nodes: 1, steps: [{ put: { a: '1' }, expect: { writes: 'kept' } }], ...more })
const read = (file: string): string => readFileSync(join(scratch, file), 'utf8')
const rowsOf = (file: string) => parse(read(file), { columns: true, bom: true }) as Record<string, string>[]

folderWith('.', 'store.jsonc', level('Store', { points: 10 }))
folderWith('.', 'bonus.jsonc', level('Two nodes', { points: 2, bonus: true, nodes: 2 }))

describe.skipIf(lacks('python3'))('a class', () => {
  test('from Canvas gets a gradebook, a table and a page for each student', async () => {
    const download = zip({
      'lovelaceada_LATE_1008_88124_node-1.py': `import helper\n${NODE}`,
      'lovelaceada_LATE_1008_88125_helper-2.py': '',
      'müllerzoë_1009_88130_chord.zip': zip({ 'chord/node.py': NODE, '__MACOSX/chord/._node.py': 'x' }),
      'hoppergrace_1010_88131_node.py': 'import json\njson.loads("")',
      'turingalan_1011_88132_node.zip': 'cut short',
      'knuthdon_1012_link.html': '<a href="https://example.com">',
      'notes.txt': ''
    })
    writeFileSync(join(scratch, 'submissions.zip'), download)
    const { code, output } = await shell(
      `torus-lab grade --class submissions.zip --no-isolate --out canvas --gradebook canvas ${LEVELS}`
    ).ended
    expect(output).toContain('Format: Canvas, 5 students, and 1 other item.')
    expect(output).toContain('6 submissions: 2 graded, 4 need attention.')
    expect(output).toContain('turingalan_1011: 0 of 10, needs attention. node.zip was not unpacked: not a zip archive')
    expect(output).toContain(
      'Not in canvas.csv, for lack of a score: hoppergrace_1010, knuthdon_1012, notes.txt, turingalan_1011'
    )
    expect(code).toBe(0)
    expect(read('canvas/canvas.csv').split('\r\n')).toEqual([
      '\ufeffStudent,ID,SIS User ID,SIS Login ID,Section,Chord',
      'Points Possible,,,,,10',
      'lovelaceada,1008,,,,12',
      'müllerzoë,1009,,,,12',
      ''
    ])
    expect(read('canvas/grades.csv')).toMatch(/^\ufeffsubmission,/)
    const rows = rowsOf('canvas/grades.csv')
    expect(rows).toMatchObject([
      { submission: 'hoppergrace_1010', score: '0', remarks: expect.stringContaining('JSONDecodeError') },
      { status: 'needs attention', remarks: expect.stringContaining('Files found: link.html.') },
      { score: '12', status: 'graded', id: '1008', late: 'late' },
      { score: '12', late: '' },
      { submission: 'notes.txt', status: 'needs attention' },
      { remarks: expect.stringContaining('node.zip was not unpacked: not a zip archive') }
    ])
    const links = [...read('canvas/index.html').matchAll(/href="([^"]+)"/g)].map(([, path = '']) => decodeURI(path))
    expect(links).toEqual(expect.arrayContaining(rows.map(({ submission }) => `${submission}/index.html`)))
    expect(links.filter((path) => !existsSync(join(scratch, 'canvas', path)))).toEqual([])
    const page = read('canvas/hoppergrace_1010/index.html')
    expect(page).toContain('File &quot;node.py&quot;')
    expect(page).not.toMatch(/File &quot;(?!node\.py)/)
    expect(page + read('canvas/hoppergrace_1010/level-1.torus.json')).not.toContain('torus-grade-')
  })

  test('from Moodle is built in working copies, and gets a worksheet', async () => {
    folderWith('moodle/Ada Lovelace_71_assignsubmission_file_/src', 'source.py', NODE)
    folderWith('moodle/Ada Lovelace_71_assignsubmission_onlinetext_', 'onlinetext.html', '')
    folderWith('moodle/Alan Turing_72_assignsubmission_file', 'report.pdf', '')
    const recipe = '--build "cp source.py built.py" --program "python3 built.py"'
    const { output } = await shell(
      `torus-lab grade --class moodle --no-isolate --out sheet --gradebook moodle ${recipe} ${LEVELS}`
    ).ended
    expect(output).toContain('Not in moodle.csv, for lack of a score: Alan Turing_72')
    expect(read('sheet/moodle.csv').split('\r\n')).toEqual([
      '\ufeffIdentifier,Full name,Grade,Maximum Grade,Last modified (grade),Feedback comments',
      'Participant 71,Ada Lovelace,10,10,,12 of 10 points.',
      ''
    ])
    expect(read('sheet/Alan Turing_72/index.html')).toContain('The build failed. cp:')
    expect(readdirSync(join(scratch, 'moodle/Ada Lovelace_71_assignsubmission_file_/src'))).toEqual(['source.py'])
  })

  test('with several programs in a submission names the graded file, and doubts a score that lost points', async () => {
    const broken = NODE.replace('node.store[body["key"]] = ', '')
    const download = zip({
      'ada_1_1_a.zip': zip({
        'starter/node.py': readFileSync(join(ROOT, 'resources/starters/node.py')),
        'solution/my-chord/node.py': NODE
      }),
      'bob_2_2_node.py': broken,
      'bob_2_3_node_fixed.py': NODE,
      'cy_3_4_node.py': NODE,
      'cy_3_5_old.py': broken
    })
    writeFileSync(join(scratch, 'several.zip'), download)
    await shell(
      'torus-lab grade --class several.zip --no-isolate --out several --gradebook canvas --levels store.jsonc'
    ).ended
    expect(rowsOf('several/grades.csv')).toMatchObject([
      { status: 'graded', remarks: expect.stringContaining('not the unchanged starter a.zip/starter/node.py') },
      { status: 'needs attention', remarks: expect.stringMatching(/^node\.py lost points, .* node_fixed\.py\./) },
      { status: 'graded', remarks: 'node.py was graded, not old.py.' }
    ])
    expect(read('several/canvas.csv')).toContain('ada,1,,,,10\r\ncy,3,,,,10\r\n')
    expect(read('several/ada_1/index.html')).toContain('Graded file: <code>a.zip/solution/my-chord/node.py</code>')
  })

  test("under an older Python than the editor's names both versions for newer syntax, but not for a missing module or colon", async () => {
    const python = join(
      folderWith('old', 'python3', '#!/bin/sh\n[ "$1" = --version ] && exec echo Python 3.9.6\nexec python3 "$@"\n'),
      'python3'
    )
    folderWith('syntax/ada', 'node.py', `${NODE}\nlog(f"{"")\n`)
    folderWith('syntax/bob', 'node.py', NODE.replace('def put(src, body):\n', '$&    import late\n'))
    folderWith('syntax/bob', 'late.py', 'def f[T](:\n')
    folderWith('syntax/cy', 'node.py', `import no_such_package\n${NODE}`)
    folderWith('syntax/di', 'node.py', `${NODE}\ndef f()\n    pass\n`)
    await shell(
      `torus-lab grade syntax/* --program "${python} node.py" --no-isolate --out versions --levels store.jsonc`
    ).ended
    const remarks = expect.stringContaining(`with Python 3.9, and may work with the editor's Python ${EDITOR_PYTHON}.`)
    expect(rowsOf('versions/grades.csv')).toMatchObject([
      ...Array(2).fill({ status: 'needs attention', remarks }),
      {
        status: 'needs attention',
        remarks: expect.stringMatching(/^The program did not start\. On `init`.*no_such_package/)
      },
      {
        status: 'needs attention',
        remarks: expect.stringMatching(/^The program did not start\. On `init`.*SyntaxError/)
      }
    ])
  })

  test('with ambiguous names gets a gradebook only with --format, and keeps no outdated one', async () => {
    folderWith('unclear', 'cs_425_2026_ada.py', NODE)
    const command = 'torus-lab grade --class unclear --out unsure --gradebook canvas --levels store.jsonc'
    await shell(`${command} --format canvas --points 2.5`).ended
    expect(read('unsure/canvas.csv')).toContain('Points Possible,,,,,2.500\r\ncs,425,,,,2.500\r\n')
    const { code, output } = await shell(command).ended
    expect(output).toMatch(/^Format: ambiguous, 1 submission\. cs_425_2026_ada\.py [^]*No gradebook was written/)
    expect(code).toBe(0)
    expect(rowsOf('unsure/grades.csv')).toMatchObject([{ submission: 'cs_425_2026_ada.py', score: '10', id: '' }])
    expect(readdirSync(join(scratch, 'unsure')).filter((name) => name.startsWith('canvas'))).toEqual(['canvas.csv.old'])
  })

  test('with an overlong file name and a CRLF script is graded with remarks', async () => {
    const script = 'cd .\r\nexec python3 node.py\r\n'
    folderWith('odd/bob', 'run.sh', script)
    folderWith('odd/bob', 'node.py', NODE)
    const files = { 'run.sh': script, 'node.py': NODE, [`${'a'.repeat(260)}.dat`]: randomBytes(300_000) }
    writeFileSync(join(scratch, 'odd/ada.zip'), zip(files))
    await shell('torus-lab grade odd/* --program "sh run.sh" --no-isolate --out repaired --levels store.jsonc').ended
    expect(rowsOf('repaired/grades.csv')).toMatchObject([
      {
        score: '10',
        status: 'graded',
        remarks: expect.stringMatching(/a\.dat was not unpacked: its name is too long.*CRLF/)
      },
      { score: '10', status: 'graded', remarks: expect.stringContaining('CRLF') }
    ])
    expect(read('odd/bob/run.sh')).toBe(script)
  })

  test('given as arguments is graded, and a loose file and a missing folder are marked “needs attention”', async () => {
    folderWith('loose/ada', 'node.py', NODE)
    folderWith('loose', 'notes.txt', '')
    const command = `torus-lab grade loose/* loose/gone --program "python3 node.py" --no-isolate --out loose/out ${LEVELS}`
    expect(await shell(command).ended).toMatchObject({ code: 0 })
    expect(rowsOf('loose/out/grades.csv').map(({ submission, status }) => [submission, status])).toEqual([
      ['ada', 'graded'],
      ['notes.txt', 'needs attention'],
      ['gone', 'needs attention']
    ])
  })
})

describe.skipIf(lacks('python3'))('Gradescope', () => {
  test('keeps the score of finished levels when stopped, and does not mark a missed bonus as failed', async () => {
    const waits = NODE.replace(
      'import sys\n',
      'import os, sys, time\nwhile os.path.exists("first") and os.path.exists("hold"): time.sleep(0.1)\nopen("first", "w")\n'
    )
    folderWith('slow', 'node.py', waits)
    folderWith('slow', 'hold', '')
    const { child, ended } = shell(`torus-lab grade slow --program "python3 node.py" --gradescope slow.json ${LEVELS}`)
    await expect.poll(() => existsSync(join(scratch, 'slow.json')) && JSON.parse(read('slow.json')).score).toBe(10)
    child.kill('SIGTERM')
    const { tests } = JSON.parse(read('slow.json'))
    rmSync(join(scratch, 'slow/hold'))
    await ended
    expect(JSON.parse(read('slow.json')).score).toBeGreaterThanOrEqual(10)
    expect(tests[1]).not.toHaveProperty('status')
    expect(tests[1].output).toMatch(/^Bonus not earned. Not played, because grading was stopped/)
  })

  // The other user cannot reach a Python in root's home folder.
  test.skipIf(process.getuid?.() !== 0 || !existsSync('/usr/bin/python3'))(
    '--isolate runs a submission as another user, and ends its daemons',
    async () => {
      const secret = join(folderWith('.', 'secret', ''), 'secret')
      const script = `! cat ${secret} || exit 1\n(setsid sleep 150 >/dev/null 2>&1 </dev/null &)\necho uid $(id -u) >&2; exit 3\n`
      folderWith('isolated/daemon', 'run.sh', script)
      folderWith('isolated/ada', 'run.sh', 'exec /usr/bin/python3 node.py')
      folderWith('isolated/ada', 'node.py', NODE)
      execFileSync('chmod', ['600', secret])
      const { output } = await shell(`torus-lab grade --class isolated --isolate --out users ${LEVELS}`).ended
      expect(output).toContain('ada: 12 of 10')
      const uid = Number(/code 3 before its first message: uid (\d+)/.exec(output)?.[1])
      expect(uid).toBeGreaterThan(60_000)
      expect(listProcesses().filter((one) => uidOf(one) === uid)).toEqual([])
    }
  )
})
