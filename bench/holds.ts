/** How long exports, reports and opened files hold up the lab on a ring with many keys: its main thread, and the thread of its nodes. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type CommandName, parseRequest, type Request, type Responses } from '../src/shared/api/contract'
import { createLab } from '../src/main/lab/create-lab'
import type { Lab } from '../src/main/lab/lab'
import { threadedReader } from '../src/main/lab/import/reader'
import { threadedHost } from '../src/main/host/thread/worker-host'
import { HOST_ENTRY, PROTO_DIR } from './bench-lab'
import { median, type Report } from './figures'

const NODES = 5
/** What is longer than this is felt, ms. */
const AIM_MS = 50
/** How often the main thread is looked at, ms. */
const LOOK_MS = 2
/** The nodes' thread tells once a second how late it ran. */
const TOLD_MS = 1100

/** Adds the longest turn of both threads for each command, medians of `runs`. */
export async function holdFigures(report: Report, runs: number, keys: number): Promise<void> {
  const settingsFolder = mkdtempSync(join(tmpdir(), 'torus-lab-holds-'))
  try {
    const first = labIn(settingsFolder)
    await ask(first, 'settings.set', { keepRecord: true })
    await ask(first, 'lab.start', { count: NODES, sampleKeys: 0 })
    await ask(first, 'key.generate', { count: keys })
    await until(() => first.model.tasks.at(-1)?.state === 'done')
    const document = await ask(first, 'snapshot.export', {})
    const text = JSON.stringify(document)
    const holds = new Holds(report, first, runs, keys)
    await holds.add('snapshot.export', () => ask(first, 'snapshot.export', {}))
    await holds.add('record.export', () => ask(first, 'record.export', { format: 'snapshot' }))
    await holds.add('snapshot.read', () => ask(first, 'snapshot.read', { text }))
    await first.close()
    const lab = labIn(settingsFolder)
    const { runs: kept } = await ask(lab, 'record.kept', {})
    const later = new Holds(report, lab, runs, keys)
    await later.add('record.open', () => ask(lab, 'record.open', { run: kept[0]?.run ?? '' }))
    const restore = (): Promise<unknown> => ask(lab, 'snapshot.restore', { text, confirm: true })
    // So that there is a ring to be replaced.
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

async function ask<C extends CommandName>(lab: Lab, command: C, request: Request<C>): Promise<Responses[C]> {
  const parsed = parseRequest(command, request)
  const reply = parsed.ok ? await lab.handle(command, parsed.request) : parsed
  if (!reply.ok) throw new Error(`${command}: ${reply.error.message}`)
  return reply.value as Responses[C]
}

async function until(holds: () => boolean): Promise<void> {
  while (!holds()) await pause(LOOK_MS)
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
      await pause(TOLD_MS)
      const startMs = performance.now()
      let [lookedMs, longestMs, lateMs] = [ownMs(), 0, 0]
      const look = setInterval(() => {
        const now = ownMs()
        longestMs = Math.max(longestMs, now - lookedMs)
        lookedMs = now
      }, LOOK_MS)
      const deafen = this.#lab.subscribe((update) => {
        if (update.kind === 'batch') lateMs = Math.max(lateMs, update.load?.lag?.maxMs ?? 0)
      })
      await work()
      took.push(performance.now() - startMs)
      await pause(TOLD_MS)
      clearInterval(look)
      deafen()
      main.push(longestMs)
      nodes.push(lateMs)
    }
    this.#report.add({
      name: `hold_ms/${name}_${this.#keys / 1000}k`,
      value: median(main),
      unit: 'ms',
      aim: { atMost: AIM_MS },
      note: `the nodes' thread ${median(nodes).toFixed(0)} ms; answered after ${median(took).toFixed(0)} ms`
    })
  }
}

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms))

/** Processor time of the main thread, ms, where the system tells: other work on the machine does not count. */
function ownMs(): number {
  if (process.platform !== 'linux') return performance.now()
  return Number(readFileSync(`/proc/self/task/${process.pid}/schedstat`, 'latin1').split(' ')[0]) / 1e6
}
