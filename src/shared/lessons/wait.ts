/** The conditions that a lesson's `wait` act can wait for. Pure. */
import { type LabState, LIVE_STATES, type NodeView } from '../model/types'
import { leaderOf, membersUp } from '../model/services/raft-members'
import { isIdeal, isSettled } from '../model/settled'
import type { LessonAct } from '../formats/lesson'

export type Goal = Extract<LessonAct, { do: 'wait' }>['for']

export const isLive = (node: NodeView): boolean => LIVE_STATES.includes(node.state)

/** Each goal's test, and the error if it is not reached. */
export const GOALS: Readonly<Record<Goal, { isReached(state: LabState): boolean; error: string }>> = {
  ideal: { isReached: ({ health }) => isIdeal(health), error: 'ring is not ideal' },
  settled: { isReached: (state) => isSettled(state, 'all'), error: 'ring is not settled' },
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

function hasLeader({ nodes, faults }: LabState): boolean {
  const leader = leaderOf(nodes)
  const members = nodes.find(({ id }) => id === leader)?.services?.raft?.members ?? []
  const canBeCutOff = faults.some(({ what }) => what.kind !== 'hang' && what.kind !== 'clock')
  const followers = membersUp(nodes).filter(({ id }) => members.some((member) => member.id === id))
  return leader !== null && (canBeCutOff || followers.every(({ services }) => services?.raft?.leader === leader))
}
