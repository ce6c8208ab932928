/** Text that is typed on an option of a request changes no operation and runs no shortcut. */
import type { Locator } from '@playwright/test'
import type { LabWindow } from '../window/lab-window'
import { controlsOf, readContents } from '../window/put-form'
import { RING_8, sampleKeys } from '../window/ring'
import { expect, test } from '../window/test'

const KEY = 'user:0001'
/** As a shortcut, the letter would add a node. */
const TEXT = '3n'

test.use({ seed: { ids: RING_8.ids, keys: sampleKeys(3), replicas: 3 } })

const radio = (win: LabWindow, name: string): Locator =>
  controlsOf(win).options.getByRole('radio', { name, exact: true })

async function press({ page }: LabWindow, ...keys: string[]): Promise<void> {
  for (const key of keys) await page.keyboard.press(key)
}

/** Opens the options of a get, and leaves the caret after the key. */
async function typeGet(win: LabWindow): Promise<void> {
  await controlsOf(win).arrow.click()
  await win.page.keyboard.type(KEY)
}

const REACH_OPTION: Record<string, (win: LabWindow) => Promise<void>> = {
  'a click': (win) => radio(win, 'W+R').click(),
  'Tab and a click': async (win) => {
    await press(win, 'Tab')
    await radio(win, 'quorum').click()
  },
  'Tab and an arrow key': (win) => press(win, 'Tab', 'ArrowRight'),
  'Shift Tab': (win) => press(win, 'Tab', 'Tab', 'Shift+Tab')
}

for (const [input, reach] of Object.entries(REACH_OPTION))
  test(`a get stays a get after typing on an option that was reached by ${input}`, async ({ win, lab, page }) => {
    const before = await readContents(lab)
    await typeGet(win)
    await reach(win)
    await page.keyboard.type(`${TEXT}\n`)
    await expect(win.outcome).toContainText('found at')
    expect(await readContents(lab)).toEqual(before)
  })

test('a delete stays a delete after typing on an option', async ({ win, lab, page }) => {
  const { nodes, keys } = await readContents(lab)
  await page.keyboard.type(`d${KEY}`)
  await press(win, 'Tab')
  await page.keyboard.type(`${TEXT}\n`)
  await expect.poll(() => readContents(lab)).toEqual({ nodes, keys: { ...keys, [KEY]: undefined } })
})

test('an accent that is typed on an option is not a shortcut', async ({ win }) => {
  await typeGet(win)
  await press(win, 'Tab', 'ArrowRight')
  // The French layout has its circumflex where the US layout has the shortcut `[`. A shortcut cancels its event.
  const isCancelled = await radio(win, 'all').evaluate((option) => {
    const accent = new KeyboardEvent('keydown', { key: 'Dead', code: 'BracketLeft', bubbles: true, cancelable: true })
    return !option.dispatchEvent(accent)
  })
  expect(isCancelled).toBe(false)
})

for (const { start, keys, value } of [
  { start: 'a small letter', keys: ['n', 'o'], value: 'no' },
  { start: 'a capital letter', keys: ['Shift+N', 'o'], value: 'No' },
  { start: 'a paste', keys: ['ControlOrMeta+v'], value: KEY }
])
  test(`${start} after the key and Tab starts a value while the options of a get are open`, async ({ win, lab }) => {
    const before = await readContents(lab)
    await typeGet(win)
    await press(win, 'ControlOrMeta+a', 'ControlOrMeta+c', 'Tab', ...keys, 'Enter')
    await expect.poll(() => readContents(lab)).toEqual({ ...before, keys: { ...before.keys, [KEY]: value } })
  })
