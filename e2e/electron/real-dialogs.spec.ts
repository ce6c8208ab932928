/** Saves and reopens a ring through the system's own dialogs, which xdotool operates. */
import { type ChildProcess, execFile, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { closeDesktop, type DesktopApp, expect, launchDesktop, test } from '../harness/electron'
import { LabWindow } from '../window/lab-window'

test.use({ nodes: 2, sampleKeys: 5 })
for (const tool of ['Xvfb', 'xdotool']) test.skip(spawnSync(tool, ['-version']).error !== undefined, `needs ${tool}`)

const sharedEnv = process.env
let display: ChildProcess | undefined

// On a shared display, another window could take the focus and receive the keys.
test.beforeAll(async () => {
  const server = (display = spawn('Xvfb', ['-displayfd', '1', '-screen', '0', '1600x1000x24', '-noreset']))
  const [number] = (await once(server.stdout, 'data')) as [Buffer]
  const { WAYLAND_DISPLAY: _wayland, ...env } = sharedEnv
  // With a session bus, the desktop's portal would show the dialogs on the user's display.
  const session = { XDG_SESSION_TYPE: 'x11', DBUS_SESSION_BUS_ADDRESS: 'disabled:' }
  process.env = { ...env, ...session, DISPLAY: `:${number.toString().trim()}` }
})

test.afterAll(() => {
  process.env = sharedEnv
  display?.kill()
})

const xdotool = async (...args: string[]): Promise<string> => (await promisify(execFile)('xdotool', args)).stdout.trim()

/** Waits for a window of the app that is not among `known`, gives it the keyboard, and adds it to them. */
async function focusNextWindow({ child }: DesktopApp, known: Set<string>): Promise<void> {
  const search = ['search', '--all', '--onlyvisible', '--pid', `${child.pid}`, '--name', '.']
  await expect(async () => {
    const id = (await xdotool(...search)).split('\n').find((one) => !known.has(one))
    if (id === undefined) throw new Error('no new window')
    await xdotool('windowfocus', '--sync', id)
    known.add(id)
  }).toPass({ timeout: 60_000 })
}

/** Replaces the name in the focused file dialog, and clicks Save or Open. In Electron 41, Enter does not save. */
async function enterName(name: string): Promise<void> {
  const dialog = await xdotool('getwindowfocus')
  await xdotool('key', 'ctrl+l', 'ctrl+a', 'type', name)
  // GTK ignores the button until it has checked the name.
  await expect(async () => {
    if ((await xdotool('getwindowfocus').catch(() => null)) !== dialog) return
    const [, width, height] = /Geometry: (\d+)x(\d+)/.exec(await xdotool('getwindowgeometry', dialog)) ?? []
    // The button is in the bottom right corner.
    await xdotool('mousemove', '--window', dialog, `${Number(width) - 45}`, `${Number(height) - 22}`, 'click', '1')
    throw new Error('the dialog is still open')
  }).toPass({ intervals: [1000], timeout: 60_000 })
}

/** Turns the dialogs on, and returns the ids of the windows so far. */
async function useDialogs(desktop: DesktopApp): Promise<Set<string>> {
  await desktop.app.evaluate(() => void delete process.env['TORUS_LAB_DOWNLOADS'])
  const known = new Set<string>()
  await focusNextWindow(desktop, known)
  return known
}

/** The app may exit before it replies. */
const closeWindow = ({ app }: DesktopApp): Promise<void> =>
  app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.close()).catch(() => {})

test('a changed ring is saved on closing under a typed name, and reopened', async ({ desktop, nodes, sampleKeys }) => {
  const folder = desktop.downloads
  const first = new LabWindow(desktop.page)
  await first.expectIdeal(2)
  await first.command('Slow motion: off')
  await first.button('Add node').click()
  await first.expectIdeal(3)
  let known = await useDialogs(desktop)
  await closeWindow(desktop)
  await focusNextWindow(desktop, known)
  await xdotool('key', 'Return')
  await focusNextWindow(desktop, known)
  await enterName(join(folder, 'lecture 3'))
  expect(await desktop.ended).toBe(0)
  expect(readdirSync(folder)).toEqual(['lecture 3.torus.json'])

  const again = await launchDesktop({ nodes, sampleKeys }, [], desktop.userDataDir)
  try {
    const win = new LabWindow(again.page)
    await win.expectIdeal(2)
    known = await useDialogs(again)
    // Open starts in the folder of the last run's save.
    await again.page.keyboard.press('Control+o')
    await focusNextWindow(again, known)
    await enterName('lecture 3.torus.json')
    await expect(win.banner).toContainText('Viewing lecture 3.torus.json')

    // So does the next save.
    await again.page.keyboard.press('Control+e')
    await focusNextWindow(again, known)
    await enterName('copy')
    await expect(win.messages).toContainText('Exported copy.torus.json')
    expect(readdirSync(folder)).toContain('copy.torus.json')

    await win.button('Restore as live ring').click()
    await again.page.getByRole('alertdialog').getByRole('button', { name: 'Restore', exact: true }).click()
    await expect(win.messages).toContainText('Restored 3 nodes')
    // A question would keep the app open.
    await closeWindow(again)
    expect(await again.ended).toBe(0)
  } finally {
    await closeDesktop(again)
  }
})
