/** The walkthrough player on a live ring. */
import { readFileSync } from 'node:fs'
import type { Locator, Page } from '@playwright/test'
import { unzipSync } from 'fflate'
import sharp from 'sharp'
import { TOGETHER_MS } from '../../src/shared/model/episodes'
import { expectClean } from '../window/axe'
import { RING_8, idOf } from '../window/ring'
import { LabWindow } from '../window/lab-window'
import { expect, test } from '../window/test'

test.use({ seed: { ...RING_8, replicas: 3 } })

const playerOf = (page: Page, title: string | RegExp = /^Walkthrough/) => page.getByRole('group', { name: title })
const captionOf = (page: Page) => page.getByTestId('step-caption')
const stepsOf = (page: Page) => page.getByRole('list', { name: 'Steps' }).getByRole('button')

const LONGEST_STEP_MS = 15_000

async function replayJoin(win: LabWindow): Promise<void> {
  await win.button('Add node').click()
  await win.replay(/[0-9a-f]{4} joined/)
}

test(
  'the caption of a join offers its walkthrough, which plays and returns to the live ring',
  { tag: '@first' },
  async ({ win, lab, page }) => {
    // Record each caption as a screen reader would hear it, so that none can be missed.
    await page.evaluate(() => {
      const captions: string[] = []
      Object.assign(window, { captions })
      new MutationObserver(() => {
        const text = document.querySelector('[role=status].step-caption')?.textContent ?? undefined
        if (text !== undefined && text !== captions.at(-1)) captions.push(text)
      }).observe(document.body, { subtree: true, childList: true, characterData: true })
    })
    await page.clock.install()
    await replayJoin(win)
    await expect(page.getByTestId('live-pill')).toHaveText('REPLAY')
    await expect(stepsOf(page).last()).toContainText('Summary')
    // Each jump outlasts one step. The player must do the rest.
    await expect
      .poll(() => page.clock.fastForward(LONGEST_STEP_MS).then(() => playerOf(page).isVisible()), { intervals: [50] })
      .toBe(false)
    const added = (await lab.call('lab.state', {})).nodes.find(({ id }) => !RING_8.ids.includes(id))!
    const [before, me, after] = [added.predecessor, added.id, added.successors[0]!].map((id) => id.slice(0, 4))
    expect(await page.evaluate(() => (window as unknown as { captions: string[] }).captions)).toEqual(
      expect.arrayContaining(
        [
          `${me} takes ${after} as its successor, and ${before} as its predecessor.`,
          `${me} notifies ${after}, and ${after} accepts it as its predecessor.`,
          `${before} asks ${me} for its successor list, and makes it its successor.`,
          added.keys === 0
            ? `${after} has no keys`
            : `${after} copies the ${added.keys === 1 ? 'key' : `${added.keys} keys`}`,
          `4 pointers changed, at ${me}, ${after} and ${before}`
        ].map((text) => expect.stringContaining(text))
      )
    )
    await expect(win.disc(added.id)).toBeVisible()
  }
)

test('a step lasts 2 s plus 0.3 s a word at normal speed, and holds under the mouse', async ({ win, page }) => {
  await page.clock.install()
  await replayJoin(win)
  await expect(stepsOf(page).last()).toContainText('Summary')
  await win.button('Pause').click()
  await page.clock.pauseAt(await page.evaluate(() => Date.now() + 10_000))
  const position = page.getByTestId('step-position')
  for (const [speed, factor] of [
    ['Normal', 1],
    ['Slower', 2],
    ['Faster', 0.5]
  ] as const) {
    await win.button(speed).click()
    await stepsOf(page).first().click()
    await win.button('Play').click()
    const words = (await captionOf(page).innerText()).split(/\s+/).length
    await page.clock.fastForward((2000 + 300 * words) * factor - 100)
    await expect(position).toContainText('Step 1 of')
    await page.clock.fastForward(200)
    await expect(position).toContainText('Step 2 of')
  }
  await page.getByRole('complementary', { name: 'Walkthrough' }).hover()
  await expect(page.getByRole('group', { name: 'Reading speed' })).toContainText('Held')
  await page.clock.fastForward(LONGEST_STEP_MS)
  await expect(position).toContainText('Step 2 of')
  await captionOf(page).hover()
  await page.clock.fastForward(LONGEST_STEP_MS)
  await expect(position).toContainText('Step 3 of')
})

test.describe('with reduced motion', () => {
  test.use({ contextOptions: { reducedMotion: 'reduce' } })

  test('the ring stays where it is when a walkthrough starts', async ({ win, lab, page }) => {
    await lab.call('node.crash', { node: idOf('8f22') })
    await win.expectIdeal(7)
    const ids = ['0a1f', '47d0', 'a6b4'].map(idOf)
    const centres = (find: (id: string) => Locator) =>
      Promise.all(
        ids.map(async (id) => {
          const { x, y, width, height } = (await find(id).boundingBox())!
          return [x + width / 2, y + height / 2]
        })
      )
    for (const [width, height, isSelected, hasPanel] of [
      [1440, 900, false, true],
      [1280, 720, false, true],
      [1280, 1024, false, false],
      [880, 600, false, false],
      [880, 600, true, true],
      [1280, 1024, true, true]
    ] as const) {
      await page.setViewportSize({ width, height })
      await expect(win.ring).toHaveAttribute('width', String(width))
      if (isSelected) await win.select(idOf('2b3c'))
      const live = await centres((id) => win.disc(id))
      await win.command('Replay the last')
      await expect(playerOf(page)).toBeVisible()
      expect(await centres((id) => page.locator(`[data-target="${id}"]`)), `${width} × ${height}`).toEqual(
        // Within 2 px, because a glyph's box is not exactly centred on its node.
        live.map((centre) => centre.map((px) => expect.closeTo(px, -Math.log10(4))))
      )
      await expect(page.getByRole('complementary', { name: 'Walkthrough' })).toBeVisible({ visible: hasPanel })
      await expect(win.button('Details')).toBeVisible({ visible: !hasPanel })
      await win.button('Skip to live').click()
    }
  })

  test('a step lists the calls that the ring made meanwhile', async ({ win, page }) => {
    await replayJoin(win)
    await expect(stepsOf(page).last()).toContainText('Summary')
    const others = page.locator('details', { hasText: 'Meanwhile' })
    // Which steps have such calls depends on timing.
    for (const step of await stepsOf(page).all()) if (!(await others.isVisible())) await step.click()
    await others.locator('summary').click()
    await expect(others.getByRole('button').first()).toContainText('→')
  })

  test(
    'a crash by keyboard alone: the player takes the lost focus, and waits for Next',
    { tag: '@ci' },
    async ({ win, page }) => {
      await win.select(idOf('5e91'))
      await win.inspector.getByRole('button', { name: /^Crash/ }).press('Enter')
      await win.outcome.filter({ hasText: '5e91 crashed' }).getByRole('button', { name: 'Replay' }).press('Enter')
      await expect(playerOf(page, 'Walkthrough: 5e91 crashes')).toBeFocused()
      await expect(win.button('Play')).toBeVisible()
      await expect(stepsOf(page).last()).toContainText('Summary')
      // On a busy machine, the takeover can come well before the pointer changes.
      const advanceTo = async (title: string) => {
        const current = stepsOf(page).and(page.locator('[aria-current]'))
        for (let left = 8; left > 0 && !(await current.innerText()).includes(title); left--)
          await page.keyboard.press('ArrowRight')
      }
      await advanceTo('Fall back')
      await expect(captionOf(page)).toContainText('47d0 drops 5e91 and makes 8f22 its successor.')
      await expect(page.locator('.pseudocode mark')).toHaveText('if s is down: drop s, start over')
      await expect(win.banner).toBeHidden()
      await expectClean(win, 'a walkthrough')
      await advanceTo('Notify')
      await page
        .getByRole('button', { name: /^47d0 → 8f22 notify/ })
        .first()
        .press('Enter')
      await expect(win.panel('Traces')).toContainText('notify')
      await page.keyboard.press('Escape')
      await expect(playerOf(page)).toBeHidden()
      await expect(page.getByRole('main', { name: 'Ring' })).toBeFocused()
    }
  )

  test('a new action acts on the live ring at once, and closes the walkthrough', async ({ win, page }) => {
    await replayJoin(win)
    await expect(playerOf(page, /joins$/)).toBeVisible()
    await win.request('Get', 'user:0001')
    await expect(playerOf(page)).toBeHidden()
    await win.replay('user:0001')
    await expect(playerOf(page, /gets user:0001$/)).toBeVisible()
    await expect(page.getByRole('complementary', { name: 'Walkthrough' })).toContainText('value of user:0001')
    await page.locator(`[data-target="${idOf('c3d5')}"]`).click()
    await expect(win.inspector.getByRole('heading', { name: 'c3d5', exact: true })).toBeVisible()
    await expect(playerOf(page)).toBeHidden()
  })

  test('the focused player leaves Shift ← to the timeline', async ({ win, page }) => {
    await win.select(idOf('5e91'))
    await page.keyboard.press('x')
    await win.replay('5e91 crashed')
    await playerOf(page).focus()
    await page.keyboard.press('Shift+ArrowLeft')
    await expect(page.getByTestId('live-pill')).toHaveText('PAST')
    await expect(playerOf(page)).toBeHidden()
  })

  test('several nodes get one summary, and each has its own walkthrough', async ({ win, page }) => {
    await win.select(idOf('2b3c'))
    await win.click(idOf('a6b4'), { modifiers: ['Control'] })
    await win.inspector.getByRole('button', { name: /^Crash/ }).click()
    await page.getByRole('alertdialog').getByRole('button', { name: 'Crash 2 nodes' }).click()
    await win.replay('2b3c and a6b4 crashed')
    await expect(playerOf(page, 'Walkthrough: 2 nodes crashed')).toBeVisible()
    await win.button('2b3c crashes').click()
    await expect(page.getByRole('complementary', { name: 'Walkthrough' })).toContainText('Meanwhile, a6b4 crashed.')
  })

  test('a skipped walkthrough does not return as part of the next one', async ({ win, page }) => {
    await replayJoin(win)
    await expect(playerOf(page, /joins$/)).toBeVisible()
    await win.button('Skip to live').click()
    await win.select(idOf('5e91'))
    await page.keyboard.press('x')
    await win.replay('5e91 crashed')
    await expect(playerOf(page)).toHaveAccessibleName('Walkthrough: 5e91 crashes')
  })

  test('no action starts one; its caption and its timeline mark replay it', async ({ win, lab, page }) => {
    // Otherwise the mark of the ring's setup would lead to the leave too.
    const labMs = async () => (await lab.call('lab.state', {})).atMs
    const setUpMs = await labMs()
    await expect.poll(labMs).toBeGreaterThan(setUpMs + TOGETHER_MS)
    await lab.call('node.leave', { node: idOf('8f22') })
    await expect(win.outcome).toContainText('8f22')
    await expect(playerOf(page)).toBeHidden()
    await win.outcome.getByRole('button', { name: 'Replay' }).click()
    await expect(playerOf(page, 'Walkthrough: 8f22 leaves')).toBeVisible()
    await win.button('Skip to live').click()
    await win.showTab('Timeline')
    // A click just before a mark goes to the mark.
    await page
      .locator('.user-mark')
      .last()
      .click({ force: true, position: { x: 1, y: 4 } })
    await expect(page.getByTestId('live-pill')).toHaveText('PAST')
    await page.getByTestId('timeline').getByRole('button', { name: 'Replay' }).click()
    await expect(playerOf(page, 'Walkthrough: 8f22 leaves')).toBeVisible()
    await page.keyboard.press('l')
    await win.button('Add node').click()
    await win.expectIdeal(8)
    await expect(win.outcome).toContainText('joined')
    await expect(playerOf(page)).toBeHidden()
  })

  test('exports a picture per step, and an animation', async ({ win, page }) => {
    await replayJoin(win)
    await expect(stepsOf(page).last()).toContainText('Summary')
    const count = await stepsOf(page).count()
    const exported = async (item: RegExp) => {
      const download = page.waitForEvent('download')
      await win.chooseFromMenu('Export the walkthrough', item)
      return readFileSync(await (await download).path())
    }
    const files = unzipSync(await exported(/^A picture/))
    expect(Object.keys(files).slice(0, 3)).toEqual(['01-find.png', '02-copy-list.png', '03-notify.png'])
    expect(new Set(Object.values(files).map(({ length }) => length)).size).toBe(count)
    const gif = await exported(/^An animation/)
    expect(await sharp(gif, { animated: true }).metadata()).toMatchObject({ format: 'gif', pages: count })
    await expect(page.getByTestId('step-position')).toContainText(`Step 1 of ${count}`)
  })

  test('draws every text in the first export of a new tab', async ({ win, page, browser }) => {
    await win.expectIdeal(8)
    // A browser keeps the fonts that it has decoded, so the tab needs a context of its own.
    await using context = await browser.newContext({ storageState: await page.context().storageState() })
    const tab = new LabWindow(await context.newPage())
    await tab.page.goto(page.url())
    await tab.expectIdeal(8)
    await replayJoin(tab)
    await expect(stepsOf(tab.page).last()).toContainText('Summary')
    const pictures = async (): Promise<Record<string, number>> => {
      const download = tab.page.waitForEvent('download')
      await tab.chooseFromMenu('Export the walkthrough', /^A picture/)
      const files = unzipSync(readFileSync(await (await download).path()))
      return Object.fromEntries(Object.entries(files).map(([name, { length }]) => [name, length]))
    }
    const first = await pictures()
    expect(first).toEqual(await pictures())
  })
})
