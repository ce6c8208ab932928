/** The desktop app announces only files that it has written, and asks before closing discards the user's ring. */
import { execFile } from 'node:child_process'
import { readFileSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { Snapshot } from '../../src/shared/formats/snapshot'
import { closeDesktop, type DesktopApp, expect, labState, launchDesktop, test } from '../harness/electron'
import { ROOT } from '../harness/process'
import { LabWindow } from '../window/lab-window'

test.use({ nodes: 2, sampleKeys: 5 })

/** Answers the app's native questions with one of these buttons from now on. Returns a function that lists those asked. */
async function answerWith({ app }: DesktopApp, ...answers: string[]): Promise<() => Promise<string[]>> {
  const questions = await app.evaluateHandle(({ dialog }, labels) => {
    const messages: string[] = []
    dialog.showMessageBox = (async (
      _window: unknown,
      { message, detail, buttons = [] }: Electron.MessageBoxOptions
    ) => {
      messages.push(`${message} ${detail}`)
      return {
        response: Math.max(
          0,
          buttons.findIndex((button) => labels.includes(button))
        ),
        checkboxChecked: false
      }
    }) as typeof dialog.showMessageBox
    return messages
  }, answers)
  return () => questions.jsonValue()
}

/** No folder can be created inside a file. */
const UNWRITABLE = join(import.meta.filename, 'ring.torus.json')

/** Answers the next save dialogs with these paths. Null cancels. */
function typeInSaveDialogs({ app }: DesktopApp, paths: (string | null)[]): Promise<void> {
  return app.evaluate(({ dialog }, answers) => {
    delete process.env['TORUS_LAB_DOWNLOADS']
    dialog.showSaveDialog = async () => {
      const filePath = answers.shift() ?? ''
      return { canceled: filePath === '', filePath }
    }
  }, paths)
}

/** The app may exit before it replies. */
const closeWindow = ({ app }: DesktopApp) =>
  app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.close()).catch(() => {})

async function addNode({ page }: DesktopApp, nodes = 3): Promise<LabWindow> {
  const win = new LabWindow(page)
  await win.expectIdeal(nodes - 1)
  await win.command('Slow motion: off')
  await win.button('Add node').click()
  await win.expectIdeal(nodes)
  return win
}

const savedSnapshots = ({ downloads }: DesktopApp): Snapshot[] =>
  readdirSync(downloads).map((name) => JSON.parse(readFileSync(join(downloads, name), 'utf8')) as Snapshot)

const savedNodes = (desktop: DesktopApp): number[] => savedSnapshots(desktop).map(({ nodes }) => nodes.length)

test('closing asks after a cancelled or failed export, and can save the ring', { tag: '@ci' }, async ({ desktop }) => {
  const { page } = desktop
  const win = await addNode(desktop)
  await typeInSaveDialogs(desktop, [null, UNWRITABLE])
  const reported = await page.evaluateHandle(() => ({
    done: new Promise((resolve) => addEventListener('torus-lab:download', resolve))
  }))
  await page.keyboard.press('ControlOrMeta+e')
  await reported.evaluate(async ({ done }) => void (await done))
  await expect(page.getByText(/Export(ed| failed)/)).toHaveCount(0)

  await page.keyboard.press('ControlOrMeta+e')
  await expect(win.messages).toContainText(`Export failed: could not write ${UNWRITABLE}`)
  await expect(win.messages).not.toContainText('Exported')

  const questions = await answerWith(desktop, 'Cancel')
  await closeWindow(desktop)
  await expect.poll(questions).toEqual([expect.stringContaining('3 nodes and 5 keys')])
  await addNode(desktop, 4)
  await answerWith(desktop, 'Save snapshot…')
  await typeInSaveDialogs(desktop, [join(desktop.downloads, 'lecture 3')])
  await closeWindow(desktop)
  expect(await desktop.ended).toBe(0)
  expect(readdirSync(desktop.downloads)).toEqual(['lecture 3.torus.json'])
  expect(savedNodes(desktop)).toEqual([4])
})

test('three quick presses of Ctrl E open one dialog', { tag: '@ci' }, async ({ desktop: { app, page, downloads } }) => {
  const win = new LabWindow(page)
  await win.expectIdeal(2)
  const dialogs = await app.evaluateHandle(({ dialog }) => {
    delete process.env['TORUS_LAB_DOWNLOADS']
    const opened: { name: string; answer: (filePath: string) => void }[] = []
    dialog.showSaveDialog = ((_window: unknown, { defaultPath = '' }: Electron.SaveDialogOptions) =>
      new Promise((resolve) => {
        opened.push({ name: defaultPath, answer: (filePath) => resolve({ canceled: false, filePath }) })
      })) as typeof dialog.showSaveDialog
    return opened
  })
  const endings = () => dialogs.evaluate((opened) => opened.map(({ name }) => name.split('.').at(-1)))
  for (let presses = 0; presses < 3; presses++) await page.keyboard.press('ControlOrMeta+e')
  await expect.poll(endings).toContain('json')
  // Another file still gets its dialog, after any that the presses would open.
  await win.command('Export picture as SVG')
  await expect.poll(endings).toContain('svg')
  expect(await endings()).toEqual(['json', 'svg'])
  await dialogs.evaluate(([first], path) => first?.answer(path), join(downloads, 'ring'))
  await expect(win.messages).toContainText('Exported ring.torus.json')
  await page.keyboard.press('ControlOrMeta+e')
  await expect.poll(endings).toEqual(['json', 'svg', 'json'])
})

test('closing asks about a value written through a node’s port, in a restored window', async ({ desktop }) => {
  await new LabWindow(desktop.page).expectIdeal(2)
  await expect.poll(async () => (await labState(desktop.page)).tasks.map(({ state }) => state)).toEqual(['done'])
  const [node] = (await labState(desktop.page)).nodes
  const put = ['out/main/cli.cjs', 'put', 'user:0001', 'another value', `--at=${node?.address}`]
  await promisify(execFile)(process.execPath, put, { cwd: ROOT })
  // Without a window manager, a window cannot be minimized.
  const window = await desktop.app.browserWindow(desktop.page)
  await window.evaluate((one: Electron.BrowserWindow) => {
    one.isMinimized = () => true
    one.restore = () => void (one.isMinimized = () => false)
  })
  const questions = await answerWith(desktop, 'Cancel')
  await closeWindow(desktop)
  await expect.poll(questions).toEqual([expect.stringContaining('2 nodes and 5 keys')])
  expect(await window.evaluate((one: Electron.BrowserWindow) => one.isMinimized())).toBe(false)
})

test('Windows may end the session only once the ring is saved', async ({ desktop }) => {
  const isSessionEndBlocked = (): Promise<boolean> =>
    desktop.app.evaluate(({ BrowserWindow }) => {
      let isBlocked = false
      BrowserWindow.getAllWindows()[0]?.emit('query-session-end', { preventDefault: () => (isBlocked = true) })
      return isBlocked
    })
  const win = await addNode(desktop)
  const questions = await answerWith(desktop, 'Cancel')
  expect(await isSessionEndBlocked()).toBe(true)
  await expect.poll(questions).toHaveLength(1)
  await desktop.page.keyboard.press('ControlOrMeta+e')
  await expect(win.messages).toContainText('Exported')
  expect(await isSessionEndBlocked()).toBe(false)
  await desktop.app
    .evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.emit('session-end'))
    .catch(() => {})
  expect(await desktop.ended).toBe(0)
})

test('Quit asks too, stays open if saving fails, and can discard the ring', async ({ desktop }) => {
  test.skip(process.platform === 'darwin', 'Quit is in the menu of the system')
  const quit = () => desktop.app.evaluate(({ Menu }) => Menu.getApplicationMenu()?.getMenuItemById('quit')?.click())
  await addNode(desktop)
  await desktop.app.evaluate(
    (_electron, file) => void (process.env['TORUS_LAB_DOWNLOADS'] = file),
    import.meta.filename
  )
  const questions = await answerWith(desktop, 'Save snapshot…')
  await quit()
  await expect
    .poll(questions)
    .toEqual([expect.stringContaining('before quitting'), expect.stringContaining('was not saved')])
  await answerWith(desktop, 'Quit without saving')
  await quit().catch(() => {})
  expect(await desktop.ended).toBe(0)
})

test('closing during a lesson saves the ring that the lesson set aside', async ({ desktop }) => {
  const win = await addNode(desktop)
  await win.command('Hashing on a circle')
  await win.page.getByRole('alertdialog').getByRole('button', { name: 'Begin' }).click()
  await win.expectIdeal(8)
  await answerWith(desktop, 'Save snapshot…')
  await closeWindow(desktop)
  expect(await desktop.ended).toBe(0)
  expect(savedNodes(desktop)).toEqual([3])
})

test('closing while the ring returns from a lesson asks about all of it, and saves all of it', async ({ desktop }) => {
  const { page } = desktop
  await addNode(desktop)
  const questions = await answerWith(desktop, 'Cancel')
  await page.evaluate(() => window.torusLab?.call('key.generate', { count: 5000 }))
  await expect.poll(async () => (await labState(page)).tasks.at(-1)).toMatchObject({ total: 5000, state: 'done' })
  await page.evaluate(() => window.torusLab?.call('lab.reset', { confirm: true, aside: true }))
  await page.evaluate(() => void window.torusLab?.call('lab.reopen', {}))
  await closeWindow(desktop)
  await expect.poll(questions).toEqual([expect.stringContaining('3 nodes and 5,005 keys')])
  await answerWith(desktop, 'Save snapshot…')
  await closeWindow(desktop)
  expect(await desktop.ended).toBe(0)
  expect(savedSnapshots(desktop).map(({ keys }) => keys.length)).toEqual([5005])
})

test('a snapshot that lacks keys keeps the app open until the user agrees', { tag: '@ci' }, async ({ nodes }) => {
  const desktop = await launchDesktop({ nodes, sampleKeys: 5 }, ['--replicas=1'])
  const { page } = desktop
  try {
    await expect.poll(async () => (await labState(page)).tasks.map(({ state }) => state)).toEqual(['done'])
    await expect.poll(async () => (await labState(page)).nodes.reduce((sum, { keys }) => sum + keys, 0)).toBe(5)
    const node = (await labState(page)).nodes.find(({ keys }) => keys > 0)?.id ?? ''
    await page.evaluate((id) => window.torusLab?.call('node.crash', { node: id, confirm: true }), node)
    const questions = await answerWith(desktop, 'Save snapshot…', 'Stay')
    await closeWindow(desktop)
    await expect
      .poll(questions)
      .toEqual([
        expect.stringContaining('before quitting'),
        expect.stringMatching(/The snapshot lacks \d keys? that no/)
      ])
    expect(savedNodes(desktop)).toEqual([2])
    await answerWith(desktop, 'Save snapshot…', 'Quit anyway')
    await closeWindow(desktop)
    expect(await desktop.ended).toBe(0)
  } finally {
    await closeDesktop(desktop)
  }
})

async function recordScenario({ page }: DesktopApp): Promise<LabWindow> {
  const win = new LabWindow(page)
  await win.expectIdeal(2)
  await win.showTab('Scenarios')
  await win.button('Record my actions').click()
  await win.button('Stop recording').click()
  await expect(page.getByRole('textbox', { name: 'Scenario text' })).toHaveValue(/Recorded by hand/)
  return win
}

test('closing asks about a recorded scenario until it is saved', { tag: '@ci' }, async ({ desktop }) => {
  const win = await recordScenario(desktop)
  const questions = await answerWith(desktop, 'Cancel')
  await closeWindow(desktop)
  await expect.poll(questions).toEqual([expect.stringContaining('Discard your scenario')])
  await win.button('Save…').click()
  await expect(win.messages).toContainText('Exported')
  await closeWindow(desktop)
  expect(await desktop.ended).toBe(0)
})

test('after a scenario is discarded, closing still offers to save the ring', async ({ desktop }) => {
  const win = await addNode(desktop)
  await win.showTab('Scenarios')
  await win.button('Edit JSON').click()
  await desktop.page.getByRole('textbox', { name: 'Scenario text' }).fill('{ "name": "Mine" }')
  await answerWith(desktop, 'Discard scenario', 'Save snapshot…')
  await closeWindow(desktop)
  expect(await desktop.ended).toBe(0)
  expect(savedNodes(desktop)).toEqual([3])
})

test('a signal stops the app despite an unsaved scenario', async ({ desktop }) => {
  await recordScenario(desktop)
  await answerWith(desktop, 'Cancel')
  desktop.child.kill('SIGTERM')
  expect(await desktop.ended).toBe(0)
})

// A question would be answered with Cancel, and the app would not end.
test('closing a ring that was only read asks nothing', async ({ desktop }) => {
  const win = new LabWindow(desktop.page)
  await win.expectIdeal(2)
  await win.command('Slow motion: off')
  await win.request('Get', 'user:0001')
  await expect(win.outcome).toContainText('found at')
  await answerWith(desktop, 'Cancel')
  await closeWindow(desktop)
  expect(await desktop.ended).toBe(0)
})

test('closing a changed ring in a data folder asks nothing', async ({ nodes, sampleKeys }, testInfo) => {
  const desktop = await launchDesktop({ nodes, sampleKeys }, [`--data=${testInfo.outputPath('data')}`])
  try {
    await addNode(desktop)
    await answerWith(desktop, 'Cancel')
    await closeWindow(desktop)
    expect(await desktop.ended).toBe(0)
  } finally {
    await closeDesktop(desktop)
  }
})

test('on macOS, Quit in the Dock asks about a changed ring, and a signal does not', async ({ desktop }) => {
  await addNode(desktop)
  const questions = await answerWith(desktop, 'Cancel')
  await desktop.app.evaluate(({ app }) => {
    Object.defineProperty(process, 'platform', { value: 'darwin' })
    app.quit()
  })
  await expect.poll(questions).toHaveLength(1)
  desktop.child.kill('SIGTERM')
  expect(await desktop.ended).toBe(0)
})

test('the system may not suspend the app while its ring is shared', async ({ desktop: { app, page } }) => {
  // The first blocker has the id 0.
  const isBlocked = () => app.evaluate(({ powerSaveBlocker }) => powerSaveBlocker.isStarted(0))
  expect(await isBlocked()).toBe(false)
  await page.evaluate(() => window.torusLab?.call('share.start', { host: '127.0.0.1', port: 0 }))
  expect(await isBlocked()).toBe(true)
  await page.evaluate(() => window.torusLab?.call('share.stop', {}))
  expect(await isBlocked()).toBe(false)
})
