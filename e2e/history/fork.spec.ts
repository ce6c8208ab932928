/** Forks: simulating from a past moment with a change, and restoring a past moment as the live ring. */
import { expectClean } from '../window/axe'
import { RING_8, keysOf } from '../window/ring'
import { stepBackToRunning } from '../window/step-back'
import { expect, test } from '../window/test'

test.use({ seed: RING_8 })

const [FIRST = '', SECOND = ''] = RING_8.ids

for (const colorScheme of ['dark', 'light'] as const)
  test(`a user forks the ring before a crash with shorter successor lists, by keyboard, ${colorScheme}`, async ({
    win,
    lab,
    calls
  }) => {
    await win.page.emulateMedia({ colorScheme })
    await win.expectIdeal(8)
    await lab.call('clock.set', { paused: true })
    await lab.call('node.crash', { node: FIRST })
    await win.expectState(FIRST, 'crashed')
    await stepBackToRunning(win, calls, FIRST)
    await win.page.keyboard.press('f')
    const form = win.page.getByRole('form', { name: 'What if' })
    await form.getByLabel('Successor list, r').fill('2')
    await form.getByLabel('Runs for').fill('3000')
    await form.getByLabel('Runs for').press('Enter')
    const table = win.page.getByRole('table', { name: 'What differs' })
    await expect(table.getByRole('row', { name: /^Live nodes/ })).toContainText(/7.*7/)
    // The node held the only copy, so the real run and both simulations lose the same keys.
    const lost = keysOf(RING_8, FIRST).length
    await expect(table.getByRole('row', { name: /^Keys lost/ }).getByRole('cell')).toHaveText(Array(3).fill(`${lost}`))
    await expect(win.page.getByRole('img', { name: /^What if, simulated: .*7 nodes/ })).toBeVisible()
    const cursor = win.page.getByRole('slider', { name: 'Time after the moment, both rings' })
    await cursor.focus()
    await win.page.keyboard.press('Home')
    await expect(win.page.getByRole('img', { name: /^What if, simulated: 8 nodes/ })).toBeVisible()
    await expectClean(win, `fork, ${colorScheme}`)
    const warning = win.page.getByText(`The unchanged run loses 0 keys, but the real one lost ${lost}.`)
    await expect(warning).toHaveCount(0)
    await form.getByLabel('Replay the original events').uncheck()
    await form.getByLabel('Runs for').press('Enter')
    await expect(warning).toBeVisible()
    await form.getByLabel('Seed').fill('-1')
    await expect(form.getByRole('alert')).toHaveText('Seed is not a whole number from 0 to 2,147,483,648: -1')
    await win.button('Close the fork').click()
    await expect(win.ring).toBeVisible()
  })

test(
  '“Start from here” restores a past moment as the live ring, after confirmation',
  { tag: '@ci' },
  async ({ win, lab, calls }) => {
    await win.expectIdeal(8)
    await lab.call('key.put', { key: 'colour', value: { encoding: 'utf8', data: 'blue' } })
    const { atMs } = await lab.call('lab.state', {})
    await lab.call('node.crash', { node: FIRST })
    await lab.call('node.crash', { node: SECOND })
    await win.expectState(SECOND, 'crashed')
    await lab.call('key.put', { key: 'colour', value: { encoding: 'utf8', data: 'green' } })
    // Back to before the crashes and the second write.
    await stepBackToRunning(win, calls, FIRST)
    await win.button('Start from here…').click()
    await win.page
      .getByRole('alertdialog', { name: 'Start from here?' })
      .getByRole('button', { name: 'Start from here' })
      .click()
    await win.expectIdeal(8)
    await expect(win.banner).toHaveCount(0)
    expect((await lab.call('key.get', { key: 'colour' })).value?.data).toBe('blue')
    expect((await lab.call('record.moment', { atMs, events: 0 })).state.health.live).toBe(8)
  }
)

test(
  'a fork says where the real run ends, and one that fails shows no earlier result',
  { tag: '@served' },
  async ({ win }) => {
    let isFailing = false
    await win.page.routeWebSocket(/\/door$/, (socket) => {
      const server = socket.connectToServer()
      socket.onMessage((text) => {
        const frame = JSON.parse(String(text))
        if (isFailing && frame.command === 'fork.run') frame.request.of = 'no-such-recording'
        server.send(JSON.stringify(frame))
      })
    })
    await win.page.reload()
    await win.expectIdeal(8)
    await win.page.keyboard.press('f')
    const form = win.page.getByRole('form', { name: 'What if' })
    await form.getByLabel('Runs for').fill('60000')
    await form.getByLabel('Runs for').press('Enter')
    const table = win.page.getByRole('table', { name: 'What differs' })
    await expect(table.getByRole('columnheader', { name: /^as it was, ending at \+[\d.]+ s$/ })).toBeVisible()
    await expect(win.page.getByRole('img', { name: /^As it was, ending at \+/ })).toBeVisible()
    await win.page.getByRole('slider', { name: 'Time after the moment, both rings' }).press('Home')
    await expect(win.page.getByRole('img', { name: /^As it was: / })).toBeVisible()

    isFailing = true
    await form.getByLabel('Runs for').press('Enter')
    await expect(win.page.getByRole('complementary', { name: 'Fork' }).getByRole('alert')).toBeVisible()
    await expect(table).toHaveCount(0)
  }
)
