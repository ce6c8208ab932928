/** The key that the window follows: on the ring, in the close-up, in a join, and in a lesson. */
import type { LabWindow } from '../window/lab-window'
import { idOf, RING_8 } from '../window/ring'
import { expect, test } from '../window/test'

test.use({ seed: { ...RING_8, replicas: 3 }, messageMs: 200 })

const closeUpOf = ({ page }: LabWindow) => page.getByTestId('live-close-up')
const labelsOf = ({ page }: LabWindow) => page.locator('.ring-labels')

async function addAt(win: LabWindow, text: string) {
  await win.chooseFromMenu('More ways to add nodes', 'At a chosen id…')
  await win.page.getByRole('dialog').getByLabel('Id', { exact: true }).fill(text)
  await win.page.keyboard.press('Enter')
}

/** Pauses the ring as soon as the close-up is there. */
async function pauseInNarration(win: LabWindow) {
  await expect(closeUpOf(win)).toBeVisible()
  await win.button('Pause the ring').click()
}

test(
  'a key that was put stays marked, leads the close-up of a crash, and goes with the request bar',
  { tag: '@ci' },
  async ({ win, lab, page }) => {
    await win.request('Put', 'watermelon', { value: 'green' })
    await expect.poll(async () => (await lab.call('key.history', { key: 'watermelon' })).row?.holders.length).toBe(3)
    const { owner } = (await lab.call('key.history', { key: 'watermelon' })).row!
    // At the file's speed, the narration can end before a busy machine delivers the click on Pause.
    await page.getByRole('slider', { name: 'Speed of slow motion' }).press('Home')
    await win.select(owner)
    await win.inspector.getByRole('button', { name: /^Crash/ }).click()
    await pauseInNarration(win)
    await expect(closeUpOf(win)).toContainText('watermelon')
    await expect(labelsOf(win)).toContainText('watermelon')
    expect(await page.locator('.legend-list li').count()).toBeLessThanOrEqual(7)

    await page.getByTestId('ring').hover({ position: { x: 400, y: 300 } })
    const label = page.locator(`[data-label="${owner}"]`)
    const before = await label.boundingBox()
    await page.mouse.wheel(0, -100)
    await expect.poll(async () => (await label.count()) > 0 && (await label.boundingBox())?.x === before?.x).toBe(false)
    await expect(closeUpOf(win)).toContainText('watermelon')

    await page.getByRole('textbox', { name: 'Key', exact: true }).fill('')
    await expect(labelsOf(win)).not.toContainText('watermelon')
  }
)

test('crashing a node that joins shows no error', async ({ win, lab, page, calls }) => {
  await page.getByRole('slider', { name: 'Speed of slow motion' }).press('Home')
  await addAt(win, '7000')
  await pauseInNarration(win)
  await lab.call('node.crash', { node: '7000' })
  await expect.poll(() => calls.find(({ command }) => command === 'node.add')?.reply.ok).toBe(false)
  await win.expectState('7000', 'crashed')
  // A toast disappears by itself, so waiting for its absence would prove nothing.
  expect(await win.messages.getByText('crashed while').count()).toBe(0)
})

test('a get during a crash waits for the takeover, and then shows its value', async ({ win, lab, page }) => {
  const { owner } = (await lab.call('key.history', { key: 'user:0003' })).row!
  await page.getByRole('slider', { name: 'Speed of slow motion' }).press('Home')
  await win.select(owner)
  await win.inspector.getByRole('button', { name: /^Crash/ }).click()
  await expect(closeUpOf(win)).toBeVisible()
  await win.request('Get', 'user:0003')
  await expect(win.outcome).toContainText('The get waits for a new owner.')
  await page.getByRole('slider', { name: 'Speed of slow motion' }).press('End')
  await expect(win.outcome).toContainText('user:0003 is “value of user:0003”, found at')
})

test.describe('in real time', () => {
  test.use({ messageMs: null })

  test('the next action closes a request’s panel unless it is pinned, and the key names its owner', async ({
    win,
    lab
  }) => {
    const { id, owner } = (await lab.call('key.history', { key: 'user:0003' })).row!
    await win.request('Get', 'user:0003')
    await expect(win.inspector.getByRole('region').getByRole('region').first()).toHaveAccessibleName('Value')
    await addAt(win, 'user:0003')
    await expect(labelsOf(win)).toContainText(`owner ${id.slice(0, 4)}`)
    await expect(win.inspector.getByRole('heading', { name: 'get user:0003' })).toBeHidden()

    await win.request('Get', 'user:0003')
    await expect(win.inspector).toContainText(`so ${id.slice(0, 4)} owns it`)
    await win.inspector.getByRole('button', { name: /^Pin/ }).click()
    await lab.call('node.crash', { node: id })
    await expect(win.inspector).toContainText(`${owner.slice(0, 4)} owns the key now`)
  })

  test('Add node says once why it joins far from the followed key', async ({ win }) => {
    await win.request('Get', 'user:0003')
    await addAt(win, 'user:0003')
    await win.expectIdeal(9)
    await win.button('Add node').click()
    await expect(win.messages).toContainText('there is no room between user:0003 and the next node')
    await win.expectIdeal(10)
    await expect(win.messages.getByText('there is no room')).toBeHidden()
    await win.button('Add node').click()
    // The message would appear with the click, and disappear by itself.
    expect(await win.messages.getByText('there is no room').count()).toBe(0)
    await win.expectIdeal(11)
  })

  test('the window asks the lab once to follow the key of a request', async ({ win, calls }) => {
    await win.request('Put', 'watermelon', { value: 'green' })
    await expect(win.outcome).toContainText('watermelon was stored')
    await win.request('Get', 'user:0003')
    await expect(win.inspector).toContainText('value of user:0003')
    await win.page.getByRole('textbox', { name: 'Key', exact: true }).fill('')
    await expect
      .poll(() => calls.filter(({ command }) => command === 'key.follow').map(({ request }) => request))
      .toEqual([{ keys: ['watermelon'] }, { keys: ['user:0003'] }, { keys: [] }])
  })

  test('after a reload, the request bar shows the followed key, and clearing it removes the mark', async ({
    win,
    page
  }) => {
    const field = page.getByRole('textbox', { name: 'Key', exact: true })
    await win.request('Put', 'watermelon', { value: 'green' })
    await expect(win.outcome).toContainText('watermelon was stored')
    await page.reload()
    await expect(labelsOf(win)).toContainText('watermelon')
    await expect(field).toHaveValue('watermelon')
    await field.fill('')
    await expect(labelsOf(win)).not.toContainText('watermelon')
  })

  test('a node at the name of a key, or at the label of its id, takes that key', async ({ win, lab }) => {
    const rowOf = async (key: string) => (await lab.call('key.history', { key })).row!
    const [first, second] = [await rowOf('user:0003'), await rowOf('user:0004')]
    await addAt(win, 'user:0003')
    await win.expectIdeal(9)
    await addAt(win, second.id.slice(0, 4))
    await win.expectIdeal(10)
    expect([(await rowOf('user:0003')).owner, (await rowOf('user:0004')).owner]).toEqual([first.id, second.id])
  })
})

test.describe('on an empty lab', () => {
  test.use({ seed: { ...RING_8, ids: [], replicas: 3 } })

  test('Add node builds a ring from nothing', { tag: '@ci' }, async ({ win }) => {
    await win.button('Add node').click()
    await win.expectIdeal(1)
    await win.button('Add node').click()
    await expect(closeUpOf(win)).toBeVisible()
    await win.expectIdeal(2)
  })
})

for (const [screen, width, height] of [
  ['a projector', 1024, 768],
  ['a phone', 390, 844]
] as const)
  test(`on ${screen}, the inspector makes room for a narration until a node is selected again`, async ({
    win,
    page
  }) => {
    await page.setViewportSize({ width, height })
    if (screen === 'a projector') await page.keyboard.press('Shift+P')
    await win.select(idOf('47d0'))
    await win.inspector.getByRole('button', { name: /^Crash/ }).click()
    await expect(closeUpOf(win)).toBeVisible()
    await expect(win.inspector).toBeHidden()
    await page.locator(`[data-close-up="${idOf('5e91')}"]`).click()
    await expect(win.inspector).toBeVisible()
  })
