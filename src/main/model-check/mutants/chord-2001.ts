/**
 * The ring operations as first published (Stoica et al., SIGCOMM 2001, with the successor lists of §6.3), as
 * interpreted by Zave (CCR 2012): the joiner takes one successor, a better successor is adopted without a query, a dead
 * first successor is dropped without padding, and a dead predecessor is forgotten.
 */
import type { NeighboursReply, RingState, Stepped } from '../../chord/ring/steps'
import { between, type Id } from '../../../shared/ring/ids'
import type { Rules } from '../rules'

/** The predecessor of a node that knows none. */
export const UNSET: Id = ''

/** join: one lookup gives the joiner its successor and nothing else. */
export function originalJoin(self: Id, member: Id, answer: NeighboursReply): RingState | null {
  const head = answer === 'down' ? undefined : answer.succ[0]
  if (head === undefined || !between(member, self, head)) return null
  return { self, succ: [head], pred: UNSET }
}

/** update: drops a dead first successor, without padding the list. */
export function update(state: RingState): RingState {
  return { ...state, succ: state.succ.slice(1) }
}

/** reconcile: the first successor, followed by its list. */
export function reconcile(state: RingState, list: readonly Id[], r: number): RingState {
  return { ...state, succ: [...state.succ.slice(0, 1), ...list].slice(0, r) }
}

/** rectify as published (`notify`): adopts a closer predecessor, or any if there is none. */
export function notified(state: RingState, candidate: Id): RingState {
  if (state.pred !== UNSET && !between(state.pred, candidate, state.self)) return state
  return { ...state, pred: candidate }
}

/** check_predecessor: a dead predecessor is forgotten. */
export function forgetDeadPredecessor(state: RingState, predecessorAlive: boolean): RingState {
  return predecessorAlive ? state : { ...state, pred: UNSET }
}

/** stabilize as published: adopts a better successor without contacting it. */
function stabilize(state: RingState, answer: NeighboursReply, r: number): Stepped {
  const head = state.succ[0]
  if (head === undefined) return { state, next: { do: 'retry' } }
  if (answer === 'down') return { state: update(state), next: { do: 'retry' } }
  const { pred } = answer
  const better = pred !== UNSET && between(state.self, pred, head)
  if (!better) return { state: reconcile(state, answer.succ, r), next: { do: 'notify', peer: head } }
  return { state: { ...state, succ: [pred, ...state.succ].slice(0, r) }, next: { do: 'notify', peer: pred } }
}

/** The published operations as rules for the checker. */
export const ORIGINAL_RULES: Rules = {
  join: (self, member, answer) => originalJoin(self, member, answer),
  stabilizeFromSuccessor: (_, state, answer, r) => stabilize(state, answer, r),
  stabilizeFromPredecessor: (state, peer) => ({ state, next: { do: 'notify', peer } }),
  rectifyNeedsPing: () => false,
  rectify: (state, candidate) => notified(state, candidate),
  checkPredecessor: forgetDeadPredecessor
}
