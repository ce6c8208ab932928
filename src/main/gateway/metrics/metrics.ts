/** Prometheus metrics: counters are updated as events arrive, and gauges are read at scrape time. */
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

  /** Registers metrics of other modules. */
  add(families: readonly Metric[]): void {
    for (const metric of families) this.#registry.registerMetric(metric)
  }

  get contentType(): string {
    return this.#registry.contentType
  }

  /** All metrics in the Prometheus text format. */
  text(): Promise<string> {
    // The default metrics monitor the event loop with a timer, so start them only at the first scrape.
    if (!this.#hasDefaults) collectDefaultMetrics({ register: this.#registry })
    this.#hasDefaults = true
    return this.#registry.metrics()
  }
}

/** The metrics of a lab, fed by its stream. `stop` ends the counting. */
export function labMetrics(lab: LabApi, source: LabSource): { metrics: Metrics; stop: () => void } {
  const metrics = new Metrics([...nodeGauges(() => source.nodes()), ...labGauges(() => source.state())])
  const { counters } = metrics
  const ends = [follow(source, counters), lab.listenCalls?.((calls) => counters.calls(calls))]
  return { metrics, stop: () => ends.forEach((end) => end?.()) }
}

/** The metrics of a single node. Its source drops no events and reports calls as events. */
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

/** Counts a source's events until the returned function is called. */
function follow(source: RestSource, counters: Counters): () => void {
  return source.listen((events, _changed, dropped) => {
    for (const event of events) counters.onEvent(event)
    counters.countDropped(dropped)
  })
}
