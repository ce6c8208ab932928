/** Lesson results and preferences outlast a served lab, whose port changes with each start. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test as base, expect, type Page } from '@playwright/test'
import { type ServedLab, serveLab } from '../harness/lab'
import { enterLab, SocketClient } from '../window/client'
import { LabWindow } from '../window/lab-window'

/** What release 0.3.0 left in localStorage. */
const RELEASED = readFileSync(new URL('../released/0.3.0/lesson-results/lessons.txt', import.meta.url), 'utf8')

const test = base.extend<{ folder: string; serve: () => Promise<ServedLab> }>({
  // oxlint-disable-next-line no-empty-pattern
  folder: ({}, use, { outputDir }) => use(join(outputDir, 'torus-lab')),
  serve: async ({ folder }, use) => {
    const labs: ServedLab[] = []
    await use(async () => {
      const lab = await serveLab({ nodes: 2, sampleKeys: 0 }, [], { XDG_CONFIG_HOME: join(folder, '..') })
      labs.push(lab)
      return lab
    })
    for (const lab of labs) await lab.stop()
  }
})

async function open(page: Page, address: string): Promise<LabWindow> {
  await page.emulateMedia({ reducedMotion: 'reduce', colorScheme: 'light' })
  await page.goto(address)
  const win = new LabWindow(page)
  await win.expectIdeal(2)
  return win
}

async function lessonsOf(win: LabWindow) {
  const panel = win.page.getByRole('complementary', { name: 'Lessons' })
  if (!(await panel.isVisible())) await win.barButton('Lessons').click()
  return panel
}

/** Gives the first answer of a lesson under this name, and closes the lesson. */
async function answer(win: LabWindow, learner: string): Promise<void> {
  await (await lessonsOf(win)).getByLabel('Your name').fill(learner)
  await win.page.keyboard.press('Tab')
  await win.command('Hashing on a circle')
  await win.button('Begin').click()
  await win.page.getByLabel('Position, in hex digits').fill('2b')
  await win.button('Show').click()
  await win.button('Next').click()
  await win.button('Close the lesson').click()
  await win.page.getByRole('alertdialog').getByText('Close', { exact: true }).click()
  await win.expectIdeal(2)
}

/** The learner of each exported row. */
async function exported(win: LabWindow): Promise<string[]> {
  const download = win.page.waitForEvent('download')
  await (await lessonsOf(win)).getByRole('button', { name: 'Export results' }).click()
  const [, ...rows] = readFileSync(await (await download).path(), 'utf8')
    .trim()
    .split('\n')
  return rows.map((row) => row.split(',')[0] ?? '')
}

const allSaved = (page: Page) =>
  expect
    .poll(() => page.evaluate(() => Object.keys(localStorage).filter((key) => /lessons|preferences/.test(key))))
    .toEqual([])

test(
  'results and the theme are back after a restart, and the secret is not saved',
  { tag: '@ci' },
  async ({ page, serve, folder }) => {
    const first = await serve()
    const win = await open(page, first.link)
    await page.keyboard.press('t')
    await answer(win, 'Ada')
    await allSaved(page)
    const secret = await page.evaluate(() => localStorage.getItem('torus-lab.door') ?? '')
    const second = await serve()
    await first.stop()
    await open(page, second.link)
    await expect(page.locator('html')).toHaveAttribute('data-theme', 'dark')
    await expect((await lessonsOf(win)).getByLabel('Your name')).toHaveValue('Ada')
    expect(await exported(win)).toEqual(['Ada'])
    expect(readdirSync(folder)).toEqual(['lessons.json', 'preferences.json'])
    for (const name of readdirSync(folder)) expect(readFileSync(join(folder, name), 'utf8')).not.toContain(secret)
  }
)

test('Safari is not said to delete results that the lab keeps', async ({ page, serve }) => {
  await page.addInitScript(() => Object.defineProperty(navigator, 'vendor', { value: 'Apple Computer, Inc.' }))
  const lessons = await lessonsOf(await open(page, (await serve()).link))
  await expect(lessons).toContainText('Export results')
  await expect(lessons).not.toContainText('may delete')
})

test('two tabs and a second lab keep each other’s results', async ({ page, context, serve }) => {
  const [one, other] = [await serve(), await serve()]
  const wins = [
    await open(page, one.link),
    await open(await context.newPage(), one.origin),
    await open(await context.newPage(), other.link)
  ]
  for (const [i, win] of wins.entries()) {
    await win.page.bringToFront()
    await answer(win, `Student ${i}`)
    await allSaved(win.page)
  }
  await page.bringToFront()
  expect(await exported(wins[0]!)).toEqual(expect.arrayContaining(['Student 0', 'Student 1']))
  expect(await exported(await open(page, one.origin))).toEqual(['Student 0', 'Student 1', 'Student 2'])
})

test('what an earlier release left in the browser is taken over', { tag: '@ci' }, async ({ page, serve }) => {
  const first = await serve()
  await page.goto(first.origin)
  const items = { 'torus-lab.lessons': RELEASED, 'torus-lab.preferences': '{"theme":"dark"}' }
  await page.evaluate((stored) => void Object.assign(localStorage, stored), items)
  await open(page, first.link)
  const win = await open(page, (await serve()).link)
  await expect(page.locator('html')).toHaveAttribute('data-theme', 'dark')
  expect(await exported(win)).toHaveLength((JSON.parse(RELEASED) as { rows: unknown[] }).rows.length)
})

test('if the folder cannot be written, the window warns and the browser keeps the results', async ({
  page,
  serve,
  folder
}) => {
  mkdirSync(join(folder, '..'), { recursive: true })
  writeFileSync(folder, 'a file in its place')
  const lab = await serve()
  const win = await open(page, lab.link)
  await page.keyboard.press('t')
  await expect(win.messages).toContainText('are not saved for the lab’s next start')
  await answer(win, 'Ada')
  await open(page, lab.origin)
  await expect(page.locator('html')).toHaveAttribute('data-theme', 'dark')
  expect(await exported(win)).toEqual(['Ada'])
})

test('a viewer neither sees nor changes what the presenter has saved', async ({ page, serve, folder }) => {
  const files = { 'lessons.json': RELEASED, 'preferences.json': '{"theme":"dark"}' }
  mkdirSync(folder, { recursive: true })
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text)
  const { link, origin } = await serve()
  const presenter = await SocketClient.open(origin, await enterLab(link, origin))
  const [shared = ''] = (await presenter.call('share.start', { host: '127.0.0.1', port: 0 })).sharing?.links ?? []
  await open(page, shared)
  await expect(page.locator('html')).toHaveAttribute('data-theme', 'light')
  for (const theme of ['dark', 'light']) {
    await page.keyboard.press('t')
    await expect(page.locator('html')).toHaveAttribute('data-theme', theme)
  }
  for (const address of [`${shared}saved`, new URL('/saved', shared).href, `${origin}/saved`])
    expect((await page.request.post(address, { data: {} })).ok()).toBe(false)
  for (const [name, text] of Object.entries(files)) expect(readFileSync(join(folder, name), 'utf8')).toBe(text)
  presenter.close()
})
