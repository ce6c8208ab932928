/** The panels and the picture count a hung or a long-dead node as down. */
import { expectClean } from '../window/axe'
import type { LabWindow, Point } from '../window/lab-window'
import { keysOf, RING_8, successorsOf } from '../window/ring'
import { expect, test } from '../window/test'
import { atRest, KEY, NEXT, NODE, passes, SEED } from './actions'
import { expectTruth, LAYOUTS } from './panels'

test.use({ seed: SEED })

const short = (id: string): string => id.slice(0, 4)
/** An arrow starts just outside its node's disc, px. */
const NEAR_PX = 24

/** The starting points of the ring's dashed and dotted arrows, in the window. */
const arrowStarts = (win: LabWindow): Promise<Point[]> =>
  win.ring.locator('path[stroke-dasharray]:not([data-node] *)').evaluateAll((paths) =>
    (paths as SVGPathElement[]).map((path) => {
      const { x, y } = path.getPointAtLength(0).matrixTransform(path.getScreenCTM() ?? undefined)
      return { x, y }
    })
  )

test('a ring that has had a crashed and a hung node for a minute @ci', async ({ win, lab }) => {
  // The three live nodes around the crashed one are neighbours.
  const [, , before = '', dead = '', after = '', last = ''] = successorsOf(SEED.ids, NODE)
  const failed = [await win.centreOf(NODE), await win.centreOf(dead)]
  await lab.call('node.crash', { node: dead })
  await atRest(lab)
  await lab.call('node.hang', { node: NODE })
  await atRest(lab)
  await lab.call('key.get', { key: KEY, from: NEXT })
  const truth = await atRest(lab)

  await test.step('no arrow starts at either node', async () => {
    await passes(lab, 5000)
    const isNear = (start: Point) => failed.some(({ x, y }) => Math.hypot(start.x - x, start.y - y) < NEAR_PX)
    const { atMs } = await lab.call('lab.alive', {})
    while ((await lab.call('lab.alive', {})).atMs < atMs + 56_000) {
      expect((await arrowStarts(win)).filter(isNear)).toEqual([])
      await passes(lab, 1000)
    }
    await expect(win.disc(dead)).toHaveCount(0)
  })

  await test.step('the panels agree with the lab', async () => {
    for (const panels of Object.values(LAYOUTS)) {
      for (const panel of panels) await panel.open(win)
      await expectTruth(win, panels, truth)
      for (const panel of panels) await panel.close?.(win)
    }
    await expectClean(win, 'a crashed and a hung node')
  })

  await win.showTab('Nodes')
  const rowOf = (id: string) => win.rows('Nodes').filter({ hasText: new RegExp(`^${short(id)}`) })

  await test.step('Choose nodes begins with a node that is on the ring', async () => {
    await rowOf(dead).click()
    await win.page.keyboard.press('Shift+O')
    const first = win.dialog('Choose nodes').getByRole('combobox', { name: 'Beginning with' })
    await expect.soft(first).toHaveText(/^\w{4}$/)
    await win.escape()
  })

  await test.step('the inspector and the crash dialog count the same row', async () => {
    await rowOf(before).click()
    await rowOf(after).click({ modifiers: ['Control'] })
    for (const id of [last, dead]) {
      await rowOf(id).click({ modifiers: ['Control'] })
      await expect.soft(win.inspector).toContainText('at most 3;')
      await win.inspector.getByRole('button', { name: 'Crash', exact: true }).click()
      await expect(win.page.getByRole('alertdialog')).toContainText('3 are adjacent')
      await win.escape()
    }
  })
})

test('a node that resumes during a partition is said to connect the sides', async ({ win, lab }) => {
  await lab.call('node.hang', { node: NODE })
  await win.expectState(NODE, 'hung')
  await win.barButton('Experiments').click()
  await win.button(/^Partition the network/).click()
  await expect(win.health).toHaveAttribute('data-sides', '2')
  await lab.call('node.resume', { node: NODE })
  await expect(win.messages).toContainText(`${short(NODE)} is on neither side of the partition`)
})

test.describe('with one copy', () => {
  test.use({ seed: RING_8 })

  test('the status reports lost keys while a fault is on', async ({ win, lab }) => {
    await lab.call('fault.set', { faults: [{ kind: 'delay', from: null, to: null, ms: 1 }] })
    await lab.call('node.crash', { node: NODE })
    await expect(win.health).toHaveAttribute('data-level', 'lost')
    await expect(win.health).toContainText(`${keysOf(RING_8, NODE).length} keys lost`)
    await expect(win.button(/^Acknowledge/)).toBeVisible()
  })
})
