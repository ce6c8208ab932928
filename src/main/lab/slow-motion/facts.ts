/** What the pure parts of slow motion know about the lab. */
import type { FlightView } from '../../../shared/model/schemas/slow-motion'
import type { FollowedKey, LabState } from '../../../shared/model/types'

/** The lab at the moment of an input. `nodes` are in ring order. */
export interface Facts extends Pick<LabState, 'nodes' | 'health' | 'settings' | 'faults' | 'startedAt'> {
  /** The time on the lab's clock, and on the nodes'. */
  readonly nowMs: number
  readonly nodeMs: number
  readonly followed: readonly FollowedKey[]
  readonly flights: readonly FlightView[]
  /** How many of the window's commands on the ring are in progress, and how many of other programs'. */
  readonly commands: number
  readonly programCommands: number
  /** Whether a load or a task is running, and whether a scenario is. */
  readonly hasBulkWork: boolean
  readonly hasScenario: boolean
}
