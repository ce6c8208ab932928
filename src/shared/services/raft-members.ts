/** Finds the members and the leader of a Raft group among the nodes of a ring. */
import { LIVE_STATES, type NodeView } from '../model'
import type { RaftView } from './raft'
import type { Id } from '../ids'

/** The fields of a node that show its Raft state. */
type Shown = Pick<NodeView, 'id' | 'state' | 'services'>

/** The live nodes that are in a Raft group. */
export const membersUp = <T extends Pick<Shown, 'state' | 'services'>>(nodes: readonly T[]): T[] =>
  nodes.filter(({ state, services }) => LIVE_STATES.includes(state) && services?.raft !== undefined)

/**
 * The best-informed Raft member: the leader or a candidate of the highest term; null if there are no members. Groups
 * with a leader are preferred, because a defunct group may have left members behind.
 */
export function firstMember(nodes: readonly Shown[]): { readonly id: Id; readonly raft: RaftView } | null {
  const all = nodes.flatMap(({ id, services }) => (services?.raft === undefined ? [] : [{ id, raft: services.raft }]))
  const led = new Set(all.filter(({ raft }) => raft.role === 'leader').map(({ raft }) => raft.group))
  const some = led.size === 0 ? all : all.filter(({ raft }) => led.has(raft.group))
  const rank = ({ raft: { role, term, last } }: (typeof all)[number]): number =>
    term * 1e6 + (role === 'leader' ? 1e5 : role === 'candidate' ? 5e4 : 0) + Math.min(last, 1e4)
  return some.reduce<(typeof all)[number] | null>(
    (best, one) => (best === null || rank(one) > rank(best) ? one : best),
    null
  )
}

/** The leader of the highest term among the live nodes; null if that term has none. */
export function leaderOf(nodes: readonly Shown[]): Id | null {
  const first = firstMember(membersUp(nodes))
  return first?.raft.role === 'leader' ? first.id : null
}
