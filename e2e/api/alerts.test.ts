/** Alert rules against the exported metrics. To alert on a first failure, its series must exist before it increases. */
import { fileURLToPath } from 'node:url'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { nodeGauges } from '../../src/main/gateway/metrics/gauges'
import { Metrics } from '../../src/main/gateway/metrics/metrics'
import type { LabEvent } from '../../src/shared/model/events'
import type { NodeView } from '../../src/shared/model/types'
import { missingPrometheus, promtool } from './prometheus'

const ALERTS = fileURLToPath(new URL('../../resources/metrics/alerts.yml', import.meta.url))

const transfer = { transfer: 't', from: 'a', to: 'b', start: 'a', end: 'b', total: 1, moved: 0, tookMs: 5 }
const FAILED_TRANSFER: LabEvent = { type: 'transfer', phase: 'failed', cause: 'join', ...transfer }
const request = { lookup: '1', key: 'k', target: 'a', origin: 'a', atMs: 0, owner: null, predecessor: null, path: [] }
const FAILED_PUT: LabEvent = {
  type: 'lookup',
  lookup: { ...request, op: 'put', ok: false, result: 'no answer', hops: 0, timeouts: 0, tookMs: 5 }
}

/** The samples that Prometheus gets, by name and labels. */
async function scraped(metrics: Metrics): Promise<Map<string, string>> {
  const lines = (await metrics.text()).split('\n').filter((line) => line.startsWith('torus_'))
  return new Map(lines.map((line) => [line.slice(0, line.lastIndexOf(' ')), line.slice(line.lastIndexOf(' ') + 1)]))
}

/** Runs promtool's test of the alert rules, and returns its output. */
function testRules(input_series: object[], alert_rule_test: object[]): string {
  const folder = mkdtempSync(join(tmpdir(), 'alerts-'))
  try {
    const file = join(folder, 'test.yml')
    // JSON is YAML.
    const tests = [{ interval: '15s', input_series, alert_rule_test }]
    writeFileSync(file, JSON.stringify({ rule_files: [ALERTS], evaluation_interval: '15s', tests }))
    return promtool(['test', 'rules', file])
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

const missing = missingPrometheus()
const withPrometheus = missing === null ? describe : describe.skip

withPrometheus('a node that is down', () => {
  it('raises TorusNodeDown, unless it left gracefully', async () => {
    const nodes = ['running', 'crashed', 'left'].map(
      (state) => ({ id: state, address: state, state, keys: 0, rpcPerSecond: 0 }) as NodeView
    )
    const samples = await scraped(new Metrics(nodeGauges(() => nodes)))
    const exp_labels = { severity: 'warning', node: 'crashed', address: 'crashed' }
    const exp_alerts = [{ exp_labels, exp_annotations: { summary: 'node down: crashed' } }]
    const input_series = [...samples].map(([series, value]) => ({ series, values: `${value}x20` }))
    expect(testRules(input_series, [{ eval_time: '2m', alertname: 'TorusNodeDown', exp_alerts }])).toContain('SUCCESS')
  })
})

withPrometheus('three failures at once, the first ever', () => {
  it.each([
    {
      alertname: 'TorusTransfersFail',
      fail: (metrics: Metrics) => metrics.counters.onEvent(FAILED_TRANSFER),
      exp_labels: { severity: 'warning', cause: 'join' },
      exp_annotations: { summary: 'hand-offs fail, cause: join' }
    },
    {
      alertname: 'TorusRequestsFail',
      fail: (metrics: Metrics) => metrics.counters.onEvent(FAILED_PUT),
      exp_labels: { severity: 'critical' },
      exp_annotations: { summary: 'requests that fail: 100%' }
    },
    {
      alertname: 'TorusCallsFail',
      fail: (metrics: Metrics) => metrics.counters.call('ping', 'timeout', 5),
      exp_labels: { severity: 'warning' },
      exp_annotations: { summary: 'calls between nodes that fail: 100%' }
    },
    {
      alertname: 'TorusCallsFail',
      fail: (metrics: Metrics) => metrics.counters.call('ping', 'refused', 5),
      exp_labels: { severity: 'warning' },
      exp_annotations: { summary: 'calls between nodes that fail: 100%' }
    }
  ])('raise $alertname', async ({ alertname, fail, exp_labels, exp_annotations }) => {
    const metrics = new Metrics([])
    metrics.counters.call('ping', '', 1)
    const before = await scraped(metrics)
    for (let i = 0; i < 3; i++) fail(metrics)
    const after = await scraped(metrics)
    // Four scrapes before the failures, and the rest after them.
    const input_series = [...after].map(([series, value]) => {
      const old = before.get(series)
      return { series, values: `${old === undefined ? '_x3' : `${old}x3`} ${value}x20` }
    })
    const alert_rule_test = [
      { eval_time: '45s', alertname },
      { eval_time: '2m30s', alertname, exp_alerts: [{ exp_labels, exp_annotations }] }
    ]
    expect(testRules(input_series, alert_rule_test)).toContain('SUCCESS')
  })
})
