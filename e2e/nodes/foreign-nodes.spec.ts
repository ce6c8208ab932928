/** A member of the ring that is no node of the lab: drawn, listed and explained, with what it does wrong. */
import { startChanged } from '../../src/main/interop/conformance/test/changed-node-testing'
import { expectClean } from '../window/axe'
import { hashId, RING_8 } from '../window/ring'
import { expect, test } from '../window/test'

/** The id right before another one. */
const before = (id: string): string => (BigInt(`0x${id}`) - 1n).toString(16).padStart(40, '0')

test('somebody’s own node is shown as what it is, and what it does wrong while it does it', async ({ win, lab }) => {
  const [contact] = (await lab.call('lab.state', {})).nodes
  const own = await startChanged([['pred = node\n', 'pred = before\n']], contact?.address)
  try {
    const id = hashId(own.address)
    await expect(win.row(id)).toHaveAccessibleName(/, stranger,/)
    await expect(win.disc(id)).toHaveAttribute('data-look', 'stranger')
    await expect(win.nodeList.getByRole('option')).toHaveCount(RING_8.ids.length + 1)
    // The lab's own nodes alone can be crashed.
    await win.select(id)
    await expect(win.inspector).toContainText('Somebody’s own node')
    await expect(win.inspector.getByRole('region', { name: 'Does not hold for its keys' })).toBeVisible()
    await expect(win.button('Crash')).toHaveCount(0)
    // Of its first predecessor it knew by itself; of this one it hears by Notify alone.
    await lab.call('node.add', { id: before(id) })
    const flaws = win.inspector.getByRole('region', { name: 'What it does wrong' })
    // Five looks in a row have to find it, which takes a busy machine a while.
    const named = 'Notify: answers notify but never takes a predecessor'
    await expect(flaws).toContainText(named, { timeout: 90_000 })
    await expect(flaws).toContainText(`expected ${id.slice(0, 4)}`)
    await expect(win.nodeList.getByRole('option', { name: /, stranger, flawed,/ })).toHaveCount(1)
    await expectClean(win, 'a flawed stranger')
  } finally {
    own.stop()
  }
  await expect(win.nodeList.getByRole('option')).toHaveCount(RING_8.ids.length + 1)
})
