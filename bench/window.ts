/** The desktop app: the time from process start to a live ring on screen, and the frame rate under load. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { performance } from 'node:perf_hooks'
import { _electron as electron, type Page } from '@playwright/test'
import { COUNT_FRAMES } from './count-frames'
import { median, type Report } from './figures'
import { processorShare } from './processor'

const FRAMES_MS = 5000
/** How long a thousand nodes may take until they are on screen. */
const CROWD_MS = 90_000
/** Longer than the window stays active without user input. */
const COME_TO_REST_MS = 20_000
const REST_MS = 20_000

/** Runs `measure` in the desktop app's window once all nodes are on screen. Throws without Electron or a display. */
async function inWindow<T>(
  root: string,
  nodes: number,
  measure: (page: Page, startMs: number, processId: number) => Promise<T>,
  timeoutMs = 30_000
): Promise<T> {
  const data = mkdtempSync(join(tmpdir(), 'torus-lab-bench-'))
  const args = ['.', '--force-device-scale-factor=1', '--disable-gpu', `--user-data-dir=${data}`, `--nodes=${nodes}`]
  if (process.getuid?.() === 0) args.push('--no-sandbox')
  const startMs = performance.now()
  const executablePath = require('electron') as unknown as string
  const app = await electron.launch({ executablePath, args, cwd: root })
  try {
    const page = await app.firstWindow()
    const last = page.locator('[data-node][data-state="running"]').nth(nodes - 1)
    await last.waitFor({ state: 'attached', timeout: timeoutMs })
    return await measure(page, performance.now() - startMs, app.process().pid ?? 0)
  } finally {
    await app.close()
    rmSync(data, { recursive: true, force: true })
  }
}

async function framesUnderLoad(page: Page, framesMs: number): Promise<{ steady: number; flooded: number }> {
  await page.evaluate(PERIODIC_LOOKUPS(framesMs))
  const steady = await framesPerSecondIn(page, framesMs)
  await page.evaluate(FLOOD)
  return { steady, flooded: await framesPerSecondIn(page, framesMs) }
}

async function framesPerSecondIn(page: Page, ms: number): Promise<number> {
  return ((await page.evaluate<number>(COUNT_FRAMES(ms))) / ms) * 1000
}

/** Looks a key up every 125 ms, each drawn hop by hop. */
const PERIODIC_LOOKUPS = (ms: number): string => `{
  const timer = setInterval(() => {
    const key = 'frames-' + Math.random()
    void window.torusLab.call('key.lookup', { key }).catch(() => {})
  }, 125)
  setTimeout(() => clearInterval(timer), ${ms})
}`
const FLOOD = `void window.torusLab.call('key.generate', { count: 20000, prefix: 'frames:' })`

/** Frames a second with a thousand nodes on screen. */
export async function crowdedWindow(report: Report, app: string): Promise<void> {
  try {
    const value = await inWindow(app, 1000, (page) => framesPerSecondIn(page, FRAMES_MS), CROWD_MS)
    report.add({ name: 'frames_per_s/1000', value, unit: '/s', note: 'live ring, no GPU' })
  } catch (cause) {
    console.log(`window not measured: ${cause instanceof Error ? cause.message.split('\n')[0] : String(cause)}`)
  }
}

export async function windowFigures(report: Report, app: string, runs: number): Promise<void> {
  try {
    const starts: number[] = []
    for (let run = 0; run < runs; run++) starts.push(await inWindow(app, 16, (_, startMs) => Promise.resolve(startMs)))
    report.add({
      name: 'start_to_ring_ms',
      value: median(starts),
      unit: 'ms',
      note: `16 nodes running in the window, median of ${runs}, with the test driver's own start`
    })
    const frames = await inWindow(app, 64, (page) => framesUnderLoad(page, FRAMES_MS))
    report.add({
      name: 'frames_per_s/64',
      value: frames.steady,
      unit: '/s',
      note: 'live ring, eight lookups per second, no GPU'
    })
    report.add({
      name: 'flooded_frames_per_s/64',
      value: frames.flooded,
      unit: '/s',
      note: 'while 20,000 keys are written as fast as possible'
    })
    const share = await inWindow(app, 16, async (_, __, processId) => {
      await new Promise((resolve) => setTimeout(resolve, COME_TO_REST_MS))
      return processorShare(processId, REST_MS)
    })
    if (share === null) return console.log('window_idle_cpu_pct/16 not measured: there is no /proc')
    report.add({
      name: 'window_idle_cpu_pct/16',
      value: share,
      unit: '% of a core',
      note: 'all processes of the desktop app, its nodes included; the window is visible and gets no input'
    })
  } catch (cause) {
    console.log(`window not measured: ${cause instanceof Error ? cause.message.split('\n')[0] : String(cause)}`)
  }
}
