/** One key found by Chord and by Kademlia, side by side. */
import type { SearchView } from '../../src/shared/model/services/kademlia'
import { idOf } from '../window/ring'
import { expect, test } from '../window/test'

const STARTS = '055f 0dd7 0f38 12da 3237 4e90 5457 6682 7e4e 81e1 82fb 8fb0 9521 b07c c6b2 f360'
/** The nodes nearest to the key's id, d24e, with the first digits of their XOR distances. */
const NEAREST = [
  ['c6b2', '14'],
  ['f360', '21'],
  ['9521', '47'],
  ['82fb', '50']
] as const
test.use({ seed: { ids: STARTS.split(' ').map(idOf), keys: { 'user:0077': 'Ada', 'user:0078': 'Grace' } } })

test(
  'a lookup is repeated with Kademlia, and rewinding shows the earlier comparison',
  { tag: '@ci' },
  async ({ win, calls }, info) => {
    await win.expectIdeal(16)
    await win.request('Get', 'user:0077', { from: idOf('12da') })
    await win.page.screenshot({ path: info.outputPath('lookup.png') })
    await win.button('Compare with Kademlia').click()
    const both = win.inspector.getByRole('table', { name: 'Chord and Kademlia' })
    await expect(both.getByRole('row', { name: /^12da knows/ })).toBeVisible()
    const reply = () => calls.find(({ command }) => command === 'node.order')?.reply
    await expect.poll(reply).toMatchObject({ ok: true })
    const search = (reply() as unknown as { value: { answer: SearchView } }).value.answer
    // A search may end without a slow node, and any node can be slow on a busy machine.
    const isSlow = (id: string) => search.questions.some(({ node, answer }) => node === idOf(id) && answer === 'open')
    const [end, distance] = NEAREST.find(([id]) => !isSlow(id))!
    await expect(both.getByRole('row', { name: /^Ends at/ })).toHaveText(new RegExp(`f360.*${end}`))
    const questions = win.page.getByTestId('ring-kademlia').locator('.way')
    await expect(both.getByRole('row', { name: /^Nodes asked/ })).toContainText(String(await questions.count()))
    await expect(win.inspector.getByRole('listitem').first()).toHaveText(new RegExp(`d24e xor ${end}\\s*${distance}`))
    await win.page.screenshot({ path: info.outputPath('both.png') })

    await win.button('Many keys').click()
    const many = win.inspector.getByRole('region', { name: 'Many keys' })
    await expect(many).toContainText(/^2 keys from 12da.*Chord\d\.\d asked.*Kademlia\d\.\d asked$/)
    await expect(win.inspector.getByRole('heading', { name: 'user:0077' })).toBeVisible()
    await win.page.screenshot({ path: info.outputPath('many.png') })

    await win.button('From another node').click()
    await expect(both.getByRole('row', { name: /^3237 knows/ })).toBeVisible()
    const moments = () => calls.filter(({ command }) => command === 'record.moment').length
    const earlier = both.getByRole('row', { name: /^12da knows/ })
    do {
      const before = moments()
      await win.page.keyboard.press('[')
      await expect.poll(moments, { intervals: [20] }).toBeGreaterThan(before)
    } while ((await earlier.count()) === 0)
    await expect(win.button('Another key')).toBeDisabled()
    await expect(win.page.getByTestId('ring-kademlia').locator('.hop')).not.toHaveCount(0)
    await win.page.screenshot({ path: info.outputPath('past.png') })
    await win.page.keyboard.press('l')
    await expect(both.getByRole('row', { name: /^3237 knows/ })).toBeVisible()
    await win.page.keyboard.press('Escape')
    await win.page.keyboard.press('Escape')
    await expect(both).toHaveCount(0)
  }
)

test('the panel compares the key that was typed', async ({ win }) => {
  await win.chooseFromMenu('View', 'Kademlia')
  await win.page.getByRole('textbox', { name: 'Key', exact: true }).fill('not-stored')
  await win.button('Compare not-stored').click()
  await expect(win.inspector.getByRole('heading', { name: 'not-stored' })).toBeVisible()
})
