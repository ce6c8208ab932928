/** Commands that write into a place that already holds the user's files, or those of an earlier run. */
import { spawnSync } from 'node:child_process'
import { appendFileSync, chmodSync, cpSync, existsSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'csv-parse/sync'
import { unzipSync } from 'fflate'
import { describe, expect, test } from 'vitest'
import { version } from '../../package.json'
import { releasedPath, releasesWith } from '../../src/main/util/test/released'
import { SUBMISSIONS } from '../released/grades'
import { folderWith, lacks, reference, ROOT, type Running, scratch, shell } from './testing'

const NODE = reference('recursive.py')
const LEVEL = JSON.stringify({ name: 'Store', nodes: 1, steps: [{ put: { a: '1' }, expect: { writes: 'kept' } }] })
const LEVEL_FILE = join(folderWith('.', 'store.jsonc', LEVEL), 'store.jsonc')

const read = (file: string): string => readFileSync(join(scratch, file), 'utf8')
const namesIn = (table: string): string[] => (parse(read(table), { from: 2 }) as [string][]).map(([name]) => name)
const backupsIn = (folder: string): string[] =>
  readdirSync(join(scratch, folder), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.old'))
    .sort()
const addStudents = (folder: string, ...names: string[]): void =>
  names.forEach((name) => folderWith(`${folder}/${name}`, 'node.py', NODE))
const start = (folder: string, args: string): Running =>
  shell(`torus-lab grade ${args} --no-isolate --levels "${LEVEL_FILE}"`, join(scratch, folder))

/** Runs `grade` in a folder, and returns its output. */
async function grade(folder: string, args: string): Promise<string> {
  const ended = await start(folder, args).ended
  expect(ended).toMatchObject({ code: 0 })
  return ended.output
}

describe.skipIf(lacks('python3'))('grade', () => {
  test("keeps the class's tables when it grades a late student, and names the class's folders", async () => {
    addStudents('late/class', 'ada', 'marcus')
    addStudents('late', 'cy', 'dee')
    const options = '--out grades --gradebook canvas'
    await grade('late', `class/* ${options}`)
    // Older releases wrote no byte order mark, which is no change of the grades.
    folderWith('late/grades', 'grades.csv', read('late/grades/grades.csv').replace('\ufeff', ''))
    expect(await grade('late', `class/* ${options}`)).not.toMatch(/Kept|earlier run/)
    expect(backupsIn('late')).toEqual([])
    expect(read('late/grades/grades.csv')).toMatch(/^\ufeff/)

    appendFileSync(join(scratch, 'late/grades/canvas.csv'), 'typed,7,,,,1\r\n')
    chmodSync(join(scratch, 'late/grades/canvas.csv'), 0o600)
    const edited = read('late/grades/canvas.csv')
    const output = await grade('late', `cy ${options}`)
    expect(output).toContain('Kept the existing grades/canvas.csv as canvas.csv.old.')
    for (const text of [output, read('late/grades/index.html')]) expect(text).toMatch(/earlier run.*: ada, marcus\b/)
    expect(statSync(join(scratch, 'late/grades/canvas.csv')).mode & 0o777).toBe(0o600)

    await grade('late', `dee ${options}`)
    expect(read('late/grades/canvas.csv.old')).toBe(edited)
    const tables = ['grades.csv.old', 'grades.csv.2.old', 'grades.csv'].map((name) => namesIn(`late/grades/${name}`))
    expect(tables).toEqual([['ada', 'marcus'], ['cy'], ['dee']])
  })

  test("keeps the teacher's and the students' own files, once", async () => {
    addStudents('own', 'ada')
    folderWith('own/bob', 'report.txt', 'no program')
    const files = ['ada/index.html', 'canvas.csv', 'grades.csv', 'index.html']
    for (const file of files) folderWith('own', file, `my ${file}`)
    for (let run = 0; run < 2; run++) {
      await grade('.', 'own/* --out own --gradebook canvas')
      expect(namesIn('own/grades.csv')).toEqual(['ada', 'bob'])
      for (const file of files) expect(read(`own/${file}.old`)).toBe(`my ${file}`)
    }
    expect(backupsIn('own').filter((name) => name.includes('index'))).toEqual(['ada/index.html.old', 'index.html.old'])
  })

  test('recognizes the output of every release', async () => {
    for (const release of releasesWith('grades')) {
      const grades = releasedPath(release, 'grades')
      const kind = ['moodle', 'plain'].find((one) => existsSync(join(grades, one)))
      if (kind !== undefined) cpSync(join(grades, kind), join(scratch, 'releases', release), { recursive: true })
    }
    const earlier = readdirSync(join(scratch, 'releases'))
    expect(earlier).toContain('0.3.0')
    addStudents('releases/class', SUBMISSIONS.solved, SUBMISSIONS.starter)
    const output = await grade('releases', '--class . --out 0.7.9')
    expect(output.match(/^Skipped /gm)).toHaveLength(earlier.length - 1)
    expect(namesIn('releases/0.7.9/grades.csv')).toEqual(['solved_71', 'starter_72'])
    expect(backupsIn('releases')).toEqual(['0.7.9/grades.csv.old', '0.7.9/moodle.csv.old'])
  })

  test("skips earlier output in the class's folder, but no student who hands in grades", async () => {
    addStudents('inside/class', 'ada', 'bob', 'cy')
    await grade('inside/class/ada', '. --out .')
    await grade('inside/class/bob', '. --out grades')
    await grade('inside', '--class . --out first')
    await grade('inside', '--class . --out results/second')
    const output = await grade('inside', '--class . --out third')
    expect(output).toMatch(/Skipped first, .*\nSkipped results, /)
    expect(output.match(/: 1 of 1$/gm)).toHaveLength(3)
    expect(namesIn('inside/third/grades.csv')).toEqual(['ada', 'bob', 'cy'])
  })

  test('gives a row to a student who hands in the output of a trial run, and no program', async () => {
    addStudents('trial/class', 'ada')
    await grade('trial', 'class/ada --out output')
    for (const file of ['grades.xlsx', '.~lock.grades.csv#', 'grades.csv.old'])
      folderWith('trial/output', file, 'saved')
    const reports = { bob: 'report.pdf', cy: 'grades/report.txt', dee: 'ada/report.html' }
    for (const folder of ['bob', 'cy/grades', 'dee', 'Eve_7_assignsubmission_file', 'earlier'])
      cpSync(join(scratch, 'trial/output'), join(scratch, 'trial/class', folder), { recursive: true })
    for (const [name, file] of Object.entries(reports)) folderWith(`trial/class/${name}`, file, 'my report')
    const output = await grade('trial', '--class class --out grades')
    expect(output.match(/^Skipped \w+/gm)).toEqual(['Skipped earlier'])
    expect(output).toContain('5 submissions: 1 graded, 4 need attention.')
  })

  test('skips the earlier grades of a class, to which the teacher has added a note', async () => {
    addStudents('noted/class', 'ada', 'bob')
    await grade('noted', '--class class --out class/first')
    folderWith('noted/class/first/ada', 'feedback.txt', 'Well done.')
    expect(await grade('noted', '--class class --out second')).toMatch(/^Skipped first[^]*^2 submissions/m)
  })

  test('says what a stopped run has written, and leaves no empty table', async () => {
    addStudents('stop/class', 'ada')
    const hold = join(folderWith('stop', 'hold', ''), 'hold')
    const build = `--build "sh build.sh" --program "python3 node.py"`
    folderWith('stop/class/ada', 'build.sh', '')
    folderWith('stop/class/bob', 'node.py', NODE)
    folderWith('stop/class/bob', 'build.sh', `while test -e "${hold}"; do sleep 0.1; done`)
    const args = `class/* ${build} --jobs 1 --out grades`
    const stopped = async (): Promise<string> => {
      const { child, output, ended } = start('stop', args)
      await expect.poll(output).toContain('ada: 1 of 1')
      child.kill('SIGINT')
      expect((await ended).code).toBe(130)
      expect(output()).toContain('Stopped. Wrote the pages of 1 of 2 submissions, and no tables.')
      return output()
    }
    expect(await stopped()).not.toContain('Not from this run')
    expect(readdirSync(join(scratch, 'stop/grades'))).toEqual(['ada'])
    rmSync(hold)
    await grade('stop', args)
    folderWith('stop', 'hold', '')
    expect(await stopped()).toContain('Not from this run: grades/grades.csv, grades/junit.xml, grades/index.html')
    expect(namesIn('stop/grades/grades.csv')).toEqual(['ada', 'bob'])
  })
})

describe.skipIf(process.platform === 'win32')('a file that the user names', () => {
  test.each([
    ['scenario --sim --html my/*.jsonc', 'my/a.jsonc'],
    ['check --sim my/c.json --junit ./my/../my/c.json', './my/../my/c.json']
  ])('is refused if it is a scenario: %s', async (command, file) => {
    for (const name of ['a.jsonc', 'b.jsonc', 'c.json']) folderWith('my', name, LEVEL)
    expect(await shell(`torus-lab ${command}`).ended).toEqual({
      code: 2,
      output: expect.stringContaining(`would overwrite a scenario: ${file}\n`)
    })
    expect(read(file)).toBe(LEVEL)
  })

  test.each([
    ['check --sim ../store.jsonc --html', 'index.html'],
    ['check --sim ../store.jsonc --junit', 'junit.xml'],
    ['grade . --levels ../store.jsonc --gradescope', 'results.json']
  ])('is replaced without a copy: %s %s', async (command, file) => {
    expect(await shell(`torus-lab ${command} ${file}`, folderWith('named', file, 'mine')).ended).toMatchObject({
      code: 0
    })
    expect(read(`named/${file}`)).not.toBe('mine')
    expect(backupsIn('named')).toEqual([])
  })
})

test.skipIf(process.platform === 'win32' || spawnSync('zip', ['-v']).error !== undefined)(
  "the manual's recipe for Gradescope packs one release after an update",
  () => {
    const manual = readFileSync(join(ROOT, 'docs/teach/grading.md'), 'utf8')
    const [, recipe = ''] = /```sh\nnpm pack\n([^`]+)```/.exec(manual) ?? []
    const cwd = folderWith('clone', 'torus-lab-0.1.0.tgz', 'earlier')
    cpSync(join(ROOT, 'resources/gradescope'), join(cwd, 'resources/gradescope'), { recursive: true })
    spawnSync('zip', ['autograder.zip', 'torus-lab-0.1.0.tgz'], { cwd })
    folderWith('clone', `torus-lab-${version}.tgz`, 'current')
    expect(spawnSync('sh', ['-ec', recipe], { cwd }).status).toBe(0)
    const packed = Object.keys(unzipSync(readFileSync(join(cwd, 'autograder.zip'))))
    expect(packed.sort()).toEqual(['run_autograder', 'setup.sh', `torus-lab-${version}.tgz`])
  }
)
