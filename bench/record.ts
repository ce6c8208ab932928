/**
 * A half-hour recording of 64 nodes at 200 requests per second: its size, its cost per put, and the window's seek time.
 * A few seconds of a real run are repeated to fill the time, which makes no difference to a recording.
 */
import { join } from 'node:path'
import type { LabState } from '../src/shared/model/types'
import type { RpcColumns } from '../src/shared/recording/rpc-columns'
import type { Batch } from '../src/shared/model/schemas/stream'
import { RunWriter, runName } from '../src/main/recorder/run-writer'
import { Recording } from '../src/main/recorder/recording'
import { median, quantile, type Report } from './figures'
import { startedRing } from './ring'
import { ServedLab } from './served-lab'

const NODES = 64
const PER_SECOND = 200
const TAKEN_MS = 20_000
const SEEKS = 60
const SCRUB_MS = 5000

interface Take {
  /** Requests that were answered. */
  perSecond: number
  state: LabState
  parts: { batch: Batch; calls: RpcColumns[] }[]
}

export interface RecordingOptions {
  runs: number
  /** Puts of each run. */
  puts: number
  /** The length of the recording. */
  minutes: number
}

/** Adds the figures of the recording. */
export async function recordFigures(report: Report, { runs, puts, minutes }: RecordingOptions): Promise<void> {
  await putCost(report, runs, puts)
  const take = await takeOf(NODES)
  const recording = await longRecord(take, ({ info }) => info.toMs >= minutes * 60_000)
  const { bytes, fromMs, toMs, rpcs, stretches } = recording.info
  const whole = stretches.find(({ detail }) => detail === 'whole')
  const moments = stretches.find(({ detail }) => detail !== 'coarse')
  const back = (ms: number | undefined): string => `${((toMs - (ms ?? toMs)) / 60_000).toFixed(1)} min`
  report.add({
    name: `record_mb/${NODES}_${minutes}min`,
    value: bytes / 1e6,
    unit: 'MB',
    note: `${Math.round(take.perSecond)} requests per second, ${rpcs.toLocaleString('en')} calls; back ${back(fromMs)}, any moment ${back(moments?.fromMs)}, every call ${back(whole?.fromMs)}`
  })
  const { inBrowser, openPage } = await import('./frames')
  await inBrowser('seeking', async (browser) => {
    const lab = await ServedLab.start({
      nodes: 2,
      prepare: (settings) => keepOnDisk(recording, join(settings, 'record'))
    })
    try {
      const { page } = await openPage(browser, lab)
      await page.getByRole('button', { name: 'More', exact: true }).click()
      await page.getByRole('menuitem', { name: 'Recordings…' }).click()
      await page.getByRole('button', { name: /^Open the run of/ }).click()
      await page.locator('.banner.past').waitFor({ timeout: 120_000 })
      const tookMs = await page.evaluate<number[]>(SEEK(SEEKS))
      const frames = await page.evaluate<number>(SCRUB(SCRUB_MS))
      report.add({
        name: `seek_p95_ms/${NODES}`,
        value: quantile(tookMs, 0.95),
        unit: 'ms',
        note: `from a press on the session strip to the moment on screen, ${SEEKS} random positions; median ${median(tookMs).toFixed(0)} ms`
      })
      report.add({
        name: `scrub_frames_per_s/${NODES}`,
        value: (frames / SCRUB_MS) * 1000,
        unit: '/s',
        note: 'while the pointer drags over the session, no GPU'
      })
    } finally {
      await lab.stop()
    }
  })
}

/** Puts with the recorder on and off, in alternating runs. */
async function putCost(report: Report, runs: number, count: number): Promise<void> {
  const bench = await startedRing(5)
  const { record } = bench.lab.model
  const append = record.append.bind(record)
  const perSecond = { on: [] as number[], off: [] as number[] }
  const cpuUs = { on: [] as number[], off: [] as number[] }
  for (let run = 0; run <= runs; run++)
    for (const mode of ['on', 'off'] as const) {
      record.append = mode === 'on' ? append : () => undefined
      const request = { op: 'put' as const, count, inFlight: 16, valueBytes: 100, prefix: 'record-' }
      const before = process.cpuUsage()
      const result = await bench.host.call('workload', request)
      const { user, system } = process.cpuUsage(before)
      // The first run warms up.
      if (run === 0) continue
      perSecond[mode].push(result.perSecond)
      cpuUs[mode].push((user + system) / count)
    }
  record.append = append
  await bench.close()
  const [on, off] = [median(perSecond.on), median(perSecond.off)]
  report.add({
    name: 'record_put_cost_pct',
    value: Math.max(0, (1 - on / off) * 100),
    unit: '%',
    note:
      `${Math.round(on)} puts per second with recording, ${Math.round(off)} without; ` +
      `${median(cpuUs.on).toFixed(0)} and ${median(cpuUs.off).toFixed(0)} µs of total CPU time per put`
  })
}

/** Some seconds of a real ring under a steady load. */
export async function takeOf(nodes: number): Promise<Take> {
  const bench = await startedRing(nodes)
  const { lab } = bench
  const parts: Take['parts'] = []
  let calls: RpcColumns[] = []
  let state: LabState | null = null
  const unsubscribe = lab.listenCalls((columns) => void calls.push(columns))
  const mix = { get: 50, put: 45, delete: 5 }
  const load = { asks: 'keys', mix, keys: 1000, distribution: 'uniform', valueBytes: 64 } as const
  const begun = { ...load, inFlight: 64, ratePerSecond: PER_SECOND, forMs: TAKEN_MS + 5000, seed: 1 }
  const started = await lab.handle('load.start', begun)
  if (!started.ok) throw new Error(started.error.message)
  const stop = lab.subscribe((update) => {
    if (update.kind === 'state') state = update.state
    else parts.push({ batch: update, calls })
    calls = []
  })
  await new Promise((resolve) => setTimeout(resolve, TAKEN_MS))
  stop()
  unsubscribe()
  const stopped = await lab.handle('load.stop', {})
  if (!stopped.ok) throw new Error(stopped.error.message)
  const { answered, tookMs } = stopped.value.workload
  await bench.close()
  if (state === null) throw new Error('lab sent no state')
  return { state, parts, perSecond: (answered * 1000) / tookMs }
}

/** Repeats the take, shifted in time, until the recording is long enough. */
export async function longRecord(
  { state, parts }: Take,
  isLong: (recording: Recording) => boolean
): Promise<Recording> {
  const recording = new Recording({ ...state, seq: 0, atMs: 0 })
  let [seq, atMs, call] = [0, 0, 1]
  while (!isLong(recording)) {
    const [seqShift, msShift] = [seq - state.seq, atMs - state.atMs]
    for (const { batch, calls } of parts) {
      const events = batch.events.map((event) => ({ ...event, seq: event.seq + seqShift, atMs: event.atMs + msShift }))
      const { firstSeq, lastSeq } = batch
      const numbered = calls.map((columns) => {
        const first = call
        call += columns.atMs.length
        return {
          ...columns,
          first,
          atMs: columns.atMs.map((ms) => ms + msShift),
          seq: new Uint32Array(columns.seq.length)
        }
      })
      seq = lastSeq + seqShift
      atMs = batch.atMs + msShift
      recording.append({ ...batch, firstSeq: firstSeq + seqShift, lastSeq: seq, atMs, events }, numbered)
    }
    // Blocks are compressed asynchronously, so yield to the event loop.
    await recording.settled()
  }
  return recording
}

async function keepOnDisk(recording: Recording, folder: string): Promise<void> {
  const refuse = (reason: string): never => {
    throw new Error(reason)
  }
  const bounds = { mostBytes: Infinity, fileBytes: 8 * 1024 * 1024 }
  await recording.keepIn(new RunWriter(folder, runName(Date.now() - 3_600_000, 1), bounds, refuse))
  await recording.keepIn(null)
}

/** Clicks the session strip at fixed pseudo-random positions; ms from each click until the moment is on screen. */
const SEEK = (seeks: number): string => `(async () => {
  const strip = document.querySelector('[data-testid="session-strip"]')
  const box = strip.getBoundingClientRect()
  const shown = () => document.querySelector('.banner.past b')?.textContent
  const frame = () => new Promise((resolve) => requestAnimationFrame(resolve))
  const painted = () => new Promise((resolve) => requestAnimationFrame(() => {
    const { port1, port2 } = new MessageChannel()
    port1.onmessage = resolve
    port2.postMessage(null)
  }))
  const took = []
  for (let i = 0, at = 0.5; i < ${seeks}; i++) {
    at = (at + 0.381966) % 1
    const clientX = box.left + 20 + at * (box.width - 60)
    const options = { bubbles: true, clientX, clientY: box.top + 12, pointerId: 1, button: 0 }
    const before = shown()
    strip.setPointerCapture = () => {}
    const startMs = performance.now()
    strip.dispatchEvent(new PointerEvent('pointerdown', options))
    while (shown() === before) await frame()
    await painted()
    took.push(performance.now() - startMs)
    for (let rest = 0; rest < 6; rest++) await frame()
  }
  return took
})()`

/** Drags over the whole session and back; the frames that were drawn meanwhile. */
const SCRUB = (ms: number): string => `(async () => {
  const strip = document.querySelector('[data-testid="session-strip"]')
  const box = strip.getBoundingClientRect()
  strip.setPointerCapture = () => {}
  strip.hasPointerCapture = () => true
  const startMs = performance.now()
  let frames = 0
  for (let now = startMs; now - startMs < ${ms}; now = performance.now()) {
    const share = Math.abs((((now - startMs) / ${ms}) * 2) - 1)
    const clientX = box.left + 20 + share * (box.width - 60)
    strip.dispatchEvent(new PointerEvent('pointermove', { bubbles: true, clientX, clientY: box.top + 12, pointerId: 1 }))
    await new Promise((resolve) => requestAnimationFrame(resolve))
    frames++
  }
  return frames
})()`
