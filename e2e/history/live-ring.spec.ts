/** Controls that use the live ring while the window shows the past, a file or a fork. */
import type { LabWindow } from '../window/lab-window'
import { RING_8 } from '../window/ring'
import { expect, test } from '../window/test'
import { momentLink, openFile, plainSnapshot, rewind, rewindTo } from './shown-ring'

const forkForm = (win: LabWindow) => win.page.getByRole('form', { name: 'What if' })

async function openFork(win: LabWindow): Promise<void> {
  await win.command('What if')
  // The form takes the focus, and would take the shortcuts as text.
  await forkForm(win).locator(':focus').blur()
}

test.describe('with three copies', () => {
  test.use({ seed: { ...RING_8, replicas: 3 } })

  test('in the past, Settings describes the live ring, and says so', async ({ win, lab }) => {
    await rewindTo(win, await momentLink(lab))
    await win.command('Settings')
    const settings = win.dialog('Settings')
    for (const [label, value] of Object.entries({ 'Copies of each key': '1', 'Maintenance period': '1500' })) {
      await settings.getByLabel(label).fill(value)
      await settings.getByLabel(label).press('Enter')
    }
    await expect.poll(async () => (await lab.call('lab.state', {})).settings.stabilizeIntervalMs).toBe(1500)
    await expect(settings).toContainText('These settings apply to the live ring, not the moment shown.')
    await expect(settings).not.toContainText(/ring keeps|ring uses/)
  })
})

test('with a plain snapshot open, Recordings exports nothing and Share names the live ring', async ({ win, lab }) => {
  await openFile(win, await plainSnapshot(lab))
  await win.command('Recordings')
  await expect(win.dialog('Recordings')).toContainText('The open file has no recording.')
  await expect(win.button('Export')).toHaveCount(0)
  await win.escape()
  await win.command('Share this ring')
  await expect(win.dialog('Share this ring')).toContainText('This shares the live ring, not the open file.')
})

const FORK_EXITS: Record<string, (win: LabWindow) => Promise<void>> = {
  'the banner’s Return to live': async (win) => {
    await win.command('Back 1 s')
    await win.banner.getByRole('button', { name: 'Return to live' }).click()
  },
  L: (win) => win.page.keyboard.press('l'),
  'a click on the strip': (win) => win.page.getByTestId('session-strip').click({ position: { x: 4, y: 10 } }),
  Reset: async (win) => {
    await win.command('Reset the lab')
    await win.page.getByRole('alertdialog').getByRole('button', { name: 'Reset' }).click()
  },
  N: (win) => win.page.keyboard.press('n')
}

for (const [name, leave] of Object.entries(FORK_EXITS))
  test(`What if closes after ${name}`, async ({ win }) => {
    await openFork(win)
    await leave(win)
    await expect(forkForm(win)).toHaveCount(0)
  })

test('Space, Pause and the arrows leave the form and the result of What if alone', async ({ win, lab }) => {
  const { page } = win
  await openFork(win)
  const duration = forkForm(win).getByLabel('Runs for')
  await duration.fill('500')
  await duration.press('Enter')
  const result = page.getByRole('table', { name: 'What differs' })
  await expect(result).toBeVisible()
  await duration.blur()
  const isPaused = async () => (await lab.call('lab.state', {})).clock.paused
  await page.keyboard.press('Space')
  await expect.poll(isPaused).toBe(true)
  await win.button(/^Resume/).click()
  await expect.poll(isPaused).toBe(false)
  await win.button('Pause the ring').click()
  await expect.poll(isPaused).toBe(true)
  await page.keyboard.press('ArrowLeft')
  await expect(win.banner).toContainText('Viewing')
  await page.keyboard.press('ArrowRight')
  await expect(duration).toHaveValue('500')
  await expect(result).toBeVisible()
})

test('in the past the strip has no frame, and a click where its grip was shows that moment', async ({ win, lab }) => {
  await win.showTab('Timeline')
  const strip = win.page.getByTestId('session-strip')
  const frame = strip.locator('.session-window')
  const gripX = Number(await frame.getAttribute('x'))
  await rewindTo(win, await momentLink(lab))
  await expect(frame).toHaveCount(0)
  const moment = win.page.getByLabel('Moment shown')
  const before = await moment.innerText()
  await strip.click({ position: { x: gripX, y: 10 } })
  await expect(moment).not.toHaveText(before)
  await expect(strip).toHaveAttribute('aria-valuenow', '60')
  await win.banner.getByRole('button', { name: 'Return to live' }).click()
  await expect(frame).toHaveCount(1)
})

test.describe('on a temporary ring', () => {
  async function beginLesson(win: LabWindow) {
    await win.command('Joining and stabilization')
    await win.page.getByRole('alertdialog').getByRole('button', { name: 'Begin' }).click()
    const lesson = win.page.getByRole('region', { name: /^Lesson: / })
    await expect(lesson).toContainText('Answer first, then watch.')
    return lesson
  }

  async function expectOwnRing(win: LabWindow): Promise<void> {
    await expect(win.messages).toContainText('Your ring is back: 8 nodes')
    await expect(win.banner).toHaveCount(0)
    await win.expectIdeal(8)
  }

  test('a step of a lesson returns to the present first', async ({ win }) => {
    const lesson = await beginLesson(win)
    await lesson.getByLabel('8f22', { exact: true }).check()
    await rewind(win)
    await lesson.getByRole('button', { name: 'Answer' }).click()
    await expect(lesson).toContainText('1 of 1 right')
    await expect(win.banner).toHaveCount(0)
  })

  test('closing a lesson in the past brings the user’s ring back', { tag: '@ci' }, async ({ win }) => {
    await beginLesson(win)
    await rewind(win)
    await win.button('Close the lesson').click()
    await expectOwnRing(win)
  })

  test('closing a guided scenario in the past brings the user’s ring back', async ({ win }) => {
    await win.showTab('Scenarios')
    await win.button(/six bits/).click()
    await win.page.getByRole('group', { name: 'Scenario' }).getByRole('button', { name: 'Play' }).click()
    await win.page.getByRole('alertdialog').getByRole('button', { name: 'Play' }).click()
    await expect(
      win.page.getByRole('region', { name: /^Scenario: / }).getByRole('button', { name: 'Start' })
    ).toBeEnabled()
    await rewind(win)
    await win.button('Close the scenario').click()
    await expectOwnRing(win)
  })

  test('an export says that it holds the temporary ring, and in the past also its present', async ({ win }) => {
    await beginLesson(win)
    await win.command('Export JSON snapshot')
    await expect(win.messages).toContainText('the temporary ring, not yours: 7 live nodes')
    await rewind(win)
    await win.command('Export JSON snapshot')
    await expect(win.messages).toContainText(
      'the temporary ring, not yours; the present ring, not the moment shown: 7 live nodes'
    )
  })
})
