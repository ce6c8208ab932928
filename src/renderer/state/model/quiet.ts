/** Detects batches that contain only maintenance that changed nothing. */
import { isRoutine } from '../../../shared/model/events'
import type { HealthView, NodeView } from '../../../shared/model/types'
import type { Batch } from '../../../shared/model/schemas/stream'
import type { LabView } from './lab-view'

/** Whether a window that shows `view` can delay the batch without the user missing anything. */
export function isQuiet(view: LabView, batch: Batch): boolean {
  const {
    removedNodes,
    transfers,
    tasks,
    droppedPulses,
    clock,
    faults,
    held,
    flights,
    stabilizeAt,
    breaks,
    scenario,
    workload,
    settings,
    keys,
    density,
    copies,
    health
  } = batch
  const changes = removedNodes.length + transfers.length + tasks.length + droppedPulses
  const isSame = [
    clock,
    faults,
    held,
    flights,
    stabilizeAt,
    breaks,
    scenario,
    workload,
    settings,
    keys,
    density,
    copies,
    batch.keyRevision,
    batch.followed,
    batch.recordsActions
  ].every((change) => change === undefined)
  return (
    changes === 0 &&
    isSame &&
    (health === undefined || isSameHealth(view.health, health)) &&
    batch.nodes.every((node) => isAsBefore(view.byId.get(node.id), node)) &&
    batch.events.every(isRoutine)
  )
}

/** Pointers need no check, because each change to one has an event. */
function isAsBefore(before: NodeView | undefined, node: NodeView): boolean {
  return before?.state === node.state && before.keys === node.keys && before.servedFrom === node.servedFrom
}

function isSameHealth(before: HealthView, health: HealthView): boolean {
  return before.level === health.level && before.sentence === health.sentence
}
