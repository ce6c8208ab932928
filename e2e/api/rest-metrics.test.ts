/** Metrics of a real ring, read by a real Prometheus. */
import { readFileSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import type { Lab } from '../../src/main/lab/lab'
import { ok, settled } from '../../src/main/lab/test/testing'
import { missingPrometheus, Prometheus, promtool } from './prometheus'
import { httpRequest, ring, type RestOfLab, restOf, TOKEN } from './rest-harness'
import { scrape, sum } from './scrape'

const FOLDER = new URL('../../resources/metrics/', import.meta.url)
const ALERTS = new URL('alerts.yml', FOLDER).pathname

let lab: Lab
let api: RestOfLab
beforeAll(async () => {
  // One replica, because it takes many writes to make the stream drop events.
  lab = ring(undefined, 1)
  api = await restOf(lab)
  await ok(lab, 'lab.start', { count: 5, sampleKeys: 50 })
  await settled(lab, 5)
})
afterAll(async () => {
  await api.rest.close()
  await lab.close()
})

describe('GET /metrics', () => {
  it('counts every call between nodes, including those whose events were dropped under load', async () => {
    await ok(lab, 'clock.set', { paused: true })
    await vi.waitFor(async () => {
      const { rpcs } = await ok(lab, 'record.info', {})
      expect(rpcs).toBeGreaterThan(0)
      expect(sum(await scrape(api.port), 'torus_rpc_duration_seconds_count')).toBe(rpcs)
    })
    const before = sum(await scrape(api.port), 'torus_rpc_duration_seconds_count{method="write"')
    // How much a machine gets done between two batches decides whether events are dropped.
    await vi.waitFor(async () => {
      await lab.callHost('workload', { op: 'put', count: 12_000, inFlight: 512, valueBytes: 10, prefix: 'w' })
      expect((await scrape(api.port)).get('torus_events_dropped_total')).toBeGreaterThan(0)
    })
    await vi.waitFor(async () => {
      const { rpcs } = await ok(lab, 'record.info', {})
      const samples = await scrape(api.port)
      expect(sum(samples, 'torus_rpc_duration_seconds_count')).toBe(rpcs)
      // Four out of five keys belong to a node other than the one that received the request.
      expect(sum(samples, 'torus_rpc_duration_seconds_count{method="write"') - before).toBeGreaterThan(7000)
    })
    await ok(lab, 'clock.set', { paused: false })
  })

  it('needs the token, and GET', async () => {
    expect((await httpRequest(api.port, 'GET', '/metrics', { headers: {} })).status).toBe(401)
    expect((await httpRequest(api.port, 'POST', '/metrics')).status).toBe(501)
  })
})

const missing = missingPrometheus()
const withPrometheus = missing === null ? describe : describe.skip
if (missing !== null) console.warn(`Prometheus tests are skipped: ${missing}`)

withPrometheus('Prometheus', () => {
  let prometheus: Prometheus
  beforeAll(async () => {
    prometheus = await Prometheus.start(`127.0.0.1:${api.port}`, TOKEN, ALERTS)
    await vi.waitFor(async () => expect(await prometheus.query('up')).toMatchObject([{ value: 1 }]), { interval: 200 })
  })
  afterAll(() => prometheus.stop())

  it('promtool accepts the metrics and the alert rules, and the rules pass their unit tests', async () => {
    const { text } = await httpRequest(api.port, 'GET', '/metrics')
    // The client library's metric names are outside this project's control.
    const output = promtool(['check', 'metrics'], withoutLibrary(text))
    expect(output).toBe('')
    expect(promtool(['check', 'rules', ALERTS])).toContain('10 rules found')
    expect(promtool(['test', 'rules', new URL('alerts.test.yml', FOLDER).pathname])).toContain('SUCCESS')
  })

  it('Prometheus has every metric of the dashboard and the alerts, and accepts their expressions', async () => {
    // promtool blocks this process, so a scrape may have timed out and left the series stale until the next one.
    const names = await vi.waitFor(async () => {
      const series = await prometheus.query('count by (__name__) ({__name__=~".+"})')
      const found = new Set(series.map(({ metric }) => metric['__name__']))
      expect(found).toContain('torus_nodes')
      return found
    })
    // These appear only after failures or work that this ring has not seen.
    for (const name of ['torus_transfer_keys_total', 'torus_records_dropped_total']) names.add(name)
    for (const expression of expressions()) {
      const used = expression.match(/\b(torus|process|nodejs)_\w+/g) ?? []
      for (const name of used) expect(names, expression).toContain(name)
      await expect(prometheus.query(expression), expression).resolves.toBeDefined()
    }
    expect(expressions().length).toBeGreaterThan(35)
  })

  it('evaluates the rules: a crash that loses keys fires its alert, and no other critical one', async () => {
    const [victim] = [...lab.model.live()].sort((a, b) => b.keys - a.keys)
    const { keysLost } = await ok(lab, 'node.crash', { node: victim?.id ?? '' })
    expect(keysLost).toBeGreaterThan(0)
    await vi.waitFor(
      async () => {
        const rules = await prometheus.rules()
        expect(rules.filter(({ health }) => health !== 'ok')).toEqual([])
        expect(rules.filter(({ state }) => state === 'firing').map(({ name }) => name)).toEqual(['TorusKeysLost'])
        expect(rules.find(({ name }) => name === 'TorusNodeDown')?.state).toBe('pending')
      },
      { interval: 200 }
    )
    expect(await prometheus.query('sum(torus_lost_keys)')).toMatchObject([{ value: keysLost }])
    expect(await prometheus.query('torus_node_changes_total{change="crashed"}')).toMatchObject([{ value: 1 }])
  })
})

/** Keeps only this project's metric families. */
function withoutLibrary(text: string): string {
  return `${text
    .split('\n\n')
    .filter((part) => part.includes(' torus_'))
    .join('\n')}\n`
}

function expressions(): string[] {
  const dashboard = JSON.parse(readFileSync(new URL('grafana.json', FOLDER), 'utf8')) as {
    panels: { targets?: { expr: string }[] }[]
  }
  const shown = dashboard.panels.flatMap(({ targets = [] }) => targets.map(({ expr }) => expr))
  const alerts = [...readFileSync(ALERTS, 'utf8').matchAll(/expr: (?:\|\n((?: {10}.*\n)+)|(.*))/g)]
  const filled = shown.map((expr) => expr.replaceAll('$instance', '.*').replaceAll('$__rate_interval', '1m'))
  return [...filled, ...alerts.map(([, block, line]) => block ?? line ?? '')]
}
