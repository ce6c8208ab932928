/** Slow motion in the window: watching an action, and interfering with it. */
import { DEFAULT_SAMPLE_KEYS } from '../../src/shared/ring/limits'
import { expectClean } from '../window/axe'
import type { SocketClient } from '../window/client'
import type { LabWindow } from '../window/lab-window'
import { idOf, RING_8 } from '../window/ring'
import { expect, test } from '../window/test'

test.use({ seed: { ...RING_8, replicas: 3 }, messageMs: 200 })

const cardOf = ({ page }: LabWindow) => page.getByRole('complementary', { name: 'Message' })
const closeUpOf = ({ page }: LabWindow) => page.getByTestId('live-close-up')

/** Adds the node 7000, and pauses when its notify is in flight. */
async function joinUntilNotify(win: LabWindow, lab: SocketClient) {
  await lab.call('break.set', { when: { message: 'notify', to: idOf('8f22') }, hold: false })
  await win.chooseFromMenu('More ways to add nodes', 'At a chosen id…')
  await win.page.getByRole('dialog').getByLabel('Id', { exact: true }).fill(idOf('7000'))
  await win.page.keyboard.press('Enter')
  const notify = win.page.locator('[data-labelled]', { hasText: 'notify' })
  await expect(notify).toBeVisible()
  await expect(win.health).toContainText('Paused')
  return notify
}

test('the legend keeps clear of a close-up under the ring', async ({ win, lab }) => {
  await win.page.setViewportSize({ width: 412, height: 915 })
  await lab.call('clock.slow', { automatic: false, paced: true })
  await lab.call('node.crash', { node: idOf('8f22') })
  await expect(closeUpOf(win)).toContainText('crashed')
  await expect(win.button('Legend')).toBeVisible()
  await expect(win.page.getByRole('list', { name: 'Legend' })).toHaveCount(0)
})

test.describe('at the default speed', () => {
  test.use({ messageMs: 800 })

  test(
    'a notify is dropped and the successor crashes during a join, and the ring heals',
    { tag: '@ci' },
    async ({ win, lab, calls }) => {
      const notify = await joinUntilNotify(win, lab)
      await expect(win.outcome).toContainText('7000 notifies 8f22')
      await expect(closeUpOf(win)).toContainText(/owner.*replica.*replica/)
      await expect(closeUpOf(win)).toContainText('user:00')
      await notify.click()
      await expect(cardOf(win)).toContainText(/From\s*7000\s*To\s*8f22/)
      await expectClean(win, 'a message in flight')
      await win.button('Drop').click()
      await expect(notify).toHaveCount(0)
      await expect(win.outcome).toContainText('The call “notify” from 7000 to 8f22 is lost.')
      await expect.poll(() => calls.find(({ command }) => command === 'clock.decide')?.reply.ok).toBe(true)

      await win.page.locator(`[data-close-up="${idOf('8f22')}"]`).click()
      await win.inspector.getByRole('button', { name: /^Crash/ }).click()
      await expect(closeUpOf(win)).toContainText('crashed')
      await win.page.getByRole('slider', { name: 'Speed of slow motion' }).press('End')
      await expect(win.button('Slow motion: 0.1 s per message')).toBeVisible()
      await win.button('Resume the ring').click()
      await expect(win.slowMotion).toHaveCount(0)
      await win.expectIdeal(8)
      expect(await lab.call('lab.state', {})).toMatchObject({ keys: 60, health: { lostKeys: 0 } })
      await expect(win.button('Replay step by step')).toBeVisible()
    }
  )

  test('a message is opened and delivered by keyboard', async ({ win, lab }) => {
    await joinUntilNotify(win, lab)
    await win.page.keyboard.press('m')
    await expect(cardOf(win).getByRole('heading')).toHaveText('notify')
    await expect(cardOf(win)).toBeFocused()
    await win.button('Deliver now').press('Enter')
    const predecessor = async () => (await lab.call('node.detail', { node: idOf('8f22') })).view.predecessor
    await expect.poll(predecessor).toBe(idOf('7000'))
    await expect(win.health).toContainText('Paused')
  })

  test('the caption keeps to two lines beside a panel in a small window', async ({ win, lab, page }) => {
    await joinUntilNotify(win, lab)
    await page.locator(`[data-close-up="${idOf('8f22')}"]`).click()
    await page.setViewportSize({ width: 880, height: 600 })
    await expect(win.outcome).toHaveAttribute('data-wraps')
    await expect(win.outcome).toContainText('7000 notifies 8f22')
    await expect.poll(async () => (await win.outcome.locator('p').boundingBox())!.height).toBeLessThan(40)
  })

  test('messages move on every frame', async ({ win }) => {
    await win.button('Add node').click()
    // The clock stands still during the first caption.
    await expect(closeUpOf(win)).toHaveAttribute('data-beat', 'call')
    const { frames, moves } = await win.page.evaluate(async () => {
      let [frames, moves, last] = [0, 0, '']
      while (frames < 30) {
        await new Promise(requestAnimationFrame)
        const now = [...document.querySelectorAll('[data-flight]')].map((one) => one.getAttribute('transform')).join()
        if (now !== '') frames++
        if (now !== last) moves++
        last = now
      }
      return { frames, moves }
    })
    // Updates from the lab come at most 20 times a second.
    expect(moves / frames).toBeGreaterThan(0.6)
  })

  test('Esc returns to real time, and so does a request of a program', async ({ win, lab }) => {
    await win.button('Add node').click()
    await expect(closeUpOf(win)).toBeVisible()
    await win.page.keyboard.press('Escape')
    await expect(win.slowMotion).toHaveCount(0)
    await win.expectIdeal(9)
    await win.button('Pause the ring').click()
    await expect(win.slowMotion).toBeAttached()
    await lab.call('key.generate', { count: 5, prefix: 'more:' })
    await expect(win.slowMotion).toHaveCount(0)
  })
})

test('a get answers at once, unless the ring is paused: then Step takes it to its answer', async ({ win, calls }) => {
  await win.request('Get', 'user:0001')
  await expect(win.outcome).toContainText(/user:0001 is “.+”, found at/)
  expect(calls.map(({ command }) => command)).not.toContain('clock.slow')
  await win.button('Pause the ring').click()
  // A get through the owner would send no labelled message.
  await win.request('Get', 'user:0002', { from: idOf('5e91') })
  await expect(win.page.locator('[data-labelled]').first()).toBeVisible()
  await win.button('Step to the next change').click()
  await expect(win.inspector).toContainText('value of user:0002')
  await expect(win.health).toContainText('Paused')
})

test(
  'the speed and the mode are remembered, and Off runs an action in real time',
  { tag: '@ci' },
  async ({ win, page, calls }) => {
    await page.getByRole('slider', { name: 'Speed of slow motion' }).press('Home')
    await win.button('Slow motion: 2 s for my actions').click()
    await expectClean(win, 'the control for slow motion')
    await page.getByRole('radio', { name: 'Always' }).click()
    await expect(win.slowMotion).toBeAttached()
    await win.button('Return to real time').click()
    await expect(win.slowMotion).toHaveCount(0)
    await page.reload()
    await win.button('Slow motion: 2 s per message').click()
    await page.getByRole('radio', { name: 'Off' }).click()
    await expect(win.button('Slow motion: Real time')).toBeVisible()
    await win.escape()
    calls.length = 0
    await win.button('Add node').click()
    await win.expectIdeal(9)
    expect(calls.map(({ command }) => command)).not.toContain('clock.slow')
  }
)

test.describe('on an empty lab', () => {
  test.use({ seed: { ...RING_8, ids: [], replicas: 3 } })

  test('Always slows a new ring only after its sample keys are in', { tag: '@served' }, async ({ win, page, lab }) => {
    await win.button(/^Slow motion:/).click()
    await page.getByRole('radio', { name: 'Always' }).click()
    await win.escape()
    await win.button(/^Start \d+ nodes/).click()
    await expect(win.slowMotion).toBeAttached()
    const { keys, tasks } = await lab.call('lab.state', {})
    expect(keys).toBe(DEFAULT_SAMPLE_KEYS)
    expect(tasks.filter(({ state }) => state === 'running')).toEqual([])
  })
})

test('a second tab follows the chosen speed, and its actions keep it', async ({ win, page, context, lab }) => {
  const other = await context.newPage()
  await other.goto(page.url())
  await expect(other.getByRole('button', { name: 'Slow motion: 0.2 s for my actions' })).toBeVisible()
  await win.page.getByRole('slider', { name: 'Speed of slow motion' }).press('Home')
  await expect(other.getByRole('button', { name: 'Slow motion: 2 s for my actions' })).toBeVisible()
  await other.getByRole('button', { name: 'Add node', exact: true }).click()
  await expect.poll(async () => (await lab.call('lab.state', {})).clock.slow?.messageMs).toBe(2000)
  await other.close()
})

test(
  'if a node runs in its own process, actions run in real time and the slow motion dialog explains why',
  { tag: '@served' },
  async ({ win, lab, page }) => {
    await lab.call('node.add', { process: true })
    await win.expectIdeal(9)
    await win.button('Add node').click()
    await win.expectIdeal(10)
    await win.button('Slow motion: Real time').click()
    await expect(page.getByRole('dialog', { name: 'Slow motion' })).toContainText('nodes in other processes')
  }
)

test('a click on the label of a node or a key selects it', { tag: '@ci' }, async ({ win, page }) => {
  const click = async (label: string) => {
    const { x, y, width, height } = (await page.locator(`[data-label="${label}"]`).boundingBox())!
    await page.mouse.click(x + width / 2, y + height / 2)
  }
  await click(idOf('47d0'))
  await expect(win.inspector.getByRole('heading', { name: '47d0', exact: true })).toBeVisible()
  await win.request('Get', 'user:0003')
  await expect(win.outcome).toContainText(/user:0003 is “.+”, found at/)
  await click('key')
  await expect(win.inspector.getByRole('heading', { name: 'user:0003', exact: true })).toBeVisible()
})
