import type { WorkloadView } from '../../../shared/model/load'
import type { LabView } from '../../state/model/lab-view'

/** The lab's most recent load, unless it ran on an earlier ring. */
export const ringLoad = ({ workload, ring }: LabView): WorkloadView | null =>
  workload !== null && workload.startedAtMs >= ring.atMs ? workload : null
