/**
 * Interns the local states of a node. In a checked ring each node is a small code: 0 if it is dead, otherwise an index
 * into this table of its pointers and its pending query.
 */
import type { RingState } from '../chord/ring/steps'
import { type Id, type IdSpace, nextId } from '../../shared/ring/ids'

/** Codes fit in this many bits, three to a word. */
export const CODE_BITS = 10
export const MAX_CODES = 1 << CODE_BITS

/** Stands for "no node" in place of a node's number. */
export const NO_NODE = -1

/** The local states of one node. */
export class Locals {
  /** By code. The entry for code 0 is never read. */
  readonly states: RingState[] = []
  /** By code: the peer to query next (step 2), or NO_NODE. */
  readonly nextPeer: number[] = []
  /** By code: the first successor. */
  readonly head: number[] = []
  /** By code: the predecessor, or NO_NODE if a mutant unset it. */
  readonly pred: number[] = []
  /** By code: a number that identifies the successor list alone. */
  readonly shape: number[] = []
  readonly #codes = new Map<string, number>()
  readonly #shapes = new Map<string, number>()
  readonly #ids: readonly Id[]

  constructor(ids: readonly Id[], self: number) {
    this.#ids = ids
    this.#push({ self: ids[self]!, succ: [], pred: ids[self]! }, NO_NODE)
  }

  /** The code for these pointers and this pending query. Throws RangeError if the table is full. */
  code(state: RingState, nextPeer: number): number {
    const key = `${state.succ.join()}/${state.pred}/${nextPeer}`
    const known = this.#codes.get(key)
    if (known !== undefined) return known
    if (this.states.length === MAX_CODES) throw new RangeError(`node states do not fit the table: ${MAX_CODES}`)
    this.#codes.set(key, this.states.length)
    return this.#push(state, nextPeer)
  }

  #push(state: RingState, nextPeer: number): number {
    const list = this.states.length === 0 ? 'dead' : state.succ.join()
    let shape = this.#shapes.get(list)
    if (shape === undefined) this.#shapes.set(list, (shape = this.#shapes.size))
    this.nextPeer.push(nextPeer)
    this.head.push(state.succ[0] === undefined ? NO_NODE : this.#ids.indexOf(state.succ[0]))
    this.pred.push(this.#ids.indexOf(state.pred))
    this.shape.push(shape)
    return this.states.push(state) - 1
  }
}

/** All identifiers of a small circle, in order. */
export function allIds(space: IdSpace): Id[] {
  const ids: Id[] = ['0'.repeat(space.digits)]
  for (let id = nextId(space, ids[0]!); id !== ids[0]; id = nextId(space, id)) ids.push(id)
  return ids
}
