/** put and get: inside the lab, and from another process by unary gRPC. */
import { fork } from 'node:child_process'
import { performance } from 'node:perf_hooks'
import type { WorkloadResult } from '../src/main/host/protocol/operations'
import { RingClient } from '../src/main/rpc/client/client'
import { median, quantile, type Report } from './figures'
import { echoNode } from './links'
import { startedRing } from './ring'

export const NODES = 5
export const VALUE_BYTES = 100

/** The prefix for the names of figures with several replicas. */
export const replicasPrefix = (replicas: number): string => (replicas === 1 ? '' : `n${replicas}_`)

/** Requests that start and end inside the host, as the lab's own do. */
export async function insideLoad(report: Report, runs: number, count: number, replicas = 1): Promise<void> {
  const bench = await startedRing(NODES, replicas)
  for (const op of ['put', 'get'] as const) {
    for (const inFlight of [16, 64]) {
      const results: WorkloadResult[] = []
      let before = process.cpuUsage()
      for (let run = 0; run <= runs; run++) {
        if (run === 1) before = process.cpuUsage()
        const result = await bench.host.call('workload', {
          op,
          count,
          inFlight,
          valueBytes: VALUE_BYTES,
          prefix: 'load-'
        })
        // The first run warms up.
        if (run > 0) results.push(result)
      }
      const p99 = median(results.map((result) => result.p99Ms)).toFixed(2)
      const failed = results.reduce((sum, result) => sum + result.failed, 0)
      report.add({
        name: `${op}_per_s/${replicasPrefix(replicas)}inside${inFlight}`,
        value: median(results.map((result) => result.perSecond)),
        unit: '/s',
        note: `p99 ${p99} ms, ${failed} failed of ${count * runs}`
      })
      // CPU time of this process (host thread and recorder), which excludes other work on the machine.
      const { user, system } = process.cpuUsage(before)
      report.add({
        name: `${op}_cpu_us/${replicasPrefix(replicas)}inside${inFlight}`,
        value: (user + system) / (count * runs),
        unit: 'µs'
      })
    }
  }
  await bench.close()
}

/** The slowest of many puts, one after the other, while one of four nodes accepts connections and never answers. */
export async function hungNode(report: Report, runs: number): Promise<void> {
  const worstMs: number[] = []
  let failed = 0
  for (let run = 0; run < runs; run++) {
    const bench = await startedRing(4, 3)
    const { nodes } = await bench.host.call('views', {})
    const [hung, ...others] = nodes.map((view) => view.id) as [string, ...string[]]
    await bench.host.call('hang', { node: hung })
    let worst = 0
    for (let i = 0; i < 300; i++) {
      const startMs = performance.now()
      const from = others[i % others.length] as string
      const value = { encoding: 'utf8' as const, data: 'x' }
      await bench.host
        .call('request', { from, op: 'put', key: `hung-${i}`, id: null, value, ttlMs: 0 })
        .catch(() => failed++)
      worst = Math.max(worst, performance.now() - startMs)
    }
    worstMs.push(worst)
    await bench.close()
  }
  const note = `slowest of 300 puts, ${failed} failed of ${300 * runs}`
  report.add({ name: 'hung_node_worst_ms', value: median(worstMs), unit: 'ms', note })
}

export interface ClientResult {
  op: 'put' | 'get'
  perSecond: number
  p50Ms: number
  p99Ms: number
  failed: number
}

/** Requests of a client in another process, by unary calls to all nodes in turn. */
export async function unaryLoad(report: Report, count: number, replicas = 1): Promise<void> {
  const bench = await startedRing(NODES, replicas)
  const { nodes } = await bench.host.call('views', {})
  const addresses = nodes.map((view) => view.address)
  const results = await inChild<ClientResult[]>(['--client', addresses.join(','), '--count', String(count)])
  await bench.close()
  for (const { op, perSecond, p99Ms, p50Ms, failed } of results) {
    const note = `p50 ${p50Ms.toFixed(2)} ms, ${failed} failed of ${count}`
    report.add({
      name: `${op}_per_s/${replicasPrefix(replicas)}unary16`,
      value: perSecond,
      unit: '/s',
      note
    })
    report.add({ name: `${op}_p99_ms/${replicasPrefix(replicas)}unary16`, value: p99Ms, unit: 'ms' })
  }
}

/** The same loads on servers with no node behind them, as an upper bound for any ring. */
export async function bareLoad(report: Report, count: number): Promise<void> {
  const nodes = await Promise.all(
    Array.from({ length: NODES }, (_, i) => echoNode(String(i + 1).repeat(40), VALUE_BYTES))
  )
  const anyNode = () => nodes[Math.floor(Math.random() * NODES)]!
  const request = { keyId: '0'.repeat(40), key: 'load-1000', consistency: 'quorum' } as const
  const send = async (): Promise<unknown> => {
    const [from, to] = [anyNode(), anyNode()]
    return from === to ? null : from.links.call(to.ref, 'read', request, 5000)
  }
  await flood(send, 10 * count, 64)
  const { perSecond } = await flood(send, 30 * count, 64)
  report.add({ name: 'bare_per_s/inside64', value: perSecond, unit: '/s' })
  const addresses = nodes.map(({ ref }) => ref.address).join(',')
  const [put] = await inChild<[ClientResult]>(['--client', addresses, '--count', String(count)])
  report.add({ name: 'bare_per_s/unary16', value: put.perSecond, unit: '/s', note: `${put.failed} failed of ${count}` })
  await Promise.all(nodes.map((node) => node.close()))
}

/** The client's side, in its own process. */
export async function runClient(addresses: string[], count: number): Promise<ClientResult[]> {
  const clients = addresses.map((address) => new RingClient(address))
  const value = new Uint8Array(VALUE_BYTES).fill(120)
  const results: ClientResult[] = []
  for (const op of ['put', 'get'] as const) {
    const send = (i: number): Promise<unknown> => {
      const client = clients[i % clients.length] as RingClient
      return op === 'put' ? client.put(`u-${i % 5000}`, value) : client.get(`u-${i % 5000}`)
    }
    await flood(send, Math.floor(count / 4), 16)
    results.push({ op, ...(await flood(send, count, 16)) })
  }
  for (const client of clients) client.close()
  return results
}

/** Makes `count` calls, `inFlight` at a time. */
export async function flood(
  send: (i: number) => Promise<unknown>,
  count: number,
  inFlight: number
): Promise<Omit<ClientResult, 'op'>> {
  const tookMs: number[] = []
  let next = 0
  let failed = 0
  const worker = async (): Promise<void> => {
    while (next < count) {
      const startMs = performance.now()
      await send(next++).catch(() => failed++)
      tookMs.push(performance.now() - startMs)
    }
  }
  const startMs = performance.now()
  await Promise.all(Array.from({ length: inFlight }, worker))
  const perSecond = (count / (performance.now() - startMs)) * 1000
  return { perSecond, p50Ms: median(tookMs), p99Ms: quantile(tookMs, 0.99), failed }
}

/** Runs this program with other arguments and resolves with its single message. */
export function inChild<T>(args: string[]): Promise<T> {
  return new Promise((resolve, reject) => {
    // The entry script: this module may be bundled into a chunk of its own.
    const child = fork(process.argv[1] as string, args, { execArgv: ['--expose-gc'] })
    let message: T | undefined
    child.on('message', (value) => {
      message = value as T
    })
    child.on('error', reject)
    child.on('exit', (code) => {
      if (message !== undefined) resolve(message)
      else reject(new Error(`bench part ended with code ${code}: ${args.join(' ')}`))
    })
  })
}
