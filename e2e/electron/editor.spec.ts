/** Build Chord in the desktop app. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { closeDesktop, type DesktopApp, expect, labState, launchDesktop, test } from '../harness/electron'
import { EditorWindow, REFERENCE } from '../window/editor'
import { LabWindow } from '../window/lab-window'
import { typeAroundMarks } from '../window/typing'

async function openEditor({ app, page }: DesktopApp): Promise<EditorWindow> {
  const opened = app.waitForEvent('window')
  await new LabWindow(page).chooseFromMenu('More', 'Build Chord')
  return new EditorWindow(await opened)
}

test(
  'the editor opens in a window without the bridge, and leaves the ring alone',
  { tag: '@ci' },
  async ({ desktop }) => {
    const win = new LabWindow(desktop.page)
    await win.expectIdeal(8)
    const ring = async () => (await labState(desktop.page)).nodes.map(({ id, startedAtMs }) => [id, startedAtMs])
    const before = await ring()
    const editor = await openEditor(desktop)
    await expect(editor.verdict).toContainText('must create the ring')
    expect(
      await editor.page.evaluate(() => ['torusLab', 'require', 'process'].filter((name) => name in window))
    ).toEqual([])
    expect(
      await editor.page.evaluate(() =>
        fetch('app://lab/').then(
          () => 'fetched',
          () => 'refused'
        )
      )
    ).toBe('refused')
    expect(await editor.page.evaluate(() => open('app://lab/'))).toBeNull()

    await win.chooseFromMenu('More', 'Build Chord')
    expect(await ring()).toEqual(before)
    expect(desktop.app.windows()).toHaveLength(2)
  }
)

test('a program passes level 5, is downloaded, and is still in the editor after a restart', async ({
  desktop,
  nodes,
  sampleKeys
}) => {
  const editor = await openEditor(desktop)
  await editor.run(REFERENCE)
  await editor.expectLevel(5, 'passed')
  await editor.button('Download').click()
  const file = join(desktop.downloads, 'node.py')
  await expect.poll(() => existsSync(file) && readFileSync(file, 'utf8')).toBe(REFERENCE)

  await desktop.app.close()
  await desktop.ended
  const again = await launchDesktop({ nodes, sampleKeys }, [], desktop.userDataDir)
  try {
    await expect((await openEditor(again)).code).toContainText('A reference solution')
  } finally {
    await closeDesktop(again)
  }
})

test('keys on and beside marked lines edit the text as they edit plain text', async ({ desktop }) => {
  const editor = await openEditor(desktop)
  await editor.expectLevel(1, 'failed')
  await typeAroundMarks(editor.page)
})

test('the editor’s menu opens under its button and over the code', async ({ desktop }) => {
  const editor = await openEditor(desktop)
  const button = editor.button('More editor commands')
  await button.click()
  const item = editor.page.getByRole('menuitem', { name: 'Find and replace' })
  const isOnTop = () =>
    item.evaluate((element) => {
      const { x, y, width, height } = element.getBoundingClientRect()
      return element.contains(document.elementFromPoint(x + width / 2, y + height / 2))
    })
  await expect.poll(isOnTop).toBe(true)
  const [above, menu] = [await button.boundingBox(), await editor.page.getByRole('menu').boundingBox()]
  expect((menu?.y ?? 0) - (above?.y ?? 0) - (above?.height ?? 0)).toBeLessThan(10)
})

for (const [name, isEditor] of [
  ['lab', false],
  ['editor', true]
] as const)
  test(
    `when the process of the ${name}’s page dies, the page reloads and the ring survives`,
    { tag: '@ci' },
    async ({ desktop }) => {
      await new LabWindow(desktop.page).expectIdeal(8)
      const before = (await labState(desktop.page)).nodes.map(({ id }) => id)
      const page = isEditor ? (await openEditor(desktop)).page : desktop.page
      await page.waitForLoadState()
      // Playwright cannot use a page again after its crash.
      const [lab, victim] = [await desktop.app.browserWindow(desktop.page), await desktop.app.browserWindow(page)]
      await victim.evaluate(({ webContents }) => {
        // The main process may report the first load after Playwright does. A script for the dead page never returns.
        const reloaded = new Promise((resolve) =>
          webContents.once('render-process-gone', () => webContents.once('did-finish-load', () => resolve(null)))
        )
        process.kill(webContents.getOSProcessId(), 'SIGKILL')
        return reloaded
      })
      const shown = isEditor ? '.cm-content' : '[data-node]'
      await expect
        .poll(() =>
          victim.evaluate(
            ({ webContents }, selector) =>
              webContents.executeJavaScript(`document.querySelector('${selector}') !== null`),
            shown
          )
        )
        .toBe(true)
      const state = await lab.evaluate(({ webContents }) =>
        webContents.executeJavaScript("torusLab.call('lab.state', {})")
      )
      expect(state.value.nodes).toMatchObject(before.map((id) => ({ id, state: 'running' })))
    }
  )
