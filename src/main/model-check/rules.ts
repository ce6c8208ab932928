/** The steps that the checker enumerates: those of the protocol core, either unchanged or mutated. */
import {
  type NeighboursReply,
  join,
  rectify,
  rectifyNeedsPing,
  type RingState,
  stabilizeFromPredecessor,
  stabilizeFromSuccessor,
  type Stepped
} from '../chord/ring/steps'
import type { Id, IdSpace } from '../../shared/ring/ids'

/** One node's decisions, as the checker calls them. */
export interface Rules {
  join(self: Id, member: Id, answer: NeighboursReply, r: number): RingState | null
  stabilizeFromSuccessor(space: IdSpace, state: RingState, answer: NeighboursReply, r: number): Stepped
  stabilizeFromPredecessor(state: RingState, peer: Id, answer: NeighboursReply, r: number): Stepped
  rectifyNeedsPing(state: RingState, candidate: Id): boolean
  rectify(state: RingState, candidate: Id, predecessorAlive: boolean): RingState
  /** A periodic liveness check of the predecessor. The 2001 protocol has one; the corrected protocol does not. */
  checkPredecessor?(state: RingState, predecessorAlive: boolean): RingState
}

/** The correct protocol. */
export const CORRECT_RULES: Rules = {
  join,
  stabilizeFromSuccessor,
  stabilizeFromPredecessor,
  rectifyNeedsPing,
  rectify
}
