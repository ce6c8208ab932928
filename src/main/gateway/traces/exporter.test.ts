/** How the exporter handles a collector's responses. */
import { createServer, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterEach, expect, test } from 'vitest'
import { SpanExporter } from './exporter'
import type { Span } from '../../recorder/exports/otlp-types'

const cleanups: (() => unknown)[] = []
const refusals: string[] = []
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup()
  refusals.length = 0
})

async function exporterTo(answer: (response: ServerResponse, request: number) => void): Promise<SpanExporter> {
  let requests = 0
  const server = createServer((request, response) => request.resume().on('end', () => answer(response, ++requests)))
  await new Promise<void>((up) => server.listen(0, '127.0.0.1', up))
  cleanups.push(() => server.close())
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const exporter = new SpanExporter({ url, resource: {}, version: '0', onRefusal: (text) => refusals.push(text) })
  cleanups.push(() => exporter.close())
  return exporter
}

const spans = (count: number): Span[] => Array.from({ length: count }, () => ({}) as Span)

test.each([2, '2'])('spans rejected in a partial success are counted as dropped: %j', async (count) => {
  const exporter = await exporterTo((response) =>
    response.end(JSON.stringify({ partialSuccess: { rejectedSpans: count, errorMessage: 'too old' } }))
  )
  exporter.add(spans(5))
  await exporter.close()
  expect([exporter.sent, exporter.dropped]).toEqual([3, 2])
  expect(refusals).toEqual([expect.stringContaining('refused 2 spans')])
})

test('only the first refusal is reported, with its status and URL', async () => {
  const exporter = await exporterTo((response, request) => response.writeHead(request === 1 ? 200 : 404).end('{}'))
  exporter.add(spans(3 * 512))
  await exporter.close()
  expect([exporter.sent, exporter.dropped]).toEqual([512, 1024])
  expect(refusals).toEqual([expect.stringMatching(/refused 512 spans \(HTTP 404\): http:\S+:\d+\/v1\/traces$/)])
})

test('Retry-After delays the next attempt', async () => {
  const requestedAtMs: number[] = []
  const exporter = await exporterTo((response, request) => {
    requestedAtMs.push(performance.now())
    if (request === 1) response.writeHead(429, { 'retry-after': '3' })
    response.end('{}')
  })
  exporter.add(spans(1))
  await expect.poll(() => exporter.sent).toBe(1)
  // Without the header it would retry after 2 s.
  expect((requestedAtMs[1] as number) - (requestedAtMs[0] as number)).toBeGreaterThan(2900)
})
