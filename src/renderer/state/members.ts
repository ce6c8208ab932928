/** All members of the ring that is shown: the lab's own nodes, and strangers by their own word. Pure. */
import type { NodeState, NodeView, ForeignNodeView } from '../../shared/model'
import type { LabView } from './lab-view'

/** `flawed` is a stranger that does something wrong. */
export type RingMemberState = NodeState | 'stranger' | 'flawed'

/** A node as the ring and the list show it. */
export type RingMember = Omit<NodeView, 'state'> & { state: RingMemberState }

const known = new WeakMap<LabView, readonly RingMember[]>()

/** In ring order. Without strangers it is the very list of nodes. */
export function membersOf(lab: LabView): readonly RingMember[] {
  const { strangers = [] } = lab.health
  if (strangers.length === 0) return lab.nodes
  const members = known.get(lab) ?? [...lab.nodes, ...strangers.map(memberOf)].sort((a, b) => (a.id < b.id ? -1 : 1))
  known.set(lab, members)
  return members
}

/** A node that has ended leaves the ring after so long; the table keeps it. */
const GONE_AFTER_MS = 60_000
const ENDED: ReadonlySet<RingMemberState> = new Set(['crashed', 'left', 'failed'])

export const hasEnded = ({ state }: Pick<RingMember, 'state'>): boolean => ENDED.has(state)

/** Whether a member stands on the ring at a lab time: whoever ended a while ago is in nobody's way any more. */
export const isOnRing = (member: Pick<RingMember, 'state' | 'sinceMs'>, atMs: number): boolean =>
  !hasEnded(member) || atMs - member.sinceMs <= GONE_AFTER_MS

export const isForeign = (state: RingMemberState): state is 'stranger' | 'flawed' =>
  state === 'stranger' || state === 'flawed'

/** What nobody knows of a stranger is nothing here. */
function memberOf({ id, address, predecessor, successors, flaws }: ForeignNodeView): RingMember {
  return {
    id,
    address,
    port: Number(address.slice(address.lastIndexOf(':') + 1)),
    state: flaws.length > 0 ? 'flawed' : 'stranger',
    sinceMs: 0,
    startedAtMs: 0,
    predecessor: predecessor ?? id,
    successors,
    fingers: [],
    servedFrom: null,
    keys: 0,
    rpcPerSecond: 0
  }
}
