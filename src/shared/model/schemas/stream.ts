/** What a subscriber of the lab receives: the whole state once, then batches of changes. */
import { z } from 'zod'
import type { Recorded } from '../events'
import { breakView, faultView, heldChange } from './faults'
import { count, ids, ms } from './fields'
import { healthView } from './health'
import {
  clockView,
  followedKeys,
  replicaCountsView,
  labSettings,
  type LabState,
  loadView,
  ringStart,
  scenarioView,
  taskView,
  transferView,
  workloadView
} from './lab'
import { nodeView } from './node'
import { flightChange, stabilizeTimes } from './slow-motion'

/** A list of events. The schema describes only their common fields; events.ts defines the rest by type. */
export const events = z.array(
  z.looseObject({ seq: count, atMs: ms, type: z.string() }) as unknown as z.ZodType<Recorded>
)

/** The newest view of everything that changed (never dropped), and the events since the last batch. */
export const batch = z.strictObject({
  kind: z.literal('batch'),
  firstSeq: count,
  lastSeq: count,
  atMs: ms,
  nodes: z.array(nodeView),
  removedNodes: ids,
  transfers: z.array(transferView),
  tasks: z.array(taskView),
  events,
  /** Traffic events of this batch that were counted but not sent. */
  droppedPulses: count,
  /** All RPCs that ended since the last batch. */
  rpcs: count,
  ring: ringStart.optional(),
  health: healthView.optional(),
  clock: clockView.optional(),
  faults: z.array(faultView).optional(),
  held: heldChange.optional(),
  flights: flightChange.optional(),
  stabilizeAt: stabilizeTimes.optional(),
  breaks: z.array(breakView).optional(),
  scenario: scenarioView.optional(),
  recordsActions: z.boolean().optional(),
  hasEndedRecording: z.boolean().optional(),
  workload: workloadView.optional(),
  settings: labSettings.optional(),
  keys: count.optional(),
  keyRevision: count.optional(),
  density: z.array(z.number()).optional(),
  copies: replicaCountsView.optional(),
  followed: followedKeys.optional(),
  load: loadView.optional()
})
export type Batch = z.output<typeof batch>

/**
 * A subscription delivers a `state`, then about 30 batches a second. `firstSeq` follows the previous batch's `lastSeq`; a
 * gap means that events were lost, and the next update is a fresh `state`.
 */
export type Update = { kind: 'state'; state: LabState } | Batch
