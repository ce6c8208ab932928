/** Bulk actions: choosing nodes by pointer and keyboard, confirming an action, and undoing it. */
import { expectClean } from '../window/axe'
import { pointOn, turnOf } from '../window/lab-window'
import { RING_8, keysOf } from '../window/ring'
import { expect, test } from '../window/test'

const IDS = RING_8.ids
const [A = '', B = '', C = '', D = ''] = IDS

test('nodes chosen by clicks and by a line around them crash at once, and come back at once', async ({
  win,
  lab,
  calls
}) => {
  const { page, inspector } = win
  const members = inspector.getByRole('list', { name: 'Chosen nodes' }).getByRole('listitem')
  await win.click(A)
  await win.click(C, { modifiers: ['Control'] })
  await expect(members).toHaveCount(2)
  await win.click(A)
  await win.click(D, { modifiers: ['Shift'] })
  await expect(members).toHaveCount(4)
  await page.keyboard.press('Escape')
  await expect(members).toHaveCount(0)

  // Around B and C on the ring: out, along, and back inside.
  const circle = await win.circle(A, IDS[4] ?? '')
  const at = (turn: number, share: number) => pointOn({ ...circle, radius: circle.radius * share }, turn)
  const [from, to] = [turnOf(B) - 0.03, turnOf(C) + 0.03]
  const line = [at(from, 0.8), at(from, 1.12), at((from + to) / 2, 1.2), at(to, 1.12), at(to, 0.8)]
  const [start = at(from, 0.8), ...rest] = line
  await page.keyboard.down('Shift')
  await page.mouse.move(start.x, start.y)
  await page.mouse.down()
  for (const { x, y } of rest) await page.mouse.move(x, y, { steps: 6 })
  await page.mouse.up()
  await page.keyboard.up('Shift')
  await expect(members).toHaveText([new RegExp(`^${B.slice(0, 4)}`), new RegExp(`^${C.slice(0, 4)}`)])

  const lost = keysOf(RING_8, B).length + keysOf(RING_8, C).length
  await inspector.getByRole('button', { name: 'Crash' }).click()
  const question = page.getByRole('alertdialog', { name: 'Crash 2 nodes?' })
  await expect(question).toContainText(`${lost} keys have no copies elsewhere and are lost.`)
  await expect(question).toContainText('2 are adjacent; a successor list of 8 tolerates 7. 6 live nodes are left.')
  await expectClean(win, 'question about several nodes')
  await question.getByRole('button', { name: 'Cancel' }).click()
  expect((await lab.call('lab.state', {})).nodes.map(({ state }) => state)).toEqual(IDS.map(() => 'running'))
  await page.keyboard.press('x')
  await question.getByRole('button', { name: 'Crash 2 nodes' }).click()
  await expect(win.messages).toContainText(`2 nodes crashed · ${lost} keys lost`)
  await win.messages.getByRole('button', { name: 'Restart all' }).click()
  await expect(win.messages).toContainText('2 nodes restarted')
  await win.acknowledgeLosses()
  await win.expectIdeal(8)

  await inspector.getByRole('button', { name: 'Cut off' }).click()
  await page
    .getByRole('alertdialog', { name: 'Cut off 2 nodes?' })
    .getByRole('button', { name: 'Cut off 2 nodes' })
    .click()
  await expect(win.health).toContainText('Partition: 2 nodes cannot reach 6')
  await win.messages.getByRole('button', { name: 'Repair' }).click()
  await win.expectIdeal(8)
  expect((await lab.call('fault.list', {})).faults).toEqual([])
  const acts = calls.filter(({ command }) => /^node\.(?!stake|detail)/.test(command))
  expect(acts.map(({ command, request }) => [command, (request as { act: string }).act])).toEqual([
    ['node.bulk', 'crash'],
    ['node.bulk', 'restart'],
    ['node.bulk', 'cut']
  ])
})

test('by keyboard alone every third node is chosen, hung and resumed', { tag: '@ci' }, async ({ win, lab }) => {
  const { page, inspector } = win
  await win.click(B)
  await win.nodeList.focus()
  await page.keyboard.press('Shift+ArrowDown')
  await page.keyboard.press('Shift+ArrowDown')
  await expect(inspector.getByRole('heading', { name: '3 nodes chosen' })).toBeVisible()
  await page.keyboard.press('Shift+ArrowUp')
  await expect(inspector.getByRole('heading', { name: '2 nodes chosen' })).toBeVisible()
  await page.keyboard.press('Control+a')
  await expect(inspector.getByRole('heading', { name: '8 nodes chosen' })).toBeVisible()
  await expectClean(win, 'all nodes chosen')
  await page.keyboard.press('Shift+O')
  const dialog = win.dialog('Choose nodes')
  await expect(dialog).toContainText('3 nodes: ')
  await dialog.getByRole('button', { name: 'Choose', exact: true }).press('Enter')
  await expect(inspector.getByRole('heading', { name: '3 nodes chosen' })).toBeVisible()
  // Shortcuts reach the ring only once the dialog is gone.
  await expect(dialog).toHaveCount(0)
  await page.keyboard.press('h')
  await expect(page.getByRole('alertdialog', { name: 'Hang 3 nodes?' })).toContainText('unreachable until they resume')
  await page.getByRole('button', { name: 'Hang 3 nodes' }).press('Enter')
  await expect(win.messages).toContainText('3 nodes are hung')
  const states = async () => (await lab.call('lab.state', {})).nodes.filter(({ state }) => state === 'hung').length
  expect(await states()).toBe(3)
  await page.keyboard.press('h')
  await page.getByRole('button', { name: 'Resume 3 nodes' }).press('Enter')
  await win.expectIdeal(8)
  expect(await states()).toBe(0)
})

test.describe('with three copies', () => {
  test.use({ seed: { ...RING_8, replicas: 3 } })

  test('nodes that leave together report the copies that they handed over, not as many keys', async ({ win }) => {
    await win.click(A)
    await win.click(D, { modifiers: ['Shift'] })
    await win.inspector.getByRole('button', { name: 'Leave' }).click()
    await win.page.getByRole('alertdialog').getByRole('button', { name: 'Leave 4 nodes' }).click()
    await expect(win.messages).toContainText(/4 nodes left · \d+ copies handed over/)
  })
})
