/** Converts the node state changes of a recorded run into the actions of a fork. Pure. */
import type { ForkAct } from '../../../shared/api/fork'
import type { Recorded } from '../../../shared/model/events'
import { DEAD_STATES, type NodeState } from '../../../shared/model/types'
import type { Id } from '../../../shared/ring/ids'
import { meaningOf } from '../../../shared/model/user-actions'

/** The faults that act on all their nodes at once. */
const SIMULTANEOUS: Readonly<Record<string, ForkAct['do']>> = { crash: 'crash', hang: 'hang' }

/**
 * The actions after event `afterSeq`, in order, with times relative to `fromMs`. A batch arrives shortly after its
 * events. The state at a moment is that of the last batch before it, so anything not in that state is still to happen.
 * The actions of one command get the time of the first, or the ring could repair itself between them.
 */
export function actsIn(events: readonly Recorded[], afterSeq: number, fromMs: number): ForkAct[] {
  const acts: ForkAct[] = []
  /** The command that is about to act on each node. */
  const commands = new Map<Id, { do: ForkAct['do']; afterMs?: number }>()
  for (const event of events) {
    if (event.type === 'user' || (event.type === 'fault' && event.phase === 'began')) {
      const what = event.type === 'user' ? meaningOf(event.action).atOnce : SIMULTANEOUS[event.kind]
      const command = what && { do: what }
      if (command !== undefined) for (const node of event.nodes) commands.set(node, command)
    }
    if (event.type !== 'node-state') continue
    const { node } = event
    const [what, command] = [actOf(event.before, event.after), commands.get(node)]
    commands.delete(node)
    if (what === null || event.seq <= afterSeq) continue
    const ownMs = Math.max(0, event.atMs - fromMs)
    acts.push({ afterMs: command?.do === what ? (command.afterMs ??= ownMs) : ownMs, do: what, node })
  }
  return acts
}

/** The action that a change of a node's state shows, if any. */
export function actOf(before: NodeState | null, after: NodeState): ForkAct['do'] | null {
  if (after === 'crashed') return 'crash'
  if (after === 'hung') return 'hang'
  if (after === 'leaving') return 'leave'
  if (before === 'hung' && after === 'running') return 'resume'
  const isNew = before === null || DEAD_STATES.includes(before)
  return isNew && (after === 'starting' || after === 'joining') ? 'join' : null
}
