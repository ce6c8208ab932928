/** What happened to nodes in a recorded run, as acts of a fork. Pure. */
import type { ForkAct } from '../../../shared/api/fork'
import type { NodeState } from '../../../shared/model'
import type { Batch } from '../../../shared/api/stream'

const GONE: ReadonlySet<NodeState> = new Set(['crashed', 'left', 'failed'])

/**
 * The acts after the event numbered `afterSeq`, in their order; times are from `fromMs` on. A batch comes a moment after what
 * it tells of: the state of a moment is that of the last batch before it, and what is not in it is yet to happen.
 */
export function actsIn(batches: readonly Batch[], afterSeq: number, fromMs: number): ForkAct[] {
  const acts: ForkAct[] = []
  for (const { events } of batches)
    for (const event of events) {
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
  const isNew = before === null || GONE.has(before)
  return isNew && (after === 'starting' || after === 'joining') ? 'join' : null
}
