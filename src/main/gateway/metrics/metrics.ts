/** Metrics for Prometheus: counters fed as things happen, gauges read when it asks. */
import { collectDefaultMetrics, type Metric, Registry } from 'prom-client'
import type { LabApi } from '../../api/lab-api'
import type { LabSource, RestSource } from '../rest/source'
import { Counters } from './counters'
import { labGauges, nodeGauges } from './gauges'

export class Metrics {
  readonly counters = new Counters()
  readonly #registry = new Registry()
  #hasDefaults = false

  constructor(gauges: readonly Metric[]) {
    this.add([...this.counters.families(), ...gauges])
  }

  /** More metrics, of others. */
  add(families: readonly Metric[]): void {
    for (const metric of families) this.#registry.registerMetric(metric)
  }

  get contentType(): string {
    return this.#registry.contentType
  }

  /** Everything in Prometheus's text format. */
  text(): Promise<string> {
    // The library's own watch the event loop by a timer, which nobody pays for who is never asked.
    if (!this.#hasDefaults) collectDefaultMetrics({ register: this.#registry })
    this.#hasDefaults = true
    return this.#registry.metrics()
  }
}

/** Metrics of a lab, from its one stream. `stop` ends the counting. */
export function labMetrics(lab: LabApi, source: LabSource): { metrics: Metrics; stop: () => void } {
  const metrics = new Metrics([...nodeGauges(() => source.nodes()), ...labGauges(() => source.state())])
  const { counters } = metrics
  const ends = [follow(source, counters), lab.listenCalls?.((calls) => counters.calls(calls))]
  return { metrics, stop: () => ends.forEach((end) => end?.()) }
}

/** Metrics of one node alone, from what it tells: nothing is dropped on the way, calls come as events. */
export function nodeMetrics(source: RestSource): { metrics: Metrics; stop: () => void } {
  const metrics = new Metrics(nodeGauges(() => source.nodes()))
  const { counters } = metrics
  const ends = [
    follow(source, counters),
    source.listen((events) => {
      for (const event of events)
        if (event.type === 'rpc') counters.call(event.method, event.ok ? '' : (event.error ?? 'failed'), event.tookMs)
    })
  ]
  return { metrics, stop: () => ends.forEach((end) => end()) }
}

/** Counts what a source tells, until the returned function is called. */
function follow(source: RestSource, counters: Counters): () => void {
  return source.listen((events, _changed, untold) => {
    for (const event of events) counters.onEvent(event)
    counters.countDropped(untold)
  })
}
