/** Rewinding: the whole window shows a recorded moment, and the live ring is unaffected. */
import { expectClean } from '../window/axe'
import { RING_8 } from '../window/ring'
import { stepBackToRunning } from '../window/step-back'
import { expect, fingerprint, test } from '../window/test'

test.use({ seed: RING_8 })

const [FIRST = '', SECOND = ''] = RING_8.ids

test('a drag along the lanes shows what the ring was; L returns to the present', async ({ win, lab }) => {
  await win.expectIdeal(8)
  await lab.call('node.crash', { node: FIRST })
  await lab.call('node.crash', { node: SECOND })
  await win.expectState(FIRST, 'crashed')
  const truth = await fingerprint(lab)

  await win.showTab('Timeline')
  const lanes = win.page.getByTestId('lanes')
  const box = await lanes.boundingBox()
  if (box === null) throw new Error('no lanes')
  const now = await win.page.getByLabel('Now').boundingBox()
  await win.page.mouse.move((now?.x ?? 0) - 4, box.y + 40)
  await win.page.mouse.down()
  await win.page.mouse.move(box.x + 20, box.y + 40, { steps: 8 })
  await win.page.mouse.up()
  // The drag may end in a burst of an earlier test, for which the banner counts the events that were not recorded.
  await expect(win.banner).toContainText(
    /Viewing \d\d:\d\d\.\d · .* ago — read-only( · [\d,]+ events? in this second not recorded)?\. L returns to live/
  )
  await expect(win.page.getByTestId('live-pill')).toHaveText('PAST')

  await win.page.keyboard.press('l')
  await expect(win.banner).toHaveCount(0)
  await expect(win.page.getByTestId('live-pill')).toHaveText('LIVE')
  expect(await fingerprint(lab), 'the live ring is unchanged').toEqual(truth)
})

test('from event to event by keyboard: the window is as it was when that event happened', async ({
  win,
  lab,
  calls
}) => {
  await win.expectIdeal(8)
  await lab.call('node.crash', { node: FIRST })
  await win.expectState(FIRST, 'crashed')
  await win.page.keyboard.press('ArrowLeft')
  await expect(win.banner).toContainText('Viewing')
  // Back, event by event, to before the crash.
  await stepBackToRunning(win, calls, FIRST)
  await expect(win.health).toContainText('8 nodes')
  await expect(win.button('Add node')).toBeHidden()
  await expect(win.page.getByLabel('Key', { exact: true })).toBeDisabled()
  await win.select(SECOND)
  await expect(win.inspector.getByRole('button', { name: 'Crash', exact: true })).toBeDisabled()
  await win.page.keyboard.press('l')
  await win.expectState(FIRST, 'crashed')
})

test('Space starts and pauses playback of a rewound ring', { tag: '@first' }, async ({ win, lab }) => {
  await win.expectIdeal(8)
  await lab.call('node.crash', { node: FIRST })
  await win.expectState(FIRST, 'crashed')
  await win.page.keyboard.press('Shift+ArrowLeft')
  await win.page.keyboard.press('Shift+ArrowLeft')
  await expect(win.banner).toContainText('read-only')
  await win.page.keyboard.press('Space')
  await expect(win.banner).toContainText('playing at 1×')
  await win.page.keyboard.press('Space')
  await expect(win.banner).toContainText('read-only')
})

test('a bookmark appears above the lanes and rewinds to its moment, even after a reload', async ({ win, lab }) => {
  await win.expectIdeal(8)
  await win.page.keyboard.press('b')
  await win.showTab('Timeline')
  await expect(win.page.getByRole('button', { name: 'mark 1' })).toBeVisible()
  await lab.call('node.crash', { node: FIRST })
  await win.expectState(FIRST, 'crashed')
  await win.page.reload()
  await win.expectState(FIRST, 'crashed')
  await win.page.getByRole('button', { name: 'mark 1' }).click()
  await expect(win.banner).toContainText('Viewing')
  await win.expectState(FIRST, 'running')
})

for (const colorScheme of ['dark', 'light'] as const)
  test(`axe finds no violation in a rewound window, ${colorScheme}`, async ({ win, lab }) => {
    await win.page.emulateMedia({ colorScheme })
    await win.expectIdeal(8)
    await lab.call('node.crash', { node: FIRST })
    await win.expectState(FIRST, 'crashed')
    await win.page.keyboard.press('Shift+ArrowLeft')
    await expect(win.banner).toContainText('Viewing')
    await expectClean(win, `rewound, ${colorScheme}`)
  })
