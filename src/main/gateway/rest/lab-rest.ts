/** The REST API of a lab: Torus's routes for its nodes, the commands of the contract, and the update stream. */
import type { ApiSettings } from '../../startup/api-options'
import type { LabApi } from '../../api/lab-api'
import { labMetrics } from '../metrics/metrics'
import { sendTraces } from '../traces/traces'
import { Rest, type RestOptions } from './rest'
import { LabSource } from './source'

export interface LabRestOptions extends ApiSettings, Pick<RestOptions, 'onPorts'> {
  /** The address to listen on. */
  host: string
  version: string
}

/** Creates the REST API of `lab`. Call `listen` to open a port, or `listening` to share an existing one. */
export function labRest(lab: LabApi, { host, version, nodePorts, otlp, onPorts, ...access }: LabRestOptions): Rest {
  const source = new LabSource(lab)
  const { metrics, stop } = labMetrics(lab, source)
  const traces = otlp === null ? null : sendTraces(source, otlp, version)
  if (traces !== null) metrics.add(traces.families)
  const onClose = [stop, () => traces?.close(), () => source.close()]
  return new Rest({ source, lab, access, metrics, version, nodePorts, host, onPorts, onClose })
}
