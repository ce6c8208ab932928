/** The experiments and the forms for faults act on what they show. */
import type { Locator } from '@playwright/test'
import type { SocketClient } from '../window/client'
import { type LabWindow, pointOn } from '../window/lab-window'
import { idOf, keysOf, RING_2, RING_8 } from '../window/ring'
import { expect, seedLab, test } from '../window/test'

const [A = '', B = '', C = '', D = ''] = RING_8.ids
const short = (id: string): string => id.slice(0, 4)

const faultsOf = async (lab: SocketClient) => (await lab.call('fault.list', {})).faults.map(({ what }) => what)
const experiment = (win: LabWindow, summary: string): Locator => win.button(new RegExp(`^${summary}`))
const faultForm = (win: LabWindow): Locator => win.page.getByRole('form', { name: 'New fault' })
const list = (form: Locator, name: string): Locator => form.getByRole('combobox', { name, exact: true })

async function pick(select: Locator, option: string): Promise<void> {
  await select.click()
  await select.page().getByRole('option', { name: option, exact: true }).click()
}

test('every Edit button opens a form that sets the fault of its experiment', async ({ win, lab }) => {
  await win.barButton('Experiments').click()
  const edits = win.page.getByRole('region', { name: /^(Network|Nodes)$/ }).getByRole('button', { name: /^Edit: / })
  await expect(edits).not.toHaveCount(0)
  const summaries = await edits.evaluateAll((all) => all.map((edit) => edit.ariaLabel?.replace('Edit: ', '') ?? ''))
  // The crash goes last, because it changes which node owns the most keys.
  const crash = 'Crash an owner'
  for (const summary of [...summaries.filter((one) => one !== crash), crash]) {
    const setAndClear = async (start: Locator) => {
      await start.click()
      await expect.poll(() => faultsOf(lab)).not.toEqual([])
      const faults = await faultsOf(lab)
      await lab.call('fault.clear', {})
      await expect(win.button(`Edit: ${summary}`)).toBeAttached()
      await win.expectIdeal(8)
      return faults
    }
    await experiment(win, summary).hover()
    await win.button(`Edit: ${summary}`).click()
    const started = await setAndClear(experiment(win, summary))
    expect(await setAndClear(faultForm(win).getByRole('button', { name: 'Set' })), summary).toEqual(started)
  }
})

test(
  'one click starts an experiment, another undoes it, and a double click only starts it',
  { tag: '@ci' },
  async ({ win, lab }) => {
    await win.barButton('Experiments').click()
    const row = experiment(win, 'Lose one message in twenty')
    const undo = win.button('Undo: Lose one message in twenty')
    await row.click()
    await expect(undo).toBeVisible()
    await row.click()
    await expect.poll(() => faultsOf(lab)).toEqual([])
    await expect(undo).toBeHidden()

    await win.page.mouse.down()
    await win.page.mouse.up()
    await expect(undo).toBeVisible()
    await win.page.mouse.down({ clickCount: 2 })
    await win.page.mouse.up({ clickCount: 2 })
    await experiment(win, 'Skew a clock').click()
    await expect.poll(async () => (await faultsOf(lab)).map(({ kind }) => kind)).toEqual(['drop', 'clock'])
  }
)

test('“Crash an owner” crashes the node with the most keys, and goes on naming it', async ({ win, lab }) => {
  const byKeys = RING_8.ids.toSorted((a, b) => keysOf(RING_8, b).length - keysOf(RING_8, a).length)
  const [fullest = '', emptiest = ''] = [byKeys[0], byKeys.at(-1)]
  await win.select(emptiest)
  await win.barButton('Experiments').click()
  await experiment(win, 'Crash an owner').click()
  await expect.poll(() => faultsOf(lab)).toEqual([{ kind: 'crash', nodes: fullest }])
  await win.expectState(fullest, 'crashed')
  await expect(experiment(win, 'Crash an owner')).toContainText(short(fullest))
})

test.describe('on a ring of two nodes', () => {
  test.use({ seed: RING_2 })

  test('an experiment that leaves one node can be undone', async ({ win }) => {
    await win.barButton('Experiments').click()
    await experiment(win, 'Hang a node').click()
    await expect(win.health).toHaveAttribute('data-live', '1')
    await experiment(win, 'Hang a node').click()
    await win.expectIdeal(2)
  })
})

test('a cell of the matrix replaces “the chosen nodes” at both ends', async ({ win, lab }) => {
  await win.click(A)
  await win.click(D, { modifiers: ['Control'] })
  await win.showTab('Faults')
  const form = faultForm(win)
  await pick(list(form, 'From'), 'the 2 chosen nodes')
  await win.page.getByRole('application', { name: /^Fault matrix/ }).focus()
  for (const key of ['ArrowDown', 'ArrowDown', 'ArrowRight', 'ArrowRight', 'ArrowRight', 'Enter'])
    await win.page.keyboard.press(key)
  await form.getByRole('button', { name: 'Set' }).click()
  await expect.poll(() => faultsOf(lab)).toEqual([{ kind: 'cut', from: B, to: C }])
})

test('Undo on a repeated message undoes every fault that it counts', { tag: '@ci' }, async ({ win, lab }) => {
  await win.showTab('Faults')
  const slow = win.page.getByRole('group', { name: 'Fault presets' }).getByRole('button', { name: 'Slow' })
  // The third click replaces the faults of the second.
  for (const id of [A, B, B]) {
    await win.select(id)
    await slow.click()
  }
  await expect(win.messages).toContainText('Slow: 1 node · 3 times')
  await win.messages.getByRole('button', { name: 'Undo' }).click()
  await expect.poll(() => faultsOf(lab)).toEqual([])
  await expect(win.messages).toBeHidden()
})

test('the forms and the matrix drop the nodes of an earlier ring', async ({ win, lab }) => {
  const { page } = win
  await win.showTab('Load')
  const load = page.getByRole('form', { name: 'Load' })
  await pick(list(load, 'From'), short(A))
  await win.showTab('Faults')
  await page.getByRole('application', { name: /^Fault matrix/ }).focus()
  for (const key of ['ArrowDown', 'ArrowRight', 'ArrowRight', 'Enter']) await page.keyboard.press(key)
  const breaks = page.getByRole('region', { name: 'Breakpoints' })
  await pick(list(breaks, 'Sender'), short(A))
  await seedLab(lab, RING_2)
  await win.expectIdeal(2)

  const form = faultForm(win)
  for (const end of [list(form, 'From'), list(form, 'To'), list(breaks, 'Sender')])
    await expect(end).toHaveText('any node')
  await expect(page.getByTestId('matrix-reading')).toContainText('any → any')
  await form.getByRole('button', { name: 'Set' }).click()
  await expect.poll(() => faultsOf(lab)).toEqual([{ kind: 'cut', from: null, to: null }])
  await win.showTab('Load')
  await expect(list(load, 'From')).toHaveText('any node')
})

test('a breakpoint and a hold offer only messages that nodes send', async ({ win, lab }) => {
  await win.showTab('Faults')
  await pick(list(faultForm(win), 'Kind of fault'), 'Hold')
  const breaks = win.page.getByRole('region', { name: 'Breakpoints' })
  for (const form of [faultForm(win), breaks]) {
    await list(form, 'Method').click()
    const methods = win.page.getByRole('listbox', { name: 'Method' })
    await expect(methods.getByRole('option', { name: /^(neighbours|write)$/ })).toHaveCount(2)
    await expect(methods.getByRole('option', { name: /^(stabilize|put)$/ })).toHaveCount(0)
    await methods.getByRole('option', { name: 'write', exact: true }).click()
  }
  await breaks.getByRole('button', { name: 'Set' }).click()
  await expect(breaks.getByRole('listitem')).toHaveText('a node is about to send write')
  await win.request('Put', keysOf(RING_8, C)[0] ?? '', { value: 'new', from: A })
  await expect(breaks.getByRole('listitem')).toContainText(`stopped: ${short(A)} is about to send write`)
  await win.button('Deliver all').click()
  await lab.call('clock.set', { paused: false })
})

test('“Delay messages” says why it does not set a delay of 0 ms', async ({ win }) => {
  await win.command('Delay messages')
  const dialog = win.dialog('Delay messages')
  await dialog.getByLabel('Delay, ms').fill('0')
  await expect(dialog.getByRole('alert')).toHaveText('Delay is not above 0 and at most 60,000 ms: 0')
  await expect(dialog.getByRole('button', { name: 'Set' })).toBeDisabled()
})

const ADD_ACTIONS: Record<string, (win: LabWindow) => Promise<void>> = {
  'the button': (win) => win.button('Add node').click(),
  'the shortcut': (win) => win.page.keyboard.press('n'),
  'the palette': (win) => win.command('Add node'),
  'a double click on the ring': async (win) => {
    const { x, y } = pointOn(await win.circle(A, D), 0.1)
    await win.page.mouse.dblclick(x, y)
  },
  'its id': async (win) => {
    await win.chooseFromMenu('More ways to add nodes', 'At a chosen id…')
    await win.page.getByRole('textbox', { name: 'Id' }).fill(idOf('7000'))
    await win.page.keyboard.press('Enter')
  },
  '“Add many”': async (win) => {
    await win.page.keyboard.press('Shift+N')
    await win.page.getByLabel('Number of nodes').fill('3')
    await win.page.keyboard.press('Enter')
  }
}

for (const [control, add] of Object.entries(ADD_ACTIONS))
  test(`a node that is added by ${control} is said to connect the sides of a partition`, async ({ win, lab }) => {
    await win.barButton('Experiments').click()
    await experiment(win, 'Partition the network').click()
    await expect(win.health).toContainText('Partition: 3 nodes cannot reach 5')
    await add(win)
    await expect(win.messages).toContainText('is on neither side of the partition, so it connects the sides.')
    await expect(experiment(win, 'Partition the network')).toContainText(/connects? the sides/)
    await win.button('Heal').click()
    await expect.poll(() => faultsOf(lab)).toEqual([])
  })
