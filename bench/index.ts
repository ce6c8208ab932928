/** npm run bench: measures the lab on this machine and prints its figures (see HELP). Recording is on throughout. */
import { writeFileSync } from 'node:fs'
import { cpus, release, totalmem, type } from 'node:os'
import { join, resolve } from 'node:path'
import { DEFAULT_REPLICAS, MAX_NODES } from '../src/shared/ring/limits'
import { OptionError, parseOptions } from '../src/main/startup/options'
import { replicasRestored, joinWithKeys } from './replicas'
import { elections } from './elections'
import { etcdFigures } from './etcd'
import { exportFigures } from './exports'
import { faultFigures } from './faults'
import { Report } from './figures'
import { calmFigures } from './calm'
import { growFigures, launchFigures } from './growth'
import { holdFigures } from './holds'
import { idle, runIdle } from './idle'
import { bareLoad, hungNode, insideLoad, runClient, unaryLoad } from './load'
import { recordFigures } from './record'
import { repair } from './repair'
import { converge, crashRepair, fingersRight, hopsOf, lookups } from './ring'

const HELP = `npm run bench -- [options]: measures the lab on this machine and prints its figures

  --only a,b     only these parts (all of them take about an hour)
  --quick        one run of each part, with less work in it
  --json FILE    writes the figures into a file, too
  --against REF  measures this build and that of another commit alternately, and prints the ratios
  --pairs N      against: runs of each build (3)
  --app FOLDER   launch, calm, grow, window, crowd, frames, clicks, page, panels, viewer-commands: measures the build of this checkout instead
  --minutes N    frames: watches the window's memory for N minutes (1)
  --keys N       frames, panels: keys in the crowded ring (100,000)

Parts: `

const options = readOptions()

// Load Playwright, the gateway and certificates lazily, or they would inflate the memory that other parts measure.
const beyond = () => import('./beyond')
const rest = () => import('./rest')

const app = resolve(options.app ?? join(__dirname, '..', '..'))
const runs = options.quick ? 1 : 5
const PARTS: Record<string, (report: Report) => Promise<void>> = {
  converge: async (report) => {
    await converge(report, 5, runs)
    await converge(report, 8, runs)
    await converge(report, 16, runs)
    await converge(report, 64, runs)
    await converge(report, 256, Math.min(runs, 3))
  },
  crash: async (report) => {
    await crashRepair(report, 8, runs)
    await crashRepair(report, 64, runs)
  },
  fingers: (report) => fingersRight(report, 64, runs),
  lookup: async (report) => {
    await hopsOf(report, 16, 1000)
    await lookups(report, 64, 2000)
  },
  inside: (report) => insideLoad(report, Math.min(runs, 3), options.quick ? 20_000 : 100_000),
  faults: (report) => faultFigures(report, Math.min(runs, 3), options.quick ? 5000 : 50_000),
  unary: (report) => unaryLoad(report, 20_000),
  bare: (report) => bareLoad(report, 20_000),
  rest: async (report) => {
    const { restLoad, scrape } = await rest()
    await restLoad(report, options.quick ? 4000 : 20_000)
    await scrape(report, 64)
  },
  repair: (report) => repair(report, options.quick ? 10_000 : 100_000),
  record: (report) =>
    recordFigures(report, {
      runs: Math.min(runs, 3),
      puts: options.quick ? 3000 : 50_000,
      minutes: options.quick ? 2 : 30
    }),
  exports: (report) => exportFigures(report, options.quick ? [1] : [0.25, 0.5, 1]),
  holds: (report) => holdFigures(report, Math.min(runs, 3), 100_000),
  copies: async (report) => {
    await insideLoad(report, Math.min(runs, 3), options.quick ? 10_000 : 100_000, 3)
    await unaryLoad(report, options.quick ? 4000 : 20_000, 3)
    await replicasRestored(report, 8, options.quick ? 1000 : 10_000, runs)
    await joinWithKeys(report, 8, options.quick ? 5000 : 100_000)
  },
  etcd: (report) => etcdFigures(report, 'memory', runs),
  'etcd-disk': (report) => etcdFigures(report, 'disk', runs),
  elections: (report) => elections(report, options.quick ? 20 : 200),
  hung: (report) => hungNode(report, Math.min(runs, 3)),
  idle: async (report) => {
    await idle(report, { nodes: 5, keys: 10_000, replicas: DEFAULT_REPLICAS })
    await idle(report, { nodes: 256, keys: 0, replicas: DEFAULT_REPLICAS })
  },
  threads: async (report) => (await beyond()).threadFigures(report, Math.min(runs, 3), options.quick ? 10_000 : 30_000),
  thousand: async (report) => (await beyond()).thousandFigures(report),
  mtls: async (report) => (await beyond()).securityFigures(report, Math.min(runs, 3), options.quick ? 4000 : 20_000),
  attach: async (report) => (await beyond()).attachFigures(report, Math.min(runs, 3)),
  observe: async (report) => (await beyond()).observerFigures(report, Math.min(runs, 3), options.quick ? 4000 : 20_000),
  viewers: async (report) => (await import('./viewers')).viewerFigures(report, options.quick ? 3 : 12),
  'viewer-commands': async (report) => {
    const { viewerCommandFigures } = await import('./viewer-commands')
    await viewerCommandFigures(report, app, 16, options.quick ? 100_000 : 500_000)
    // The benchmark adds a node, so that viewers have a join to read.
    if (!options.quick) await viewerCommandFigures(report, app, MAX_NODES - 1, 100_000)
  },
  launch: (report) => launchFigures(report, app, runs),
  calm: (report) => calmFigures(report, app),
  grow: (report) => growFigures(report, app),
  window: async (report) => (await import('./window')).windowFigures(report, app, Math.min(runs, 3)),
  crowd: async (report) => (await import('./window')).crowdedWindow(report, app),
  frames: async (report) =>
    (await import('./frames')).framesFigures(
      report,
      app,
      options.quick
        ? { watchMs: 10_000, nodes: 64, keys: 10_000 }
        : { watchMs: Number(options.minutes ?? 1) * 60_000, nodes: 256, keys: Number(options.keys ?? 100_000) }
    ),
  panels: async (report) => (await import('./panels')).panelFigures(report, app, Number(options.keys ?? 100_000)),
  clicks: async (report) => (await import('./frames')).clickFigures(report, app),
  page: async (report) => (await import('./page')).pageFigures(report, app, runs)
}

async function main(): Promise<void> {
  if (options.help) return console.log(HELP + Object.keys(PARTS).join(', '))
  const names = options.only === undefined ? Object.keys(PARTS) : options.only.split(',')
  const unknown = names.find((name) => PARTS[name] === undefined)
  if (unknown !== undefined) {
    console.error(`unknown part: ${unknown} (there are ${Object.keys(PARTS).join(', ')})`)
    process.exitCode = 2
    return
  }
  const processors = cpus()
  console.log(
    `${type()} ${release()}, ${processors.length} × ${processors[0]?.model ?? 'unknown'}, ` +
      `${Math.round(totalmem() / 1e9)} GB, Node ${process.version}`
  )
  const report = new Report()
  for (const name of names) await (PARTS[name] as (report: Report) => Promise<void>)(report)
  if (options.json !== undefined) writeFileSync(options.json, `${JSON.stringify(report.toJson(), null, 2)}\n`)
}

/** The options of the command line; a bad one is named and ends with exit code 2. */
function readOptions() {
  try {
    return parseOptions(process.argv.slice(2), {
      help: { type: 'boolean', short: 'h', default: false },
      json: { type: 'string' },
      only: { type: 'string' },
      app: { type: 'string' },
      quick: { type: 'boolean', default: false },
      client: { type: 'string' },
      rest: { type: 'string' },
      op: { type: 'string' },
      count: { type: 'string' },
      minutes: { type: 'string' },
      idle: { type: 'string' },
      keys: { type: 'string' },
      copies: { type: 'string' },
      thousand: { type: 'string' },
      observer: { type: 'string' }
    })
  } catch (cause) {
    if (!(cause instanceof OptionError)) throw cause
    console.error(`bench: ${cause.message}`)
    process.exit(2)
  }
}

/** A part that runs in a process of its own answers its parent with one message. */
async function part(work: Promise<unknown>): Promise<void> {
  process.send?.(await work, () => process.exit(0))
}

if (options.client !== undefined) void part(runClient(options.client.split(','), Number(options.count)))
else if (options.rest !== undefined)
  void part(
    rest().then((one) =>
      one.runRestClient(Number(options.rest), options.op === 'get' ? 'get' : 'put', Number(options.count))
    )
  )
else if (options.thousand !== undefined) void part(beyond().then((one) => one.runThousand(Number(options.thousand))))
else if (options.observer !== undefined) void part(beyond().then((one) => one.runObserver(options.observer as string)))
else if (options.idle !== undefined)
  void part(runIdle(Number(options.idle), Number(options.keys), Number(options.copies ?? 1)))
else void main().then(() => process.exit())
