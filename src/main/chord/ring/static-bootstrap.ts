/**
 * A ring that many nodes begin together: all of them know who the founders are, as the members of a cluster that is started
 * from one list do, so each can work out its own place, fingers and views. What it worked out it asks about like any node:
 * its first round asks its successor, and it serves nobody before.
 */
import { addToId, type Id, type IdSpace } from '../../../shared/ids'
import type { NodeRef } from '../../../shared/model'
import { machineOf } from '../incarnation'
import { apart } from '../replication/plan-steps'
import { type ViewMember, NO_PAST, type View } from '../replication/view'
import { topExponent } from '../routing/fingers'

/** So many nodes behind the members of a view know of it, as in a ring that grew by joins. */
const AUDIENCE = 2

/** What a node knows that starts in the middle of a ring's life, or with it. */
export interface Placed {
  readonly predecessor: NodeRef
  readonly successors: readonly NodeRef[]
  readonly others: readonly NodeRef[]
  readonly servedFrom: Id
  /** The views that it knows; without them it begins one of its own range alone. */
  readonly views?: readonly View[]
  /** Whether nothing had changed around it for long: it then looks after its pointers as seldom as it did. */
  readonly calm?: boolean
}

/** What the founders of one ring have in common. */
export interface BootstrapRules {
  readonly space: IdSpace
  /** r, the length of successor lists. */
  readonly successors: number
  /** n, the copies of each record. */
  readonly replicas: number
}

export class StaticBootstrap {
  readonly #rules: BootstrapRules
  /** In the order of their ids. */
  readonly #founders: readonly ViewMember[]
  readonly #places: ReadonlyMap<Id, number>
  readonly #views: (View | undefined)[] = []

  /** `founders` are at least two nodes in their present lives, each with an id of its own. */
  constructor(founders: readonly ViewMember[], rules: BootstrapRules) {
    this.#rules = rules
    this.#founders = [...founders].sort((a, b) => (a.id < b.id ? -1 : 1))
    this.#places = new Map(this.#founders.map(({ id }, place) => [id, place]))
  }

  /** What the founder of this id begins with. */
  pointersOf(id: Id): Placed {
    const place = this.#places.get(id) as number
    const predecessor = this.#at(place - 1)
    const { successors } = this.#rules
    const others = this.#founders.length - 1
    return {
      predecessor,
      successors: Array.from({ length: Math.min(successors, others) }, (_, i) => this.#at(place + 1 + i)),
      others: this.#fingersOf(id),
      servedFrom: predecessor.id,
      views: this.#viewsAround(place)
    }
  }

  #at(place: number): ViewMember {
    const { length } = this.#founders
    return this.#founders[(place + length) % length] as ViewMember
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

  /** The first founder at or after an id. */
  #ownerOf(id: Id): ViewMember {
    let [low, high] = [0, this.#founders.length]
    while (low < high) {
      const middle = (low + high) >> 1
      if ((this.#founders[middle] as ViewMember).id < id) low = middle + 1
      else high = middle
    }
    return this.#at(low)
  }

  /** The views of which the founder at this place is a member, or hears. */
  #viewsAround(place: number): View[] {
    const { replicas, successors } = this.#rules
    const others = this.#founders.length - 2
    const before = Math.min(replicas - 1 + AUDIENCE, others)
    const { id } = this.#at(place)
    // Where machines have several places, the members of a view may lie further apart.
    return Array.from({ length: Math.min(Math.max(before, successors), others) + 2 }, (_, i) =>
      this.#viewAt(place + 1 - i)
    ).filter(({ members }, i) => i < before + 2 || members.some((one) => one.id === id))
  }

  #viewAt(at: number): View {
    const { length } = this.#founders
    const place = (at + length) % length
    const near = Array.from({ length: Math.min(this.#rules.successors + 1, length) }, (_, i) => this.#at(place + i))
    const members = apart(near, this.#rules.replicas, ({ life }) => machineOf(life))
    const [start, end] = [this.#at(place - 1).id, this.#at(place).id]
    return (this.#views[place] ??= { start, end, epoch: 1, members, ...NO_PAST })
  }
}
