/** Accessibility: 200 % zoom, forced colours, the reduced-motion setting, and axe in transient states. */
import { steadyDelay } from '../../src/shared/model/fault'
import { expectClean } from '../window/axe'
import { cutControls } from '../window/cut'
import { hiddenTexts } from '../window/hidden-text'
import { RING_8, idOf } from '../window/ring'
import { expect, test } from '../window/test'

const [A = '', B = ''] = RING_8.ids

test.describe('at 200 % on a screen of 1440 × 900', () => {
  test.use({ viewport: { width: 720, height: 450 }, deviceScaleFactor: 2 })

  test('everything stays on screen', { tag: '@ci' }, async ({ win }) => {
    const { page } = win
    for (const id of RING_8.ids) await expect(win.ring.locator(`[data-label="${id}"]`)).toBeInViewport({ ratio: 1 })
    await win.click(A)
    await expect(win.inspector.getByRole('heading', { name: A.slice(0, 4), exact: true })).toBeVisible()
    for (const target of [
      win.button('Crash'),
      win.button('More'),
      win.barButton('Tables'),
      page.getByRole('form', { name: 'Request' }).getByRole('button', { name: 'Put', exact: true })
    ]) {
      await expect(target).toBeInViewport({ ratio: 1 })
    }
    const overflow = () =>
      page.evaluate(() => {
        const { scrollWidth, scrollHeight } = document.documentElement
        return [scrollWidth - innerWidth, scrollHeight - innerHeight]
      })
    await win.escape()
    for (const panel of ['Timeline', 'Keys', 'Events', 'Statistics', 'Faults', 'Scenarios', 'Load']) {
      await win.showTab(panel)
      expect({ panel, overflow: await overflow(), cut: await cutControls(page) }).toEqual({
        panel,
        overflow: [0, 0],
        cut: []
      })
    }
    await page.keyboard.press('Control+,')
    const settings = page.getByRole('dialog', { name: 'Settings' })
    for (const name of ['Reset all', 'Done']) {
      await settings.getByRole('button', { name }).scrollIntoViewIfNeeded()
      await expect(settings.getByRole('button', { name })).toBeInViewport({ ratio: 1 })
    }
    await expectClean(win, '200 %')
  })
})

test.describe('with copies, as a lab is by default', () => {
  test.use({ seed: { ...RING_8, replicas: 3 } })

  test('no control is cut off at the edge of its panel, however large the window is', async ({ win }) => {
    const { page } = win
    for (const panel of [
      'Timeline',
      'Nodes',
      'Keys',
      'Events',
      'Traces',
      'Statistics',
      'Faults',
      'Scenarios',
      'Load'
    ]) {
      await page.setViewportSize({ width: 1440, height: 900 })
      await win.showTab(panel)
      for (const [width, height] of [
        [1440, 900],
        [1024, 700],
        [880, 600]
      ] as const) {
        await page.setViewportSize({ width, height })
        await expect.poll(() => cutControls(page), `${width} × ${height}`).toEqual([])
      }
    }
  })
})

for (const colorScheme of ['dark', 'light'] as const)
  test.describe(`forced colours, ${colorScheme}`, () => {
    test.use({ colorScheme, contextOptions: { forcedColors: 'active' } })

    test('selection and node states stay visible', async ({ win, lab }) => {
      const { page } = win
      await win.select(A)
      const outline = (selector: string) =>
        page.locator(selector).evaluate((element) => getComputedStyle(element).outlineStyle)
      await win.showTab('Nodes')
      expect(await outline('.data-row[aria-selected="true"]')).toBe('solid')
      expect(await outline('.drawer-tabs [role="tab"][aria-selected="true"]')).toBe('solid')
      // The ring uses the system's colours, not the theme's.
      const canvasText = await page.evaluate(() => {
        const probe = document.body.appendChild(document.createElement('i'))
        probe.style.color = 'CanvasText'
        const { color } = getComputedStyle(probe)
        probe.remove()
        return color
      })
      const fill = await win
        .disc(B)
        .locator('circle')
        .last()
        .evaluate((shape) => getComputedStyle(shape).fill)
      expect(fill).toBe(canvasText)
      await lab.call('node.crash', { node: B })
      await win.expectState(B, 'crashed')
      await expect(win.disc(B)).toHaveAttribute('data-state', 'crashed')
      await page.keyboard.press('Control+,')
      await expect(page.getByRole('dialog', { name: 'Settings' })).toBeVisible()
    })

    test('labels on filled shapes stay readable', { tag: colorScheme === 'dark' ? '@ci' : [] }, async ({ win }) => {
      // A get through the owner would have no hop.
      await win.request('Get', 'user:0013', { from: A })
      await expect(win.inspector.locator('.hop-number').first()).toBeVisible()
      await win.page.keyboard.press('Control+,')
      await expect(win.dialog('Settings').locator('.button.primary')).toBeVisible()
      expect(await hiddenTexts(win.page)).toEqual([])
    })
  })

test('motion can be reduced by choice', async ({ win }) => {
  const { page } = win
  await page.keyboard.press('Control+,')
  await page.getByRole('radiogroup', { name: 'Motion' }).getByRole('radio', { name: 'Reduced' }).click()
  await page.keyboard.press('Escape')
  await win.request('Get', 'user:0013', { from: A })
  const lines = win.ring.locator('.hop-line')
  await expect(lines).not.toHaveCount(0)
  for (const line of await lines.all())
    expect(await line.evaluate((path) => getComputedStyle(path).animationName)).toBe('none')
})

for (const colorScheme of ['dark', 'light'] as const)
  test(`axe finds no violation in transient states such as errors and joins, ${colorScheme}`, async ({ win, lab }) => {
    const { page } = win
    await page.emulateMedia({ colorScheme, reducedMotion: 'reduce' })
    await page.keyboard.press('Control+,')
    const settings = page.getByRole('dialog', { name: 'Settings' })
    await settings.getByRole('textbox', { name: 'Nodes' }).fill('many')
    await settings.getByRole('textbox', { name: 'Nodes' }).press('Enter')
    await expect(settings.getByRole('alert')).toBeVisible()
    await expectClean(win, 'settings with a mistake')
    await win.escape()
    await page.evaluate(() => void (location.hash = '#/node/ffff0000'))
    await expect(win.messages).toContainText('ffff0000')
    await expectClean(win, 'message')
    await win.showTab('Statistics')
    await page.getByRole('radio', { name: 'Tables' }).click()
    await expectClean(win, 'statistics as tables')
    await win.showTab('Timeline')
    await lab.call('fault.set', { faults: [steadyDelay(null, null, 100)] })
    const joined = lab.call('node.add', { id: idOf('7000') })
    await expect(win.outcome).toContainText('7000 is joining.')
    await expectClean(win, 'keys in transit')
    await lab.call('fault.clear', {})
    await joined
    await page.locator('#stage').focus()
    for (let i = 0; i < 6; i++) await page.keyboard.press('+')
    await expectClean(win, 'zoomed in')
  })
