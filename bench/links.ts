/** Raw round trips between two servers in one process, without a protocol: the baseline for lookups. */
import { SPACE_160 } from '../src/shared/ring/ids'
import type { NodeRef } from '../src/shared/model/types'
import type { Method, ResponseOf } from '../src/main/chord/messages'
import type { Handler } from '../src/main/chord/ports'
import { formatVersion } from '../src/main/chord/records/records'
import { RingClient } from '../src/main/rpc/client/client'
import { SystemClock } from '../src/main/host/time/system-clock'
import { LinkTransport } from '../src/main/rpc/link/link-transport'
import { RingServer } from '../src/main/rpc/server/server'
import { GRPC_NETWORK } from '../src/main/rpc/link/grpc-network'

/** Medians over all calls of one transport. */
export interface RoundTrips {
  /** One call at a time, µs. */
  readonly oneUs: number
  /** Calls a second, by number of calls in flight. */
  readonly perSecond: Record<number, number>
  /** CPU time of both ends per call, µs, by number of calls in flight. */
  readonly cpuUs: Record<number, number>
}

export interface LinkFigures {
  readonly link: RoundTrips
  readonly unary: RoundTrips
}

export interface LinkBenchOptions {
  /** Numbers of calls in flight to measure with. */
  inFlight?: number[]
  /** Time given to each figure, ms. */
  budgetMs?: number
}

type Call = () => Promise<unknown>

/** Measures link and unary round trips of the same small request, one at a time and with many in flight. */
export async function benchLinks(options: LinkBenchOptions = {}): Promise<LinkFigures> {
  const { inFlight = [16, 64], budgetMs = 1000 } = options
  const a = await echoNode('1'.repeat(40))
  const b = await echoNode('9'.repeat(40))
  const client = new RingClient(b.ref.address)
  const question = { id: a.ref.id, avoid: [], near: false }
  try {
    const link = await roundTrips(() => a.links.call(b.ref, 'route', question, 5000), inFlight, budgetMs)
    const unary = await roundTrips(() => client.route(a.ref.id), inFlight, budgetMs)
    return { link, unary }
  } finally {
    client.close()
    await Promise.all([a.close(), b.close()])
  }
}

/** A server with a fixed response for each method. */
export async function echoNode(
  id: string,
  valueBytes = 0
): Promise<{ ref: NodeRef; links: LinkTransport; close(): Promise<void> }> {
  const server = await RingServer.bind({ space: SPACE_160, port: 0 })
  const ref = { id, address: server.address }
  const links = new LinkTransport({ self: ref, space: SPACE_160, clock: new SystemClock(), network: GRPC_NETWORK })
  const value = new Uint8Array(valueBytes)
  const version = { wallMs: Date.now(), counter: 0, writer: id }
  const past = { expiresAtMs: 0, deleted: false, operation: id.slice(0, 20), existed: true, forkedAtMs: 0 }
  const replies: { [M in Method]?: ResponseOf<M> } = {
    route: { kind: 'owner', owner: ref, predecessor: id, via: 'owner' },
    read: { kind: 'found', record: { keyId: id, key: 'load-1000', value, version, ...past } },
    put: { owner: ref, path: [ref], version: formatVersion(version) },
    get: { owner: ref, path: [ref], found: true, value, expiresAtMs: 0 }
  }
  const handler: Handler = { handle: (method) => replies[method] as never }
  server.serve(handler, links)
  return {
    ref,
    links,
    async close() {
      await links.close()
      await server.close(100)
    }
  }
}

async function roundTrips(call: Call, inFlight: number[], budgetMs: number): Promise<RoundTrips> {
  // The JIT needs a few thousand calls to warm up.
  await flood(call, 16, budgetMs)
  const oneUs = await median(call, budgetMs)
  const perSecond: Record<number, number> = {}
  const cpuUs: Record<number, number> = {}
  for (const n of inFlight) {
    const { calls, tookMs, cpuMs } = await flood(call, n, budgetMs)
    perSecond[n] = Math.round((calls / tookMs) * 1000)
    cpuUs[n] = round((cpuMs / calls) * 1000)
  }
  return { oneUs: round(oneUs), perSecond, cpuUs }
}

/** The median time of a call with no others in flight, µs. */
async function median(call: Call, budgetMs: number): Promise<number> {
  const tookMs: number[] = []
  const endMs = performance.now() + budgetMs
  for (let startMs = performance.now(); startMs < endMs; startMs = performance.now()) {
    await call()
    tookMs.push(performance.now() - startMs)
  }
  tookMs.sort((x, y) => x - y)
  return tookMs[Math.floor(tookMs.length / 2)]! * 1000
}

async function flood(
  call: Call,
  n: number,
  budgetMs: number
): Promise<{ calls: number; tookMs: number; cpuMs: number }> {
  const startMs = performance.now()
  const cpuBefore = process.cpuUsage()
  let calls = 0
  const loop = async (): Promise<void> => {
    while (performance.now() - startMs < budgetMs) {
      await call()
      calls++
    }
  }
  await Promise.all(Array.from({ length: n }, loop))
  const { user, system } = process.cpuUsage(cpuBefore)
  return { calls, tookMs: performance.now() - startMs, cpuMs: (user + system) / 1000 }
}

function round(value: number): number {
  return Math.round(value * 10) / 10
}
