/** What an open Keys table and an open key cost in a large ring under load: for one window, and for a class of viewers. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Browser, Page } from '@playwright/test'
import { bodyOf, TestViewer } from '../src/main/gateway/share/test/test-viewer'
import type { ViewerReply } from '../src/shared/api/viewer'
import { median, type Report } from './figures'
import { Client, inBrowser, metrics, openPage } from './frames'
import { processorMs } from './processor'
import { ServedLab } from './served-lab'

const NODES = 8
const VIEWERS = 500
const REQUESTS_PER_SECOND = 100
const SAMPLE_MS = 15_000
const SPREAD_MS = 2000
const SCROLLS = 9

interface Read {
  command: string
  request: unknown
}

export async function panelFigures(report: Report, app: string, keys: number): Promise<void> {
  await inBrowser('panels', async (browser) => {
    const lab = await ServedLab.start({ app, nodes: NODES })
    try {
      const { page, session } = await openPage(browser, lab)
      await page.goto('about:blank')
      const client = await Client.open(lab.origin, session)
      await client.fill(keys)
      client.close()
      await lab.call('load.start', { forMs: 600_000, ratePerSecond: REQUESTS_PER_SECOND, keys: 1000 })
      await windowFigures(report, lab, page, keys)
      await page.close()
      await classFigures(report, lab, browser)
    } finally {
      await lab.stop()
    }
  })
}

/** Opens the Keys table and a key at `url`, and passes each read of keys that the page sends to `onRead`. */
async function openPanels(page: Page, url: string, onRead: (read: Read) => void): Promise<void> {
  page.on('websocket', (socket) =>
    socket.on('framesent', ({ payload }) => {
      const frame = JSON.parse(String(payload)) as Partial<Read>
      if (frame.command === 'key.list' || frame.command === 'key.history') onRead(frame as Read)
    })
  )
  page.setDefaultTimeout(120_000)
  await page.goto(url)
  await page.getByRole('button', { name: 'Tables', exact: true }).click()
  await page.getByRole('tab', { name: 'Keys', exact: true }).click()
  const grid = page.getByRole('grid', { name: 'Keys' })
  await grid.locator('.data-row').first().waitFor()
  await grid.evaluate((element) => element.scrollTo(0, element.scrollHeight))
  await grid.locator('.data-row').filter({ hasText: 'user:' }).last().dispatchEvent('click')
  await sleep(3000)
}

/** The CPU time of the lab per second of a sample, and the load that it served. A busy machine lowers both. */
async function sampleLab(lab: ServedLab): Promise<{ labMs: number; served: string }> {
  const read = async () => ({
    answered: (await lab.call('lab.state', {})).workload?.answered ?? 0,
    cpuMs: processorMs(lab.processId) ?? Number.NaN,
    atMs: performance.now()
  })
  const before = await read()
  await sleep(SAMPLE_MS)
  const after = await read()
  const perSecond = (name: 'answered' | 'cpuMs'): number =>
    ((after[name] - before[name]) / (after.atMs - before.atMs)) * 1000
  return { labMs: perSecond('cpuMs'), served: `${Math.round(perSecond('answered'))} requests served per second` }
}

async function windowFigures(report: Report, lab: ServedLab, page: Page, keys: number): Promise<void> {
  let reads = 0
  await openPanels(page, lab.origin, () => reads++)
  const thread = await page.context().newCDPSession(page)
  await thread.send('Performance.enable', { timeDomain: 'threadTicks' })
  const threadMs = async (): Promise<number> => ((await metrics(thread)).get('ThreadTime') ?? Number.NaN) * 1000
  const before = { reads, threadMs: await threadMs() }
  const { labMs, served } = await sampleLab(lab)
  const add = (name: string, value: number, unit: string): void =>
    report.add({ name: `panels_${name}/${keys}`, value, unit })
  add('reads_per_s', ((reads - before.reads) / SAMPLE_MS) * 1000, '/s')
  add('page_ms_per_s', (((await threadMs()) - before.threadMs) / SAMPLE_MS) * 1000, 'ms')
  report.add({ name: `panels_lab_ms_per_s/${keys}`, value: labMs, unit: 'ms', note: served })
  const tookMs: number[] = []
  for (let i = 1; i <= SCROLLS; i++) tookMs.push(await page.evaluate<number>(SCROLL(i / (SCROLLS + 1))))
  add('scroll_ms', median(tookMs), 'ms')
}

/** One viewer is a real page. The others repeat each of its reads, as pages with the same panels would. */
async function classFigures(report: Report, lab: ServedLab, browser: Browser): Promise<void> {
  const { sharing } = await lab.call('share.start', { host: '127.0.0.1', port: 0 })
  const link = sharing?.links[0] ?? ''
  const viewers: TestViewer[] = []
  const tally = { reads: 0, refused: 0 }
  const repeat = async (viewer: TestViewer, { command, request }: Read): Promise<void> => {
    // Real pages are not in step, so fewer of them share a reply.
    await sleep(Math.random() * SPREAD_MS)
    if (viewer.socket.readyState !== viewer.socket.OPEN) return
    tally.reads++
    const frame = await viewer.send(command, request)
    // Decoding every reply would load the machine, and a refusal is short.
    if (frame.length < 200 && !(bodyOf(frame) as ViewerReply).ok) tally.refused++
  }
  try {
    const page = await browser.newPage({ viewport: { width: 1440, height: 900 } })
    await openPanels(page, link, (read) => viewers.forEach((viewer) => void repeat(viewer, read)))
    const others = Array.from({ length: VIEWERS - 1 }, () => TestViewer.open(link, { keepsFrames: false }))
    viewers.push(...(await Promise.all(others)))
    await sleep(3000)
    Object.assign(tally, { reads: 0, refused: 0 })
    const { labMs, served } = await sampleLab(lab)
    const note = `${Math.round((tally.reads / SAMPLE_MS) * 1000)} reads per second, ${tally.refused} refused, ${served}`
    report.add({ name: `panels_viewers_lab_ms_per_s/${VIEWERS}`, value: labMs, unit: 'ms', note })
  } finally {
    for (const { socket } of viewers) socket.terminate()
  }
}

/** Scrolls to a share of the table; ms until the rows there have their text. */
const SCROLL = (share: number): string => `(async () => {
  const grid = document.querySelector('[role=grid][aria-label=Keys]')
  const first = () => grid.querySelector('.data-row')
  const [startMs, before] = [performance.now(), first().ariaRowIndex]
  grid.scrollTo(0, grid.scrollHeight * ${share})
  while (first().ariaRowIndex === before || first().textContent === '') await new Promise(requestAnimationFrame)
  return performance.now() - startMs
})()`
