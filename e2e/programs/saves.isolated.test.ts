/** `levels --watch` and Build Chord notice each save of a program, and `levels` notices a missing build. */
import { chmodSync, mkdirSync, readFileSync, renameSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { ok } from '../../src/main/lab/test/testing'
import { programLab } from '../../src/main/programs/program-lab'
import { folderWith, lacks, reference, ROOT, shell } from './testing'

const HOUR_MS = 3_600_000
const COMMAND = 'node node.mjs'
const NODE = reference('recursive.mjs')

/** Writes a file that is dated some hours from now. */
function write(folder: string, file: string, text: string, hours: number): void {
  const date = new Date(Date.now() + hours * HOUR_MS)
  writeFileSync(join(folder, file), text)
  utimesSync(join(folder, file), date, date)
}

/** A program with a backup of its own, and a helper that is dated some hours from now. */
function handout(name: string, helperHours: number): string {
  const folder = folderWith(name, 'node.mjs', NODE)
  write(folder, 'node.mjs', NODE, -2)
  write(folder, 'node.bak', `${NODE}// yesterday\n`, -24)
  write(folder, 'helper.mjs', '', helperHours)
  return folder
}

/** One rename is one save, whereas a write truncates the file first. */
function save(folder: string, file: string, text: string): void {
  writeFileSync(join(folder, 'saving'), text)
  renameSync(join(folder, 'saving'), join(folder, file))
}

function savesOf(folder: string) {
  const lab = programLab({ command: COMMAND, folder })
  onTestFinished(() => lab.close())
  return async () => (await ok(lab, 'level.list', {})).saved!
}

describe.each<[string, number, (folder: string) => void]>([
  ['a save beside a source from the future', 9, (folder) => save(folder, 'node.mjs', `${NODE}// edited\n`)],
  ['a restored backup', -1, (folder) => renameSync(join(folder, 'node.bak'), join(folder, 'node.mjs'))]
])('%s', (name, helperHours, change) => {
  test('is noticed by Build Chord, and dated when it happened', async () => {
    const folder = handout(`panel ${name}`, helperHours)
    const saved = savesOf(folder)
    const before = await saved()
    expect(before.at).toBeLessThanOrEqual(Date.now())
    change(folder)
    const after = await saved()
    expect(after.file).toBe('node.mjs')
    expect(after.at).toBeGreaterThan(before.at)
    expect(await saved()).toEqual(after)
  })

  test.skipIf(process.platform === 'win32')('is noticed by --watch', async () => {
    const folder = handout(`watch ${name}`, helperHours)
    const { child, output } = shell(`torus-lab levels --level 1 --watch --program "${COMMAND}"`, folder)
    onTestFinished(() => void child.kill())
    await expect.poll(output).toContain('Waiting for a change')
    change(folder)
    await expect.poll(output).toMatch(/node\.mjs was saved[^]*passed[^]*Waiting for a change/)
  })
})

test('a restored folder is a save, although its files keep all their dates', async () => {
  const folder = handout('restored folder', -1)
  mkdirSync(join(folder, '.backup'))
  write(folder, '.backup/ring.mjs', '', -24)
  save(folder, 'node.mjs', NODE)
  const saved = savesOf(folder)
  const before = await saved()
  renameSync(join(folder, '.backup'), join(folder, 'lib'))
  const after = await saved()
  expect([basename(after.file), after.at > before.at]).toEqual(['ring.mjs', true])
})

test('neither chmod nor the arrival of a future date is a save', async () => {
  const folder = handout('no save', 9)
  const saved = savesOf(folder)
  const before = await saved()
  chmodSync(join(folder, 'node.mjs'), 0o700)
  const clock = vi.spyOn(Date, 'now').mockReturnValue(Date.now() + 10 * HOUR_MS)
  onTestFinished(() => clock.mockRestore())
  expect(await saved()).toEqual(before)
})

test('the removal of the newest source is noticed', async () => {
  const folder = handout('removal', -1)
  const saved = savesOf(folder)
  expect((await saved()).file).toBe('helper.mjs')
  rmSync(join(folder, 'helper.mjs'))
  expect((await saved()).file).toBe('node.mjs')
})

describe.skipIf(lacks('go'))('the Go starter', () => {
  const STARTER = readFileSync(join(ROOT, 'resources/starters/node.go'), 'utf8')
  const WARNING = './node is older than node.go'
  const build = async (folder: string) => expect((await shell('go build -o node node.go', folder).ended).code).toBe(0)
  const levels = (command: string, folder: string) => shell(`torus-lab levels --level 1 --program ${command}`, folder)

  test('gets a warning from its save until its next build', async () => {
    const folder = folderWith('go-watch', 'node.go', STARTER)
    await build(folder)
    const { child, output } = levels('./node --watch', folder)
    await expect.poll(output).toContain('Waiting for a change')
    expect(output()).not.toContain('is older')
    // The code is the same, so Go has nothing to compile.
    save(folder, 'node.go', STARTER)
    await expect.poll(output).toMatch(/node\.go was saved[^]*Waiting for a change/)
    expect(output()).toContain(WARNING)
    expect((await levels('./node', folder).ended).output).toContain(WARNING)
    await build(folder)
    await expect.poll(output).toMatch(/\.\/node was saved[^]*Waiting for a change/)
    child.kill()
    expect(output().split('./node was saved').at(-1)).not.toContain('is older')
  })

  test('gets no warning for a source from the future, or for files that a build does not read', async () => {
    const folder = folderWith('go-built', 'node.go', STARTER)
    write(folder, 'node.go', STARTER, 9)
    await build(folder)
    for (const file of ['plot.py', 'check.sh', 'node_test.go']) writeFileSync(join(folder, file), '')
    expect((await levels('./node', folder).ended).output).toMatch(/^FAILED(?![^]*is older)/)
  })

  test('gives the first compiler error as the reason of a failed build in grade', async () => {
    const folder = folderWith('go-class/ada', 'node.go', `${STARTER}\nvar broken = missing\n`)
    const { output } = await shell(`torus-lab grade "${folder}" --out go-grades`).ended
    expect(output).toMatch(/^ada: .*The build failed\. \S*node\.go:\d+:\d+: undefined: missing$/m)
  })
})

test.skipIf(process.platform === 'win32').each([
  ['a script', './run.sh'],
  ['an interpreter', `${process.execPath} node.mjs`],
  ['a binary that the command does not run', COMMAND]
])('%s is not reported as an old build', async (name, command) => {
  const folder = folderWith(`not built ${name}`, 'run.sh', '')
  write(folder, 'run.sh', `#!/bin/sh\nexec ${COMMAND}\n`, -2)
  write(folder, 'node', '\0', -2)
  writeFileSync(join(folder, 'node.mjs'), NODE)
  writeFileSync(join(folder, 'node.go'), '')
  const { code, output } = await shell(`torus-lab levels --level 1 --program "${command}"`, folder).ended
  expect([code, output]).toEqual([0, expect.not.stringContaining('is older')])
})
