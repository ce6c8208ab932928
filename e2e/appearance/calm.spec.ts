/** The idle window: how many words and controls it shows, and how much space the ring gets. */
import type { LabWindow } from '../window/lab-window'
import { RING_16, sampleKeys } from '../window/ring'
import { expect, test } from '../window/test'

test.use({ seed: { ids: RING_16.ids, keys: sampleKeys(40) } })

/** Upper limits on controls and words, and the ring's minimum diameter as a share of the window's height. */
const MOST_CONTROLS = 26
const MOST_WORDS = 170
const SIZES = [
  [1440, 900, 0.68],
  [1024, 700, 0.66],
  [880, 600, 0.55]
] as const

async function expectCalm(win: LabWindow): Promise<void> {
  const { page } = win
  const [first = '', , , , , , , , far = ''] = RING_16.ids
  for (const [width, height, share] of SIZES) {
    await page.setViewportSize({ width, height })
    await expect
      .poll(async () => (2 * (await win.circle(first, far)).radius) / height, `${width} × ${height}`)
      .toBeGreaterThanOrEqual(share)
    const { controls, words } = await page.evaluate(() => {
      const isSeen = (element: Element) => element.closest('.unseen') === null && element.getClientRects().length > 0
      const all = document.querySelectorAll('a[href], button, input, select, textarea, [tabindex="0"]')
      const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT)
      let words = 0
      while (texts.nextNode() !== null) {
        const { parentElement, textContent } = texts.currentNode
        if (parentElement !== null && isSeen(parentElement)) words += textContent?.match(/\S+/g)?.length ?? 0
      }
      return { controls: [...all].filter(isSeen).length, words }
    })
    expect(controls).toBeGreaterThan(0)
    expect(controls).toBeLessThanOrEqual(MOST_CONTROLS)
    expect(words).toBeGreaterThan(0)
    expect(words).toBeLessThanOrEqual(MOST_WORDS)
  }
}

test('the idle window has few words, few controls and a large ring', { tag: '@ci' }, ({ win }) => expectCalm(win))

test.describe('on the first run', () => {
  test.use({ firstRun: true })

  test('the window stays within the same limits while it shows “Three things to try”', async ({ win }) => {
    await expect(win.page.getByRole('region', { name: 'Three things to try' })).toBeVisible()
    await expectCalm(win)
  })
})

test('panels that were left open are open at the next start', async ({ win }) => {
  const { page } = win
  await win.barButton('Experiments').click()
  await win.showTab('Events')
  await page.reload()
  await expect(page.getByRole('complementary', { name: 'Experiments' })).toBeVisible()
  await expect(win.panel('Events')).toBeVisible()
  await win.barButton('Tables').click()
  await expect(win.panel('Events')).toBeHidden()
})

test.describe('with copies', () => {
  test.use({ seed: { ids: RING_16.ids, keys: sampleKeys(40), replicas: 3 } })

  test(
    'a partition shows two coloured sides and what each can write, and heals with one click',
    { tag: '@ci' },
    async ({ win, lab }) => {
      const { page } = win
      await win.barButton('Experiments').click()
      await page.getByRole('button', { name: /^Partition the network/ }).click()
      await expect(win.health).toHaveText('Partition: 7 nodes cannot reach 9')
      await expect(win.outcome).toContainText('Partition: 7 nodes cannot reach 9.')
      await expect(win.ring.getByText('7 nodes', { exact: true })).toBeVisible()
      await expect(win.ring.getByText(/^can write \d+ keys$/)).toHaveCount(2)
      await page.getByRole('button', { name: 'Heal', exact: true }).click()
      await expect(win.outcome).toContainText('The partition healed.')
      expect((await lab.call('lab.state', {})).faults).toEqual([])
    }
  )
})

test('a node’s disc stays visible while its status changes', async ({ win, page, lab }) => {
  const faded = await page.evaluateHandle(async () => {
    await Promise.allSettled(document.getAnimations().map(({ finished }) => finished))
    const nodes: string[] = []
    // A fade can pass between two polls.
    new MutationObserver(() => {
      for (const glyph of document.querySelectorAll('[data-node] > .ring-glyph'))
        if (getComputedStyle(glyph).opacity !== '1') nodes.push(glyph.parentElement?.getAttribute('data-node') ?? '')
    }).observe(document.body, { subtree: true, childList: true, attributeFilter: ['data-look'] })
    return nodes
  })
  await lab.call('fault.preset', { preset: 'split-brain', nodes: RING_16.ids.slice(0, 7) })
  await expect(win.ring.locator('[data-look=behind]').first()).toBeAttached()
  await lab.call('fault.clear', {})
  await win.expectIdeal(16)
  expect(await faded.jsonValue()).toEqual([])
})
