/** The REST API: request throughput from another process, and the cost of a metrics scrape. */
import { Agent, request } from 'node:http'
import { performance } from 'node:perf_hooks'
import { labRest } from '../src/main/gateway/rest/lab-rest'
import type { BenchLab } from './bench-lab'
import { median, type Report } from './figures'
import { type ClientResult, flood, inChild, NODES, VALUE_BYTES } from './load'
import { startedRing } from './ring'

const IN_FLIGHT = 16
const SCRAPES = 20
const TOKEN = 'a-token-for-measuring'

async function open(bench: BenchLab): Promise<{ port: number; close: () => Promise<void> }> {
  const settings = { token: TOKEN, tokenFrom: null, allowOrigins: [], trustOrigins: [], allowHosts: [] }
  const rest = labRest(bench.lab, { ...settings, nodePorts: false, otlp: null, host: '127.0.0.1', version: 'bench' })
  const port = await rest.listen(0)
  return {
    port,
    close: async () => {
      await rest.close()
      await bench.close()
    }
  }
}

/** Set and get as Torus is measured: 5 nodes, 100 B, 16 in flight, from another process. */
export async function restLoad(report: Report, count: number): Promise<void> {
  const { port, close } = await open(await startedRing(NODES))
  for (const op of ['put', 'get'] as const) {
    const before = process.cpuUsage()
    const result = await inChild<RestResult>(['--rest', String(port), '--op', op, '--count', String(count)])
    const { user, system } = process.cpuUsage(before)
    const { perSecond, p50Ms, p99Ms, failed, sent } = result
    const note = `p50 ${p50Ms.toFixed(2)} ms, p99 ${p99Ms.toFixed(2)} ms, ${failed} failed of ${count}`
    report.add({ name: `${op}_per_s/rest16`, value: perSecond, unit: '/s', note })
    // CPU time of the lab's process, which excludes other work on the machine.
    report.add({ name: `${op}_cpu_us/rest16`, value: (user + system) / sent, unit: 'µs' })
  }
  await close()
}

type RestResult = ClientResult & { sent: number }

/** The client's side, in its own process. */
export async function runRestClient(port: number, op: ClientResult['op'], count: number): Promise<RestResult> {
  const agent = new Agent({ keepAlive: true, maxSockets: IN_FLIGHT })
  const value = Buffer.alloc(VALUE_BYTES, 120).toString('base64')
  const send = (i: number): Promise<unknown> => {
    const key = `r-${i % 5000}`
    return op === 'put'
      ? call(agent, port, 'POST', '/api/keys', JSON.stringify({ key, value }))
      : call(agent, port, 'GET', `/api/keys/${key}`)
  }
  const warmUp = Math.floor(count / 4)
  await flood(send, warmUp, IN_FLIGHT)
  const result = await flood(send, count, IN_FLIGHT)
  agent.destroy()
  return { op, sent: warmUp + count, ...result }
}

/** The time of one scrape of a lab with `nodes` nodes. */
export async function scrape(report: Report, nodes: number): Promise<void> {
  const { port, close } = await open(await startedRing(nodes))
  const agent = new Agent({ keepAlive: true })
  const tookMs: number[] = []
  let bytes = 0
  for (let i = 0; i < SCRAPES; i++) {
    const startMs = performance.now()
    bytes = (await call(agent, port, 'GET', '/metrics')).length
    tookMs.push(performance.now() - startMs)
  }
  agent.destroy()
  await close()
  const note = `slowest ${Math.max(...tookMs).toFixed(1)} ms, ${bytes} bytes`
  report.add({ name: `scrape_ms/${nodes}`, value: median(tookMs), unit: 'ms', note })
}

function call(agent: Agent, port: number, method: string, path: string, body?: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const headers = {
      authorization: `Bearer ${TOKEN}`,
      ...(body === undefined ? {} : { 'content-length': body.length })
    }
    const outgoing = request({ agent, host: '127.0.0.1', port, method, path, headers }, (response) => {
      let text = ''
      response.on('data', (chunk) => (text += String(chunk)))
      response.on('end', () => {
        if (response.statusCode === 200) resolve(text)
        else reject(new Error(`status ${response.statusCode}: ${text}`))
      })
    })
    outgoing.on('error', reject)
    outgoing.end(body)
  })
}
