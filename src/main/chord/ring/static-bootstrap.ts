/**
 * Static bootstrap: several nodes, the *initial members*, start a ring together from one shared member list, so each
 * computes its own pointers, fingers and views. None serves a request until its first stabilize round has checked the
 * result with its successor.
 */
import { addToId, type Id, type IdSpace } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import { machineOf } from '../incarnation'
import { apart } from '../replication/plan-steps'
import { type ViewMember, NO_PAST, type View } from '../replication/view'
import { topExponent } from '../routing/fingers'

/** Number of nodes after a view's members that also know the view, as in a ring that grew by joins. */
const AUDIENCE = 2

/** The precomputed state of a node that starts without joining. */
export interface Placed {
  readonly predecessor: NodeRef
  readonly successors: readonly NodeRef[]
  readonly others: readonly NodeRef[]
  readonly servedFrom: Id
  /** The views that it knows. By default it creates a view of its range with itself as the only member. */
  readonly views?: readonly View[]
  /** Whether the ring has long been stable, so that maintenance starts at the slow period. */
  readonly calm?: boolean
}

/** The parameters that all initial members of a ring share. */
export interface BootstrapRules {
  readonly space: IdSpace
  /** r, the length of successor lists. */
  readonly successors: number
  /** n, the replication factor. */
  readonly replicas: number
}

export class StaticBootstrap {
  readonly #rules: BootstrapRules
  /** Sorted by id. */
  readonly #members: readonly ViewMember[]
  readonly #indexes: ReadonlyMap<Id, number>
  readonly #views: (View | undefined)[] = []

  /** `members` are the current incarnations of at least two nodes with distinct ids. */
  constructor(members: readonly ViewMember[], rules: BootstrapRules) {
    this.#rules = rules
    this.#members = [...members].sort((a, b) => (a.id < b.id ? -1 : 1))
    this.#indexes = new Map(this.#members.map(({ id }, index) => [id, index]))
  }

  /** The initial state of the member with this id. */
  pointersOf(id: Id): Placed {
    const index = this.#indexes.get(id) as number
    const predecessor = this.#at(index - 1)
    const { successors } = this.#rules
    const others = this.#members.length - 1
    return {
      predecessor,
      successors: Array.from({ length: Math.min(successors, others) }, (_, i) => this.#at(index + 1 + i)),
      others: this.#fingersOf(id),
      servedFrom: predecessor.id,
      views: this.#viewsAround(index)
    }
  }

  #at(index: number): ViewMember {
    const { length } = this.#members
    return this.#members[(index + length) % length] as ViewMember
  }

  #fingersOf(self: Id): ViewMember[] {
    const { space } = this.#rules
    const fingers: ViewMember[] = []
    for (let exponent = 0; exponent < space.bits;) {
      const finger = this.#ownerOf(addToId(space, self, 1n << BigInt(exponent)))
      if (finger.id === self) break
      fingers.push(finger)
      exponent = topExponent(space, self, finger.id) + 1
    }
    return fingers
  }

  /** The first member at or after an id. */
  #ownerOf(id: Id): ViewMember {
    let [low, high] = [0, this.#members.length]
    while (low < high) {
      const middle = (low + high) >> 1
      if ((this.#members[middle] as ViewMember).id < id) low = middle + 1
      else high = middle
    }
    return this.#at(low)
  }

  /** The views that the member at this index belongs to or must know about. */
  #viewsAround(index: number): View[] {
    const { replicas, successors } = this.#rules
    const others = this.#members.length - 2
    const before = Math.min(replicas - 1 + AUDIENCE, others)
    const { id } = this.#at(index)
    // With several virtual nodes per machine, the members of a view may lie farther apart.
    return Array.from({ length: Math.min(Math.max(before, successors), others) + 2 }, (_, i) =>
      this.#viewAt(index + 1 - i)
    ).filter(({ members }, i) => i < before + 2 || members.some((one) => one.id === id))
  }

  #viewAt(at: number): View {
    const { length } = this.#members
    const index = (at + length) % length
    const near = Array.from({ length: Math.min(this.#rules.successors + 1, length) }, (_, i) => this.#at(index + i))
    const members = apart(near, this.#rules.replicas, (member) => machineOf(member.life))
    const [start, end] = [this.#at(index - 1).id, this.#at(index).id]
    return (this.#views[index] ??= { start, end, epoch: 1, members, ...NO_PAST })
  }
}
