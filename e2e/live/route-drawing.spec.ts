/** The drawing of a request's route: after its answer, and along with its messages in slow motion. */
import type { LookupView } from '../../src/shared/model/types'
import type { LabWindow } from '../window/lab-window'
import { RING_16 } from '../window/ring'
import { type Call, expect, test } from '../window/test'

test.use({ seed: { ...RING_16, replicas: 3 }, messageMs: 200 })

const stepOf = ({ ring }: LabWindow) => ring.locator('[data-route-step]')
const holdersOf = ({ page }: LabWindow) => page.getByTestId('stored-key').locator('.entering')

interface Seen {
  step: string
  caption: string
  hasFingers: boolean
  hasAnswer: boolean
}

/** Records what the page shows at each change, because a step can pass between two polls. */
async function watch({ page }: LabWindow): Promise<() => Promise<Seen[]>> {
  const seen = await page.evaluateHandle(() => {
    const all: Seen[] = []
    const record = (): void =>
      void all.push({
        step: document.querySelector('[data-route-step]')?.getAttribute('data-route-step') ?? '',
        caption: document.querySelector('[data-testid=caption]')?.textContent ?? '',
        hasFingers: document.querySelector('[data-testid=route-fingers] path') !== null,
        hasAnswer: document.querySelector('.waterfall') !== null
      })
    new MutationObserver(record).observe(document.body, { subtree: true, childList: true, attributes: true })
    return all
  })
  return () => seen.jsonValue()
}

async function answerTo(calls: Call[], command: string): Promise<LookupView> {
  const reply = () => calls.findLast((call) => call.command === command)?.reply
  await expect.poll(reply).toHaveProperty('ok', true)
  return (reply() as { value: LookupView }).value
}

test('a put answers at once, is drawn hop by hop, and lands on its holders', { tag: '@ci' }, async ({ win, calls }) => {
  const seen = await watch(win)
  await win.request('Put', 'watermelon', { value: 'green' })
  const { path, hops, owner } = await answerTo(calls, 'key.put')
  expect(path.map(({ via }) => via)).toContain('finger')
  await expect(holdersOf(win)).toHaveCount(3)
  await expect(stepOf(win)).toHaveCount(0)
  await expect(win.outcome).toContainText(`watermelon was stored at ${owner?.slice(0, 4)}`)
  await expect(win.ring.getByText('replica', { exact: true })).toHaveCount(2)
  await expect(win.inspector.getByRole('region', { name: 'Why these hops' })).toContainText(`Why ${hops} hop`)

  const drawn = (await seen()).filter(({ step }) => step !== '')
  const routing = path.slice(0, -1).map((_, i) => `hop-${i + 1}`)
  const order = ['hash', ...routing, `owner-${path.length}`, `hop-${path.length}`, 'replicas']
  expect([...new Set(drawn.map(({ step }) => step))]).toEqual(order)
  expect(drawn.every(({ hasAnswer }) => hasAnswer)).toBe(true)
  expect(drawn.find(({ step }) => step === 'hop-1')).toMatchObject({
    hasFingers: true,
    caption: expect.stringContaining('before watermelon')
  })
})

test.describe('at the slowest speed', () => {
  test.use({ messageMs: 2000 })

  test('Esc, Skip and the next action each end the drawing', async ({ win, page, calls }) => {
    const ends = [() => page.keyboard.press('Escape'), () => win.button(/^Skip/).click()]
    for (const end of ends) {
      calls.length = 0
      await win.request('Get', 'missing')
      const { path } = await answerTo(calls, 'key.get')
      await expect(stepOf(win)).toBeAttached()
      await end()
      expect(await stepOf(win).count()).toBe(0)
      await expect(win.ring.locator('[data-hop]')).toHaveCount(path.length)
      await expect(win.outcome).toContainText('missing was not found')
    }
    await win.request('Get', 'missing')
    await expect(stepOf(win)).toBeAttached()
    await win.request('Delete', 'user:0001')
    await expect(win.outcome).toContainText('hashes user:0001')
    await win.button('Add node').click()
    expect(await stepOf(win).count()).toBe(0)
  })

  test('the caption keeps clear of the legend at 1280 px', async ({ win, page }) => {
    await page.setViewportSize({ width: 1280, height: 800 })
    await win.request('Put', 'watermelon', { value: 'green' })
    const legend = page.getByRole('list', { name: 'Legend' })
    await expect(legend).toContainText('Finger not taken')
    await expect(win.outcome).toContainText('before watermelon')
    const [list, caption] = [(await legend.boundingBox())!, (await win.outcome.boundingBox())!]
    expect(caption.x).toBeGreaterThanOrEqual(list.x + list.width + 8)
    expect(caption.x + caption.width).toBeLessThan((await win.inspector.boundingBox())!.x)
  })

  test('a request during a join is narrated, and its route keeps out of the close-up', async ({ win, page }) => {
    await win.button('Add node').click()
    await expect(page.getByTestId('live-close-up')).toBeVisible()
    await win.request('Get', 'missing')
    await expect(win.outcome).toContainText('before missing')
    await expect(page.getByTestId('live-close-up')).toBeVisible()
    expect(await win.ring.locator('[data-hop]').count()).toBe(0)
    await win.button(/^Skip/).click()
    await expect(win.inspector).toContainText('no copy of missing')
  })
})

test.describe('with slow motion off', () => {
  test.use({ messageMs: null })

  test('the route appears whole', async ({ win }) => {
    const seen = await watch(win)
    await win.request('Put', 'watermelon', { value: 'green' })
    await expect(holdersOf(win)).toHaveCount(3)
    expect((await seen()).filter(({ step }) => step !== '')).toEqual([])
  })
})

test('while the ring is slow, the route follows the messages of a put', { tag: '@ci' }, async ({ win, lab }) => {
  await lab.call('clock.slow', { messageMs: 500 })
  await expect(win.slowMotion).toBeAttached()
  const seen = await watch(win)
  await win.request('Put', 'watermelon', { value: 'green' })
  await expect(win.outcome).toContainText('watermelon was stored')
  await expect(holdersOf(win)).toHaveCount(3)
  const all = await seen()
  expect(all.filter(({ caption }) => caption.includes('No answer'))).toEqual([])
  expect(all.some(({ hasFingers, hasAnswer }) => hasFingers && !hasAnswer)).toBe(true)
  expect(all.filter(({ step, hasAnswer }) => step === 'hash' && hasAnswer)).toEqual([])
})
