/**
 * No step of any walkthrough overprints its texts, and one step of each matches its picture in e2e/pictures.
 * `npm run shots -- --pictures` retakes them. The recordings are exports of a ring of ten nodes, so that ids and times
 * are the same in every run. The wording of every step is in src/main/lab/test/transcripts.
 */
import { readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import type { Page } from '@playwright/test'
import { chooseFile } from '../window/choose-file'
import { NO_RING } from '../window/ring'
import { STEADY_TEXT } from '../window/still'
import { expect, test } from '../window/test'

// These options need a worker of their own, so the tests share one instead of starting several.
test.describe.configure({ mode: 'default' })
test.use({
  seed: NO_RING,
  contextOptions: { reducedMotion: 'reduce' },
  launchOptions: async ({ launchOptions }, use) => {
    await use({ ...launchOptions, args: [...(launchOptions.args ?? []), ...STEADY_TEXT] })
  }
})

const DARK = { width: 1440, height: 900, colorScheme: 'dark' } as const
const SMALL = { width: 880, height: 600, colorScheme: 'light' } as const

/** The step that gets a picture, and its window. */
const PICTURES = [
  ['join', 'migrate', DARK],
  ['crash', 'fall-back', SMALL],
  ['leave', 'switch', SMALL],
  ['hang', 'detect', DARK],
  ['put', 'hop-1', DARK],
  ['partition', 'fall-back', DARK],
  ['heal', 'stabilize', SMALL],
  ['election', 'majority', DARK],
  ['commit', 'replicate', SMALL],
  ['many', 'keys', DARK]
] as const

/** Pairs of texts in the picture that overprint each other, and buttons that cover a text or a node. */
const overprinted = (page: Page): Promise<string[]> =>
  page.getByTestId('close-up').evaluate((svg) => {
    const texts = [...svg.querySelectorAll('text')].map((text) => ({
      name: text.textContent,
      box: text.getBoundingClientRect()
    }))
    // A text's box includes the space for accents and descenders.
    const overlap = (a: DOMRect, b: DOMRect) =>
      a.left < b.right && b.left < a.right && a.top + 3 < b.bottom && b.top + 3 < a.bottom
    const marks = [...svg.querySelectorAll('text, circle[r]:not(.target)')].map((mark) => mark.getBoundingClientRect())
    const covering = [...document.querySelectorAll('.ring-stage button')].filter((button) =>
      marks.some((box) => box.width < 100 && overlap(button.getBoundingClientRect(), box))
    )
    return texts
      .flatMap((a, i) => texts.slice(0, i).flatMap((b) => (overlap(a.box, b.box) ? [`${a.name} / ${b.name}`] : [])))
      .concat(covering.map((button) => `the button ${button.textContent}`))
  })

for (const [name, pictured, window] of PICTURES)
  test(name, async ({ win, page }) => {
    const buffer = gunzipSync(readFileSync(new URL(`recordings/${name}.torus.json.gz`, import.meta.url)))
    await chooseFile(page, () => page.keyboard.press('Control+o'), {
      name: `${name}.torus.json`,
      mimeType: 'application/json',
      buffer
    })
    await expect(win.banner).toContainText(`Viewing ${name}`)
    await win.command('Replay the last')
    const steps = page.getByRole('list', { name: 'Steps' }).getByRole('button')
    await expect(steps.first()).toBeVisible()
    const count = await steps.count()
    await page.getByRole('group', { name: /^Walkthrough/ }).focus()
    const seen: (string | null)[] = []
    for (const { colorScheme, ...size } of [DARK, SMALL]) {
      await page.emulateMedia({ colorScheme })
      await page.setViewportSize(size)
      await page.evaluate(() => document.fonts.ready)
      for (let step = 1; step < count; step++) await page.keyboard.press('ArrowLeft')
      for (let step = 1; step <= count; step++) {
        await expect(page.getByTestId('step-position')).toContainText(`Step ${step} of`)
        seen.push(await page.locator('.walkthrough-stage').getAttribute('data-step'))
        if (seen.at(-1) === pictured && size.width === window.width)
          await expect(page.locator('#stage')).toHaveScreenshot(`walkthrough-${name}.png`, {
            maxDiffPixels: 600,
            threshold: 0.25
          })
        expect.soft(await overprinted(page), `step ${step} at ${size.width}`).toEqual([])
        await page.keyboard.press('ArrowRight')
      }
    }
    expect(seen).toContain(pictured)
  })
