/** Three `torus-lab node` processes compared with three etcd members, under the same load from one Go client. */
import { type ChildProcess, execFile, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import { median, type Report } from './figures'

const CLI = join(__dirname, '..', 'main', 'cli.cjs')
const CLIENT_SOURCE = join(__dirname, '..', '..', 'bench', 'store-client')
const CLIENT = join(__dirname, 'store-client')
/** etcd always writes its log, so it gets a tmpfs when the nodes keep their keys in memory. */
const TMPFS = '/dev/shm'
/** Evenly spaced, so that every run divides the keys in the same way. */
const NODE_IDS = ['0', '5', 'a'].map((digit) => digit.repeat(40))
const TURN_MS = 1500
/** V8 needs tens of thousands of requests to optimize the request path of a new process. */
const WARM_UP_MS = { put: 10_000, get: 4000 }
/** The time for the views of a new ring to reach three members. */
const SETTLE_MS = 2000
/** The unit of CPU time in /proc. */
const TICK_US = 10_000

const run = promisify(execFile)

type Medium = 'memory' | 'disk'

interface Cluster {
  readonly system: 'torus-lab' | 'etcd'
  readonly endpoints: string[]
  readonly servers: ChildProcess[]
}

interface Load {
  readonly op: 'put' | 'get'
  readonly inFlight: number
}

interface Turn {
  readonly perSecond: number
  /** The CPU time of the three servers for one request. */
  readonly cpuUs: number
}

const LOADS: readonly Load[] = [64, 1].flatMap((inFlight) => [
  { op: 'put', inFlight },
  { op: 'get', inFlight }
])

/** Reports the ring's throughput as a ratio to etcd's: the median of `turns` pairs of turns for each load. */
export async function etcdFigures(report: Report, medium: Medium, turns: number): Promise<void> {
  const missing = missingTool()
  if (missing !== null) return console.log(`The comparison with etcd is skipped because ${missing}.`)
  await run('go', ['build', '-buildvcs=false', '-o', CLIENT, '.'], { cwd: CLIENT_SOURCE })
  const folder = mkdtempSync(join(medium === 'memory' ? TMPFS : tmpdir(), 'torus-lab-bench-'))
  const ring: Cluster = { system: 'torus-lab', endpoints: [], servers: [] }
  const etcd: Cluster = { system: 'etcd', endpoints: [], servers: [] }
  try {
    await startRing(ring, medium === 'disk' ? folder : null)
    await startEtcd(etcd, folder)
    await sleep(SETTLE_MS)
    for (const cluster of [ring, etcd])
      for (const op of ['put', 'get'] as const) await turnOf(cluster, { op, inFlight: 64 }, WARM_UP_MS[op], true)
    for (const load of LOADS) {
      const pairs: [Turn, Turn][] = []
      for (let turn = 0; turn < turns; turn++)
        pairs.push([await turnOf(ring, load, TURN_MS), await turnOf(etcd, load, TURN_MS)])
      report.add({
        name: `${load.op}_over_etcd/${medium}${load.inFlight}`,
        value: median(pairs.map(([ours, theirs]) => ours.perSecond / theirs.perSecond)),
        unit: '×',
        note: `${summary(pairs.map(([ours]) => ours))}; etcd ${summary(pairs.map(([, theirs]) => theirs))}`
      })
    }
  } finally {
    await Promise.all([...ring.servers, ...etcd.servers].map(kill))
    rmSync(folder, { recursive: true, force: true })
  }
}

function missingTool(): string | null {
  if (!existsSync(TMPFS) || !existsSync('/proc/self/stat')) return 'it runs on Linux only'
  if (spawnSync('etcd', ['--version']).status !== 0) return 'etcd is not installed (Debian: etcd-server)'
  return spawnSync('go', ['version']).status === 0 ? null : 'Go is not installed'
}

function summary(turns: readonly Turn[]): string {
  const of = (key: keyof Turn): number => Math.round(median(turns.map((turn) => turn[key])))
  return `${of('perSecond')}/s, ${of('cpuUs')} µs of CPU time each`
}

async function startRing({ endpoints, servers }: Cluster, folder: string | null): Promise<void> {
  for (const id of NODE_IDS) {
    const contact = endpoints.slice(0, 1).flatMap((address) => ['--join', address])
    const data = folder === null ? [] : ['--data', join(folder, `node-${id}`)]
    const args = [CLI, 'node', '--json', '--id', id, '--replicas', '3', ...contact, ...data]
    const server = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] })
    servers.push(server)
    endpoints.push(
      await new Promise<string>((resolve, reject) => {
        server.once('exit', (code) => reject(new Error(`node exited with code ${code}: ${id}`)))
        createInterface(server.stdout).on('line', (line) => {
          const notice = JSON.parse(line) as { event: string; address: string }
          if (notice.event === 'running') resolve(notice.address)
        })
      })
    )
  }
}

async function startEtcd({ endpoints, servers }: Cluster, folder: string): Promise<void> {
  const addresses = await freeAddresses(6)
  const peers = addresses.slice(3).map((address) => `http://${address}`)
  endpoints.push(...addresses.slice(0, 3))
  for (const [i, peer] of peers.entries()) {
    const flags = {
      name: `member-${i}`,
      'data-dir': join(folder, `etcd-${i}`),
      'listen-client-urls': `http://${endpoints[i]}`,
      'advertise-client-urls': `http://${endpoints[i]}`,
      'listen-peer-urls': peer,
      'initial-advertise-peer-urls': peer,
      'initial-cluster': peers.map((url, member) => `member-${member}=${url}`).join(','),
      logger: 'zap',
      'log-level': 'error'
    }
    const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`)
    servers.push(spawn('etcd', args, { stdio: 'ignore' }))
  }
  for (const endpoint of endpoints) await untilHealthy(endpoint)
}

async function untilHealthy(endpoint: string): Promise<void> {
  const signal = AbortSignal.timeout(30_000)
  while (!signal.aborted) {
    const response = await fetch(`http://${endpoint}/health`, { signal }).catch(() => null)
    if (response?.ok === true) return
    await sleep(100)
  }
  throw new Error(`etcd member did not become healthy: ${endpoint}`)
}

/** etcd members must know each other's ports before they start, so they cannot bind port 0. */
async function freeAddresses(count: number): Promise<string[]> {
  const listeners = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'))
  await Promise.all(listeners.map((listener) => once(listener, 'listening')))
  const addresses = listeners.map((listener) => `127.0.0.1:${(listener.address() as AddressInfo).port}`)
  await Promise.all(listeners.map((listener) => once(listener.close(), 'close')))
  return addresses
}

/** Runs the client once; it fails on any failed request or wrong value. With `fill` it reaches every key. */
async function turnOf(cluster: Cluster, { op, inFlight }: Load, durationMs: number, fill = false): Promise<Turn> {
  const { system, endpoints, servers } = cluster
  const flags = { system, op, fill, endpoints: endpoints.join(','), 'in-flight': inFlight, duration: `${durationMs}ms` }
  const args = Object.entries(flags).map(([name, value]) => `-${name}=${value}`)
  const beforeUs = cpuUsOf(servers)
  const { stdout } = await run(CLIENT, args)
  const { requests, seconds } = JSON.parse(stdout) as { requests: number; seconds: number }
  return { perSecond: requests / seconds, cpuUs: (cpuUsOf(servers) - beforeUs) / requests }
}

function cpuUsOf(servers: readonly ChildProcess[]): number {
  let ticks = 0
  for (const { pid } of servers) {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8')
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
    ticks += Number(fields[11]) + Number(fields[12])
  }
  return ticks * TICK_US
}

async function kill(server: ChildProcess): Promise<void> {
  if (server.kill('SIGKILL')) await once(server, 'exit')
}
