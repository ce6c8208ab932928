/**
 * A ring of bare steps, in which nothing happens unless it is asked for: a join, a crash, one whole round of one node. So
 * a schedule is played exactly, with the steps of the protocol or with those of a mutant.
 */
import type { Id, IdSpace } from '../../../shared/ids'
import type { NeighboursReply, RingState } from '../../chord/ring/steps'
import type { Rules } from '../rules'
import { idealRing, type RingView } from '../../invariants/predicates'

export class RuleRing {
  readonly #nodes: Map<Id, RingState>
  readonly #space: IdSpace
  readonly #r: number
  readonly #rules: Rules

  /** Begins with the Ideal ring of `ids`. */
  constructor(space: IdSpace, r: number, rules: Rules, ids: readonly Id[]) {
    this.#space = space
    this.#r = r
    this.#rules = rules
    this.#nodes = new Map([...idealRing(ids, r)].map(([self, belief]) => [self, { self, ...belief }]))
  }

  get view(): RingView {
    return this.#nodes
  }

  crash(id: Id): void {
    this.#state(id)
    this.#nodes.delete(id)
  }

  /** The joiner asks the live nodes before its place, the nearest first, until one of them takes it. */
  join(id: Id): void {
    if (this.#nodes.has(id)) throw new Error(`node is live: ${id}`)
    const live = [...this.#nodes.keys()].sort().reverse()
    for (const member of [...live.filter((one) => one < id), ...live.filter((one) => one > id)]) {
      const joined = this.#rules.join(id, member, this.#answer(member), this.#r)
      // A lookup names nobody who is dead.
      if (joined === null || !this.#nodes.has(joined.succ[0] ?? '')) continue
      this.#nodes.set(id, joined)
      return
    }
    throw new Error(`no node takes the joiner: ${id}`)
  }

  /** One round: the node asks its successors until one lives, then perhaps that one's predecessor, and notifies. */
  stabilize(id: Id): void {
    const { stabilizeFromSuccessor, stabilizeFromPredecessor, checkPredecessor } = this.#rules
    for (let state = this.#state(id); state.succ[0] !== undefined;) {
      let stepped = stabilizeFromSuccessor(this.#space, state, this.#answer(state.succ[0]), this.#r)
      state = stepped.state
      if (stepped.next.do === 'ask') {
        const { peer } = stepped.next
        stepped = stabilizeFromPredecessor(state, peer, this.#answer(peer), this.#r)
      }
      this.#nodes.set(id, stepped.state)
      if (stepped.next.do === 'retry') continue
      this.#notify(stepped.next.peer, id)
      break
    }
    const state = this.#state(id)
    if (checkPredecessor !== undefined) this.#nodes.set(id, checkPredecessor(state, this.#nodes.has(state.pred)))
  }

  #notify(id: Id, candidate: Id): void {
    const state = this.#nodes.get(id)
    if (state === undefined || id === candidate) return
    const isAlive = !this.#rules.rectifyNeedsPing(state, candidate) || this.#nodes.has(state.pred)
    this.#nodes.set(id, this.#rules.rectify(state, candidate, isAlive))
  }

  #answer(id: Id): NeighboursReply {
    return this.#nodes.get(id) ?? 'down'
  }

  #state(id: Id): RingState {
    const state = this.#nodes.get(id)
    if (state === undefined) throw new Error(`node is not live: ${id}`)
    return state
  }
}
