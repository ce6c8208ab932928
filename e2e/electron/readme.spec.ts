/** The README's four steps in the desktop app, on a laptop's screen and with the default slow motion. */
import type { Page } from '@playwright/test'
import type { CommandName, Request, Responses } from '../../src/shared/api/contract'
import { expect, labState, setContentSize, test } from '../harness/electron'
import { LabWindow } from '../window/lab-window'
import { type Contents, putTenKeys, readContents } from '../window/put-form'
import { hashId, ownerOf } from '../window/ring'

test.use({ nodes: 16, sampleKeys: 200 })

test.beforeEach(async ({ desktop, page }) => {
  await setContentSize(desktop, 1366, 768)
  await expect.poll(() => page.evaluate(() => [innerWidth, innerHeight])).toEqual([1366, 768])
  await new LabWindow(page).expectIdeal(16)
  await expect.poll(async () => (await labState(page)).keys).toBe(200)
})

async function call<C extends CommandName>(page: Page, command: C, request: Request<C>): Promise<Responses[C]> {
  const reply = await page.evaluate(([name, body]) => window.torusLab?.call(name, body), [command, request] as [
    CommandName,
    Request<CommandName>
  ])
  if (!reply?.ok) throw new Error(`${command}: ${reply?.error.message ?? 'no connection'}`)
  return reply.value as Responses[C]
}

const contentsOf = (page: Page): Promise<Contents> =>
  readContents({ call: (command, request) => call(page, command, request) })

/** How a user performs each step. */
interface Steps {
  put(key: string, value: string): Promise<void>
  addNode(): Promise<void>
  crash(id: string): Promise<void>
  get(): Promise<void>
}

/** Plays the four steps, and checks that they changed one key, added one node and crashed the key's owner. */
async function play(win: LabWindow, steps: Steps, key: string, value: string): Promise<void> {
  const { page } = win
  const skip = async (): Promise<void> => {
    await expect(win.slowMotion).toBeAttached()
    await page.keyboard.press('Escape')
    await expect(win.slowMotion).toHaveCount(0)
  }
  const before = await contentsOf(page)

  await steps.put(key, value)
  await expect(win.outcome).toContainText('stored at')

  await steps.addNode()
  await skip()
  await win.expectIdeal(17)
  const running = (await labState(page)).nodes.filter(({ state }) => state === 'running').map(({ id }) => id)
  const [added = ''] = running.filter((id) => !(id in before.nodes))
  const owner = ownerOf(running, hashId(key))
  await expect(win.ring).toContainText(new RegExp(`${key}.*${owner.slice(0, 4)}`))

  await steps.crash(owner)
  await skip()
  await win.expectState(owner, 'crashed')
  await win.expectIdeal(16)
  await expect(win.health).toContainText('3 copies each')

  await steps.get()
  await expect(win.inspector.getByRole('region', { name: 'Value' })).toContainText(value)

  expect(await contentsOf(page)).toEqual({
    nodes: { ...before.nodes, [added]: 'running', [owner]: 'crashed' },
    keys: { ...before.keys, [key]: value }
  })
}

test('the README’s steps work with a drifting pointer', { tag: '@ci' }, async ({ page }) => {
  const win = new LabWindow(page)
  const form = page.getByRole('form', { name: 'Request' })
  const click = (name: string): Promise<void> => win.clickOn(form.getByRole('button', { name, exact: true }).first())
  const steps: Steps = {
    put: async (key, value) => {
      await win.clickOn(form.getByLabel('Key', { exact: true }))
      await page.keyboard.type(key)
      await click('Put')
      await page.keyboard.type(value)
      await click('Put')
    },
    addNode: () => win.clickOn(win.button('Add node')),
    crash: async (id) => {
      await win.select(id)
      await win.clickOn(win.inspector.getByRole('button', { name: 'Crash', exact: true }))
    },
    get: () => click('Get')
  }
  await play(win, steps, 'watermelon', 'green')
})

test('the README’s steps work twice in a row by keyboard, with two keys', { tag: '@ci' }, async ({ page }) => {
  const win = new LabWindow(page)
  const { keyboard } = page
  const press = async (...keys: string[]): Promise<void> => {
    for (const key of keys) await keyboard.press(key)
  }
  const steps = (open: string[]): Steps => ({
    put: async (key, value) => {
      await press(...open)
      await keyboard.type(key)
      await press('Tab')
      await keyboard.type(value)
      await press('Enter')
    },
    addNode: () => press('Escape', 'n'),
    crash: async (id) => {
      for (let left = 20; left > 0 && (await win.row(id).getAttribute('aria-selected')) !== 'true'; left--)
        await press('ArrowDown')
      await press('x')
    },
    get: () => press('g', 'Enter')
  })
  await play(win, steps(['p']), 'watermelon', 'green')
  // The caret is still in the key field, and Tab leads to Get. As shortcuts, these letters would delete a key.
  await play(win, steps([]), 'dragonfruit', 'vivid pink')
})

test('ten keys in a row are stored exactly, by keyboard and by mouse', async ({ page }) => {
  const win = new LabWindow(page)
  const { nodes, keys } = await contentsOf(page)
  const typed = { ...(await putTenKeys(win, 'keyboard')), ...(await putTenKeys(win, 'mouse')) }
  await expect.poll(() => contentsOf(page)).toEqual({ nodes, keys: { ...keys, ...typed } })
})
