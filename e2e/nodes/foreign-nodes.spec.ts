/** A foreign node in the ring is drawn, listed and explained, with its protocol violations. */
import { startChanged } from '../../src/main/interop/conformance/test/changed-node-testing'
import { expectClean } from '../window/axe'
import { hashId, RING_8 } from '../window/ring'
import { expect, test } from '../window/test'

/** The id right before another one. */
const before = (id: string): string => (BigInt(`0x${id}`) - 1n).toString(16).padStart(40, '0')

test('a custom node is shown as foreign, with its current violations', { tag: '@served' }, async ({ win, lab }) => {
  const [contact] = (await lab.call('lab.state', {})).nodes
  const custom = await startChanged([['pred = node\n', 'pred = before\n']], contact?.address)
  try {
    const id = hashId(custom.address)
    await expect(win.row(id)).toHaveAccessibleName(/, foreign,/)
    await expect(win.disc(id)).toHaveAttribute('data-look', 'foreign')
    await expect(win.nodeList.getByRole('option')).toHaveCount(RING_8.ids.length + 1)
    // Only lab nodes can be crashed.
    await win.select(id)
    await expect(win.inspector).toContainText('Custom node')
    await expect(win.inspector.getByRole('region', { name: 'Not guaranteed for its keys' })).toBeVisible()
    await expect(win.button('Crash')).toHaveCount(0)
    // It found its first predecessor itself, but can learn of this one only through Notify.
    await lab.call('node.add', { id: before(id) })
    const violations = win.inspector.getByRole('region', { name: 'What it does wrong' })
    // Five consecutive checks must find the violation, which takes a while on a busy machine.
    const named = 'Notify: answers notify but never takes a predecessor'
    await expect(violations).toContainText(named, { timeout: 90_000 })
    await expect(violations).toContainText(`expected ${id.slice(0, 4)}`)
    await expect(win.nodeList.getByRole('option', { name: /, foreign, faulty,/ })).toHaveCount(1)
    await expectClean(win, 'a faulty foreign node')
  } finally {
    custom.stop()
  }
  await expect(win.nodeList.getByRole('option')).toHaveCount(RING_8.ids.length + 1)
})
