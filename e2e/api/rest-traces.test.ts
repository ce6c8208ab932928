/** Trace export, received by a fake collector that validates it against the OTLP schema. */
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { Ajv2020 } from 'ajv/dist/2020.js'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { ok, settled } from '../../src/main/lab/test/testing'
import type { Span } from '../../src/main/recorder/exports/otlp-types'
import { traceIdOf } from '../../src/shared/model/trace'
import { httpRequest, ring, type RestOfLab, restOf } from './rest-harness'

const strict = (properties: object, required: readonly string[]) => ({
  type: 'object',
  properties,
  required,
  additionalProperties: false
})
const text = { type: 'string' }
const hex = (digits: number) => ({ type: 'string', pattern: `^(?!0+$)[0-9a-f]{${digits}}$` })
const int64 = { type: 'string', pattern: '^-?[0-9]+$' }
const value = {
  type: 'object',
  oneOf: [
    strict({ stringValue: text }, ['stringValue']),
    strict({ intValue: int64 }, ['intValue']),
    strict({ doubleValue: { type: 'number' } }, ['doubleValue']),
    strict({ boolValue: { type: 'boolean' } }, ['boolValue'])
  ]
}
const list = (items: object) => ({ type: 'array', items })
const attributes = list(strict({ key: text, value }, ['key', 'value']))
const span = strict(
  {
    traceId: hex(32),
    spanId: hex(16),
    parentSpanId: hex(16),
    name: { type: 'string', minLength: 1 },
    kind: { type: 'integer', minimum: 1, maximum: 5 },
    startTimeUnixNano: { type: 'string', pattern: '^[0-9]{19}$' },
    endTimeUnixNano: { type: 'string', pattern: '^[0-9]{19}$' },
    attributes,
    status: strict({ code: { type: 'integer', minimum: 0, maximum: 2 }, message: text }, ['code'])
  },
  ['traceId', 'spanId', 'name', 'kind', 'startTimeUnixNano', 'endTimeUnixNano']
)
const scope = strict({ name: text, version: text }, ['name'])
const scopeSpans = list(strict({ scope, spans: list(span) }, ['scope', 'spans']))
const resource = strict({ attributes }, ['attributes'])
/** ExportTraceServiceRequest of opentelemetry-proto, as far as it is used. */
const request = strict({ resourceSpans: list(strict({ resource, scopeSpans }, ['resource', 'scopeSpans'])) }, [
  'resourceSpans'
])
const validate = new Ajv2020({ strict: true }).compile<{
  resourceSpans: { resource: { attributes: Span['attributes'] }; scopeSpans: { spans: Span[] }[] }[]
}>(request)

let collector: Server
let status = 200
let requests = 0
const faults: string[] = []
const spans: Span[] = []
let api: RestOfLab
const lab = ring()

beforeEach(async () => {
  collector = createServer((incoming, response) => {
    let body = ''
    incoming.on('data', (chunk) => (body += String(chunk)))
    incoming.on('end', () => {
      requests++
      const data = JSON.parse(body) as unknown
      if (incoming.method !== 'POST' || incoming.url !== '/v1/traces') faults.push(`${incoming.method} ${incoming.url}`)
      if (incoming.headers['content-type'] !== 'application/json') faults.push('content type')
      if (!validate(data)) faults.push(JSON.stringify(validate.errors))
      else if (status === 200)
        for (const one of data.resourceSpans) {
          expect(one.resource.attributes).toContainEqual({ key: 'service.name', value: { stringValue: 'torus-lab' } })
          spans.push(...one.scopeSpans.flatMap((scoped) => scoped.spans))
        }
      response.writeHead(status, { 'content-type': 'application/json' }).end('{}')
    })
  })
  await new Promise<void>((resolve) => collector.listen(0, '127.0.0.1', resolve))
  api = await restOf(lab, { otlp: `http://127.0.0.1:${(collector.address() as AddressInfo).port}` })
  await ok(lab, 'lab.start', { count: 5 })
  await settled(lab, 5)
})
afterEach(async () => {
  await api.rest.close()
  await lab.close()
  collector.closeAllConnections()
  collector.close()
})

it('are a span for each request with its hops, and for each hand-off; export to a busy collector is retried', async () => {
  status = 503
  // The lab's clock is monotonic. `Date.now` leaves it behind if the machine sleeps or its clock is set.
  const now = () => performance.timeOrigin + performance.now()
  const before = now()
  await ok(lab, 'node.add', {})
  await httpRequest(api.port, 'POST', '/api/keys', { body: '{"key":"traced","value":"YQ=="}' })
  const lookup = await ok(lab, 'key.lookup', { key: 'traced' })
  await vi.waitFor(() => expect(requests).toBeGreaterThan(0))
  // Spans of the ring's start may have been sent already.
  expect(spans.map(({ name }) => name)).not.toContain('put')
  status = 200
  await vi.waitFor(() =>
    expect(spans.map(({ name }) => name)).toEqual(expect.arrayContaining(['put', 'lookup', 'hand-off join']))
  )
  expect(faults).toEqual([])

  const put = spans.find(({ name }) => name === 'put') as Span
  expect(put.attributes).toContainEqual({ key: 'torus.key', value: { stringValue: 'traced' } })
  expect(put.status).toEqual({ code: 1 })
  const startMs = Number(BigInt(put.startTimeUnixNano) / 1_000_000n)
  expect(startMs).toBeGreaterThanOrEqual(before - 5)
  expect(startMs).toBeLessThanOrEqual(now() + 5)
  expect(BigInt(put.endTimeUnixNano)).toBeGreaterThanOrEqual(BigInt(put.startTimeUnixNano))

  const root = spans.find(({ name }) => name === 'lookup') as Span
  const hops = spans.filter(({ parentSpanId }) => parentSpanId === root.spanId)
  expect(hops).toHaveLength(lookup.path.length)
  expect(hops.every(({ traceId }) => traceId === root.traceId)).toBe(true)
  // The trace id matches the recording's, which holds all its calls.
  expect(root.traceId).toBe(traceIdOf(lookup.trace as number))
  const { text: metrics } = await httpRequest(api.port, 'GET', '/metrics')
  expect(metrics).toContain(`torus_spans_sent_total ${spans.length}`)
})
