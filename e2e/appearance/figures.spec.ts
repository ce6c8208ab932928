/** Statistics: each measure has a chart, a table and a CSV export. */
import type { LabWindow } from '../window/lab-window'
import { RING_8 } from '../window/ring'
import { expect, test } from '../window/test'

// This test counts all lookups of the lab, so it cannot share one with other tests.
test.use({ permissions: ['clipboard-read', 'clipboard-write'], labOf: 'figures' })

const CARDS = [
  'Now',
  'Latency',
  'Forward hops',
  'Keys per node',
  'Requests per second',
  'Calls per second',
  'Bytes per second',
  'Host lag',
  'Events not sent'
]
const card = (win: LabWindow, name: string) => win.page.getByRole('region', { name, exact: true })

async function csvOf(win: LabWindow, name: string): Promise<string[][]> {
  await card(win, name)
    .getByRole('button', { name: `Copy ${name} as CSV` })
    .click()
  await expect(win.messages).toContainText(`${name} copied as CSV`)
  const text = await win.page.evaluate(() => navigator.clipboard.readText())
  return text.split('\n').map((line) => line.split(','))
}

test('every figure has a chart, a table and CSV', { tag: '@ci' }, async ({ win, lab }) => {
  await win.showTab('Statistics')
  for (let i = 1; i <= 5; i++) await lab.call('key.get', { key: `user:000${i}` })
  for (const name of CARDS) await expect(card(win, name)).toBeVisible()
  for (const name of CARDS.slice(1)) await expect(card(win, name).getByRole('img')).toBeVisible()
  await win.page.getByRole('radio', { name: 'Tables' }).click()
  for (const name of CARDS.slice(1)) await expect(card(win, name).getByRole('table', { name })).toBeVisible()

  const state = await lab.call('lab.state', {})
  const [heads, ...rows] = await csvOf(win, 'Keys per node')
  expect(heads).toEqual(['node', 'keys', 'expected'])
  // A spreadsheet would read this id as a number.
  const cellOf = (id: string) => (id.startsWith('5e91') ? "'5e91" : id.slice(0, 4))
  expect(rows.map(([node, keys]) => [node, Number(keys)])).toEqual(
    RING_8.ids.map((id) => [cellOf(id), state.nodes.find((node) => node.id === id)?.keys])
  )
  expect(rows.reduce((sum, row) => sum + Number(row[2]), 0)).toBeCloseTo(60, 0)
  const hops = await csvOf(win, 'Forward hops')
  expect(hops.slice(1).reduce((sum, row) => sum + Number(row[1]), 0)).toBe(5)

  await win.button('Copy all as CSV').click()
  await expect(win.messages).toContainText('Statistics copied as CSV')
  const [head, ...lines] = (await win.page.evaluate(() => navigator.clipboard.readText())).split('\n')
  expect(head).toBe('statistic,name,value,unit')
  for (const line of lines) expect(line).toMatch(/,\d+(\.\d+)?,[a-z/]+$/)
})
