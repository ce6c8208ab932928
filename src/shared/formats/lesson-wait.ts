/** The conditions that a lesson's `wait` act can wait for. Pure. */
import { isRingBehind, type LabState, LIVE_STATES, type NodeView } from '../model'
import { leaderOf, membersUp } from '../services/raft-members'
import type { LessonAct } from './lesson'

export type Goal = Extract<LessonAct, { do: 'wait' }>['for']

export const isLive = (node: NodeView): boolean => LIVE_STATES.includes(node.state)

/** Each goal's test, and the error if it is not reached. */
export const GOALS: Readonly<Record<Goal, { isReached(state: LabState): boolean; error: string }>> = {
  ideal: { isReached: isIdeal, error: 'ring is not ideal' },
  settled: { isReached: isSettled, error: 'ring is not settled' },
  leader: { isReached: hasLeader, error: 'no leader' },
  buckets: {
    isReached: ({ nodes }) => nodes.filter(isLive).every(({ services }) => services?.kademlia?.settled === true),
    error: 'buckets are not filled'
  },
  clocks: {
    isReached: ({ nodes }) =>
      nodes
        .filter(isLive)
        .every(({ services }) => services?.time?.does === 'nothing' || services?.time?.withinMs !== null),
    error: 'clocks are not synchronized'
  }
}

function isIdeal({ health }: LabState): boolean {
  const { level, joining, behind } = health
  return level !== 'healing' && level !== 'starting' && joining === 0 && !behind.some(isRingBehind)
}

function isSettled(state: LabState): boolean {
  const { health, copies: replicaCounts } = state
  const isApart = !health.predicates.some(({ name, level }) => name === 'M1' && level !== 'holds')
  return (
    isIdeal(state) && health.behind.length === 0 && (replicaCounts?.short ?? 0) === 0 && isApart && areViewsWhole(state)
  )
}

/**
 * Whether every range has its owner and all its replicas. The count of copies cannot tell: it includes those that a
 * view has not adopted yet, and a second crash at that moment leaves the old view without a majority.
 */
function areViewsWhole({ nodes, faults, settings }: LabState): boolean {
  // A fault can keep a range from its owner for as long as it lasts.
  if (faults.length > 0 || nodes.some(({ state }) => state === 'hung')) return true
  const live = nodes.filter(isLive)
  const machines = new Set(live.map(({ id, machine }) => machine ?? id)).size
  const wanted = Math.min(settings.replicas ?? 1, machines)
  return live.every(
    ({ servedFrom, predecessor, views = [] }) =>
      servedFrom === predecessor &&
      views.every(
        ({ state, members }) =>
          state === 'serving' &&
          members.length >= wanted &&
          members.every(({ id }) => live.some((one) => one.id === id))
      )
  )
}

/** A leader counts once the live members that it can reach follow it; until then another election may replace it. */
function hasLeader({ nodes, faults }: LabState): boolean {
  const leader = leaderOf(nodes)
  const members = nodes.find(({ id }) => id === leader)?.services?.raft?.members ?? []
  const canBeCutOff = faults.some(({ what }) => what.kind !== 'hang' && what.kind !== 'clock')
  const followers = membersUp(nodes).filter(({ id }) => members.some((member) => member.id === id))
  return leader !== null && (canBeCutOff || followers.every(({ services }) => services?.raft?.leader === leader))
}
