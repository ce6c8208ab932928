/** Rings that span threads and processes: the gains and costs of threads, TLS and observers. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { performance } from 'node:perf_hooks'
import { authorityIn } from '../src/main/cli/commands/certificates'
import { NodeProcess } from '../src/main/cli/node/process'
import { ringCredentials } from '../src/main/cli/commands/token'
import { createLab } from '../src/main/lab/create-lab'
import type { Lab } from '../src/main/lab/lab'
import { hashId } from '../src/main/rpc/wire/hash'
import { InlineHost } from '../src/main/host/inline-host'
import { RemoteNode } from '../src/main/cluster/remote/remote-node'
import { threadedHost } from '../src/main/cluster/thread/worker-host'
import { issue } from '../src/main/rpc/security/authority'
import { RingClient } from '../src/main/rpc/client/client'
import { Credentials } from '../src/main/rpc/security/credentials'
import { mintToken } from '../src/main/rpc/security/ring-token'
import { RingTls } from '../src/main/rpc/security/ring-tls'
import { RingServer } from '../src/main/rpc/server/server'
import { SPACE_160 } from '../src/shared/ring/ids'
import { HOST_ENTRY, PROTO_DIR } from './bench-lab'
import { median, type Report } from './figures'
import { flood, inChild } from './load'

const VALUE_BYTES = 100
const IN_FLIGHT = 64
const SECRET = 'secret-of-the-benchmark'
const HOUR_MS = 3_600_000

/** A lab set up as in the app, with `threads` threads for its nodes. */
function labOver(threads: number | 'auto'): Lab {
  return createLab({ connect: threadedHost(HOST_ENTRY), protoDir: PROTO_DIR, threads })
}

/** Standalone nodes, as for `--remote`, but all in one process. */
interface Remote {
  addresses: string[]
  close(): Promise<void>
}

/** Put throughput of 16 nodes in one thread and in two, in alternating runs. */
export async function threadFigures(report: Report, runs: number, count: number): Promise<void> {
  const perSecond = new Map<number, number[]>([
    [1, []],
    [2, []]
  ])
  const cpuUs = new Map<number, number[]>([
    [1, []],
    [2, []]
  ])
  for (let run = 0; run < runs; run++) {
    for (const [threads, found] of perSecond) {
      const lab = labOver(threads)
      await lab.callHost('start', { count: 16, ids: [] })
      await untilIdeal(lab, 16, 60_000)
      const load = { op: 'put' as const, inFlight: IN_FLIGHT, valueBytes: VALUE_BYTES, prefix: 'threads-' }
      await lab.callHost('workload', { ...load, count: Math.ceil(count / 4) })
      const before = process.cpuUsage()
      found.push((await lab.callHost('workload', { ...load, count })).perSecond)
      const { user, system } = process.cpuUsage(before)
      cpuUs.get(threads)?.push((user + system) / count)
      await lab.close()
    }
  }
  const [one = 0, two = 0] = [...perSecond.values()].map(median)
  const [oneUs = 0, twoUs = 0] = [...cpuUs.values()].map(median)
  const note = `${Math.round(two)} puts/s against ${Math.round(one)}, ${Math.round(twoUs)} µs of CPU time per put, against ${Math.round(oneUs)}, medians of ${runs}`
  report.add({ name: 'threads_put_ratio/2', value: two / one, unit: '×', note })
}

/** A ring of a thousand nodes: the time until it is ideal, and its memory use then. */
export async function thousandFigures(report: Report): Promise<void> {
  const { tookMs, rssMb } = await inChild<{ tookMs: number; rssMb: number }>(['--thousand', '1000'])
  report.add({ name: 'converge_ms/1000', value: tookMs, unit: 'ms' })
  report.add({ name: 'rss_mb/1000', value: rssMb, unit: 'MB', note: 'all threads, no window' })
}

/** The part of `thousandFigures` that runs in its own process. */
export async function runThousand(nodes: number): Promise<{ tookMs: number; rssMb: number }> {
  const lab = labOver('auto')
  const startMs = performance.now()
  await lab.callHost('start', { count: nodes, ids: [] })
  await untilIdeal(lab, nodes, 100_000)
  const tookMs = performance.now() - startMs
  const rssMb = process.memoryUsage().rss / 1e6
  await lab.close()
  return { tookMs, rssMb }
}

async function untilIdeal(lab: Lab, nodes: number, limitMs: number): Promise<void> {
  const endMs = performance.now() + limitMs
  for (;;) {
    const { live, joining, behind, broken } = lab.model.state().health
    if (live === nodes && joining + behind.length + broken.length === 0) return
    if (performance.now() > endMs)
      throw new Error(`ring not ideal after ${limitMs} ms: ${live} live, ${behind.length} behind`)
    // Checking a large ring is slow, so poll rarely enough to use only a few per cent of the time.
    await new Promise((resolve) => setTimeout(resolve, Math.max(20, nodes / 2)))
  }
}

/** Client puts with tokens and mutual TLS, compared with the same ring without them. */
export async function securityFigures(report: Report, runs: number, count: number): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'torus-lab-bench-'))
  try {
    const found: Record<'plain' | 'secure', number[]> = { plain: [], secure: [] }
    for (let run = 0; run < runs; run++) {
      found.plain.push(await putsOver(() => undefined, undefined, count))
      const flags = { ringSecret: join(folder, 'secret'), tls: join(folder, 'tls') }
      writeFileSync(flags.ringSecret, `${SECRET}\n`, { mode: 0o600 })
      found.secure.push(await putsOver(() => ringCredentials(flags), await programOf(flags.tls), count))
    }
    const ratio = median(found.secure) / median(found.plain)
    const note = `${Math.round(median(found.secure))} puts/s against ${Math.round(median(found.plain))}, by unary calls`
    report.add({ name: 'mtls_put_ratio', value: ratio, unit: '×', note })
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

async function programOf(folder: string): Promise<Credentials> {
  const authority = await authorityIn(folder)
  if (authority === null) throw new Error(`no authority: ${folder}`)
  const own = await issue(authority, { role: 'client', address: null }, HOUR_MS)
  const tls = new RingTls({ authority: authority.certificate, ...own, revoked: new Set() })
  return Credentials.showing(mintToken(SECRET, 'client'), tls)
}

async function putsOver(
  members: () => Credentials | undefined,
  program: Credentials | undefined,
  count: number
): Promise<number> {
  const ring = await remoteRing(5, members)
  const clients = ring.addresses.map((address) => new RingClient(address, { credentials: program }))
  const value = new Uint8Array(VALUE_BYTES).fill(120)
  const put = (i: number): Promise<unknown> => (clients[i % 5] as RingClient).put(`s-${i % 5000}`, value)
  await flood(put, Math.ceil(count / 4), 16)
  const { perSecond, failed } = await flood(put, count, 16)
  if (failed > 0) throw new Error(`puts failed: ${failed} of ${count}`)
  for (const client of clients) client.close()
  await ring.close()
  return perSecond
}

/** A ring of nodes as `torus-lab node` runs them, in this process. */
async function remoteRing(
  count: number,
  members: () => Credentials | undefined,
  observers?: Credentials
): Promise<Remote> {
  const nodes: { id: string; address: string; process: NodeProcess }[] = []
  for (let i = 0; i < count; i++) {
    const credentials = members()
    const server = await RingServer.bind({ space: SPACE_160, port: 0, credentials })
    const self = { id: hashId(SPACE_160, server.address), address: server.address }
    const options = { space: SPACE_160, successors: 8, stabilizeMs: 2000, credentials, observers }
    const process = new NodeProcess(server, self, options, () => undefined)
    await process.start(nodes.slice(0, 3).map(({ id, address }) => ({ id, address })))
    nodes.push({ ...self, process })
  }
  return {
    addresses: nodes.map(({ address }) => address),
    close: async () => void (await Promise.all(nodes.map((node) => node.process.abandon())))
  }
}

/** The time a lab takes to attach to 64 standalone nodes. */
export async function attachFigures(report: Report, runs: number): Promise<void> {
  const ring = await remoteRing(64, () => undefined, Credentials.ofRing(SECRET))
  const tookMs: number[] = []
  for (let run = 0; run < runs; run++) {
    const lab = createLab({
      connect: (options) => new InlineHost(options),
      program: { command: process.execPath, args: [] },
      protoDir: PROTO_DIR
    })
    const startMs = performance.now()
    const token = mintToken(SECRET, 'observer')
    const reply = await lab.handle('ring.attach', { address: ring.addresses[0] as string, token, tls: '' })
    if (!reply.ok || reply.value.nodes.length !== 64) throw new Error('not all of 64 nodes were found')
    tookMs.push(performance.now() - startMs)
    await lab.close()
  }
  await ring.close()
  const note = `median of ${runs}; the nodes share a CPU with the lab`
  report.add({ name: 'attach_ms/64', value: median(tookMs), unit: 'ms', note })
}

/** CPU time of a busy node with and without an observer in another process. */
export async function observerFigures(report: Report, runs: number, count: number): Promise<void> {
  const ring = await remoteRing(1, () => undefined, Credentials.ofRing(SECRET))
  const [address = ''] = ring.addresses
  const client = new RingClient(address)
  const value = new Uint8Array(VALUE_BYTES).fill(120)
  const cpuOf = async (): Promise<number> => {
    const before = process.cpuUsage()
    await flood((i) => client.put(`o-${i % 5000}`, value), count, 16)
    const { user, system } = process.cpuUsage(before)
    return (user + system) / count
  }
  await cpuOf()
  const [alone, observed]: [number[], number[]] = [[], []]
  for (let run = 0; run < runs; run++) {
    alone.push(await cpuOf())
    const watching = inChild<number>(['--observer', address])
    await new Promise((resolve) => setTimeout(resolve, WATCHER_STARTS_MS))
    observed.push(await cpuOf())
    await client.put(OVER, value)
    await watching
  }
  client.close()
  await ring.close()
  const cost = (median(observed) / median(alone) - 1) * 100
  const note = `${median(observed).toFixed(0)} µs per put against ${median(alone).toFixed(0)}, including the client`
  report.add({ name: 'observe_cost_pct', value: cost, unit: '%', note })
}

/** The time allowed for the observer's process to start, and the key that stops it. */
const WATCHER_STARTS_MS = 1500
const OVER = 'the observer may go'

/** The observer's side, in its own process. Returns the number of batches received. */
export async function runObserver(address: string): Promise<number> {
  let batches = 0
  await new Promise<void>((resolve) => {
    const line = new RemoteNode({
      address,
      credentials: Credentials.showing(mintToken(SECRET, 'observer')),
      zeroMs: 0,
      batch: ({ events }) => {
        batches++
        if (!events.some((event) => event.type === 'record-written' && event.key === OVER)) return
        line.close()
        resolve()
      }
    })
  })
  return batches
}
