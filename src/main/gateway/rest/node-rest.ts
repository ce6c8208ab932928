/** The REST API of a single node: the routes that a Torus node has, and metrics. */
import type { ApiSettings } from '../../startup/api-options'
import { nodeMetrics } from '../metrics/metrics'
import { sendTraces } from '../traces/traces'
import { Rest } from './rest'
import type { RestSource } from './source'

export interface NodeRestOptions extends Omit<ApiSettings, 'nodePorts'> {
  /** The address to listen on. */
  host: string
  version: string
}

/** Creates the REST API of the single node that `source` represents. */
export function nodeRest(source: RestSource, { host, version, otlp, ...access }: NodeRestOptions): Rest {
  const { metrics, stop } = nodeMetrics(source)
  const traces = otlp === null ? null : sendTraces(source, otlp, version)
  if (traces !== null) metrics.add(traces.families)
  const onClose = [stop, () => traces?.close()]
  return new Rest({ source, access, metrics, version, nodePorts: false, host, onClose })
}
