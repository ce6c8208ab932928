/** Figures that depend on time, on the scroll position or on earlier rings, and what an open panel costs the lab. */
import { LabWindow } from '../window/lab-window'
import { NO_RING, sampleKeys } from '../window/ring'
import { expect, seedLab, test } from '../window/test'
import { ACTIONS, atRest, countOf, expectNoReads, KEY, NEXT, NODE, passes, SEED } from './actions'

test.use({ seed: SEED })

const numbersIn = (text: string | null): number[] => (text?.match(/\d+(\.\d+)?/g) ?? []).map(Number)

async function openKey(win: LabWindow): Promise<void> {
  await win.showTab('Keys')
  await win.rows('Keys').filter({ hasText: KEY }).click()
  await expect(win.inspector.getByRole('region', { name: 'Path' })).toBeVisible()
}

test('an open key sends one get, and an idle ring causes no reads', { tag: '@ci' }, async ({ win, lab, calls }) => {
  await openKey(win)
  await ACTIONS.import.run(lab)
  await expect(win.inspector.getByRole('region', { name: 'Value' })).toContainText('imported')
  await expectNoReads(lab, calls)
  expect(countOf(calls, 'key.get')).toBe(1)
})

test('a role and a time do not touch in the list of copies', async ({ win, lab }) => {
  await openKey(win)
  await ACTIONS.partition.run(lab)
  const role = win.inspector.getByRole('region', { name: 'Copies' }).getByText('spare copy')
  const gapPx = await role.evaluate((cell) => {
    const text = document.createRange()
    text.selectNodeContents(cell)
    return (cell.nextElementSibling?.getBoundingClientRect().left ?? 0) - text.getBoundingClientRect().right
  })
  expect(gapPx).toBeGreaterThan(8)
})

test('the time to expiry counts down, and follows a rewind', async ({ win, lab }) => {
  await lab.call('key.put', { key: KEY, value: { encoding: 'utf8', data: 'x' }, ttlSeconds: 100 })
  const { atMs, startedAt } = await lab.call('lab.state', {})
  await win.showTab('Keys')
  const cell = win.rows('Keys').filter({ hasText: KEY }).getByRole('gridcell').last()
  const left = async (): Promise<number> => numbersIn(await cell.textContent())[0] ?? Number.NaN
  await expect.poll(left).toBeLessThan(95)
  const moment = `#/moment/${Math.ceil(atMs) + 1000}@${Math.round(startedAt).toString(36)}`
  await win.page.evaluate((hash) => void (location.hash = hash), moment)
  await expect.poll(left).toBeCloseTo(99, 0)
})

test.describe('a long table', () => {
  test.use({ seed: { ...SEED, keys: sampleKeys(250) } })

  test('shows rows that were added or changed out of view', async ({ win, lab }) => {
    await win.showTab('Keys')
    const scrollTo = (top: number) => win.grid('Keys').evaluate((grid, y) => grid.scrollTo(0, y), top)
    await expect(win.rows('Keys').first()).toContainText(KEY)
    await scrollTo(1e6)
    await expect(win.rows('Keys').last()).toContainText('user:0250')
    await scrollTo(0)
    await expect(win.rows('Keys').first()).toContainText(KEY)
    await lab.call('key.put', { key: 'zebra', value: { encoding: 'utf8', data: 'x' } })
    await expect(win.grid('Keys')).toHaveAttribute('aria-rowcount', '252')
    await scrollTo(1e6)
    await expect(win.rows('Keys').last()).toContainText('zebra')
  })

  test('End and Home select a row that is not loaded yet, and a tooltip lists its holders', async ({ win }) => {
    await openKey(win)
    for (const [press, name] of [
      ['End', 'user:0250'],
      ['Home', KEY]
    ] as const) {
      await win.grid('Keys').press(press)
      await expect(win.inspector.getByRole('heading', { name })).toBeVisible()
    }
    await expect(
      win
        .rows('Keys')
        .first()
        .getByTitle(/^\w{4} \w{4} \w{4}$/)
    ).toBeVisible()
  })

  test('a viewer keeps the table and the key when the sharing stops', { tag: '@served' }, async ({ lab, context }) => {
    const page = await context.newPage()
    const { sharing } = await lab.call('share.start', { host: '127.0.0.1', port: 0 })
    const viewer = new LabWindow(page)
    try {
      await page.goto(sharing?.links[0] ?? '')
      await openKey(viewer)
      await expect(viewer.inspector).toContainText('held by')
    } finally {
      await lab.call('share.stop', {})
    }
    await expect(viewer.banner).toContainText('last known state')
    // The last read is due within a viewer's throttle, and nothing on the page signals it.
    await passes(lab, 3000)
    await viewer.grid('Keys').press('End')
    await expect(viewer.rows('Keys').last()).toHaveAttribute('aria-rowindex', '251')
    await viewer.grid('Keys').press('Home')
    await expect(viewer.rows('Keys').first()).toContainText(KEY)
    await expect(viewer.inspector).toContainText('held by')
    await page.close()
  })
})

test('a new ring has no hop statistics and no load of the old one', async ({ win, lab }) => {
  await lab.call('key.get', { key: KEY })
  await lab.call('load.start', { forMs: 300, ratePerSecond: 20 })
  await win.showTab('Load')
  const load = win.panel('Load').getByRole('region', { name: 'Load' })
  await expect(load).toHaveAttribute('data-state', 'done')
  await ACTIONS['a new ring'].run(lab)
  await expect(load).toHaveCount(0)

  await lab.call('load.start', { forMs: 600_000, ratePerSecond: 20 })
  await expect(load).toHaveAttribute('data-state', 'running')
  await seedLab(lab, SEED)
  await atRest(lab)
  await expect(load).toHaveCount(0)

  await lab.call('key.get', { key: KEY })
  await win.showTab('Traces')
  await win.panel('Traces').getByRole('radio', { name: 'Hops' }).click()
  await expect(win.panel('Traces').getByRole('img')).toHaveAccessibleName(/^Hops of 1 lookup:/)
  await win.showTab('Statistics')
  await expect(win.panel('Statistics')).toContainText('Latency and hops of the last request;')
})

test('a load has one mean rate, and its chart has only whole seconds', async ({ win, lab }) => {
  await lab.call('load.start', { forMs: 3500, ratePerSecond: 30 })
  await win.showTab('Load')
  await expect(win.panel('Load').getByRole('region', { name: 'Load' })).toHaveAttribute('data-state', 'done')
  const chart = win.panel('Load').getByRole('region', { name: 'Requests per second' })
  await expect(chart).not.toContainText('mean')
  const bars = await chart.locator('.bar-column').evaluateAll((all) => all.map((bar) => bar.getAttribute('title')))
  expect(bars.length).toBeGreaterThan(1)
  for (const bar of bars) expect(Math.abs((numbersIn(bar).at(-1) ?? 0) - 30)).toBeLessThan(6)
})

test('Traces lists a get as a get, and the filter finds it', async ({ win, lab }) => {
  await win.showTab('Traces')
  await lab.call('key.get', { key: KEY, from: NEXT })
  await win.page.getByRole('searchbox', { name: 'Filter by method' }).fill('get')
  await expect(win.page.getByRole('list', { name: 'Traces' }).getByRole('button').first()).toContainText(
    `get ${KEY} from ${NEXT.slice(0, 4)}`
  )
})

test('before two neighbours hang, the window says how many keys will fail', async ({ win, lab }) => {
  const { rows } = await atRest(lab)
  await win.click(NODE)
  await win.click(NEXT, { modifiers: ['Shift'] })
  await win.inspector.getByRole('button', { name: 'Hang' }).click()
  const dialog = win.page.getByRole('alertdialog')
  await expect(dialog).not.toContainText('All keys stay reachable')
  const promised = Number(/of (\d+) keys? fail/.exec((await dialog.textContent()) ?? '')?.[1])
  await dialog.getByRole('button', { name: 'Hang 2 nodes' }).click()
  await win.expectState(NEXT, 'hung')
  await expect(async () => {
    const replies = await Promise.all(rows.map(({ key }) => lab.reply('key.get', { key })))
    expect(replies.filter(({ ok }) => !ok)).toHaveLength(promised)
  }).toPass()
})

test.describe('machines', () => {
  test.use({ seed: NO_RING })

  test('the bold row has the extremes of the bars', async ({ win, lab }) => {
    await lab.call('lab.start', { count: 4, places: 4, sampleKeys: 200 })
    await win.expectIdeal(16)
    await win.showTab('Nodes')
    await win.rows('Nodes').first().click()
    await win.inspector.getByRole('button', { name: /^Machine \d/ }).click()
    const section = win.inspector.getByRole('region', { name: 'Machines' })
    await expect(section.getByRole('listitem')).toHaveCount(4)
    const bars = (await section.locator('li .num').allTextContents()).map(Number)
    await expect(section.locator('tr.strong td')).toHaveText([Math.min(...bars), Math.max(...bars)].map(String))

    const { nodes } = await lab.call('lab.state', {})
    for (const { id, machine } of nodes) if (machine === nodes[0]?.machine) await lab.call('node.crash', { node: id })
    await expect(section.locator('li .num').filter({ hasText: /^0$/ })).toHaveCount(1)
    await expect(section.locator('tr.strong td').first(), 'a crashed machine is left out').toHaveText(/^[1-9]/)
  })

  test('beside ordinary nodes, the estimates say that they give all keys to the machines', async ({ win, lab }) => {
    await lab.call('lab.start', { count: 4, sampleKeys: 200 })
    await lab.call('node.addMany', { count: 1, places: 4 })
    await win.expectIdeal(8)
    const { nodes } = await lab.call('lab.state', {})
    await win.select(nodes.find(({ machine }) => machine !== undefined)!.id)
    await win.inspector.getByRole('button', { name: /^Machine \d/ }).click()
    const section = win.inspector.getByRole('region', { name: 'Machines' })
    await expect(section.getByRole('row', { name: /^4 each/ }).getByRole('cell')).toHaveText(['200', '200'])
    await expect(section).toContainText('if the machines alone held all current keys')
  })
})
