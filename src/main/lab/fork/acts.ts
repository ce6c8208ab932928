/** Converts the node state changes of a recorded run into the actions of a fork. Pure. */
import type { ForkAct } from '../../../shared/api/fork'
import { isReset } from '../../../shared/model/episodes'
import { DEAD_STATES, type NodeState } from '../../../shared/model/types'
import type { Batch } from '../../../shared/model/schemas/stream'

/**
 * The actions after event `afterSeq`, in order, with times relative to `fromMs`. A batch arrives shortly after its
 * events. The state at a moment is that of the last batch before it, so anything not in that state is still to happen.
 * The actions end where another ring replaces that of the moment.
 */
export function actsIn(batches: readonly Batch[], afterSeq: number, fromMs: number): ForkAct[] {
  const acts: ForkAct[] = []
  for (const { events } of batches)
    for (const event of events) {
      if (isReset(event) && event.atMs > fromMs) return acts
      if (event.type !== 'node-state' || event.seq <= afterSeq) continue
      const what = actOf(event.before, event.after)
      if (what !== null) acts.push({ afterMs: Math.max(0, event.atMs - fromMs), do: what, node: event.node })
    }
  return acts
}

function actOf(before: NodeState | null, after: NodeState): ForkAct['do'] | null {
  if (after === 'crashed') return 'crash'
  if (after === 'hung') return 'hang'
  if (after === 'leaving') return 'leave'
  if (before === 'hung' && after === 'running') return 'resume'
  const isNew = before === null || DEAD_STATES.includes(before)
  return isNew && (after === 'starting' || after === 'joining') ? 'join' : null
}
