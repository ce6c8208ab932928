/** The lab's measurements of itself, and the window's warning about an overloaded host. */
import type { SocketToWindow } from '../../src/shared/api/connection'
import type { LagView } from '../../src/shared/model/types'
import { startProgram } from '../harness/process'
import { violationsOf } from '../window/axe'
import type { LabWindow } from '../window/lab-window'
import { expect, test } from '../window/test'

type Box = { x: number; y: number; width: number; height: number } | null

const touch = (a: Box, b: Box): boolean =>
  a !== null && b !== null && a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height

const card = (win: LabWindow, name: string) => win.page.getByRole('region', { name, exact: true })

test('bytes, requests and lag match the lab', { tag: '@served' }, async ({ win, lab }) => {
  await win.showTab('Statistics')
  const before = (await lab.call('lab.state', {})).load
  const data = 'x'.repeat(20_000)
  for (let i = 0; i < 10; i++) await lab.call('key.put', { key: `big:${i}`, value: { encoding: 'utf8', data } })
  await expect.poll(async () => (await lab.call('lab.state', {})).load.requests).toBe(before.requests + 10)
  await expect.poll(async () => (await lab.call('lab.state', {})).load.bytes).toBeGreaterThan(before.bytes + 40_000)
  await expect(card(win, 'Now')).toContainText(/bytes moved since the start[\d.]+ (KiB|MiB)/)
  await expect(card(win, 'Now')).toContainText(/worst in the last second[\d.]+ (ms|s)/)
  await win.page.getByRole('radio', { name: 'Tables' }).click()
  await expect(
    card(win, 'Requests per second')
      .getByRole('cell', { name: /^([1-9]|10)$/ })
      .first()
  ).toBeVisible()
})

test('Statistics says that it omits a request sent straight to a node', { tag: '@served' }, async ({ win, lab }) => {
  await win.showTab('Statistics')
  const { nodes, keys, load } = await lab.call('lab.state', {})
  const put = startProgram(process.execPath, ['out/main/cli.cjs', 'put', 'direct', '1', '--at', nodes[0]!.address])
  expect(await put.ended).toBe(0)
  await expect.poll(async () => (await lab.call('lab.state', {})).keys).toBe(keys + 1)
  expect((await lab.call('lab.state', {})).load.requests).toBe(load.requests)
  await expect(card(win, 'Now')).toContainText('requests/s through the lab')
  await expect(card(win, 'Latency')).toContainText('No requests to show.')
})

test('Statistics says that latency and hops omit a load, whose latency is in the Load panel', async ({ win, lab }) => {
  await win.barButton('Experiments').click()
  await win
    .button(/Send 200 requests per second/)
    .first()
    .click()
  await expect.poll(async () => (await lab.call('lab.state', {})).workload?.answered).toBeGreaterThan(0)
  await win.showTab('Statistics')
  await expect(win.panel('Statistics')).not.toContainText('has finished')
  await expect(win.panel('Statistics')).toContainText('loads (see the Load panel)')
  for (const name of ['Latency', 'Forward hops']) await expect(card(win, name)).toContainText('This card omits loads')
  await win.showTab('Load')
  await expect(win.panel('Load')).toContainText(/p50[\d.]+ ms/)
  await lab.call('load.stop', {})
})

test('an overloaded host is reported, with a remedy, and leaves a running task visible', async ({ win, lab }) => {
  const { page } = win
  const late = (atMs: number): LagView => ({ atMs, p50Ms: 80, p99Ms: 640, maxMs: 640 })
  let isLate = true
  const notice = page.locator('.banner.busy')
  const task = { task: 't', title: 'Generate 200 keys', done: 7, total: 200, state: 'running', startedAtMs: 0 } as const
  // Forward every frame, changing only the host's lag and its tasks.
  await page.routeWebSocket(/\/door$/, (socket) => {
    const server = socket.connectToServer()
    server.onMessage((data) => {
      const frame = JSON.parse(String(data)) as SocketToWindow
      if (frame.t === 'update' && frame.update.kind === 'batch' && frame.update.load?.lag && isLate)
        frame.update.load.lag = late(frame.update.load.lag.atMs)
      if (frame.t === 'update' && frame.update.kind === 'state') frame.update.state.tasks = [task]
      socket.send(JSON.stringify(frame))
    })
  })
  await page.reload()
  await expect(notice).toContainText('Host is overloaded: its event loop runs 640 ms late')
  for (const colorScheme of ['dark', 'light'] as const) {
    await page.emulateMedia({ colorScheme })
    await expect(page.locator('html')).toHaveAttribute('data-theme', colorScheme)
    expect(await violationsOf(page)).toEqual([])
  }
  const card = page.getByRole('list', { name: 'Running tasks' })
  for (const [width, height] of [
    [390, 844],
    [880, 600],
    [1440, 900]
  ] as const) {
    await page.setViewportSize({ width, height })
    await expect(async () => {
      const [above, below] = [await notice.boundingBox(), await card.boundingBox()]
      expect(above!.y + above!.height).toBeLessThanOrEqual(below!.y)
    }).toPass()
  }
  await notice.getByRole('button', { name: 'Run at ¼×' }).click()
  await expect.poll(async () => (await lab.call('lab.state', {})).clock.rate).toBe(0.25)
  await expect(notice.getByRole('button', { name: 'Pause maintenance' })).toBeVisible()
  isLate = false
  await lab.call('clock.set', { rate: 1 })
  await expect(notice).toBeHidden()
})

test('messages hide no label of the ring', async ({ win, lab }) => {
  const { page } = win
  for (const { width, height } of [
    { width: 1440, height: 900 },
    { width: 1024, height: 700 }
  ]) {
    await page.setViewportSize({ width, height })
    // Use three different messages: a repeated one is counted, not shown again.
    for (let i = 0; i < 3; i++) {
      await page.evaluate((last) => void (location.hash = `#/node/ffff000${last}`), i)
      await expect(win.messages.getByRole('listitem')).toHaveCount(i + 1)
    }
    const messages = await win.messages.boundingBox()
    const discs = await win.ring.locator('[data-node]').all()
    expect(discs).toHaveLength(8)
    for (const disc of discs) expect(touch(messages, await disc.boundingBox())).toBe(false)
    for (const dismiss of await win.messages.getByRole('button', { name: 'Dismiss' }).all())
      await dismiss.click({ trial: true })
    while ((await win.messages.getByRole('button', { name: 'Dismiss' }).count()) > 0)
      await win.messages.getByRole('button', { name: 'Dismiss' }).first().click()
  }
  expect((await lab.call('lab.state', {})).health.live).toBe(8)
})
