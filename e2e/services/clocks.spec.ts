/** Node clocks: skewed, compared and synchronized. */
import { RING_8 } from '../window/ring'
import { expect, test } from '../window/test'

const row = (id: string) => new RegExp(`^${id.slice(0, 4)}`)

test('a skewed clock is corrected when all nodes follow another one', { tag: '@ci' }, async ({ win, lab }, info) => {
  const [first = '', second = ''] = RING_8.ids
  await lab.call('fault.set', { faults: [{ kind: 'clock', nodes: second, offsetMs: 90_000 }] })
  await win.chooseFromMenu('View', 'Clocks')
  const panel = win.inspector.getByRole('table', { name: 'Clocks' })
  await expect(panel.getByRole('row', { name: row(second) })).toContainText('+90.0 s')
  await expect(win.page.getByTestId('ring-clocks')).toContainText('All within 90.0 s')
  await win.page.screenshot({ path: info.outputPath('turned.png') })

  await win.button(`Follow ${first.slice(0, 4)}`).click()
  await expect(panel.getByRole('row', { name: row(second) })).toContainText(/ms$/)
  await expect(panel.getByRole('row', { name: row(second) })).toContainText('may be off by')
  await expect(win.page.getByTestId('ring-clocks')).toContainText(/All within [\d.]+ ms/)
  await win.page.screenshot({ path: info.outputPath('following.png') })

  // Skewing the source moves all clocks, so they still agree.
  await win.button(`Skew ${first.slice(0, 4)}`).click()
  await expect
    .poll(async () => (await lab.call('lab.state', {})).nodes[2]?.services?.time?.steeredMs)
    .toBeGreaterThan(4000)
  await expect(win.page.getByTestId('ring-clocks')).toContainText(/All within [\d.]+ ms/)
  await expect(panel.getByRole('row', { name: row(first) })).toContainText(/ms$/)

  // The panel stays open when the selection changes.
  await panel.getByRole('button', { name: second.slice(0, 4) }).click()
  await expect(panel).toBeVisible()
  await win.button('Stop').click()
  await expect(panel).not.toContainText('may be off by')
  await win.page.keyboard.press('Escape')
  await win.page.keyboard.press('Escape')
  await expect(panel).toHaveCount(0)
})
