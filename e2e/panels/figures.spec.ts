/** Figures that depend on time, on the scroll position or on earlier rings, and what an open panel costs the lab. */
import type { LabWindow } from '../window/lab-window'
import { NO_RING, sampleKeys } from '../window/ring'
import { type Call, expect, seedLab, test } from '../window/test'
import { ACTIONS, atRest, KEY, NEXT, NODE, SEED } from './actions'

test.use({ seed: SEED })

const numbersIn = (text: string | null): number[] => (text?.match(/\d+(\.\d+)?/g) ?? []).map(Number)
const countOf = (calls: readonly Call[], ...commands: string[]): number =>
  calls.filter(({ command }) => commands.includes(command)).length

async function openKey(win: LabWindow): Promise<void> {
  await win.showTab('Keys')
  await win.rows('Keys').filter({ hasText: KEY }).click()
  await expect(win.inspector.getByRole('region', { name: 'Path' })).toBeVisible()
}

test('an open key sends one get, and an idle ring causes no reads', { tag: '@ci' }, async ({ win, lab, calls }) => {
  await openKey(win)
  await ACTIONS.import.run(lab)
  await expect(win.inspector.getByRole('region', { name: 'Value' })).toContainText('imported')
  const passes = async (ms: number): Promise<void> => {
    const { atMs } = await lab.call('lab.alive', {})
    await expect.poll(async () => (await lab.call('lab.alive', {})).atMs).toBeGreaterThan(atMs + ms)
  }
  // The slowest throttle is that of the suggested key.
  await passes(3000)
  const reads = countOf(calls, 'key.list', 'key.history')
  await passes(5000)
  expect(countOf(calls, 'key.list', 'key.history')).toBe(reads)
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
    `get ${NEXT.slice(0, 4)}`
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
  })
})
