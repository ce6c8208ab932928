/** The first run: a checklist of three things to try, which ticks itself off and can be hidden and shown again. */
import { violationsOf } from '../window/axe'
import { RING_8, RING_16 } from '../window/ring'
import { expect, test } from '../window/test'

test.use({ firstRun: true })

const [A = ''] = RING_8.ids

test('“Three things to try” ticks off each step, and stays hidden once done until the user reopens it', async ({
  win
}) => {
  const { page } = win
  const things = page.getByRole('region', { name: 'Three things to try' })
  const done = things.getByRole('listitem').filter({ has: page.getByLabel('done') })
  // Slow motion would take the middle of the ring after each step.
  await page.evaluate(() => localStorage.setItem('torus-lab.preferences', '{"slowMotion":"off"}'))
  await page.reload()
  await expect(things.getByRole('listitem')).toHaveCount(3)
  for (const colorScheme of ['dark', 'light'] as const) {
    await page.emulateMedia({ colorScheme })
    await expect(page.locator('html')).toHaveAttribute('data-theme', colorScheme)
    expect(await violationsOf(page)).toEqual([])
  }
  await win.select(A)
  // The list hides while something is selected.
  await expect(things).toBeHidden()
  await page.keyboard.press('Escape')
  // It also hides behind the tooltip of the node under the pointer.
  await expect(things).toBeHidden()
  await page.mouse.move(0, 0)
  await expect(things).toContainText('This is a Chord ring')
  await page.keyboard.press('n')
  await expect(done).toHaveText([/Add a node/])
  await page.reload()
  await expect(done).toHaveCount(1)
  await win.request('Get', 'user:0013')
  await expect(win.outcome).toContainText('found at')
  await win.select(A)
  await page.keyboard.press('x')
  await win.expectState(A, 'crashed')
  await page.keyboard.press('Escape')
  await page.mouse.move(0, 0)
  await page.reload()
  await win.expectState(A, 'crashed')
  await expect(things).toBeHidden()

  await page.keyboard.press('Control+k')
  await page.keyboard.type('first steps')
  await page.keyboard.press('Enter')
  await win.acknowledgeLosses()
  await win.expectIdeal(8)
  await expect(things).toBeVisible()
  await things.getByRole('button', { name: 'Hide' }).click()
  await expect(things).toBeHidden()
})

test.describe('on the default ring', () => {
  test.use({ seed: RING_16 })

  test('the suggested get takes two hops or more', async ({ win, calls }) => {
    const step = win.page.getByRole('region', { name: 'Three things to try' }).getByText(/^Type /)
    await win.request('Get', (await step.locator('b').textContent()) ?? '')
    await expect.poll(() => calls.find(({ command }) => command === 'key.get')?.reply).toHaveProperty('value.path.1')
  })

  test('the centre never shows two texts during a join', async ({ win, lab }) => {
    const { page } = win
    await page.evaluate(() => {
      const seen = new Set<string>()
      new MutationObserver(() => {
        seen.add([...document.querySelectorAll('.first-steps, .join-note')].map(({ className }) => className).join('+'))
        document.body.dataset.centre = [...seen].join(' ')
      }).observe(document.body, { childList: true, subtree: true })
    })
    await lab.call('node.add', { id: '3'.padEnd(40, '0') })
    await expect(page.locator('body')).toHaveAttribute('data-centre', /join-note/)
    await expect(page.locator('.first-steps')).toBeVisible()
    await expect(page.locator('body')).not.toHaveAttribute('data-centre', /\+/)
  })
})

test('the list does not cover the nodes of a small ring', async ({ win }) => {
  const { page } = win
  const things = page.getByRole('region', { name: 'Three things to try' })
  await page.setViewportSize({ width: 880, height: 600 })
  await expect(things).toBeVisible()
  await page.getByRole('button', { name: 'Statistics', exact: true }).click()
  await expect(things).toBeHidden()
})

test('the list does not cover the term of a Raft group', async ({ win }) => {
  const things = win.page.getByRole('region', { name: 'Three things to try' })
  await expect(things).toBeVisible()
  await win.chooseFromMenu('View', 'Raft group')
  await win.button('Form a Raft group of 5').click()
  await expect(win.page.getByTestId('ring-group')).toContainText('elected as the first member')
  await expect(things).toBeHidden()
})

test('the list makes room for a fault, for several chosen nodes, and for a lesson', async ({ win, lab }) => {
  const { page } = win
  const things = page.getByRole('region', { name: 'Three things to try' })
  await expect(things).toBeVisible()
  await page.keyboard.press('Control+a')
  await expect(things).toBeHidden()
  await page.keyboard.press('Escape')
  await lab.call('fault.set', { faults: [{ kind: 'delay', from: null, to: null, ms: 20 }] })
  await expect(things).toBeHidden()
  await lab.call('fault.clear', {})
  await things.getByRole('button', { name: 'Start the first lesson' }).click()
  await page.getByRole('alertdialog').getByRole('button', { name: 'Begin' }).click()
  const lesson = page.getByRole('region', { name: 'Lesson: Hashing on a circle' })
  await expect(lesson.getByRole('heading', { name: 'A circle of numbers' })).toBeFocused()
  await expect(things).toBeHidden()
})
