/** Paths given to the desktop app: unusual names, relative paths, and things that are not regular files. */
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { closeDesktop, electronPath, expect, launchDesktop, runningNodes, test } from '../harness/electron'
import { processesMentioning, ROOT, startProgram } from '../harness/process'
import { LabWindow } from '../window/lab-window'
import { RING_8, snapshotOf } from '../window/ring'

test.use({ nodes: 2, sampleKeys: 5 })

let folder = ''
test.beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'torus-lab-files-'))))
test.afterEach(() => rmSync(folder, { recursive: true, force: true }))

const sandbox = process.getuid?.() === 0 ? ['--no-sandbox'] : []
const start = (...args: string[]) => startProgram(electronPath(), [ROOT, ...sandbox, ...args])

function pipe(...names: string[]): string {
  const path = join(folder, ...names)
  execFileSync('mkfifo', [path])
  return path
}

test('a relative profile path resolves against the working directory', async ({ nodes, sampleKeys }) => {
  const profile = join(folder, 'relprof')
  const desktop = await launchDesktop({ nodes, sampleKeys }, [], relative(ROOT, profile))
  await expect.poll(() => runningNodes(desktop.page)).toBe(2)
  expect(await desktop.app.evaluate(({ app }) => app.getPath('userData'))).toBe(profile)
  await closeDesktop({ ...desktop, userDataDir: profile })
})

test('an unwritable profile folder is reported with the system error, and the app exits with code 1', async () => {
  const file = join(folder, 'file')
  writeFileSync(file, '')
  const program = start(`--user-data-dir=${join(file, 'profile')}`)
  expect(await program.ended).toBe(1)
  expect(program.output()).toContain(`torus-lab: profile folder cannot be written: ${join(file, 'profile')}: ENOTDIR`)
  expect(program.output()).not.toContain('already running')
})

test('a second start opens a file whose name has letters beyond Latin-1 and spaces', async ({ desktop, page }) => {
  const win = new LabWindow(page)
  await win.expectIdeal(2)
  const file = join(folder, 'я 1.torus.json')
  writeFileSync(file, JSON.stringify(snapshotOf(RING_8)))
  const second = start(`--user-data-dir=${desktop.userDataDir}`, `--open=${file}`)
  expect(await second.ended, second.output()).toBe(0)
  await expect(win.banner).toContainText('Viewing я 1.torus.json')
})

test('a pipe that is opened blocks neither startup, the lab nor shutdown', async ({ nodes, sampleKeys }) => {
  const fifo = pipe('pipe.torus.json')
  const alone = start(`--user-data-dir=${join(folder, 'alone')}`, `--open=${fifo}`)
  expect(await alone.ended).toBe(2)
  expect(alone.output()).toContain(`torus-lab: not a regular file: ${fifo}`)

  // The settings, the window bounds and the log are pipes too.
  const profile = join(folder, 'profile')
  mkdirSync(join(profile, 'logs'), { recursive: true })
  for (const name of [['settings.json'], ['window.json'], ['logs', 'torus-lab.log']]) pipe('profile', ...name)
  const desktop = await launchDesktop({ nodes, sampleKeys }, [], profile)
  await expect.poll(() => runningNodes(desktop.page)).toBe(2)
  desktop.app.process().kill('SIGTERM')
  expect(await desktop.ended).toBe(0)
  await expect.poll(() => processesMentioning(profile)).toEqual([])
  await closeDesktop(desktop)
})

// Unit tests cover each way of moving a window back on screen.
test('saved window bounds that are off screen and too large are fitted onto the screen', async ({
  nodes,
  sampleKeys
}) => {
  const profile = join(folder, 'profile')
  mkdirSync(profile)
  const saved = { x: 90_000, y: -90_000, width: 9000, height: 7000, maximized: false }
  writeFileSync(join(profile, 'window.json'), JSON.stringify(saved))
  const desktop = await launchDesktop({ nodes, sampleKeys }, [], profile)
  await expect
    .poll(() => desktop.app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.isVisible()))
    .toBe(true)
  const { bounds, area } = await desktop.app.evaluate(({ BrowserWindow, screen }) => ({
    bounds: BrowserWindow.getAllWindows()[0]?.getBounds(),
    area: screen.getPrimaryDisplay().workArea
  }))
  if (bounds === undefined) throw new Error('no window')
  expect(bounds.y).toBeGreaterThanOrEqual(area.y)
  expect(bounds.y).toBeLessThan(area.y + area.height - 50)
  expect(bounds.x + bounds.width).toBeGreaterThanOrEqual(area.x + 100)
  expect(bounds.x).toBeLessThanOrEqual(area.x + area.width - 100)
  expect(bounds.width).toBeLessThanOrEqual(Math.max(area.width, 880))
  expect(bounds.height).toBeLessThanOrEqual(Math.max(area.height, 600))
  await closeDesktop(desktop)
})

test('npm start with a missing --open file names the file and exits with code 2', async () => {
  const program = startProgram('npm', ['start', '--', `--open=${join(folder, 'none.json')}`], { INIT_CWD: folder })
  expect(await program.ended).toBe(2)
  expect(program.output()).toContain(`torus-lab: no such file: ${join(folder, 'none.json')}`)
})
