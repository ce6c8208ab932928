/** The pictures of README.md and docs/learn/tour.md, taken of a real lab on a ring with chosen ids: `npm run shots`. */
import { steadyDelay } from '../../src/shared/api/fault'
import { setTimeout as sleep } from 'node:timers/promises'
import type { SocketClient } from '../window/client'
import type { LabWindow } from '../window/lab-window'
import { stepBackToRunning } from '../window/step-back'
import { NO_RING, RING_16, hashId, idOf, ownerOf } from '../window/ring'
import { expect, test } from '../window/test'

test.use({ seed: { ...RING_16, copies: 3 } })
test.describe.configure({ timeout: 180_000 })

/** Takes a dark and a light screenshot, once fonts have loaded, the pointer is away and animations have finished. */
async function picture({ page }: LabWindow, name: string): Promise<void> {
  await page.mouse.move(0, 0)
  for (const colorScheme of ['dark', 'light'] as const) {
    await page.emulateMedia({ colorScheme })
    await page.evaluate(async () => {
      await document.fonts.ready
      await Promise.allSettled(document.getAnimations().map(({ finished }) => finished))
    })
    await page.screenshot({ path: `docs/images/${name}-${colorScheme}.png` })
  }
}

/** Of all keys, the one whose lookup from a node takes the most hops. */
async function farthestKey(lab: SocketClient, from: string): Promise<string> {
  let [best, most] = ['', 0]
  for (const key of Object.keys(RING_16.keys)) {
    const { path } = await lab.call('key.lookup', { from, key })
    if (path.length > most) [best, most] = [key, path.length]
    if (most >= 4) break
  }
  return best
}

const origin = idOf('8fb0')
const joiner = idOf('4a00')
const victim = idOf('b07c')

test.describe('a new user', () => {
  test.use({ firstRun: true })

  test('first', async ({ win }) => {
    await expect(win.page.getByRole('region', { name: 'Three things to try' })).toBeVisible()
    await picture(win, 'first')
  })
})

test('rest, live', async ({ win }) => {
  await picture(win, 'rest')
  await win.select(origin)
  await expect(win.inspector.getByRole('table', { name: 'Neighbours' }).getByLabel('agrees').first()).toBeVisible()
  await picture(win, 'live')
})

test('join', async ({ win, lab }) => {
  // Keys move in a few milliseconds, so delay the old owner's messages to leave time for the screenshot.
  await lab.call('settings.set', { rpcTimeoutMs: 5000 })
  await lab.call('fault.set', { faults: [steadyDelay(ownerOf(RING_16.ids, joiner), null, 1000)] })
  const joined = lab.call('node.add', { id: joiner })
  await expect(win.outcome).toContainText('still serves them')
  await picture(win, 'join')
  await lab.call('fault.clear', {})
  await joined
})

test('lookup', async ({ win, lab }) => {
  const key = await farthestKey(lab, origin)
  await lab.call('fault.set', { faults: [steadyDelay(null, null, 20)] })
  await win.request('Get', key, { from: origin })
  await expect(win.outcome).toContainText(`found at ${ownerOf(RING_16.ids, hashId(key)).slice(0, 4)}`)
  await lab.call('fault.clear', {})
  await expect(win.inspector.getByRole('region', { name: 'Copies asked' })).toBeVisible()
  await picture(win, 'lookup')
})

test('crash, past, fork', async ({ win, lab, calls }) => {
  await lab.call('clock.set', { paused: true })
  await win.select(idOf('a2c8'))
  await lab.call('node.crash', { node: victim })
  await expect(win.inspector.getByRole('row').filter({ hasText: 'crashed' }).first()).toBeVisible()
  await expect(win.disc(victim)).toHaveAttribute('data-state', 'crashed')
  await picture(win, 'crash')
  await lab.call('clock.set', { paused: false })
  await win.expectIdeal(15)
  await win.page.keyboard.press('Escape')
  await win.showTab('Timeline')
  await win.page.keyboard.press('Shift+ArrowLeft')
  await expect(win.banner).toContainText('read-only')
  await picture(win, 'past')
  await win.showTab('Timeline')
  await stepBackToRunning(win, calls, victim)
  await win.page.keyboard.press('f')
  await win.page.getByRole('form', { name: 'What if' }).getByLabel('Runs for').press('Enter')
  await expect(win.page.getByRole('table', { name: 'What differs' })).toBeVisible()
  await picture(win, 'fork')
})

test('split, experiments', async ({ win }) => {
  await win.barButton('Experiments').click()
  await win.button(/^Partition the network/).click()
  await expect(win.ring.getByText(/^can write \d+ keys$/)).toHaveCount(2)
  await picture(win, 'experiments')
  await win.barButton('Experiments').click()
  await picture(win, 'split')
})

test('messages', async ({ win, lab }) => {
  await win.barButton('Experiments').click()
  await win.button(/^Hold request messages/).click()
  await win.request('Get', 'user:0007', { from: origin })
  const other = lab.reply('key.get', { key: 'user:0042', from: victim })
  await expect(win.page.getByRole('region', { name: 'Held messages' }).getByRole('listitem')).toHaveCount(2)
  await picture(win, 'messages')
  await lab.call('fault.clear', {})
  await lab.call('held.decide', { decision: 'deliver' })
  await other
})

test('keys', async ({ win }) => {
  await win.showTab('Keys')
  await win.rows('Keys').filter({ hasText: 'user:0007' }).click()
  await expect(win.inspector.getByRole('region', { name: 'Value' })).toContainText('value of user:0007')
  await picture(win, 'keys')
})

test('single keys', async ({ win }) => {
  await win.select(origin)
  const { x, y } = await win.centreOf(origin)
  await win.page.mouse.move(x, y)
  await expect(async () => {
    await win.page.mouse.wheel(0, -300)
    await expect(win.page.getByTestId('ring-keys')).toHaveAttribute('data-single', /\d+/, { timeout: 2000 })
  }).toPass()
  await picture(win, 'single-keys')
})

test('statistics', async ({ win, lab }) => {
  const { page } = win
  await page.evaluate(() =>
    localStorage.setItem('torus-lab.preferences', '{"explain":false,"callout":7,"drawerHeight":420}')
  )
  await page.reload()
  await win.showTab('Statistics')
  for (const key of Object.keys(RING_16.keys)) {
    await lab.call('key.get', { key })
    // Spread the requests out, so that the rate charts have something to show.
    await sleep(60)
  }
  await expect(page.getByRole('region', { name: 'Forward hops' }).getByRole('img')).toBeVisible()
  await picture(win, 'statistics')
})

test('settings', async ({ win }) => {
  await win.page.keyboard.press('Control+,')
  await expect(win.page.getByRole('dialog', { name: 'Settings' })).toBeVisible()
  await picture(win, 'settings')
})

test('lesson', async ({ win }) => {
  await win.page.keyboard.press('Shift+L')
  await win.button('Start: Hashing on a circle').click()
  await win.page.getByRole('alertdialog').getByRole('button', { name: 'Begin' }).click()
  await expect(win.page.getByRole('region', { name: 'Lesson: Hashing on a circle' })).toContainText('Answer first')
  await win.expectIdeal(8)
  await picture(win, 'lesson')
})

test('snapshot', async ({ win, lab }) => {
  await lab.call('node.crash', { node: victim })
  await expect.poll(async () => (await lab.call('lab.state', {})).health.behind).toEqual([])
  const snapshot = await lab.call('snapshot.export', {})
  const chosen = win.page.waitForEvent('filechooser')
  await win.page.keyboard.press('Control+o')
  const buffer = Buffer.from(JSON.stringify(snapshot))
  await (await chosen).setFiles({ name: 'ring.torus.json', mimeType: 'application/json', buffer })
  await expect(win.banner).toContainText('read-only')
  await win.select(origin)
  await picture(win, 'snapshot')
})

test.describe('empty', () => {
  test.use({ seed: NO_RING })

  test('empty', async ({ win }) => {
    await expect(win.button(/^Start 16 nodes/)).toBeVisible()
    await picture(win, 'empty')
  })
})
