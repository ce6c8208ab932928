/** Nodes: adding, crashing, leaving, restarting, and the list of them. */
import { connect } from 'node:net'
import { pointOn, turnOf } from '../window/lab-window'
import { RING_8, hashId, keysOf, successorsOf } from '../window/ring'
import { expect, test } from '../window/test'

const IDS = RING_8.ids
const [A = '', B = '', C = ''] = IDS

/** Whether something listens on a port. */
function answers(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1')
    socket.once('connect', () => resolve(true)).once('error', () => resolve(false))
    socket.once('connect', () => socket.destroy())
  })
}

test(
  'a node is added by button, key and menu, each at the hash of its address',
  { tag: '@served' },
  async ({ win, lab }) => {
    await win.button('Add node').click()
    await expect(win.nodeList.getByRole('option')).toHaveCount(9)
    await win.page.keyboard.press('n')
    await expect(win.nodeList.getByRole('option')).toHaveCount(10)
    await win.chooseFromMenu('More ways to add nodes', /^One, at its hashed id/)
    await win.expectIdeal(11)
    const added = (await lab.call('lab.state', {})).nodes.filter(({ id }) => !IDS.includes(id))
    expect(added).toHaveLength(3)
    for (const node of added) {
      expect(node.id).toBe(hashId(node.address))
      expect(await answers(node.port)).toBe(true)
      await expect(win.row(node.id)).toHaveAccessibleName(new RegExp(`port ${node.port} ?, running`))
      await expect(win.disc(node.id)).toHaveAttribute('data-state', 'running')
    }
  }
)

test('a click on the ring puts a node there', async ({ win, lab }) => {
  const circle = await win.circle(A, IDS[4] ?? '')
  await win.chooseFromMenu('More ways to add nodes', 'Place on the ring…')
  await expect(win.page.getByText('Click the ring to place a node.')).toBeVisible()
  const point = pointOn(circle, turnOf('d500'))
  await win.clickAt(point)
  await win.expectIdeal(9)
  const added = (await lab.call('lab.state', {})).nodes.find(({ id }) => !IDS.includes(id))
  expect(Math.abs(turnOf(added?.id ?? '') - turnOf('d500'))).toBeLessThan(0.004)
})

test('the menu of an empty position on the ring adds a node there', async ({ win, lab }) => {
  const circle = await win.circle(A, IDS[4] ?? '')
  const point = pointOn(circle, turnOf('7700'))
  await win.clickAt(point, { button: 'right' })
  await win.page.getByRole('menuitem', { name: 'Add a node here' }).click()
  await win.expectIdeal(9)
  const added = (await lab.call('lab.state', {})).nodes.find(({ id }) => !IDS.includes(id))
  expect(Math.abs(turnOf(added?.id ?? '') - turnOf('7700'))).toBeLessThan(0.004)
})

test('a node is added at an id that is typed', async ({ win }) => {
  await win.chooseFromMenu('More ways to add nodes', 'At a chosen id…')
  const dialog = win.dialog('Add a node at a chosen id')
  await dialog.getByLabel('Id', { exact: true }).fill('b8')
  await dialog.getByRole('button', { name: 'Add', exact: true }).click()
  await expect(dialog).toBeHidden()
  await win.expectIdeal(9)
  await expect(win.disc('b8'.padEnd(40, '0'))).toHaveAttribute('data-state', 'running')
})

test('several nodes are added at once', { tag: '@first' }, async ({ win }) => {
  await win.page.keyboard.press('Shift+N')
  const dialog = win.dialog('Add many nodes')
  await dialog.getByLabel('Number of nodes').fill('5')
  await dialog.getByRole('button', { name: 'Add', exact: true }).click()
  await win.expectIdeal(13)
  await expect(win.nodeList.getByRole('option')).toHaveCount(13)
})

test(
  'a crashed node stops answering at once, loses its keys, and the ring heals around it',
  { tag: '@served' },
  async ({ win, lab }) => {
    const lost = keysOf(RING_8, B).length
    const port = (await lab.call('node.detail', { node: B })).view.port
    expect(await answers(port)).toBe(true)
    await win.select(B)
    await win.inspector.getByRole('button', { name: 'Crash' }).click()
    await expect(win.outcome).toContainText(`${B.slice(0, 4)} crashed.`)
    await expect(win.outcome).toContainText(`${lost} keys are lost`)
    expect(await answers(port)).toBe(false)
    await win.expectState(B, 'crashed')
    await expect(win.inspector).toContainText('lost its memory')
    // The loss is announced for a while, then shown only as a count.
    await expect(win.health).toContainText(new RegExp(`\\b${lost} (keys )?lost`))
    await expect
      .poll(async () => {
        const { nodes, health } = await lab.call('lab.state', {})
        const live = nodes.filter(({ state }) => state === 'running')
        return { named: live.filter(({ successors }) => successors.includes(B)).length, behind: health.behind.length }
      })
      .toEqual({ named: 0, behind: 0 })
    expect((await lab.call('lab.state', {})).keys).toBe(60 - lost)
  }
)

test('a node is crashed with the X key or from its context menu', { tag: '@first' }, async ({ win }) => {
  await win.select(B)
  await win.page.keyboard.press('x')
  await win.expectState(B, 'crashed')
  await win.click(C, { button: 'right' })
  await win.page
    .getByRole('menu', { name: `Node ${C.slice(0, 4)}` })
    .getByRole('menuitem', { name: 'Crash' })
    .click()
  await win.expectState(C, 'crashed')
  await expect(win.disc(C)).toHaveAttribute('data-state', 'crashed')
})

test('a loss is announced, explained, acknowledged, and then shown only as a count', async ({ win, lab }) => {
  const keys = keysOf(RING_8, B)
  await lab.call('node.crash', { node: B })
  await expect(win.health).toContainText(new RegExp(`\\b${keys.length} (keys lost: all copies crashed|lost)`))
  await win.showTab('Events')
  await win.page.getByRole('searchbox', { name: 'Filter events by text or node' }).fill(`lost with ${B.slice(0, 4)}`)
  // Newest first: the log may also hold events of earlier rings.
  await win.rows('Events').filter({ hasText: 'lost with' }).first().click()
  const { inspector } = win
  await expect(inspector.getByRole('heading', { name: 'keys lost' })).toBeVisible()
  const facts = inspector.locator('.facts')
  await expect(facts).toContainText(`Who${B.slice(0, 4)}`)
  await expect(facts).toContainText('the only node that held them crashed')
  const named = inspector.getByRole('region', { name: 'Keys', exact: true })
  const listed = await named.getByRole('listitem').allTextContents()
  expect(listed.length).toBeGreaterThan(0)
  expect(keys).toEqual(expect.arrayContaining(listed))
  if (keys.length > listed.length) await expect(named).toContainText(`and ${keys.length - listed.length} more key`)
  // The cause is a link to the crash, which lists its effects.
  await facts.getByRole('button', { name: /^Event \d+: .*now crashed/ }).click()
  const effects = inspector.getByRole('region', { name: 'Effects', exact: true })
  for (const kind of ['keys lost', 'peer refused', 'successors', 'predecessor'])
    await expect(effects).toContainText(kind)

  await win.escape()
  await win.page.keyboard.press('k')
  await expect(win.health).toHaveText(`7 nodes · ring ideal · ${60 - keys.length} keys · ${keys.length} lost`)
  await expect(win.button(/^Acknowledge/)).toBeHidden()
  await win.page.keyboard.press('i')
  const losses = win.page.getByRole('region', { name: 'Lost keys' })
  await expect(losses).toContainText(`${keys.length} keys lost${keys.length} on crashed nodes`)
  expect(keys).toContain(await losses.getByRole('listitem').first().getByRole('button').first().textContent())
  await win.escape()
  await win.showTab('Timeline')
  const lane = win.page.getByRole('img', { name: /^Invariants over time/ })
  await expect(lane).toHaveAccessibleName(new RegExp(`, ${keys.length} keys lost$`))
  await expect(lane.locator('[data-span=lost]')).toHaveCount(0)
  await expect(lane.locator(`[data-mark="${keys.length} keys lost"]`).last()).toBeVisible()
})

test('a hung node keeps its pointers, and says what the ring did about it', async ({ win, lab }) => {
  await lab.call('node.hang', { node: B })
  await win.select(B)
  await expect(win.page.getByTestId('ring-answer')).toHaveText(
    'The ring: No successor list names it any more; its range waits for it.'
  )
  const table = win.inspector.getByRole('table', { name: 'Neighbours' })
  await expect(table.getByLabel('agrees').first()).toBeVisible()
  await expect(table.locator('s')).toHaveCount(0)
  await expect(table).not.toContainText('no such node')
})

test('a node that leaves hands its keys over first', async ({ win, lab }) => {
  const handed = keysOf(RING_8, C).length
  await win.select(C)
  await win.page.keyboard.press('v')
  await expect(win.outcome).toContainText(`${C.slice(0, 4)} left. It handed its ${handed} keys to`)
  await win.expectState(C, 'left')
  await win.expectIdeal(7)
  await expect(win.health).toContainText('60 keys')
  const successor = successorsOf(IDS, C)[0] ?? ''
  for (const key of keysOf(RING_8, C)) {
    const { owner, value } = await lab.call('key.get', { key })
    expect({ owner, data: value?.data }).toEqual({ owner: successor, data: RING_8.keys[key] })
  }
})

test('a node leaves and restarts from its context menu', async ({ win }) => {
  await win.click(A, { button: 'right' })
  await win.page.getByRole('menuitem', { name: 'Leave' }).click()
  await win.expectState(A, 'left')
  await win.click(A, { button: 'right' })
  await win.page.getByRole('menuitem', { name: 'Restart' }).click()
  await win.expectIdeal(8)
})

test('a crashed node is restarted on its port and gets its range back', { tag: '@served' }, async ({ win, lab }) => {
  const before = (await lab.call('node.detail', { node: B })).view
  await win.select(B)
  await win.page.keyboard.press('x')
  await win.expectState(B, 'crashed')
  await win.inspector.getByRole('button', { name: 'Restart' }).click()
  await win.expectState(B, 'running')
  await expect.poll(async () => (await lab.call('lab.state', {})).health.behind).toEqual([])
  const after = (await lab.call('node.detail', { node: B })).view
  expect({ id: after.id, port: after.port, state: after.state }).toEqual({ id: B, port: before.port, state: 'running' })
  expect(await answers(after.port)).toBe(true)
  const { predecessor } = (await lab.call('node.detail', { node: B })).truth
  expect(after.servedFrom).toBe(predecessor)
})

test('the list shows id, port, state, keys, successor and predecessor of each node', async ({ win, lab }) => {
  const { nodes } = await lab.call('lab.state', {})
  const short = (id: string) => id.slice(0, 4)
  for (const { id, port, keys, successors, predecessor } of nodes) {
    expect(successors).toEqual(successorsOf(IDS, id).slice(0, successors.length))
    expect(keys).toBe(keysOf(RING_8, id).length)
    const neighbours = `successor ${short(successors[0] ?? '')}, predecessor ${short(predecessor)}`
    await expect(win.row(id)).toHaveAccessibleName(
      new RegExp(`^${short(id)}, port ${port}, running, keys ${keys}, ${neighbours}$`)
    )
  }
  await win.showTab('Nodes')
  await expect(win.rows('Nodes')).toHaveCount(8)
  const first = win.rows('Nodes').first()
  await expect(first).toContainText(short(IDS[0] ?? ''))
  await expect(first).toContainText('running')
  await win.grid('Nodes').getByRole('button', { name: 'node' }).click()
  await expect(first).toContainText(short(IDS.at(-1) ?? ''))
})

test('the table is filtered by id, port or state, pinned beside the ring, and forgets stopped nodes', async ({
  win,
  lab
}) => {
  const { page } = win
  await page.keyboard.press('/')
  const filter = page.getByRole('searchbox', { name: 'Filter nodes by id, port or state' })
  await expect(filter).toBeFocused()
  await filter.fill(A.slice(0, 4))
  await expect(win.rows('Nodes')).toHaveCount(1)
  await expect(page.getByTestId('node-count')).toHaveText('1 of 8')
  await filter.fill(String((await lab.call('node.detail', { node: A })).view.port))
  await expect(win.rows('Nodes')).toHaveText([new RegExp(`^${A.slice(0, 4)}`)])
  await filter.fill('crashed')
  await expect(page.getByText('No node matches crashed.')).toBeVisible()
  await lab.call('node.crash', { node: B })
  await expect(win.rows('Nodes')).toHaveCount(1)
  await filter.fill('')
  await win.button('Pin the table beside the ring').click()
  await win.barButton('Tables').click()
  const pinned = page.getByRole('complementary', { name: 'Nodes' })
  await page.reload()
  await expect(pinned.getByRole('grid', { name: 'Nodes' })).toBeVisible()
  // It gives way to another panel, but only its own button unpins it.
  await win.barButton('Experiments').click()
  await expect(pinned).toBeHidden()
  for (let steps = 0; steps < 3; steps++) await page.keyboard.press('Escape')
  await expect(pinned).toBeVisible()
  await pinned.getByRole('button', { name: '1', exact: true }).click()
  await expect(win.rows('Nodes')).toHaveCount(7)
  await win.button('Unpin the table').click()
  await expect(pinned).toBeHidden()
})
