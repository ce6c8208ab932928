/** The drawing of the ring: in-place updates, lookup paths, ownership after a join, and the protocol clock. */
import { steadyDelay } from '../../src/shared/model/fault'
import type { Hop, LookupView } from '../../src/shared/model/types'
import type { SocketClient } from '../window/client'
import { turnOf } from '../window/lab-window'
import { RING_16, RING_8, hashId, idOf, keysOf, ownerOf } from '../window/ring'
import { type Call, expect, test } from '../window/test'

const short = (id: string) => id.slice(0, 4)

test('nodes are drawn at their true angles, or evenly spaced', async ({ win }) => {
  const { ids } = RING_8
  const circle = await win.circle(ids[0] ?? '', ids[4] ?? '')
  for (const id of ids) {
    const centre = await win.centreOf(id)
    const turn = (Math.atan2(centre.x - circle.x, circle.y - centre.y) / (2 * Math.PI) + 1) % 1
    expect(Math.abs(turn - turnOf(id)), short(id)).toBeLessThan(0.002)
    expect(Math.abs(Math.hypot(centre.x - circle.x, centre.y - circle.y) - circle.radius), short(id)).toBeLessThan(1)
  }
  await win.chooseFromMenuRadio('View', 'Even spacing')
  const gap = 2 * circle.radius * Math.sin(Math.PI / ids.length)
  await expect
    .poll(async () => {
      const centres = await Promise.all(ids.map((id) => win.centreOf(id)))
      const gaps = centres.map((p, i) => {
        const q = centres[(i + 1) % centres.length] ?? p
        return Math.hypot(p.x - q.x, p.y - q.y)
      })
      return Math.max(...gaps.map((one) => Math.abs(one - gap)))
    })
    .toBeLessThan(1.5)
})

test('the ring is changed in place: what was drawn stays the same element', async ({ win, lab }) => {
  const unchanged = RING_8.ids[3] ?? ''
  const element = await win.disc(unchanged).elementHandle()
  const ring = await win.ring.elementHandle()
  await lab.call('node.add', { id: idOf('7000') })
  await expect(win.disc(idOf('7000'))).toHaveAttribute('data-state', 'running')
  await lab.call('node.crash', { node: RING_8.ids[6] ?? '' })
  await expect(win.disc(RING_8.ids[6] ?? '')).toHaveAttribute('data-state', 'crashed')
  await lab.call('key.put', { key: 'more', value: { encoding: 'utf8', data: '1' } })
  const same = await win.page.evaluate(
    ([node, svg, id]) => {
      const now = document.querySelector(`[data-testid="ring"] [data-node="${String(id)}"]`)
      return node === now && svg === document.querySelector('[data-testid="ring"]')
    },
    [element, ring, unchanged] as const
  )
  expect(same).toBe(true)
})

test('key density shows as bars that grow', async ({ win, lab }) => {
  const ink = () =>
    win.page.getByTestId('ring-keys').evaluate((canvas: HTMLCanvasElement) => {
      const { data } = canvas.getContext('2d')?.getImageData(0, 0, canvas.width, canvas.height) ?? { data: [] }
      let inked = 0
      for (let i = 3; i < data.length; i += 4) if ((data[i] ?? 0) > 128) inked++
      return inked
    })
  await expect.poll(ink).toBeGreaterThan(100)
  const before = await ink()
  await lab.call('key.generate', { count: 600, prefix: 'dense:' })
  await expect.poll(ink).toBeGreaterThan(before * 1.2)
})

test('canvases follow the pixel ratio of the screen that the window moves to', async ({ win, lab }) => {
  const { page } = win
  // A headless browser changes its pixel ratio without firing the media query's event.
  await page.addInitScript(() => {
    const real = window.matchMedia.bind(window)
    const screens = new EventTarget()
    window.matchMedia = (query) => (query.includes('resolution') ? (screens as MediaQueryList) : real(query))
    addEventListener('another-screen', () => screens.dispatchEvent(new Event('change')))
  })
  await page.reload()
  await win.expectIdeal(8)
  await win.showTab('Faults')
  const screen = await page.context().newCDPSession(page)
  for (const deviceScaleFactor of [2, 1.5]) {
    const size = { width: 1440, height: 900, mobile: false }
    await screen.send('Emulation.setDeviceMetricsOverride', { ...size, deviceScaleFactor })
    await page.evaluate(() => dispatchEvent(new Event('another-screen')))
    const ratios = async () => {
      // The motion canvas is resized only when it has something to draw.
      await lab.call('key.get', { key: 'user:0001' })
      return page
        .locator('canvas')
        .evaluateAll((all) => all.map((one) => (one as HTMLCanvasElement).width / one.getBoundingClientRect().width))
    }
    await expect
      .poll(async () => (await ratios()).map((ratio) => ratio.toFixed(1)))
      .toEqual(Array.from({ length: 3 }, () => deviceScaleFactor.toFixed(1)))
  }
  // The override would outlast this test in the shared page.
  await page.close()
})

test('the selected node shows its fingers and its predecessor', async ({ win }) => {
  await win.select(RING_8.ids[2] ?? '')
  const legend = win.page.getByRole('main', { name: 'Ring' })
  for (const word of ['Owned by', 'Finger', 'Neighbour'])
    await expect(legend.getByRole('listitem').filter({ hasText: word }).first()).toBeVisible()
  await win.chooseLayer('Fingers')
  const strokes = () => win.ring.locator('path').count()
  const without = await strokes()
  await win.chooseLayer('Fingers')
  await expect.poll(strokes).toBeGreaterThan(without)
})

test.describe('lookups', () => {
  test.use({ seed: RING_16 })

  test('a lookup is drawn hop by hop along the path it really took', { tag: '@ci' }, async ({ win, lab, calls }) => {
    const from = RING_16.ids[0] ?? ''
    const key = await farKey(lab, from)
    await win.request('Get', key, { from })
    const lookup = await replyOf(calls)
    expect(lookup.path.length).toBeGreaterThan(1)
    expect(lookup.path[0]?.from).toBe(from)
    expect(lookup.path.at(-1)?.to).toBe(ownerOf(RING_16.ids, hashId(key)))
    expect(lookup.owner).toBe(ownerOf(RING_16.ids, hashId(key)))

    const drawn = win.ring.locator(`[data-lookup="${lookup.lookup}"] [data-hop]`)
    await expect(drawn).toHaveCount(lookup.path.length)
    const delays = await drawn
      .locator('.hop-line')
      .evaluateAll((lines) => lines.map((line) => Number.parseFloat(getComputedStyle(line).animationDelay)))
    expect(delays).toEqual([...delays].sort((a, b) => a - b))
    expect(new Set(delays).size).toBe(lookup.path.length)
    for (const hop of lookup.path)
      await expect(win.ring.getByText(hopTime(hop), { exact: true }).first()).toBeAttached()

    const hops = win.inspector.getByRole('list', { name: 'Hops' }).getByRole('listitem')
    await expect(hops).toHaveCount(lookup.path.length)
    for (const [i, hop] of lookup.path.entries()) {
      await expect(hops.nth(i)).toContainText(`${short(hop.from)} → ${short(hop.to)}`)
      await expect(hops.nth(i)).toContainText(`${hop.tookMs.toFixed(2)} ms`)
    }
    await expect(win.inspector).toContainText(`so ${short(lookup.owner ?? '')} owns it.`)
    await win.escape()
  })

  test('with reduced motion the path appears whole', async ({ win, lab, calls }) => {
    await win.page.emulateMedia({ reducedMotion: 'reduce' })
    const from = RING_16.ids[0] ?? ''
    const key = await farKey(lab, from)
    await win.request('Get', key, { from })
    const lookup = await replyOf(calls)
    const lines = win.ring.locator(`[data-lookup="${lookup.lookup}"] .hop-line`)
    await expect(lines).toHaveCount(lookup.path.length)
    expect(await lines.evaluateAll((all) => all.map((line) => getComputedStyle(line).animationName))).toEqual(
      lookup.path.map(() => 'none')
    )
  })

  test('the arc of a joining node lights up, and the caption says how many keys it now owns', async ({ win, lab }) => {
    const joiner = idOf('4200')
    const giver = ownerOf(RING_16.ids, joiner)
    const after = [...RING_16.ids, joiner]
    const moved = keysOf({ ids: after, keys: RING_16.keys }, joiner).length
    expect(moved).toBeGreaterThan(0)
    await lab.call('node.add', { id: joiner })
    await expect(win.page.getByRole('main', { name: 'Ring' })).toContainText('Changing owner')
    await expect(win.outcome).toContainText(`4200 joined. It took over ${moved} of 200 keys from ${short(giver)}.`)
    expect((await lab.call('node.detail', { node: joiner })).view.keys).toBe(moved)
  })
})

test('maintenance is paused, stepped round by round, and resumed', async ({ win, lab, calls }) => {
  await win.command('Pause or resume maintenance only')
  await expect(win.button('Resume the ring')).toHaveAttribute('aria-pressed', 'true')
  expect((await lab.call('lab.state', {})).clock.paused).toBe(true)
  const dead = RING_8.ids[3] ?? ''
  await lab.call('node.crash', { node: dead })
  await expect(win.row(dead)).toHaveAccessibleName(/crashed/)
  expect((await lab.call('key.get', { key: keysOf(RING_8, RING_8.ids[6] ?? '')[0] ?? '' })).ok).toBe(true)
  const rounds = () => calls.filter(({ command }) => command === 'clock.step').length
  await expect(async () => {
    const before = rounds()
    await win.page.keyboard.press('>')
    await expect.poll(rounds).toBe(before + 1)
    expect((await lab.call('lab.state', {})).health.behind).toEqual([])
  }).toPass({ intervals: [0] })
  expect((await lab.call('lab.state', {})).clock.paused).toBe(true)
  await win.button('Resume the ring').click()
  await expect(win.button('Pause the ring')).toBeVisible()
  expect((await lab.call('lab.state', {})).clock.paused).toBe(false)
})

test('maintenance alone is slowed down', async ({ win, lab }) => {
  await win.command('Run maintenance at ¼×')
  await win.button('Slow motion: Maintenance at 1/4×').click()
  expect((await lab.call('lab.state', {})).clock).toEqual({ rate: 0.25, paused: false })
  await win.button('Return to real time').click()
  await expect(win.button('Slow motion: Real time')).toBeVisible()
})

// With one copy, an owner calls other nodes before it answers, so longer delays time out on a busy machine.
test('injected latency holds messages back, on every link or on one', async ({ win, lab, calls }) => {
  await win.command('Delay messages')
  const dialog = win.dialog('Delay messages')
  await dialog.getByLabel('Delay, ms').fill('50')
  await dialog.getByRole('button', { name: 'Set' }).click()
  await expect(dialog.getByRole('listitem')).toHaveText(/any node → any node.*50\.00 ms/)
  await win.escape()
  const [from = '', , , far = ''] = RING_8.ids
  const key = keysOf(RING_8, far)[0] ?? ''
  await win.request('Get', key, { from })
  const lookup = await replyOf(calls)
  expect(lookup.path.length).toBeGreaterThan(0)
  expect(lookup.tookMs).toBeGreaterThan(50 * lookup.path.length)
  await win.command('Delay messages')
  await dialog.getByRole('button', { name: 'Undo the delay any node → any node' }).click()
  await expect(dialog).toContainText('No message is delayed.')
  await dialog.getByRole('combobox', { name: 'Delay from' }).click()
  await win.page.getByRole('option', { name: short(from), exact: true }).click()
  await dialog.getByLabel('Delay, ms').fill('50')
  await dialog.getByRole('button', { name: 'Set' }).click()
  await expect(dialog.getByRole('listitem')).toHaveText(new RegExp(`${short(from)} → any node.*50\\.00 ms`))
  const { faults } = await lab.call('lab.state', {})
  expect(faults.map(({ what }) => what)).toEqual([steadyDelay(from, null, 50)])
})

/** A key of the ring whose lookup takes the most hops. */
async function farKey(lab: SocketClient, from: string): Promise<string> {
  let [best, most] = ['', 0]
  for (const key of Object.keys(RING_16.keys)) {
    const hops = (await lab.call('key.lookup', { from, key })).path.length
    if (hops > most) [best, most] = [key, hops]
    if (most >= 3) break
  }
  return best
}

/** The lab's reply to the window's last get. */
async function replyOf(calls: readonly Call[]): Promise<LookupView> {
  const answered = () => calls.filter(({ command }) => command === 'key.get').at(-1)?.reply
  await expect.poll(answered).toMatchObject({ ok: true })
  return (answered() as { value: LookupView }).value
}

const hopTime = ({ tookMs }: Hop): string => (tookMs < 100 ? `${tookMs.toFixed(2)} ms` : `${Math.round(tookMs)} ms`)
