/** Fault injection by keyboard: the matrix, active faults, held messages, and undoing all faults at once. */
import { expectClean } from '../window/axe'
import { RING_8, keysOf } from '../window/ring'
import { expect, test } from '../window/test'

const [A = '', B = '', C = ''] = RING_8.ids
const short = (id: string) => id.slice(0, 4)

test(
  'a link is cut in the matrix by keyboard, a preset splits the brain, and all faults are undone at once',
  { tag: '@ci' },
  async ({ win, lab }) => {
    const { page } = win
    await win.showTab('Faults')
    const matrix = page.getByRole('application', { name: /^Fault matrix of 8 nodes/ })
    const reading = page.getByTestId('matrix-reading')
    expect(await page.getByRole('region', { name: 'Drawer' }).boundingBox()).toMatchObject({ height: 320 })
    await matrix.focus()
    for (const key of ['ArrowDown', 'ArrowDown', 'ArrowRight', 'ArrowRight', 'ArrowRight'])
      await page.keyboard.press(key)
    await expect(reading).toContainText(`${short(B)} → ${short(C)}`)
    await page.keyboard.press('Enter')
    const form = page.getByRole('form', { name: 'New fault' })
    await expect(form.getByRole('combobox', { name: 'From' })).toHaveText(short(B))
    await form.getByRole('button', { name: 'Set', exact: true }).press('Enter')
    const on = page.getByRole('region', { name: 'Active faults' })
    await expect(on.getByRole('listitem')).toHaveText([`cut · ${short(B)} → ${short(C)}`])
    await expect(reading).toContainText('cut')
    await win.button('Ping').click()
    await expect(reading).toContainText(/\d+ of (the last )?\d+ calls? lost \(\d+ %\)/)
    const overflowOf = (one: Element) => [one.scrollWidth - one.clientWidth, one.scrollHeight - one.clientHeight]
    expect(await reading.evaluate(overflowOf), 'the reading is not cut off').toEqual([0, 0])
    await expect(page.getByTestId('ring-faults')).toBeAttached()
    await expectClean(win, 'an active fault')
    expect((await lab.call('fault.list', {})).faults.map(({ what }) => what)).toEqual([{ kind: 'cut', from: B, to: C }])

    await win.click(A)
    await win.click(C, { modifiers: ['Shift'] })
    await page.getByRole('group', { name: 'Fault presets' }).getByRole('button', { name: 'Split brain' }).click()
    await expect(win.messages).toContainText('Split brain: 3 nodes')
    await expect.poll(async () => (await lab.call('fault.list', {})).faults.length).toBeGreaterThan(1)
    await expect(win.health).toContainText('Partition: 3 nodes cannot reach 5')
    await page.setViewportSize({ width: 880, height: 600 })
    await expect.poll(() => page.evaluate(() => document.querySelector('.top')?.scrollWidth)).toBe(880)
    await page.setViewportSize({ width: 1440, height: 900 })
    await win.showTab('Timeline')
    await expect(page.getByTestId('lanes').locator('[data-fault]').last()).toHaveAttribute('data-fault', /cut 2b3c/)
    await page.getByRole('button', { name: '3 faults on', exact: true }).press('Enter')
    await page.getByRole('button', { name: 'Heal', exact: true }).press('Enter')
    await expect(on).toContainText('No faults are injected.')
    expect((await lab.call('fault.list', {})).faults).toEqual([])
    await win.expectIdeal(8)
  }
)

test('a held message shows in the list and on the ring, with its fields, until it is delivered', async ({
  win,
  lab
}) => {
  const { page } = win
  await lab.call('clock.set', { paused: true })
  await win.showTab('Faults')
  const key = keysOf(RING_8, C)[0] ?? ''
  const form = page.getByRole('form', { name: 'New fault' })
  await form.getByRole('combobox', { name: 'Kind of fault' }).click()
  await page.getByRole('option', { name: 'Hold' }).click()
  await form.getByRole('textbox', { name: 'Only next' }).fill('none')
  await expect(form).toContainText('Number of messages is not from 1 to 1000: none')
  await form.getByRole('textbox', { name: 'Only next' }).fill('')
  await form.getByRole('textbox', { name: 'Key' }).fill(key)
  await form.getByRole('combobox', { name: 'Part of' }).click()
  await page.getByRole('option', { name: 'a request', exact: true }).click()
  await form.getByRole('button', { name: 'Set', exact: true }).press('Enter')
  await expect(page.getByRole('region', { name: 'Active faults' })).toContainText(
    `hold requests for ${key} of a request · any → any`
  )
  const heldList = page.getByRole('region', { name: 'Held messages' })
  await expect(heldList).toContainText('None yet.')
  await win.request('Get', key, { from: A })
  const first = heldList.getByRole('listitem').first()
  await expect(first).toContainText(`${short(A)} → `)
  await first.getByRole('button', { expanded: false }).click()
  await expect(first.locator('.held-fields')).not.toBeEmpty()
  await expect(page.getByTestId('ring-faults')).toBeAttached()
  await expectClean(win, 'a held message')
  const name = await first.getAttribute('data-held')
  await first.getByRole('button', { name: /^Deliver: / }).click()
  await expect(heldList.locator(`[data-held="${name}"]`)).toHaveCount(0)
  expect((await lab.call('held.list', {})).held.map(({ held }) => held)).not.toContain(name)
  // The request's next call would be held too.
  await lab.call('fault.clear', {})
  await expect(heldList).toContainText('None yet.')
  await win.request('Get', key, { from: A })
  await expect(win.outcome).toContainText(`found at ${short(C)}`)

  // A breakpoint pauses the clock and holds the message when a node is about to send `neighbours`.
  const breaks = page.getByRole('region', { name: 'Breakpoints' })
  await breaks.getByRole('combobox', { name: 'Method' }).click()
  await page.getByRole('option', { name: 'neighbours' }).click()
  await breaks.getByRole('button', { name: 'Set' }).press('Enter')
  await lab.call('clock.set', { paused: false })
  await expect(breaks.getByRole('listitem')).toContainText(/stopped: \w{4} is about to send neighbours to \w{4}/)
  await expect(heldList.getByRole('listitem')).toHaveCount(1)
  expect((await lab.call('lab.state', {})).clock.paused).toBe(true)
  await breaks.getByRole('button', { name: /^Remove breakpoint: / }).click()
  await expect(breaks.getByRole('listitem')).toHaveCount(0)
  await heldList.getByRole('button', { name: 'Deliver all' }).click()
  await lab.call('clock.set', { paused: false })
})

test('Undo all faults delivers the messages that a fault holds', async ({ win, lab }) => {
  // A hold with a count ends by itself, and leaves its message held.
  for (const [i, limit] of [{}, { count: 1 }].entries()) {
    const key = keysOf(RING_8, C)[i] ?? ''
    await lab.call('fault.set', { faults: [{ kind: 'hold', from: null, to: null, trace: 'request', ...limit }] })
    await win.request('Get', key, { from: A })
    await expect(win.outcome).toContainText(`No answer to get ${key}`)
    await win.page.keyboard.press('Shift+M')
    await expect(win.messages).toContainText('1 held message delivered')
    await expect(win.outcome).toContainText(`value of ${key}`)
  }
})

test.describe('with three copies', () => {
  test.use({ seed: { ...RING_8, replicas: 3 } })

  test('the list of invariants names a silent node, and declares it gone', { tag: '@ci' }, async ({ win, lab }) => {
    const { page } = win
    const sizes = async () => (await lab.call('lab.state', {})).nodes.map(({ views }) => views?.[0]?.members.length)
    await expect.poll(sizes).toEqual(Array(8).fill(3))
    await lab.call('node.hang', { node: B })
    await win.expectIdeal(7)
    await win.health.click()
    await expect(page.getByTestId('silent')).toContainText(/is still silent.*declare it gone/)
    await expectClean(win, 'a silent node')
    await page.getByRole('button', { name: `Declare ${short(B)} gone` }).click()
    await page.getByRole('button', { name: 'Declare gone', exact: true }).click()
    await expect.poll(async () => (await lab.call('lab.state', {})).health.silent).toBeUndefined()
  })
})
