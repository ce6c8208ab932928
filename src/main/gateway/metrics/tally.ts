/** Counting that costs next to nothing: plain numbers per set of labels, made into Prometheus's samples when it asks. */
import type { Metric } from 'prom-client'

export type Labels = Readonly<Record<string, string>>

/** One line of Prometheus's text. */
export interface MetricSample {
  labels: Labels
  value: number
  metricName?: string
}

type Kind = 'counter' | 'gauge' | 'histogram'

/** A metric of the client library whose samples are worked out when they are asked for. */
export function family(name: string, help: string, type: Kind, samples: () => Iterable<MetricSample>): Metric {
  const get = async (): Promise<object> => ({ name, help, type, values: [...samples()], aggregator: 'sum' })
  return { name, help, type, get } as unknown as Metric
}

/** Counts per set of labels. */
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

/** Histograms per set of labels. */
export class Histograms {
  /** Upper bounds in ascending order; above the last one is +Inf. */
  readonly #bounds: readonly number[]
  readonly #rows = new Map<string, Row>()

  constructor(bounds: readonly number[]) {
    this.#bounds = bounds
  }

  /** The row of a set of labels, for those who observe often. */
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
