/**
 * A new user's first five minutes, by mouse and by keyboard: inspect a node, crash it, get a key, partition and heal
 * the network, rewind, and finish a lesson with one wrong answer.
 */
import type { Locator } from '@playwright/test'
import type { LabWindow } from '../window/lab-window'
import { RING_16, sampleKeys } from '../window/ring'
import { expect, test } from '../window/test'

test.use({ seed: { ids: RING_16.ids, keys: sampleKeys(50), replicas: 3 } })

/** More controls than any state of the window has. */
const MOST_TABS = 200

/** Moves the focus to a control with Tab, and with the arrow keys among radio buttons. */
async function reach({ page }: LabWindow, control: Locator): Promise<void> {
  await expect(control).toBeEnabled()
  for (let tabs = 0; tabs < MOST_TABS; tabs++) {
    const next = await control.evaluate((element) => {
      const at = document.activeElement
      if (element === at) return null
      const isNear = at instanceof HTMLInputElement && at.type === 'radio' && at.name === element.getAttribute('name')
      return isNear ? 'ArrowDown' : 'Tab'
    })
    if (next === null) return
    await page.keyboard.press(next)
  }
  throw new Error(`not within reach by Tab: ${String(control)}`)
}

for (const input of ['mouse', 'keyboard'] as const)
  test(`a new user crashes a node, gets a key, and partitions and heals the ring, by ${input}`, async ({
    win,
    lab
  }) => {
    const { page } = win
    const isMouse = input === 'mouse'
    const [first = ''] = RING_16.ids
    const press = async (control: Locator, key = 'Enter'): Promise<void> => {
      if (isMouse) return control.click()
      await reach(win, control)
      await page.keyboard.press(key)
    }

    await (isMouse ? win.click(first) : page.keyboard.press('ArrowDown'))
    await expect(win.inspector.getByRole('heading', { name: first.slice(0, 4), exact: true })).toBeVisible()
    await (isMouse
      ? press(win.inspector.getByRole('button', { name: 'Crash', exact: true }))
      : page.keyboard.press('x'))
    await expect(win.outcome).toContainText(`${first.slice(0, 4)} crashed.`)
    await expect(win.outcome).toContainText('No keys were lost.')
    await win.expectIdeal(15)

    if (isMouse) await win.request('Get', 'user:0007')
    else {
      await page.keyboard.press('g')
      await page.keyboard.type('user:0007')
      await page.keyboard.press('Enter')
    }
    await expect(win.outcome).toContainText(/user:0007 is “.+”, found at/)
    await (isMouse ? press(win.button('Close the inspector')) : page.keyboard.press('Escape'))

    await press(win.barButton('Experiments'))
    await press(page.getByRole('button', { name: /^Partition the network/ }))
    await expect(win.health).toContainText('Partition: 6 nodes cannot reach 9')
    await (isMouse ? press(win.button('Heal')) : page.keyboard.press('Shift+M'))
    await expect(win.outcome).toContainText('The partition healed.')
    await win.expectIdeal(15)

    if (isMouse) await page.getByTestId('session-strip').click({ position: { x: 40, y: 10 } })
    else await page.keyboard.press('Shift+ArrowLeft')
    await expect(win.banner).toContainText('read-only')
    await (isMouse ? press(win.button('Return to live')) : page.keyboard.press('l'))
    await expect(win.banner).toHaveCount(0)

    await press(win.barButton('Lessons'))
    await press(win.button('Start: Hashing on a circle'))
    await press(page.getByRole('alertdialog').getByRole('button', { name: 'Begin' }))
    const lesson = page.getByRole('region', { name: 'Lesson: Hashing on a circle' })
    const answered = async (): Promise<void> => press(lesson.getByRole('button', { name: 'Next' }))
    await press(lesson.getByLabel('Position, in hex digits'), '9')
    if (isMouse) await page.keyboard.type('9')
    await press(lesson.getByRole('button', { name: 'Show' }))
    await expect(lesson).toContainText('You said “9000”; the answer is “2bd8”')
    await answered()
    await press(lesson.getByRole('combobox', { name: 'Node' }))
    await page.keyboard.type('5e91')
    await page.keyboard.press('Enter')
    await press(lesson.getByRole('button', { name: 'Show' }))
    await expect(lesson).toContainText('Right: 5e91')
    await answered()
    await press(lesson.getByLabel('0a1f, the next one clockwise'), 'Space')
    await press(lesson.getByRole('button', { name: 'Answer' }))
    await answered()
    await press(lesson.getByRole('button', { name: 'Put “hello”' }))
    await press(lesson.getByRole('button', { name: 'Continue' }))
    await press(lesson.getByLabel('5e91', { exact: true }), 'Space')
    await press(lesson.getByLabel('So that nodes spread'), 'Space')
    await press(lesson.getByRole('button', { name: 'Check' }))
    await expect(lesson).toContainText('2 of 2 right')
    await press(lesson.getByRole('button', { name: 'Close', exact: true }))
    await win.expectIdeal(15)
    await expect.poll(async () => (await lab.call('lab.state', {})).keys).toBe(50)
  })
