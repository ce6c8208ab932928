/** A student who double-clicks, acts before a figure is complete, and tries things out during a lesson. */
import type { Locator } from '@playwright/test'
import { dropFile } from '../window/drop'
import type { LabWindow } from '../window/lab-window'
import { expect, test } from '../window/test'

const CHOICE = { ask: 'Which?', options: ['This', 'That'], answer: 0, why: 'Because.' }

/** Begins a lesson with these steps. */
async function begin(win: LabWindow, frames: object[]): Promise<Locator> {
  const text = JSON.stringify({
    ...{ format: 'torus-lab-lesson', version: 1, id: 'mine', title: 'Mine', about: 'Mine', minutes: 1 },
    ring: { nodes: ['1', '3', '5', '7', '9', 'b', 'd', 'f'], fingersOnly: true, copies: 1, keys: 120 },
    frames,
    check: [CHOICE]
  })
  await dropFile(win.page.locator('.frame'), 'mine.jsonc', text)
  await win.button('Begin').click()
  return win.page.getByRole('region', { name: 'Lesson: Mine' })
}

/** Clicks `first`, and ends the double click on the button that replaces it. */
async function doubleClick(win: LabWindow, first: Locator, second: Locator): Promise<void> {
  await first.click()
  await expect(second).toBeEnabled()
  await second.evaluate((button) => (button.dataset['clicked'] = 'again'))
  await win.clickOn(second, { clickCount: 2 })
  // A step that was left would have lost its button by the next frame.
  await win.page.evaluate(() => new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve))))
  await expect(second.and(win.page.locator('[data-clicked]'))).toBeEnabled()
}

test('a double click acts once on each button of a lesson', { tag: '@ci' }, async ({ win }) => {
  const lesson = await begin(win, [
    { title: 'One', text: 'First.', ask: { kind: 'choice', ...CHOICE } },
    { title: 'Two', text: 'Second.' },
    { title: 'Three', text: 'Third.' }
  ])
  const onward = (step: number, name: string) =>
    lesson.filter({ hasText: `Step ${step} of` }).getByRole('button', { name, exact: true })
  await lesson.getByLabel('This').check()
  await doubleClick(win, onward(1, 'Answer'), onward(1, 'Next'))
  await expect(lesson).toContainText('Right: This')
  await doubleClick(win, onward(1, 'Next'), onward(2, 'Next'))
  await doubleClick(win, onward(2, 'Next'), onward(3, 'Continue'))
  await onward(3, 'Continue').press('Enter')
  await lesson.getByLabel('That').check()
  await doubleClick(win, onward(4, 'Check'), onward(4, 'Close'))
})

test('a double click plays one caption of a scenario', async ({ win, lab }) => {
  const text = JSON.stringify({ name: 'Mine', nodes: 2, steps: [{ caption: 'One.' }, { caption: 'Two.' }] })
  await lab.call('scenario.run', { text, confirm: true, guided: true })
  await doubleClick(win, win.button('Start'), win.button('Next'))
  expect((await lab.call('lab.state', {})).scenario?.guide?.shown).toEqual(['One.'])
  await lab.call('scenario.stop', {})
})

test('the figure of a lookup stays with the text while the student gets a key', async ({ win }) => {
  const act = [{ do: 'lookup-far', key: 'user:0042' }]
  const lesson = await begin(win, [
    { title: 'Far', text: 'Look.', figure: 'halving', act, verb: 'Look it up', after: 'It began at {origin}.' }
  ])
  const figure = lesson.getByRole('figure')
  const getOwnKey = async (key: string): Promise<void> => {
    await win.request('Get', key)
    await expect(win.outcome).toContainText(key)
  }
  await expect(win.button('Look it up')).toBeEnabled()
  await getOwnKey('user:0007')
  await expect(figure).toHaveCount(0)
  await win.button('Look it up').click()
  await expect(lesson).toContainText('It began at')
  const bars = await figure.innerText()
  await expect(lesson).toContainText(`It began at ${bars.slice(0, 4)}.`)
  await getOwnKey('user:0001')
  expect(await figure.innerText()).toBe(bars)
})

test('a step’s button stays in place when its figure gets the keys', async ({ win }) => {
  // Withholds the figure's query, as a slow lab would.
  const release = await win.page.evaluateHandle(() => {
    const { send } = WebSocket.prototype
    let resolve = () => {}
    const promise = new Promise<void>((done) => (resolve = done))
    WebSocket.prototype.send = function (frame: string) {
      if (frame.includes('"sort":"id"')) void promise.then(() => send.call(this, frame))
      else send.call(this, frame)
    }
    return resolve
  })
  const lesson = await begin(win, [{ title: 'Keys', text: 'Look.', figure: 'modulo' }])
  const filled = lesson.locator('.lesson-cells > [title]')
  await expect(win.button('Continue')).toBeEnabled()
  await expect(filled).toHaveCount(0)
  const { y } = (await win.button('Continue').boundingBox())!
  await release.evaluate((resolve) => resolve())
  await expect(filled).toHaveCount(240)
  expect(await win.button('Continue').boundingBox()).toMatchObject({ y })
})

test('Copies changes the ring of a lesson, and not the saved setting', async ({ win, lab }) => {
  const { kept } = await lab.call('settings.get', {})
  await begin(win, [{ title: 'One', text: 'First.' }])
  await expect(win.button('Continue')).toBeEnabled()
  await win.chooseFromMenu('More', 'Settings…')
  const field = win.dialog('Settings').getByLabel('Copies of each key')
  await expect(field).toHaveValue('1')
  await field.press('ControlOrMeta+a')
  await field.pressSequentially('2')
  await win.button('Done').click()
  await expect.poll(async () => (await lab.call('lab.state', {})).settings.replicas).toBe(2)
  expect((await lab.call('settings.get', {})).kept).toEqual(kept)
})
