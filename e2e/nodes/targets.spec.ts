/** A click or a shortcut acts on the node that the screen shows, and only once. */
import { middleOf, pointOn } from '../window/lab-window'
import { RING_2, RING_8 } from '../window/ring'
import { type Call, expect, test } from '../window/test'

const [A = '', B = '', , , E = ''] = RING_8.ids

const nodeCommands = (calls: readonly Call[]): string[] =>
  calls.map(({ command }) => command).filter((command) => /^(node\.(?!detail|stake)|lab\.start)/.test(command))

test('a click selects a node although the pointer drifts, and a drag pans', { tag: '@ci' }, async ({ win, page }) => {
  await win.select(E)
  await win.disc(A).hover()
  const home = await win.centreOf(A)
  for (const [i, drift] of [1, 2, 3, 4].entries()) {
    const id = i % 2 === 0 ? A : B
    const { x, y } = await win.centreOf(id)
    await page.mouse.move(x, y)
    await page.mouse.down()
    await page.mouse.move(x + drift, y + drift)
    await page.mouse.up()
    await expect(win.row(id)).toHaveAttribute('aria-selected', 'true')
  }
  expect(await win.centreOf(A), 'a click does not move the ring').toEqual(home)

  await page.mouse.move(home.x, home.y)
  await page.mouse.down()
  await page.mouse.move(home.x, home.y + 40, { steps: 20 })
  await page.mouse.up()
  await expect.poll(async () => (await win.centreOf(A)).y).toBeCloseTo(home.y + 40, 0)
  await expect(win.row(B)).toHaveAttribute('aria-selected', 'true')
})

test(
  'a click selects a node that changes its look while the button is down',
  { tag: '@ci' },
  async ({ win, page, lab }) => {
    await win.disc(B).hover()
    await page.mouse.down()
    await lab.call('node.hang', { node: B })
    await expect(win.disc(B)).toHaveAttribute('data-state', 'hung')
    await page.mouse.up()
    await expect(win.row(B)).toHaveAttribute('aria-selected', 'true')
  }
)

test('a Shift click that trembles is no lasso', async ({ win, page }) => {
  await win.disc(A).click()
  await win.disc(B).hover()
  const { x, y } = await win.centreOf(B)
  await page.keyboard.down('Shift')
  await page.mouse.down()
  for (const offset of [5, 0]) await page.mouse.move(x + offset, y)
  await page.mouse.up()
  await page.keyboard.up('Shift')
  await expect(win.inspector).toContainText('2 nodes chosen')
})

test('X crashes nothing while a replay or What if hides the selection', async ({ win, lab, page, calls }) => {
  await lab.call('node.leave', { node: E })
  await win.expectIdeal(7)
  await win.disc(A).click()
  await win.command('Replay the last change')
  await expect(page.getByTestId('live-pill')).toHaveText('REPLAY')
  await page.keyboard.press('x')
  await expect(win.messages).toContainText('Close the replay first.')
  await page.keyboard.press('f')
  // Its form takes the focus, where X would be text.
  await page.getByRole('main', { name: 'Fork' }).click()
  await page.keyboard.press('x')
  await expect(win.messages).toContainText('Close What if first.')
  expect(nodeCommands(calls)).toEqual([])
  await page.keyboard.press('Escape')
  await page.keyboard.press('x')
  await win.expectState(A, 'crashed')
})

test('only the controls of the selected node name its shortcuts', async ({ win, page }) => {
  const crash = win.inspector.getByRole('button', { name: 'Crash' })
  const item = page.getByRole('menuitem', { name: /^Crash/ })
  await win.disc(A).click()
  await win.button('Pin the inspector').click()
  await expect(crash).toHaveAttribute('title', /\(X\)$/)
  await win.disc(B).click()
  await expect(crash).not.toHaveAttribute('title', /\(X\)/)
  await expect(crash).not.toHaveAttribute('aria-keyshortcuts')
  await win.click(A, { button: 'right' })
  await expect(item).toHaveText('Crash')
  await win.escape()
  await win.click(B, { button: 'right' })
  await expect(item).toHaveText(/^Crash\s*X$/)
})

for (const [verb, state] of [
  ['Crash', 'crashed'],
  ['Hang', 'hung']
] as const)
  test(`a double click on ${verb} does not undo it`, async ({ win, lab, page, calls }) => {
    await win.disc(A).click()
    const point = await middleOf(win.inspector.getByRole('button', { name: verb }))
    await win.clickAt(point)
    await win.expectState(A, state)
    await win.clickAt(point, { clickCount: 2 })
    // Replies keep their order, so this one follows any that the second click caused.
    await page.keyboard.press('n')
    await expect.poll(() => nodeCommands(calls)).toEqual([`node.${verb.toLowerCase()}`, 'node.add'])
    expect((await lab.call('node.detail', { node: A })).view.state).toBe(state)
  })

test('a double click on the ring adds one node, also while a node is being placed', async ({ win, calls }) => {
  const circle = await win.circle(A, E)
  const doubleClick = async (turn: number): Promise<void> => {
    for (const clickCount of [1, 2]) await win.clickAt(pointOn(circle, turn), { clickCount })
  }
  await doubleClick(0.47)
  await win.expectIdeal(9)
  await win.command('Place a node')
  await expect(win.ring).toHaveAttribute('data-over', 'placing')
  // This waits until the palette's backdrop is gone.
  await win.ring.hover()
  await doubleClick(0.83)
  await win.expectIdeal(10)
  await expect.poll(() => nodeCommands(calls)).toEqual(['node.add', 'node.add'])
})

test('a double click selects a node, although its panel moves the ring', async ({ win, page, calls }) => {
  for (const size of [
    { width: 1366, height: 768 },
    { width: 880, height: 600 }
  ]) {
    await page.setViewportSize(size)
    for (const id of RING_8.ids) {
      const heading = win.inspector.getByRole('heading', { name: id.slice(0, 4), exact: true })
      await win.disc(id).hover()
      const point = await win.centreOf(id)
      await win.clickAt(point)
      await expect(heading).toBeVisible()
      await win.clickAt(point, { clickCount: 2 })
      await expect(heading).toBeVisible()
      await page.keyboard.press('Escape')
      await expect(heading).toBeHidden()
    }
  }
  expect(nodeCommands(calls)).toEqual([])
})

test('typing in a dialog replaces the default of its first field', async ({ win, page }) => {
  for (const name of ['Generate keys', 'Add many nodes']) {
    await win.escape()
    await win.command(name)
    const field = win.dialog(name).locator('input:focus')
    await expect(field).not.toHaveValue('')
    await page.keyboard.type('12')
    await expect(field).toHaveValue('12')
  }
  await page.keyboard.press('Enter')
  await win.expectIdeal(20)
})

test('a double click that answers a lesson adds no node', async ({ win, lab, page, calls }) => {
  await win.barButton('Lessons').click()
  await win.button('Start: Hashing on a circle').click()
  await page.getByRole('alertdialog').getByRole('button', { name: 'Begin' }).click()
  const lesson = page.getByRole('region', { name: 'Lesson: Hashing on a circle' })
  await expect(lesson).toContainText('Answer first, then watch.')
  const [first = '', , , , fifth = ''] = (await lab.call('lab.state', {})).nodes.map(({ id }) => id)
  const point = pointOn(await win.circle(first, fifth), 0.2)
  await page.mouse.dblclick(point.x, point.y)
  await lesson.getByRole('button', { name: 'Show' }).click()
  await expect(lesson.getByRole('button', { name: 'Next' })).toBeVisible()
  expect(nodeCommands(calls)).not.toContain('node.add')
})

test('“start” in the palette adds nothing to a running ring', async ({ win, page, calls }) => {
  await win.command('Start')
  await expect(win.messages).toContainText('A ring is already running.')
  await page.keyboard.press('n')
  await expect.poll(() => nodeCommands(calls)).toEqual(['node.add'])
})

test.describe('on a ring of two', () => {
  test.use({ seed: RING_2 })
  const [first = '', last = ''] = RING_2.ids

  test('Crash on a hung last node asks first', async ({ win, lab, page }) => {
    await lab.call('node.leave', { node: first })
    await lab.call('node.hang', { node: last })
    await win.expectState(last, 'hung')
    await win.disc(last).click()
    const point = await middleOf(win.inspector.getByRole('button', { name: 'Crash' }))
    await win.clickAt(point)
    const question = page.getByRole('alertdialog', { name: 'Crash the last node?' })
    await expect(question).toContainText('Its 6 keys will be lost')
    // The second click of a double click lands on the backdrop, and must not dismiss the question.
    await win.clickAt(point, { clickCount: 2 })
    await question.getByRole('button', { name: 'Crash' }).click()
    await win.expectState(last, 'crashed')
  })
})
