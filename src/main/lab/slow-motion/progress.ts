/** What slow motion waits for: the events that are progress, and Raft's elections. Pure. */
import { majorityOf } from '../../../shared/ring/consistency'
import type { LabEvent } from '../../../shared/model/events'
import type { Id } from '../../../shared/ring/ids'
import type { NodeView } from '../../../shared/model/types'

/** Whether these nodes hold the majority of a Raft group, but not all of them follow one leader among them. */
export function isElecting(nodes: readonly NodeView[]): boolean {
  const views = new Map(nodes.map(({ id, services }) => [id, services?.raft]))
  const leads = (id: Id | null): boolean => id !== null && views.get(id)?.role === 'leader'
  return [...views].some(([id, raft]) => {
    if (raft === undefined || leads(raft.leader)) return false
    const voters = raft.members.filter(({ isLearner }) => !isLearner).map((member) => member.id)
    const present = voters.filter((voter) => views.get(voter)?.group === raft.group)
    return voters.includes(id) && present.length >= majorityOf(voters.length)
  })
}

/** Whether an event changes a successor, a predecessor, a range, a key, a node's state or a Raft role. */
export function isProgress(event: LabEvent): boolean {
  switch (event.type) {
    case 'successors-changed':
      return event.before[0] !== event.after[0]
    case 'service':
      return event.service === 'raft' && (event.what === 'role' || event.what === 'commit')
    case 'node-state':
      return event.after !== 'starting'
    case 'predecessor-changed':
    case 'served-changed':
    case 'view-changed':
    case 'record-written':
    case 'record-dropped':
    case 'lookup':
      return true
    default:
      return false
  }
}
