/** Replication in the window: consistency levels, their guarantees, and where a key's replicas are. */
import { steadyDelay } from '../../src/shared/model/fault'
import { hashId, ownerOf, RING_8, successorsOf } from '../window/ring'
import { expect, test } from '../window/test'

test.use({ seed: { ...RING_8, replicas: 3 } })

test('a request sets its consistency level, and the window states the guarantee', async ({ win, calls }) => {
  const { page } = win
  const form = page.getByRole('form', { name: 'Request' })
  const promise = form.getByTestId('promise')
  await win.page.keyboard.press('p')
  await expect(promise).toContainText('Linearizable')
  await form.getByRole('radio', { name: 'one', exact: true }).click()
  await expect(promise).toContainText('Stale reads and lost updates are possible')
  await win.request('Put', 'colour', { value: 'blue' })
  await expect(win.outcome).toContainText(/stored at .* The reply waited for 1 of 3 copies/)
  await win.page.keyboard.press('Escape')
  await win.page.keyboard.press('p')
  await form.getByRole('radio', { name: 'W+R' }).click()
  await expect(promise).toContainText('W 2 + R 2 > 3: they overlap')
  await form.getByRole('combobox', { name: 'Copies for reads' }).click()
  await page.getByRole('option', { name: '1', exact: true }).click()
  await expect(promise).toContainText('W 2 + R 1 ≤ 3: they do not overlap')
  await win.request('Get', 'colour')
  await expect(win.outcome).toContainText('found at')
  const sent = () => calls.filter(({ command }) => command === 'key.put' || command === 'key.get')
  await expect
    .poll(() =>
      sent()
        .map(({ request }) => (request as { consistency: string }).consistency)
        .slice(0, 2)
    )
    .toEqual(['one', 'one'])
})

test('the reply does not wait for a late replica', async ({ win, lab }) => {
  const owner = ownerOf(RING_8.ids, hashId('colour'))
  const last = successorsOf(RING_8.ids, owner)[1] ?? ''
  await lab.call('fault.set', { faults: [steadyDelay(owner, last, 250)] })
  await win.request('Put', 'colour', { value: 'blue', from: owner })
  await expect(win.outcome).toContainText('The reply waited for 2 of 3 copies.')
})

test(
  'the window shows where the replicas of a key are, and their repair after a crash',
  { tag: '@ci' },
  async ({ win, lab }) => {
    await expect(win.health).toContainText('60 keys, 3 copies each')
    const key = 'user:0007'
    const owner = ownerOf(RING_8.ids, hashId(key))
    const others = successorsOf(RING_8.ids, owner)
    await win.request('Get', key)
    await win.button('Show the key').click()
    const replicas = win.inspector.getByRole('region', { name: 'Copies' })
    const rows = replicas.getByRole('listitem')
    await expect(rows).toHaveCount(3)
    await expect(rows.filter({ hasText: 'owner' })).toContainText(owner.slice(0, 4))
    for (const other of others.slice(0, 2)) await expect(replicas).toContainText(other.slice(0, 4))

    await lab.call('node.crash', { node: owner })
    await expect(rows.filter({ hasText: 'owner' })).toContainText((others[0] ?? '').slice(0, 4))
    await expect(replicas).toContainText((others[2] ?? '').slice(0, 4))
    await expect(win.health).toContainText('7 nodes · ring ideal · 60 keys, 3 copies each')
    await win.showTab('Statistics')
    const card = win.page.getByRole('region', { name: 'Copies', exact: true }).last()
    await expect(card).toContainText('keys lost now0')
    await expect(card).toContainText('keys with fewer than 3 copies0')
  }
)

test('the ring marks the holders of the selected key, and no node if the key does not exist', async ({ win, lab }) => {
  const marks = win.ring.locator('[data-node] [stroke-dasharray="3 3"]')
  await win.request('Get', 'user:0007')
  await win.button('Show the key').click()
  await expect(marks).toHaveCount(3)
  const { owner } = await lab.call('key.lookup', { key: 'user:0007' })
  await lab.call('clock.set', { paused: true })
  await lab.call('node.hang', { node: owner! })
  await win.expectState(owner!, 'hung')
  await win.select(owner!)
  await win.command('user:0007')
  await expect(marks).toHaveCount(3)
  await lab.call('node.resume', { node: owner! })
  await lab.call('clock.set', { paused: false })
  await win.request('Get', 'never put')
  await win.button('Show the key').click()
  await expect(win.inspector).toContainText('no node holds this key')
  await expect(marks).toHaveCount(0)
})

test('a partitioned ring shows what each side can write, and the replicas that a node holds', async ({ win, lab }) => {
  await win.expectIdeal(8)
  const [first = '', second = ''] = RING_8.ids
  await win.select(first)
  await win.chooseLayer('Copies of a node')
  await expect(win.page.getByTestId('ring-copies').locator('path')).toHaveCount(3)

  await lab.call('fault.preset', { preset: 'isolated', nodes: [first] })
  await win.showTab('Faults')
  const sides = win.page.getByRole('list', { name: 'Sides of the partition' }).getByRole('listitem')
  await expect(sides).toHaveCount(2)
  await expect(sides.filter({ hasText: first.slice(0, 4) })).toContainText('alonecannot write')
  await expect(sides.filter({ hasText: second.slice(0, 4) })).toContainText('can write 60 of 60 keys')
  await lab.call('fault.clear', {})
  await expect(sides).toHaveCount(0)
})
