/** Exports a source's requests and hand-offs to a trace collector. */
import type { Metric } from 'prom-client'
import { complain } from '../listen'
import { counter } from '../metrics/tally'
import type { RestSource } from '../rest/source'
import { SpanExporter } from './exporter'
import { spansOf } from './spans'

export interface Traces {
  /** Metrics on the exported spans. */
  families: Metric[]
  /** Flushes the queue and stops. */
  close(): Promise<void>
}

/** Sends a span for each request, each hop and each hand-off to the collector at `url`. */
export function sendTraces(source: RestSource, url: string, version: string): Traces {
  const exporter = new SpanExporter({
    url,
    version,
    onRefusal: complain,
    resource: { 'service.name': 'torus-lab', 'service.version': version, 'service.instance.id': String(process.pid) }
  })
  const end = source.listen((events) => exporter.add(events.flatMap((event) => spansOf(event, source.startedAt))))
  return {
    families: [
      counter('torus_spans_sent_total', 'Spans that the collector accepted.', [], () => [
        { labels: {}, value: exporter.sent }
      ]),
      counter('torus_spans_dropped_total', 'Spans that were rejected or discarded.', [], () => [
        { labels: {}, value: exporter.dropped }
      ])
    ],
    close: async () => {
      end()
      await exporter.close()
    }
  }
}
