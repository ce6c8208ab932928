/** Explanations of keys, nodes and lookups, each within two clicks, for the present and for any recorded moment. */
import { hashId, ownerOf, RING_16, RING_8 } from '../window/ring'
import { expect, test } from '../window/test'

test.use({ seed: RING_8 })

const [FIRST = '', SECOND = ''] = RING_8.ids
const short = (id: string) => id.slice(0, 4)

test('a key shows its history, and its past location and value', { tag: '@ci' }, async ({ win, lab }) => {
  await win.expectIdeal(8)
  const key = 'colour'
  const owner = ownerOf(RING_8.ids, hashId(key))
  const successor = ownerOf(
    RING_8.ids.filter((id) => id !== owner),
    hashId(key)
  )
  await lab.call('key.put', { key, value: { encoding: 'utf8', data: 'blue' } })
  const { atMs } = await lab.call('lab.state', {})
  await lab.call('key.put', { key, value: { encoding: 'utf8', data: 'green' } })
  await lab.call('node.leave', { node: owner })
  await win.showTab('Keys')
  await win.page.getByLabel('Search keys').fill(key)
  await expect(win.rows('Keys')).toHaveCount(1)
  await win.rows('Keys').first().click()
  const history = win.inspector.getByRole('list', { name: 'History of the key' })
  await expect(history).toContainText(`copied here from ${short(owner)}`)
  await expect(history).toContainText(`${short(owner)} overwritten here`)
  await expect(win.inspector.getByRole('region', { name: 'Value' })).toContainText('green')
  await expect(win.rows('Keys').first()).toContainText(short(successor))

  // The second step is the second write, so just before it the key had its first value.
  await history
    .getByRole('button', { name: /^Show the moment/ })
    .last()
    .click()
  await expect(win.banner).toContainText('Viewing')
  await expect(win.rows('Keys').first()).toContainText(short(owner))
  await expect(win.inspector.getByRole('region', { name: 'Value' })).toContainText('blue')
  const then = await lab.call('key.history', { key, atMs })
  expect([then.value?.data, then.row?.holders]).toEqual(['blue', [owner]])
})

test('a crash shows its effects, a node its stale pointers, and a lookup the reason for its hops', async ({
  win,
  lab
}) => {
  await win.expectIdeal(8)
  await lab.call('clock.set', { paused: true })
  await lab.call('node.crash', { node: SECOND })
  await win.expectState(SECOND, 'crashed')
  await win.select(FIRST)
  const wrong = win.inspector.getByRole('list', { name: 'Wrong beliefs' })
  await expect(wrong).toContainText(`points to ${short(SECOND)}, which crashed`)
  // The stale pointer links to the crash, and the crash links to its effects.
  await lab.call('clock.set', { paused: false })
  await win.acknowledgeLosses()
  await win.expectIdeal(7)
  await win.page.keyboard.press('Alt+4')
  await win.inspector
    .getByRole('list', { name: 'History of the node' })
    .getByRole('button', { name: /gave up on/ })
    .first()
    .click()
  await win.inspector.getByRole('button', { name: /now crashed$/ }).click()
  const tree = win.inspector.getByRole('region', { name: 'Tree of effects' })
  await expect(tree).toContainText(/ended after \d/)
  await expect(tree.getByRole('listitem').filter({ hasText: 'gave up on' }).first()).toBeVisible()

  const key = Object.keys(RING_8.keys).find((one) => ownerOf(RING_8.ids, hashId(one)) !== SECOND) ?? ''
  await win.request('Get', key, { from: FIRST })
  await expect(win.outcome).toContainText('found at')
  await win.showTab('Events')
  await win
    .rows('Events')
    .filter({ hasText: `get ${key}` })
    .first()
    .click()
  await expect(win.inspector.getByRole('region', { name: 'Why these hops' })).toContainText('7 nodes were live')
})

test.describe('with full successor lists', () => {
  test.use({ seed: RING_16 })

  test('the padding after a crash is not named as a node', async ({ win, lab }) => {
    const [first = '', second = ''] = RING_16.ids
    await lab.call('node.crash', { node: second })
    await win.acknowledgeLosses()
    await win.expectIdeal(15)
    const padded = `${short(first)} dropped ${short(second)} from its successor list and padded the list`
    await win.select(first)
    await win.page.keyboard.press('Alt+4')
    const history = win.inspector.getByRole('list', { name: 'History of the node' })
    await expect(history).toContainText(`added ${short(RING_16.ids[9]!)} to its successor list as it stabilized`)
    await history.getByRole('button', { name: padded }).click()
    const changed = win.inspector.getByRole('table', { name: 'What it changed' })
    await expect(changed.getByRole('row').last()).toHaveText(`successor 8${short(RING_16.ids[8]!)}padding`)

    await win.showTab('Events')
    await win.page.getByLabel('Filter events by text or node').fill('padded')
    await expect(win.rows('Events').first()).toContainText(padded)
  })
})
