/** How long exports, reports and file opens block the main thread and the host thread, on a ring with many keys. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type CommandName, parseRequest, type Request, type Responses } from '../src/shared/api/contract'
import { createLab } from '../src/main/lab/create-lab'
import type { Lab } from '../src/main/lab/lab'
import { threadedReader } from '../src/main/lab/import/reader'
import { threadedHost } from '../src/main/cluster/thread/worker-host'
import { HOST_ENTRY, PROTO_DIR } from './bench-lab'
import { median, type Report } from './figures'

const NODES = 5
/** The sampling interval of the main thread, in ms. */
const POLL_MS = 2
/** The host thread reports its lag once a second. */
const LAG_REPORT_MS = 1100

/** Adds the longest stall of both threads for each command, as medians of `runs`. */
export async function holdFigures(report: Report, runs: number, keys: number): Promise<void> {
  const settingsFolder = mkdtempSync(join(tmpdir(), 'torus-lab-holds-'))
  try {
    const first = labIn(settingsFolder)
    await call(first, 'settings.set', { keepRecord: true })
    await call(first, 'lab.start', { count: NODES, sampleKeys: 0 })
    await call(first, 'key.generate', { count: keys })
    await until(() => first.model.tasks.at(-1)?.state === 'done')
    const document = await call(first, 'snapshot.export', {})
    const text = JSON.stringify(document)
    const holds = new Holds(report, first, runs, keys)
    await holds.add('snapshot.export', () => call(first, 'snapshot.export', {}))
    await holds.add('record.export', () => call(first, 'record.export', { format: 'snapshot' }))
    await holds.add('snapshot.read', () => call(first, 'snapshot.read', { text }))
    await first.close()
    const lab = labIn(settingsFolder)
    const { runs: saved } = await call(lab, 'record.kept', {})
    const later = new Holds(report, lab, runs, keys)
    await later.add('record.open', () => call(lab, 'record.open', { run: saved[0]?.run ?? '' }))
    const restore = (): Promise<unknown> => call(lab, 'snapshot.restore', { text, confirm: true })
    // The first restore creates a ring for the measured ones to replace.
    await restore()
    await later.add('snapshot.restore', restore)
    await lab.close()
  } finally {
    rmSync(settingsFolder, { recursive: true, force: true })
  }
}

function labIn(settingsFolder: string): Lab {
  return createLab({
    connect: threadedHost(HOST_ENTRY),
    reader: threadedReader(join(HOST_ENTRY, '..', 'reader.cjs')),
    protoDir: PROTO_DIR,
    settingsFolder,
    replicas: 1
  })
}

async function call<C extends CommandName>(lab: Lab, command: C, request: Request<C>): Promise<Responses[C]> {
  const parsed = parseRequest(command, request)
  const reply = parsed.ok ? await lab.handle(command, parsed.request) : parsed
  if (!reply.ok) throw new Error(`${command}: ${reply.error.message}`)
  return reply.value as Responses[C]
}

async function until(holds: () => boolean): Promise<void> {
  while (!holds()) await pause(POLL_MS)
}

class Holds {
  readonly #report: Report
  readonly #lab: Lab
  readonly #runs: number
  readonly #keys: number

  constructor(report: Report, lab: Lab, runs: number, keys: number) {
    this.#report = report
    this.#lab = lab
    this.#runs = runs
    this.#keys = keys
  }

  async add(name: CommandName, work: () => Promise<unknown>): Promise<void> {
    const [main, nodes, took]: [number[], number[], number[]] = [[], [], []]
    for (let run = 0; run < this.#runs; run++) {
      await pause(LAG_REPORT_MS)
      const startMs = performance.now()
      let [polledMs, longestMs, lateMs] = [mainThreadMs(), 0, 0]
      const timer = setInterval(() => {
        const now = mainThreadMs()
        longestMs = Math.max(longestMs, now - polledMs)
        polledMs = now
      }, POLL_MS)
      const unsubscribe = this.#lab.subscribe((update) => {
        if (update.kind === 'batch') lateMs = Math.max(lateMs, update.load?.lag?.maxMs ?? 0)
      })
      await work()
      took.push(performance.now() - startMs)
      await pause(LAG_REPORT_MS)
      clearInterval(timer)
      unsubscribe()
      main.push(longestMs)
      nodes.push(lateMs)
    }
    this.#report.add({
      name: `hold_ms/${name}_${this.#keys / 1000}k`,
      value: median(main),
      unit: 'ms',
      note: `the nodes' thread ${median(nodes).toFixed(0)} ms; answered after ${median(took).toFixed(0)} ms`
    })
  }
}

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms))

/** CPU time of the main thread in ms, where the system reports it, so other work on the machine does not count. */
function mainThreadMs(): number {
  if (process.platform !== 'linux') return performance.now()
  return Number(readFileSync(`/proc/self/task/${process.pid}/schedstat`, 'latin1').split(' ')[0]) / 1e6
}
