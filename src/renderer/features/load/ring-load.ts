import { isReset } from '../../../shared/model/episodes'
import type { WorkloadView } from '../../../shared/model/load'
import type { LabView } from '../../state/model/lab-view'

/** The lab's most recent load, unless it ran on an earlier ring. */
export function ringLoad({ workload, nodes, events }: LabView): WorkloadView | null {
  if (workload === null || nodes.length === 0) return null
  if (events.some((event) => isReset(event) && event.atMs > workload.startedAtMs)) return null
  // The log is bounded. If it may have dropped a reset, only a node from the time of the load identifies the ring.
  const endMs = workload.startedAtMs + workload.tookMs
  const isLogged = (events[0]?.atMs ?? Infinity) <= endMs
  return isLogged || nodes.some(({ startedAtMs }) => startedAtMs <= endMs) ? workload : null
}
