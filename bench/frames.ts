/**
 * The window in a real browser without a GPU: frame rate, script time, memory growth, first paint and click latency.
 */
import { existsSync } from 'node:fs'
import { type Browser, type CDPSession, chromium, type Page } from '@playwright/test'
import { WebSocket } from 'ws'
import { socketProtocols } from '../src/shared/api/connection'
import type { LabState } from '../src/shared/model/types'
import { median, quantile, type Report } from './figures'
import { COUNT_FRAMES } from './count-frames'
import { ServedLab } from './served-lab'

const SYSTEM_CHROMIUM = ['/usr/bin/chromium', '/usr/bin/chromium-browser', '/usr/bin/google-chrome']
/** The rate of gets that causes about 400 RPCs per second on 256 nodes. */
const GETS_FOR_400_RPCS = 100
const CLICKS = 40
/** The gateway disconnects a client with more calls in flight. */
const MOST_IN_FLIGHT = 200

interface Reply {
  ok: boolean
  value?: unknown
  error?: { message: string }
}

export interface FramesOptions {
  /** How long frames and memory are watched, ms. */
  watchMs: number
  /** The crowded ring. */
  nodes: number
  keys: number
}

/** The credentials for a second connection. */
interface Session {
  cookie: string
  secret: string
}

/** A second connection to the lab, which fills it with keys and gets them at a steady rate. */
export class Client {
  readonly #socket: WebSocket
  readonly #waiting = new Map<number, (reply: Reply) => void>()
  #calls = 0

  private constructor(socket: WebSocket) {
    this.#socket = socket
    socket.on('message', (data: Buffer) => {
      const frame = JSON.parse(String(data)) as { t: 'reply'; id: number; reply: Reply } | { t: 'update'; n: number }
      // Acknowledge each update, or the lab would drop this client.
      if (frame.t === 'update') return socket.send(JSON.stringify({ t: 'ack', n: frame.n }))
      this.#waiting.get(frame.id)?.(frame.reply)
      this.#waiting.delete(frame.id)
    })
  }

  static async open(origin: string, { cookie, secret }: Session): Promise<Client> {
    const url = `${origin.replace('http', 'ws')}/door`
    const socket = new WebSocket(url, socketProtocols(secret), { origin, headers: { cookie } })
    await new Promise((resolve, reject) => socket.once('open', resolve).once('error', reject))
    return new Client(socket)
  }

  call(command: string, request: unknown): Promise<Reply> {
    const id = ++this.#calls
    this.#socket.send(JSON.stringify({ t: 'call', id, command, request }))
    return new Promise((resolve) => this.#waiting.set(id, resolve))
  }

  /** Writes keys through one node, because a new ring would spend its time opening links between all pairs. */
  async fill(keys: number): Promise<void> {
    const state = async () => (await this.call('lab.state', {})).value as LabState
    // Until the fingers are correct, each lookup walks from neighbour to neighbour.
    while ((await state()).health.behind.length > 0) await new Promise((resolve) => setTimeout(resolve, 250))
    const from = (await state()).nodes[0]?.id
    const { ok, error } = await this.call('key.generate', { count: keys, prefix: 'user:', from })
    if (!ok) throw new Error(error?.message)
    for (let now = await state(); now.keys < keys; now = await state()) {
      const failed = now.tasks.find((task) => task.state === 'failed')
      if (failed !== undefined) throw new Error(failed.reason)
      await new Promise((resolve) => setTimeout(resolve, 250))
    }
  }

  close(): void {
    this.#socket.close()
  }
}

/** Gets of keys at a steady rate until stopped, through the node `from` or else through any. */
export class Load {
  readonly #timer: NodeJS.Timeout
  readonly #startMs = performance.now()
  #sent = 0
  answered = 0

  constructor(client: Client, perSecond: number, keys: number, from?: string) {
    const digits = Math.max(4, String(keys).length)
    this.#timer = setInterval(() => {
      const due = ((performance.now() - this.#startMs) / 1000) * perSecond
      for (; this.#sent < due && this.#sent - this.answered < MOST_IN_FLIGHT; this.#sent++) {
        const key = `user:${String((this.#sent % keys) + 1).padStart(digits, '0')}`
        void client.call('key.get', { key, from }).then(() => this.answered++)
      }
    }, 5)
  }

  get perSecond(): number {
    return (this.answered / (performance.now() - this.#startMs)) * 1000
  }

  stop(): void {
    clearInterval(this.#timer)
  }
}

/** Measures in a browser without a GPU, or prints why it cannot. */
export async function inBrowser(what: string, measure: (browser: Browser) => Promise<void>): Promise<void> {
  try {
    const executablePath = process.env['CHROMIUM_PATH'] ?? SYSTEM_CHROMIUM.find((path) => existsSync(path))
    const args = ['--disable-gpu', ...(process.getuid?.() === 0 ? ['--no-sandbox'] : [])]
    const browser = await chromium.launch({ args, ...(executablePath === undefined ? {} : { executablePath }) })
    try {
      await measure(browser)
    } finally {
      await browser.close()
    }
  } catch (cause) {
    console.log(`${what} not measured: ${cause instanceof Error ? cause.message.split('\n')[0] : String(cause)}`)
  }
}

/** Adds the figures of the window in a browser. */
export async function framesFigures(report: Report, app: string, options: FramesOptions): Promise<void> {
  await inBrowser('frames', (browser) => crowdedRing(report, app, browser, options))
}

/** Adds the window's click latency while its ring is busy. */
export async function clickFigures(report: Report, app: string): Promise<void> {
  await inBrowser('clicks', (browser) => busyClicks(report, app, browser))
}

async function crowdedRing(report: Report, app: string, browser: Browser, options: FramesOptions): Promise<void> {
  const { nodes, keys } = options
  const lab = await ServedLab.start({ app, nodes })
  try {
    const { page, session } = await openPage(browser, lab)
    const client = await Client.open(lab.origin, session)
    await client.fill(keys)
    const paints: number[] = []
    for (let run = 0; run < 3; run++) paints.push(await firstRing(page, lab, nodes))
    report.add({
      name: `first_ring_ms/${nodes}`,
      value: median(paints),
      unit: 'ms',
      note: `from opening the page to ${nodes} nodes on screen, median of 3`
    })
    const load = new Load(client, GETS_FOR_400_RPCS, keys)
    await watch(report, page, options)
    load.stop()
    client.close()
  } finally {
    await lab.stop()
  }
}

/** Frames, script, layout and memory of a page while its ring is busy. */
async function watch(report: Report, page: Page, { watchMs, nodes, keys }: FramesOptions): Promise<void> {
  const session = await page.context().newCDPSession(page)
  await session.send('Performance.enable')
  // The window's buffers are bounded; let them fill first.
  await page.evaluate<number>(COUNT_FRAMES(Math.min(30_000, watchMs)))
  const heapBefore = await heapBytes(session)
  const before = await metrics(session)
  const frames = await page.evaluate<number>(COUNT_FRAMES(watchMs))
  const after = await metrics(session)
  const heapAfter = await heapBytes(session)
  const of = (name: string) => (after.get(name) ?? 0) - (before.get(name) ?? 0)
  const seconds = Math.round(watchMs / 1000)
  const note = `${nodes} nodes, ${keys.toLocaleString('en')} keys, about 400 RPCs per second, over ${seconds} s`
  report.add({
    name: `browser_frames_per_s/${nodes}`,
    value: (frames / watchMs) * 1000,
    unit: '/s',
    note
  })
  report.add({
    name: `browser_script_ms_per_frame/${nodes}`,
    value: (of('ScriptDuration') * 1000) / frames,
    unit: 'ms',
    note: 'all script of the page'
  })
  report.add({ name: `browser_layouts_per_frame/${nodes}`, value: of('LayoutCount') / frames, unit: '' })
  report.add({
    name: `browser_heap_growth_mb/${nodes}`,
    value: (heapAfter - heapBefore) / 1e6,
    unit: 'MB',
    note: `over ${seconds} s, collected before and after; ${Math.round(heapAfter / 1e6)} MB at the end`
  })
}

/** How soon a click shows on screen while the ring is under load. */
async function busyClicks(report: Report, app: string, browser: Browser): Promise<void> {
  const lab = await ServedLab.start({ app, nodes: 64 })
  try {
    const { page, session } = await openPage(browser, lab)
    const client = await Client.open(lab.origin, session)
    await client.fill(5000)
    await firstRing(page, lab, 64)
    const load = new Load(client, 2000, 5000)
    const tookMs = await page.evaluate<number[]>(SELECT_NODES(CLICKS))
    const served = load.perSecond
    load.stop()
    client.close()
    report.add({
      name: 'click_p95_ms/64',
      value: quantile(tookMs, 0.95),
      unit: 'ms',
      note: `${CLICKS} nodes selected while 64 nodes answer ${Math.round(served)} requests per second; median ${median(tookMs).toFixed(0)} ms`
    })
  } finally {
    await lab.stop()
  }
}

/** A signed-in page with the first steps hidden. */
export async function openPage(browser: Browser, lab: ServedLab): Promise<{ page: Page; session: Session }> {
  const context = await browser.newContext({ viewport: { width: 1440, height: 900 } })
  const page = await context.newPage()
  await page.addInitScript(`localStorage.setItem('torus-lab.preferences', '{"slowMotion":"off","callout":7}')`)
  await page.goto(lab.link)
  const cookie = (await context.cookies()).map(({ name, value }) => `${name}=${value}`).join('; ')
  const secret = await page.evaluate<string>("localStorage.getItem('torus-lab.door') ?? ''")
  return { page, session: { cookie, secret } }
}

/** Reloads the page and returns the ms until `nodes` nodes are on screen, by the page's clock. */
export async function firstRing(page: Page, lab: ServedLab, nodes: number): Promise<number> {
  await page.goto(lab.origin)
  return page.evaluate<number>(`new Promise((resolve) => {
    const look = () =>
      document.querySelectorAll('[data-testid="ring"] [data-node]').length >= ${nodes}
        ? requestAnimationFrame(() => resolve(performance.now()))
        : requestAnimationFrame(look)
    look()
  })`)
}

/** Selects one node after the other; ms from each key to the frame after the inspector shows the node. */
const SELECT_NODES = (clicks: number): string => `(async () => {
  const frame = () => new Promise((resolve) => requestAnimationFrame(resolve))
  const painted = () => new Promise((resolve) => requestAnimationFrame(() => {
    const { port1, port2 } = new MessageChannel()
    port1.onmessage = resolve
    port2.postMessage(null)
  }))
  const took = []
  for (let i = 0; i < ${clicks}; i++) {
    for (let rest = 0; rest < 12; rest++) await frame()
    const shown = () => document.querySelector('.inspector h2')?.textContent
    const before = shown()
    const startMs = performance.now()
    document.body.dispatchEvent(new KeyboardEvent('keydown', { key: 'ArrowDown', code: 'ArrowDown', bubbles: true }))
    while (shown() === before) await frame()
    await painted()
    took.push(performance.now() - startMs)
  }
  return took
})()`

/** The page's performance counters, by name. */
export async function metrics(session: CDPSession): Promise<Map<string, number>> {
  const { metrics: found } = await session.send('Performance.getMetrics')
  return new Map(found.map(({ name, value }) => [name, value]))
}

async function heapBytes(session: CDPSession): Promise<number> {
  await session.send('HeapProfiler.collectGarbage')
  return (await session.send('Runtime.getHeapUsage')).usedSize
}
