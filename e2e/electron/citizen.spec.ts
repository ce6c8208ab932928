/** Desktop conventions: recovery when the host thread dies, the log file, the Help menu and saved window bounds. */
import { existsSync, readFileSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import type workerThreads from 'node:worker_threads'
import type { ElectronApplication } from '@playwright/test'
import manifest from '../../package.json' with { type: 'json' }
import { type DesktopApp, closeDesktop, expect, labState, launchDesktop, runningNodes, test } from '../harness/electron'
import { LabWindow } from '../window/lab-window'

test.use({ nodes: 4, sampleKeys: 20 })

test('when the host thread dies, the window reports it, keeps the recording and can restart the lab', async ({
  page,
  desktop
}) => {
  const win = new LabWindow(page)
  await win.expectIdeal(4)
  const before = await labState(page)
  await endHostThread(desktop.app)
  await expect(win.banner).toContainText('The host has ended')
  await expect(win.banner).toContainText('4 nodes stopped with it; the recording is still available.')
  await win.button('Export recording').click()
  const exported = () => readdirSync(desktop.downloads).filter((name) => name.endsWith('.torus.json'))
  await expect.poll(exported).toHaveLength(1)
  await expect
    .poll(() => readFileSync(join(desktop.downloads, exported()[0] ?? ''), 'utf8'))
    .toMatch(/"text": "host ended: .+20 keys lost"/)

  await win.button('Restart the lab').click()
  await expect.poll(() => runningNodes(page)).toBe(4)
  await expect(win.banner).toHaveCount(0)
  await expect.poll(async () => (await labState(page)).health.behind).toEqual([])

  const after = await labState(page)
  expect(after.nodes.map(({ address }) => address).sort()).toEqual(before.nodes.map(({ address }) => address).sort())
  const oldest = await page.evaluate(async () => {
    const reply = await window.torusLab?.call('events.page', { limit: 2000 })
    return reply?.ok ? reply.value.events[0]?.seq : undefined
  })
  expect(oldest).toBe(1)
  await expect.poll(() => logOf(desktop)).toContain('error host ended: ')
})

test('the log file records the start, the user’s actions and the exit', async ({ nodes, sampleKeys }) => {
  const desktop = await launchDesktop({ nodes, sampleKeys })
  try {
    const { page, app } = desktop
    await expect.poll(() => runningNodes(page)).toBe(4)
    const version = await app.evaluate(() => process.versions.electron)
    await page.evaluate(() => window.torusLab?.call('node.add', {}))
    await expect.poll(() => logOf(desktop)).toContain('info user: ')
    expect(logOf(desktop)).toContain(`Electron ${version}`)
    expect(logOf(desktop)).toContain('4 nodes are running with 20 sample keys.')
    await app.evaluate(({ app: electron }) => electron.quit()).catch(() => {})
    expect(await desktop.ended).toBe(0)
    expect(logOf(desktop)).toContain('info lab is closed')
  } finally {
    await closeDesktop(desktop)
  }
})

test('Help shows the log file, and About lists the versions', async ({ desktop }) => {
  const seen = await desktop.app.evaluate(async ({ Menu, dialog, shell }) => {
    let shown = ''
    let about = ''
    shell.showItemInFolder = (path) => void (shown = path)
    dialog.showMessageBox = (async (_window: unknown, options: Electron.MessageBoxOptions) => {
      about = `${options.message}\n${options.detail}`
      return { response: 0, checkboxChecked: false }
    }) as typeof dialog.showMessageBox
    for (const id of ['show-logs', 'about']) Menu.getApplicationMenu()?.getMenuItemById(id)?.click()
    return { shown, about, versions: process.versions }
  })
  expect(seen.shown).toBe(logFile(desktop))
  expect(existsSync(seen.shown)).toBe(true)
  const { electron, chrome, node } = seen.versions
  for (const part of [`Torus Lab ${manifest.version}`, `Electron ${electron}`, `Chromium ${chrome}`, `Node ${node}`])
    expect(seen.about).toContain(part)
})

// On macOS, a message box without a parent blocks the main process, and the menu works while no window has the focus.
test('About belongs to a visible window', { tag: '@ci' }, async ({ desktop }) => {
  await expect.poll(() => isOnScreen(desktop.app)).toBe(true)
  const hasParent = await desktop.app.evaluate(({ BrowserWindow, Menu, dialog }) => {
    const [window] = BrowserWindow.getAllWindows()
    let parent: unknown
    dialog.showMessageBox = (async (first: unknown) => {
      parent = first
      return { response: 0, checkboxChecked: false }
    }) as typeof dialog.showMessageBox
    window?.hide()
    Menu.getApplicationMenu()?.getMenuItemById('about')?.click()
    return parent === window
  })
  expect(hasParent).toBe(true)
  await expect.poll(() => isOnScreen(desktop.app)).toBe(true)
})

test('the window opens where it was, in the size that it had', async ({ nodes, sampleKeys }) => {
  const first = await launchDesktop({ nodes, sampleKeys })
  const wanted = { x: 120, y: 80, width: 1000, height: 700 }
  // A window that is not yet visible may be moved when it appears.
  await expect.poll(() => isOnScreen(first.app)).toBe(true)
  await first.app.evaluate(({ BrowserWindow }, bounds) => BrowserWindow.getAllWindows()[0]?.setBounds(bounds), wanted)
  await expect.poll(() => boundsOf(first.app)).toEqual(wanted)
  await first.app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.close()).catch(() => {})
  expect(await first.ended).toBe(0)
  const second = await launchDesktop({ nodes, sampleKeys }, [], first.userDataDir)
  try {
    await expect.poll(() => boundsOf(second.app)).toEqual(wanted)
  } finally {
    await closeDesktop(second)
    await closeDesktop(first)
  }
})

const isOnScreen = (app: ElectronApplication) =>
  app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.isVisible())
const boundsOf = (app: ElectronApplication) =>
  app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.getBounds())

const logFile = ({ userDataDir }: DesktopApp) => join(userDataDir, 'logs', 'torus-lab.log')
const logOf = (desktop: DesktopApp) => readFileSync(logFile(desktop), 'utf8')

/** Simulates a crash of the host thread by terminating it at the next message from the main thread. */
async function endHostThread(app: ElectronApplication): Promise<void> {
  await app.evaluate(() => {
    const main = process.mainModule as NodeJS.Module
    const { Worker } = main.require('node:worker_threads') as typeof workerThreads
    const { postMessage } = Worker.prototype
    Worker.prototype.postMessage = function () {
      Worker.prototype.postMessage = postMessage
      void this.terminate()
    }
  })
}
