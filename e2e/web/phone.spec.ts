/** The HTML file on phones and tablets, by touch, and inside other pages. */
import { readFileSync } from 'node:fs'
import { expect, type Frame, type Page, test } from '@playwright/test'
import { WEB_FILE, WEB_URL } from '../harness/web'

test.use({ hasTouch: true, isMobile: true, viewport: { width: 390, height: 844 }, reducedMotion: 'reduce' })

const button = (within: Page | Frame, name: string) => within.getByRole('button', { name, exact: true })

/**
 * Taps the middle of an option's row. Its radio button can scroll to where the footer's button is tapped next, and the
 * window drops the second half of a double tap.
 */
const choose = (within: Frame, text: string) => within.locator('[role=radiogroup] label', { hasText: text }).tap()

async function tapNode(page: Page, within: Page | Frame, selector: string) {
  const box = await within.locator(`[data-testid=ring] ${selector}`).first().boundingBox()
  if (box === null) throw new Error(`node is not drawn: ${selector}`)
  await page.touchscreen.tap(box.x + box.width / 2, box.y + box.height / 2)
}

/** Opens the lab in a frame of another site, over plain HTTP. The test answers both requests itself. */
async function embed(page: Page, hash: string) {
  const course = `<meta name="viewport" content="width=device-width"><body style="margin:0">
    <iframe name="lab" src="http://lab.test/${hash}" sandbox="allow-scripts" style="display:block;border:0;width:100%;height:100vh"></iframe>`
  await page.route('http://*.test/**', (route) =>
    route.fulfill({
      contentType: 'text/html',
      body: route.request().url().startsWith('http://lab.') ? readFileSync(WEB_FILE) : course
    })
  )
  await page.goto('http://course.test/')
  const frame = page.frame('lab')
  if (frame === null) throw new Error('the frame is missing')
  return frame
}

test('a lesson is finished in a sandboxed frame that is reloaded on the way', { tag: '@ci' }, async ({ page }) => {
  const errors: Error[] = []
  page.on('pageerror', (error) => errors.push(error))
  const frame = await embed(page, '#/lesson/hashing')
  const lesson = frame.getByRole('region', { name: /^Lesson:/ })
  // The live region repeats a message for screen readers.
  const notSaved = frame.getByRole('list', { name: 'Messages' }).getByText('cannot be saved here')
  await lesson.getByLabel('Position, in hex').fill('2c00')
  expect(await frame.evaluate(() => isSecureContext)).toBe(false)
  await button(frame, 'Show').tap()
  await expect(notSaved).toHaveCount(1)
  await button(frame, 'Dismiss').tap()
  await button(frame, 'Next').tap()
  await expect(lesson).toContainText('Answer first')
  await tapNode(page, frame, '[data-node^="5e91"]')
  await button(frame, 'Show').tap()
  await expect(lesson).toContainText('2 of 2 right')

  await Promise.all([
    page.waitForEvent('framenavigated'),
    frame.evaluate(() => void setTimeout(() => location.reload()))
  ])
  await expect(lesson).toContainText('Right: 5e91')
  await expect(lesson).toContainText(/Step 2 of 5.*2 of 2 right/)
  await button(frame, 'Next').tap()
  await choose(frame, '0a1f, the next one clockwise')
  await button(frame, 'Answer').tap()
  await expect(notSaved).toHaveCount(1)
  await button(frame, 'Dismiss').tap()
  await button(frame, 'Next').tap()
  await button(frame, 'Put “hello”').tap()
  await button(frame, 'Skip to live').tap()
  await button(frame, 'Continue').tap()
  await choose(frame, '5e91')
  await choose(frame, 'So that nodes spread')
  await button(frame, 'Check').tap()
  await expect(lesson).toContainText('5 of 5 right')
  expect(errors).toEqual([])
})

test('forms work in a sandboxed frame, and a reload returns to the paper’s ring', async ({ page }) => {
  const frame = await embed(page, '#/ring/paper')
  // The paper's keys are stored after the ring is ideal, and would replace the caption of the put.
  await expect(frame.getByTestId('caption')).toContainText('5 keys were stored')
  await frame.getByRole('textbox', { name: 'Key' }).fill('colour')
  await button(frame, 'Put').tap()
  await button(frame, 'Put an empty value').tap()
  await expect(frame.getByTestId('caption')).toContainText('colour')
  await frame.getByRole('textbox', { name: 'Key' }).fill('shape')
  await button(frame, 'Put').tap()
  await page.keyboard.type('round\n')
  await expect(frame.getByTestId('caption')).toContainText('shape')
  await Promise.all([
    page.waitForEvent('framenavigated'),
    frame.evaluate(() => void setTimeout(() => location.reload()))
  ])
  await expect(frame.getByTestId('health')).toContainText('10 nodes · ideal')
  expect(frame.url()).toBe('http://lab.test/#/ring/paper')
})

for (const [width, height] of [
  [390, 844],
  [844, 390],
  [820, 1180]
] as const) {
  test(`Replay stays under the finger while the caption changes, at ${width} × ${height}`, async ({ page }) => {
    await page.setViewportSize({ width, height })
    await page.goto(WEB_URL)
    const caption = page.getByTestId('caption')
    await expect(caption).toContainText('200 keys were stored')
    await tapNode(page, page, '[data-node]')
    await button(page, 'Crash').tap()
    await button(page, 'Skip').tap()
    await expect(page.getByTestId('health')).toContainText('15 nodes · ideal')
    await expect(button(page, 'Replay step by step')).toBeVisible()
    // The shorter captions of a repair last only a few frames, so the test writes them itself.
    const edges = await caption.evaluate((element) =>
      ['', 'word '.repeat(12)].map((text) => {
        element.querySelector('p')!.textContent = text
        return element.querySelector('.replay')!.getBoundingClientRect().x
      })
    )
    expect(edges[0]).toBe(edges[1])
  })

  test(`a crash is followed, and the ring is pinched, at ${width} × ${height}`, async ({ page }) => {
    await page.setViewportSize({ width, height })
    await page.goto(WEB_URL)
    // While the sample keys are being stored, an action runs in real time.
    await expect(page.getByTestId('caption')).toContainText('200 keys were stored')
    await tapNode(page, page, '[data-node]')
    await button(page, 'Crash').tap()
    await expect(page.getByTestId('live-close-up')).toBeInViewport({ ratio: 0.99 })
    await expect(page.getByTestId('caption')).not.toContainText('Esc', { useInnerText: true })
    await button(page, 'Skip').tap()
    await button(page, 'Replay step by step').tap()
    await expect(page.getByTestId('step-caption')).toContainText('crashes without warning')
    await expect(page.getByTestId('close-up')).toBeInViewport({ ratio: 0.99 })
    await page.getByTestId('step-caption').locator('.term').first().tap()
    await expect(page.getByRole('tooltip')).toBeVisible()
    await button(page, 'Next').tap()
    await expect(page.getByTestId('step-position')).toContainText('Step 2')
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(width)
    await button(page, 'Skip to live').tap()

    const nodes = page.locator('[data-testid=ring] [data-node]')
    const spread = () =>
      nodes.evaluateAll((all) => {
        const xs = all.map((node) => node.getBoundingClientRect().x)
        return Math.max(...xs) - Math.min(...xs)
      })
    const before = await spread()
    const session = await page.context().newCDPSession(page)
    const fingers = (apart: number) => [-apart, apart].map((dx, id) => ({ x: 190 + dx, y: 240, id }))
    await session.send('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints: fingers(20) })
    for (const apart of [40, 60, 80])
      await session.send('Input.dispatchTouchEvent', { type: 'touchMove', touchPoints: fingers(apart) })
    await session.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] })
    await expect.poll(spread).toBeGreaterThan(1.2 * before)
  })
}

test('a translated page stays up to date, and its ids stay as they are', async ({ page }) => {
  const errors: Error[] = []
  page.on('pageerror', (error) => errors.push(error))
  // Replaces text nodes as Chrome's translator does.
  const translate = () =>
    page.evaluate(() => {
      const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT)
      const texts = []
      while (walker.nextNode()) texts.push(walker.currentNode as Text)
      for (const text of texts.filter((one) => !one.parentElement?.closest('[translate=no], font, script')))
        text.replaceWith(Object.assign(document.createElement('font'), { textContent: `«${text.data}»` }))
    })
  await page.goto(WEB_URL)
  await expect(page.getByTestId('caption')).toContainText('200 keys were stored')
  await tapNode(page, page, '[data-node]')
  await translate()
  await expect(page.locator('.inspector-head h2')).toHaveText(/^[0-9a-f]{4}$/)
  await button(page, '«Crash»').tap()
  await expect(page.getByTestId('live-close-up')).toBeVisible()
  await translate()
  await page.getByTitle('Return to real time').tap()
  await button(page, 'Replay step by step').tap()
  await expect(page.getByTestId('step-position')).toContainText('Step 1')
  await translate()
  await button(page, '«Next»').tap()
  await expect(page.getByTestId('step-position')).toContainText('Step 2')
  await expect(page.getByTestId('step-caption')).not.toContainText('crashes without warning')
  await expect(page.getByText('cannot be shown')).toHaveCount(0)
  expect(errors).toEqual([])
})
