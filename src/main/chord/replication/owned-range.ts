/** A node's range according to its ring pointers, and what the views that the node knows say about it. */
import type { Id } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import { type Arc, overlaps, without } from '../arcs'
import { sameIncarnation } from '../incarnation'
import type { Ring } from '../ring/ring'
import { acceptorOf, type Known } from './acceptor-steps'
import { OutdatedViews, reportOf } from './foreign-reports'
import type { MemberLiveness } from './member-liveness'
import type { Replica } from './replica'
import { coordinatorOf, type View, type ViewMember } from './view'

export interface OwnedRangeDeps {
  readonly self: NodeRef
  readonly replica: Replica
  readonly ring: Ring
  readonly liveness: MemberLiveness
  /** Ranges that a foreign node is transferring to this node. */
  incoming(): readonly Arc[]
}

export class OwnedRange {
  readonly #deps: OwnedRangeDeps
  readonly #outdated = new OutdatedViews()

  constructor(deps: OwnedRangeDeps) {
    this.#deps = deps
  }

  get arc(): Arc {
    const { ring, self } = this.#deps
    return { start: ring.state.pred, end: self.id }
  }

  /** The known views that are not out of date. A foreign node may stop reporting a range while it transfers it. */
  get #current(): Known[] {
    const { replica, incoming } = this.#deps
    return replica.state.known.filter((one) => !this.#outdated.has(one) || incoming().some((arc) => overlaps(arc, one)))
  }

  /** The parts of this node's range with no current view. */
  unknown(): Arc[] {
    const own = this.arc
    let left: Arc[] = [own]
    for (const one of this.#current) if (overlaps(one, own)) left = left.flatMap((arc) => without(arc, one))
    return left
  }

  /** The parts of this node's range whose views do not, or no longer, include it. */
  heldByOthers(): Known[] {
    const { state } = this.#deps.replica
    const own = this.arc
    return state.known.filter((one) => overlaps(one, own) && acceptorOf(state, one.view) === undefined)
  }

  /**
   * The parts of this node's range whose view has only dead members, or was coordinated by this node until a newer view
   * took part of it. The latter happens when nodes that did not know this view started the newer one.
   */
  abandoned(): Known[] {
    const { liveness, replica } = this.#deps
    const areDead = ({ members }: View): boolean => members.every((member) => liveness.isDead(member))
    return this.heldByOthers().filter(
      ({ view }) => areDead(view) || sameIncarnation(coordinatorOf(view), replica.incarnation)
    )
  }

  /** The members of the views on either side of the gaps in the known views. */
  borderingMembers(): ViewMember[] {
    const known = this.#current
    const [first] = known
    if (first === undefined) return []
    let gaps: Arc[] = [{ start: first.end, end: first.end }]
    for (const one of known) gaps = gaps.flatMap((arc) => without(arc, one))
    const near = gaps.filter((gap) => overlaps(gap, this.arc))
    const beside = known.filter((one) => near.some((gap) => one.end === gap.start || one.start === gap.end))
    return beside.flatMap(({ view }) => view.members)
  }

  /** If the peer that sent these views is a foreign node, records the range that it serves, and returns that range. */
  noteReport(peer: Id, views: readonly View[]): Arc | undefined {
    const report = reportOf(peer, views)
    if (report !== undefined) this.#outdated.update(report, this.#deps.replica.state.known, this.arc)
    return report
  }
}
