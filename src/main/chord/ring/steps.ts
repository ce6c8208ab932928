/**
 * The ring protocol as pure functions: Chord as corrected by Zave (TSE 2017); see docs/internals/protocol.md. A step takes a
 * node's state and a peer's reply, and returns the node's next state. The driver (ring.ts) makes the calls, both in
 * real nodes and in the simulator, and the model checker enumerates these same functions.
 *
 * A successor list has r entries; its first, the *head*, is the node's successor. Zave's proof that the ring heals
 * needs r + 1 live nodes. In a smaller ring (the bootstrap phase) a list holds all other nodes and is shorter than r; a
 * lone node has the list [self] and is its own predecessor. A list also stays short until recent joins have propagated.
 */
import { between, type Id, type IdSpace, nextId } from '../../../shared/ring/ids'

/** A node's ring pointers, which may be out of date. Immutable. */
export interface RingState {
  readonly self: Id
  /** Successor list, nearest first; r entries outside the bootstrap phase. */
  readonly succ: readonly Id[]
  /** Never unset: a failed predecessor stays until a live node sends notify. */
  readonly pred: Id
}

/** A peer's pointers, or `down` if it did not reply. */
export type NeighboursReply = { readonly pred: Id; readonly succ: readonly Id[] } | 'down'

/** The driver's next action after a step. */
export type Next =
  /** The head is down: query the new head. */
  | { do: 'retry' }
  /** Query `peer`, which may be the true successor, before adopting it (step 2). */
  | { do: 'ask'; peer: Id }
  /** Notify `peer` that this node may be its predecessor. */
  | { do: 'notify'; peer: Id }

/** The result of a step: the new state and the next action. */
export interface Stepped {
  readonly state: RingState
  readonly next: Next
}

/** A ring of one: its own successor and predecessor. */
export function alone(self: Id): RingState {
  return { self, succ: [self], pred: self }
}

/**
 * Builds the successor list [head, ...list], truncated to r entries and before it reaches or passes `self`, as it can
 * if the head does not know `self` yet. So no list wraps around the ring more than once.
 */
function listThrough(self: Id, head: Id, list: readonly Id[], r: number): Id[] {
  const result: Id[] = []
  let last = self
  for (const id of [head, ...list]) {
    if (result.length === r || id === self || !between(last, id, self)) break
    result.push(id)
    last = id
  }
  return result.length === 0 ? [self] : result
}

/**
 * join: if the joining node lies between `contact` and its successor, it takes the contact's successor list, and the
 * contact as its predecessor. Otherwise returns null, and the caller must look up its position again.
 */
export function join(self: Id, contact: Id, reply: NeighboursReply, r: number): RingState | null {
  if (reply === 'down') return null
  const head = reply.succ[0]
  if (head === undefined || contact === self || !between(contact, self, head)) return null
  return { self, succ: listThrough(self, head, reply.succ.slice(1), r), pred: contact }
}

/**
 * Drops a failed head. The proof needs r entries, so a full list is padded with a fictitious node at the id right after
 * its last entry, which skips no node and counts as down. There is no padding if that id is this node's own, or in the
 * bootstrap phase, where the list just shrinks, down to [self].
 */
export function dropHead(space: IdSpace, state: RingState, r: number): RingState {
  const rest = state.succ.slice(1)
  const last = state.succ[state.succ.length - 1] ?? state.self
  const padding = nextId(space, last)
  if (state.succ.length === r && padding !== state.self) rest.push(padding)
  return { ...state, succ: rest.length === 0 ? [state.self] : rest }
}

/**
 * stabilize, step 1, given the head's reply. If the head is down, drop it and try the next. Otherwise adopt its list;
 * then query its predecessor if that lies between this node and the head, or else notify the head.
 */
export function stabilizeFromSuccessor(space: IdSpace, state: RingState, reply: NeighboursReply, r: number): Stepped {
  const head = state.succ[0] ?? state.self
  if (reply === 'down') return { state: dropHead(space, state, r), next: { do: 'retry' } }
  const adopted = { ...state, succ: listThrough(state.self, head, reply.succ, r) }
  if (between(state.self, reply.pred, head)) return { state: adopted, next: { do: 'ask', peer: reply.pred } }
  return { state: adopted, next: { do: 'notify', peer: head } }
}

/**
 * stabilize, step 2, given the reply of `peer`, the head's predecessor. Adopt it as successor only if it replied and
 * still lies between this node and the head. A node whose list is [self] and whose predecessor is down is alone.
 */
export function stabilizeFromPredecessor(state: RingState, peer: Id, reply: NeighboursReply, r: number): Stepped {
  const head = state.succ[0] ?? state.self
  if (reply === 'down' && head === state.self) return { state: alone(state.self), next: { do: 'notify', peer: head } }
  if (reply === 'down' || !between(state.self, peer, head)) return { state, next: { do: 'notify', peer: head } }
  return { state: { ...state, succ: listThrough(state.self, peer, reply.succ, r) }, next: { do: 'notify', peer } }
}

/** rectify has to check that the predecessor is alive only if the candidate is farther away than it. */
export function rectifyNeedsPing(state: RingState, candidate: Id): boolean {
  return candidate !== state.pred && candidate !== state.self && !between(state.pred, candidate, state.self)
}

/** rectify, on notify from `candidate`: adopt it as predecessor if it is closer, or if the current one is down. */
export function rectify(state: RingState, candidate: Id, predecessorAlive: boolean): RingState {
  if (candidate === state.self || candidate === state.pred) return state
  if (between(state.pred, candidate, state.self) || !predecessorAlive) return { ...state, pred: candidate }
  return state
}

export function sameList(a: readonly Id[], b: readonly Id[]): boolean {
  return a.length === b.length && a.every((id, i) => id === b[i])
}
