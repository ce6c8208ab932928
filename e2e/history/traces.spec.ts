/** Traces: the calls that a request caused, and the hop counts of many lookups. */
import { expectClean } from '../window/axe'
import { hashId, ownerOf, RING_8 } from '../window/ring'
import { expect, test } from '../window/test'

test.use({ seed: RING_8 })

const [FIRST = ''] = RING_8.ids

test(
  'a request is a waterfall and a diagram of its calls; each call shows its timing',
  { tag: '@ci' },
  async ({ win }) => {
    await win.expectIdeal(8)
    const key = Object.keys(RING_8.keys).find((one) => ownerOf(RING_8.ids, hashId(one)) !== FIRST) ?? ''
    await win.request('Get', key, { from: FIRST })
    await expect(win.outcome).toContainText('found at')
    await win.showTab('Traces')
    const waterfall = win.page.getByRole('region', { name: 'Waterfall' })
    const read = waterfall.getByRole('button', { name: new RegExp(`^read ${FIRST.slice(0, 4)} to `) })
    await read.focus()
    await win.page.keyboard.press('Enter')
    await expect(win.page.getByRole('status').filter({ hasText: /sent .* answered after .* p99/ })).toBeVisible()
    await expectClean(win, 'waterfall')
    await win.page.getByRole('radio', { name: 'Space–time' }).click()
    await expect(win.page.getByRole('img', { name: /calls? between \d nodes; the waterfall lists them/ })).toBeVisible()
    await expectClean(win, 'space and time')
  }
)

test('a thousand lookups are compared with ½·log₂ N, and those with the most hops are one click away', async ({
  win
}) => {
  await win.expectIdeal(8)
  await win.showTab('Traces')
  await win.page.getByRole('radio', { name: 'Hops' }).click()
  await win.button('Look up 1,000 ids').click()
  await expect(
    win.page.getByRole('img', { name: /^Hops of (1,000|9\d\d) lookups: mean [\d.]+, expected 1\.50$/ })
  ).toBeVisible()
  await win.page.getByRole('list', { name: 'Lookups with the most hops' }).getByRole('button').first().click()
  await expect(win.inspector.getByRole('region', { name: 'Why these hops' })).toBeVisible()
})
