/** Metric families that are computed at scrape time, and the cheap counters and histograms that feed them. */
import { Counter, Gauge, type MetricType } from 'prom-client'

export type Labels = Readonly<Record<string, string>>

/** One line of the Prometheus text format. */
export interface MetricSample {
  labels: Labels
  value: number
  metricName?: string
}

type Samples = () => Iterable<MetricSample>

/** A counter that reads its totals from `samples` at each scrape. */
export function counter(name: string, help: string, labelNames: string[], samples: Samples): Counter {
  return new Counter({
    name,
    help,
    labelNames,
    registers: [],
    collect() {
      this.reset()
      for (const { labels, value } of samples()) this.inc(labels, value)
    }
  })
}

/** A gauge that reads its values from `samples` at each scrape. */
export function gauge(name: string, help: string, labelNames: string[], samples: Samples): Gauge {
  return new Gauge({
    name,
    help,
    labelNames,
    registers: [],
    collect() {
      this.reset()
      for (const { labels, value } of samples()) this.set(labels, value)
    }
  })
}

/**
 * A histogram that reads its buckets from `source` at each scrape. prom-client's `Histogram` cannot be filled from
 * bucket counts, and its `observe` is too slow to call for every RPC, so this overrides the public `get` instead of
 * `collect`.
 */
export function histogram(name: string, help: string, source: Histograms): Gauge {
  // prom-client declares a numeric enum, but uses strings.
  const type = 'histogram' as unknown as MetricType
  return new (class extends Gauge {
    override async get() {
      return { ...(await super.get()), type, values: [...source.samples(name)] }
    }
  })({ name, help, registers: [] })
}

/** Counts per label set. */
export class Counts {
  readonly #rows = new Map<string, { labels: Labels; value: number }>()

  add(labels: Labels, by = 1): void {
    const key = Object.values(labels).join('\0')
    const row = this.#rows.get(key)
    if (row === undefined) this.#rows.set(key, { labels, value: by })
    else row.value += by
  }

  samples(): Iterable<MetricSample> {
    return this.#rows.values()
  }
}

interface Row {
  labels: Labels
  buckets: Float64Array
  sum: number
  count: number
}

/** Histograms per label set. */
export class Histograms {
  /** Upper bounds in ascending order; +Inf is implied. */
  readonly #bounds: readonly number[]
  readonly #rows = new Map<string, Row>()

  constructor(bounds: readonly number[]) {
    this.#bounds = bounds
  }

  /** The row of a label set. Hot paths keep it to avoid repeated lookups. */
  row(labels: Labels): Row {
    const key = Object.values(labels).join('\0')
    let row = this.#rows.get(key)
    if (row === undefined) {
      row = { labels, buckets: new Float64Array(this.#bounds.length), sum: 0, count: 0 }
      this.#rows.set(key, row)
    }
    return row
  }

  observe(row: Row, value: number): void {
    row.sum += value
    row.count++
    const bounds = this.#bounds
    for (let i = 0; i < bounds.length; i++)
      if (value <= (bounds[i] as number)) {
        row.buckets[i] = (row.buckets[i] as number) + 1
        return
      }
  }

  *samples(name: string): Iterable<MetricSample> {
    for (const { labels, buckets, sum, count } of this.#rows.values()) {
      let below = 0
      for (const [i, bound] of this.#bounds.entries()) {
        below += buckets[i] as number
        yield { metricName: `${name}_bucket`, labels: { ...labels, le: String(bound) }, value: below }
      }
      yield { metricName: `${name}_bucket`, labels: { ...labels, le: '+Inf' }, value: count }
      yield { metricName: `${name}_sum`, labels, value: sum }
      yield { metricName: `${name}_count`, labels, value: count }
    }
  }
}
