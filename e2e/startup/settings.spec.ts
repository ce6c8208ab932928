/** The settings dialog: saved between runs, resettable, and usable by keyboard. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Page } from '@playwright/test'
import { ROOT, startProgram, stopProgram } from '../harness/process'
import type { SocketClient } from '../window/client'
import { NO_RING, RING_8, snapshotOf } from '../window/ring'
import { expect, test } from '../window/test'

const DEFAULTS = {
  nodes: 16,
  sampleKeys: 200,
  keepData: false,
  keepRecord: false,
  stabilizeIntervalMs: 2000,
  rpcTimeoutMs: 300,
  replicas: 3,
  threads: 0,
  writes: 'quorum',
  reads: 'quorum'
}
const sheet = (page: Page) => page.getByRole('dialog', { name: 'Settings', exact: true })

test('the dialog opens by key, by palette and by button, and gives the focus back', async ({ win }) => {
  const { page } = win
  await page.keyboard.press('Control+,')
  await expect(sheet(page)).toBeVisible()
  await page.keyboard.press('Escape')
  await expect(sheet(page)).toBeHidden()
  await page.keyboard.press('Control+k')
  await page.keyboard.type('settings')
  await expect(page.getByRole('listbox', { name: 'Results' }).getByRole('option').first()).toHaveAccessibleName(
    /^Settings/
  )
  await page.keyboard.press('Enter')
  await expect(sheet(page)).toBeVisible()
  await win.escape()
  await win.chooseFromMenu('More', 'Settings…')
  await expect(sheet(page)).toBeVisible()
  await sheet(page).getByRole('button', { name: 'Done' }).click()
  await expect(win.button('More')).toBeFocused()
})

test('window preferences apply at once and after a reload, and a reset can be undone', async ({ win }) => {
  const { page } = win
  const html = page.locator('html')
  await win.chooseFromMenu('More', 'Settings…')
  const choose = (group: string, name: string) =>
    sheet(page).getByRole('radiogroup', { name: group }).getByRole('radio', { name }).click()
  await choose('Theme', 'Dark')
  await expect(html).toHaveAttribute('data-theme', 'dark')
  await choose('Motion', 'Reduced')
  await expect(html).toHaveAttribute('data-motion', 'reduced')
  await choose('Labels', 'None')
  await sheet(page)
    .getByRole('checkbox', { name: /Single-key shortcuts/ })
    .uncheck()
  await page.reload()
  await win.expectIdeal(8)
  await expect(html).toHaveAttribute('data-theme', 'dark')
  await expect(html).toHaveAttribute('data-motion', 'reduced')
  await expect(win.ring.getByText('0a1f')).toHaveCount(0)
  await page.keyboard.press('t')
  await expect(html).toHaveAttribute('data-theme', 'dark')

  await win.chooseFromMenu('More', 'Settings…')
  await sheet(page).getByRole('button', { name: 'Reset all' }).click()
  await expect(html).toHaveAttribute('data-theme', 'light')
  await expect(html).toHaveAttribute('data-motion', 'full')
  await sheet(page).getByRole('button', { name: 'Done' }).click()
  await expect(win.ring.getByText('0a1f')).toHaveCount(1)
  await win.messages.getByRole('button', { name: 'Undo' }).click()
  await expect(html).toHaveAttribute('data-theme', 'dark')
})

test('lab settings are validated, saved, and applied to the live ring', { tag: '@ci' }, async ({ win, lab }) => {
  const { page } = win
  await page.keyboard.press('Control+,')
  const field = (name: string) => sheet(page).getByRole('textbox', { name })
  await expect(field('Nodes')).toHaveValue('16')
  await expect(sheet(page)).toContainText('This ring keeps 1; the next ring keeps 3.')
  for (const bad of ['-1', '1025', 'many', '']) {
    await field('Nodes').fill(bad)
    await field('Nodes').press('Enter')
    await expect(field('Nodes')).toHaveAttribute('aria-invalid', 'true')
    await expect(sheet(page).getByRole('alert')).toHaveText(
      `Nodes is not a whole number from 0 to 1,024: ${bad}`.trim()
    )
  }
  expect((await lab.call('settings.get', {})).kept).toEqual(DEFAULTS)
  await field('Nodes').fill('3')
  await sheet(win.page).getByRole('checkbox', { name: 'Save nodes and keys to disk' }).click()
  await field('Sample keys').fill('7')
  await field('Maintenance period').fill('500')
  await field('Maintenance period').press('Enter')
  await field('RPC timeout').fill('49')
  await field('RPC timeout').press('Enter')
  const bounds = 'RPC timeout is not a whole number from 50 to 10,000: 49'
  await expect(sheet(page).getByRole('alert')).toHaveText(bounds)
  await field('RPC timeout').fill('800')
  await field('RPC timeout').press('Enter')
  const wanted = { ...DEFAULTS, nodes: 3, sampleKeys: 7, keepData: true, stabilizeIntervalMs: 500, rpcTimeoutMs: 800 }
  await expect.poll(async () => (await lab.call('settings.get', {})).kept).toEqual(wanted)
  const livePeriodMs = async () => (await lab.call('lab.state', {})).settings.stabilizeIntervalMs
  await expect.poll(livePeriodMs).toBe(500)
  await sheet(page).getByRole('button', { name: 'Reset all' }).click()
  await expect.poll(async () => (await lab.call('settings.get', {})).kept).toEqual({ ...DEFAULTS, keepData: true })
  await expect.poll(livePeriodMs).toBe(2000)
})

test(
  'saving to disk says that it begins at the next start, and offers the export',
  { tag: ['@ci', '@served'] },
  async ({ win }) => {
    const { page } = win
    const offer = sheet(page).getByRole('button', { name: 'Export live ring' })
    await page.keyboard.press('Control+,')
    await expect(sheet(page)).toContainText('A change applies from the next start.')
    await expect(offer).toHaveCount(0)
    await sheet(page).getByRole('checkbox', { name: 'Save nodes and keys to disk' }).click()
    await expect(sheet(page)).toContainText('Saving begins at the next start, so this ring is not saved.')
    const download = page.waitForEvent('download')
    await offer.click()
    const { keys } = JSON.parse(readFileSync(await (await download).path(), 'utf8')) as { keys: unknown[] }
    expect(keys).toHaveLength(Object.keys(RING_8.keys).length)
  }
)

test('Done saves a number with separators, and stays open on one that is not valid', async ({ win, lab }) => {
  const { page } = win
  const keys = sheet(page).getByRole('textbox', { name: 'Sample keys' })
  const done = sheet(page).getByRole('button', { name: 'Done' })
  await page.keyboard.press('Control+,')
  await keys.fill('1,00')
  await done.click()
  await expect(sheet(page).getByRole('alert')).toContainText(/^Sample keys is not a whole number .*: 1,00$/)
  await expect(keys).toBeFocused()
  await keys.fill('1,000')
  await done.click()
  await expect(sheet(page)).toBeHidden()
  expect((await lab.call('settings.get', {})).kept.sampleKeys).toBe(1000)
})

test('Escape closes the dialog and names the value that was not saved', async ({ win }) => {
  await win.page.keyboard.press('Control+,')
  await sheet(win.page).getByRole('textbox', { name: 'Nodes' }).fill('many')
  await win.escape()
  await expect(win.messages).toContainText('Not saved. Nodes is not a whole number from 0 to 1,024: many')
})

test('“Reset all” also resets invalid text, and one click undoes it in the open dialog', async ({ win }) => {
  const { page } = win
  const field = (name: string) => sheet(page).getByRole('textbox', { name })
  await page.keyboard.press('Control+,')
  await field('Nodes').fill('many')
  await field('Sample keys').fill('7')
  await sheet(page).getByRole('button', { name: 'Reset all' }).click()
  await expect(field('Sample keys')).toHaveValue('200')
  await expect.soft(field('Nodes')).toHaveValue('16')
  await win.messages.getByRole('button', { name: 'Undo' }).click()
  await expect(field('Sample keys')).toHaveValue('7')
  await win.escape()
})

test.describe('a restored ring with settings of its own', () => {
  const ringSettings = async (lab: SocketClient) => (await lab.call('lab.state', {})).settings
  const field = (page: Page, name: string) => sheet(page).getByRole('textbox', { name })

  test.beforeEach(async ({ win, lab }) => {
    const settings = { bits: 160, successors: 8, stabilizeIntervalMs: 700 }
    const text = JSON.stringify({ ...snapshotOf(RING_8), settings })
    await lab.call('snapshot.restore', { text, confirm: true })
    await win.page.keyboard.press('Control+,')
    await expect(sheet(win.page)).toContainText('700 ms')
  })

  test('takes a saved value that is typed again', async ({ page, lab }) => {
    await field(page, 'Copies of each key').selectText()
    await page.keyboard.type('3')
    await page.keyboard.press('Enter')
    await expect.poll(() => ringSettings(lab)).toMatchObject({ replicas: 3, stabilizeIntervalMs: 700 })
    await field(page, 'Maintenance period').fill('2000')
    await sheet(page).getByRole('button', { name: 'Done' }).click()
    await expect.poll(() => ringSettings(lab)).toMatchObject({ replicas: 3, stabilizeIntervalMs: 2000 })
  })

  test('is the ring that the notes and the guarantee describe', async ({ page }) => {
    await expect.soft(sheet(page)).toContainText('This ring uses 700 ms; the next ring uses 2000 ms.')
    await expect(sheet(page).getByTestId('promise')).toContainText('One copy of each key')
  })

  test('keeps them through unedited fields, other settings and closing', async ({ win, page, lab }) => {
    for (const name of ['Copies of each key', 'Maintenance period']) {
      await field(page, name).click()
      await page.keyboard.press('Enter')
      await page.keyboard.press('Tab')
    }
    await win.escape()
    await page.keyboard.press('Control+,')
    await sheet(page).getByRole('radio', { name: 'all', exact: true }).click()
    await field(page, 'RPC timeout').fill('800')
    await sheet(page).getByRole('button', { name: 'Done' }).click()
    await expect(sheet(page)).toBeHidden()
    expect(await ringSettings(lab)).toMatchObject({ replicas: 1, stabilizeIntervalMs: 700, rpcTimeoutMs: 800 })
  })

  test('keeps its copies through “Reset all” and its undo', async ({ win, page, lab }) => {
    await field(page, 'RPC timeout').fill('800')
    await sheet(page).getByRole('button', { name: 'Reset all' }).click()
    await expect(field(page, 'RPC timeout')).toHaveValue('300')
    await win.messages.getByRole('button', { name: 'Undo' }).click()
    await expect(field(page, 'RPC timeout')).toHaveValue('800')
    expect(await ringSettings(lab)).toMatchObject({ replicas: 1, rpcTimeoutMs: 800 })
  })
})

test.describe('an empty lab', () => {
  test.use({ seed: { ...NO_RING, replicas: 3 } })

  test('starts as many nodes as the settings say', async ({ win }) => {
    await win.page.keyboard.press('Control+,')
    await sheet(win.page).getByRole('textbox', { name: 'Nodes' }).fill('5')
    await sheet(win.page).getByRole('textbox', { name: 'Sample keys' }).fill('30')
    await sheet(win.page).getByRole('button', { name: 'Done' }).click()
    await win.button(/^Start 5 nodes/).click()
    await win.expectIdeal(5)
    await expect(win.health).toHaveText('5 nodes · ring ideal · 30 keys, 3 copies each')
  })
})

test(
  'a lab starts as its settings say, the command line overrides them, and a bad file is set aside',
  { tag: '@ci' },
  async () => {
    const folder = mkdtempSync(join(tmpdir(), 'torus-lab-home-'))
    const file = join(folder, 'torus-lab', 'settings.json')
    const serve = (...args: string[]) =>
      startProgram(process.execPath, [`${ROOT}/out/main/cli.cjs`, 'serve', '--no-open', '--port=0', ...args], {
        XDG_CONFIG_HOME: folder
      })
    try {
      const empty = serve('--nodes=0')
      await empty.prints(/The lab is empty/)
      expect(await stopProgram(empty)).toBe(0)
      expect(() => readFileSync(file)).toThrow('ENOENT')
      mkdirSync(join(folder, 'torus-lab'))
      writeFileSync(file, '{"format":"torus-lab-settings","version":1,"nodes":2,"sampleKeys":3}')
      const saved = serve()
      await saved.prints(/2 nodes are running with 3 sample keys\./)
      expect(await stopProgram(saved)).toBe(0)
      const overridden = serve('--nodes=1')
      await overridden.prints(/1 node is running with 3 sample keys\./)
      expect(await stopProgram(overridden)).toBe(0)
      writeFileSync(file, '{"format":"torus-lab-settings","version":1,"nodes":"two"}')
      const bad = serve('--nodes=0')
      await bad.prints(/1 invalid setting ignored in .*settings\.json: "nodes" \(line 1; .*The lab is empty/)
      expect(await stopProgram(bad)).toBe(0)
    } finally {
      rmSync(folder, { recursive: true, force: true })
    }
  }
)
