/**
 * Every join splits a view. Without merges a ring would have more and more views, and each death would change all of them.
 * Two views decide apart, so one of them is first *tied* to the other by all of its members, and decides nothing until the
 * other has. That one decides on the merged view as on any next view. docs/replication.md has the argument.
 */
import type { Storage } from '../records/storage'
import type { Peers } from '../peers'
import type { Clock } from '../ports'
import type { ViewChange } from './view-change'
import { TIE_ROUND, MERGE_EPOCHS } from './acceptor-steps'
import type { Replica } from './replica'
import { isMember, nameOf, type View } from './view'

/** A node that coordinates more views than this merges them. Requests wait during a merge, so a few are left alone. */
export const MAX_VIEWS = 4
/** Pause after a merge that failed, ms. */
const PAUSE_MS = 10_000

export interface MergesDeps {
  readonly replica: Replica
  readonly peers: Peers
  readonly storage: Storage
  readonly changer: ViewChange
  readonly clock: Clock
  readonly maxViews: number
  /** Whether all members of a view answer, and no change of it is due. */
  isSettled(view: View): boolean
  recheck(): void
}

export class Merges {
  readonly #deps: MergesDeps
  #changing: View | null = null
  #pausedUntilMs = 0

  constructor(deps: MergesDeps) {
    this.#deps = deps
  }

  /** Whether a merge that is under way has fenced this view. */
  isChanging(view: View): boolean {
    return view === this.#changing
  }

  /** Merges a view with a neighbour, if there are too many. The view's deletions may be forgotten up to `forgettableMs`. */
  consider(view: View, forgettableMs: number): void {
    const { replica, maxViews, isSettled } = this.#deps
    const own = replica.state.acceptors.filter((one) => replica.coordinates(one))
    if (own.length > maxViews) this.begin(view, forgettableMs, isSettled)
  }

  /** Merges a view with a neighbour if both are ready. Returns whether some merge is under way. */
  begin(view: View, forgettableMs: number, isReady: (view: View) => boolean): boolean {
    const { replica, clock } = this.#deps
    const { acceptors } = replica.state
    if (this.#changing !== null) return true
    // One at a time: a view must not take part in a second merge while another is still tied to it.
    if (clock.now() < this.#pausedUntilMs || acceptors.some(({ promised }) => promised?.round === TIE_ROUND))
      return false
    const own = acceptors.filter((one) => replica.coordinates(one))
    if (own.some(({ promised }) => promised !== null)) return false
    // A node's own id stays the end of a view.
    const isBefore = (first: View, second: View): boolean =>
      first.end === second.start && first.end !== replica.incarnation.id
    const fits = (one: View): boolean =>
      (isBefore(one, view) || isBefore(view, one)) &&
      one.members.length === view.members.length &&
      one.members.every((member) => isMember(view, member)) &&
      one.forgottenMs >= view.forgottenMs &&
      one.forgottenMs <= Math.max(view.forgottenMs, forgettableMs)
    const other = own.find((one) => one.view !== view && fits(one.view) && isReady(one.view))?.view
    if (other === undefined || !isReady(view)) return false
    const [first, second] = isBefore(other, view) ? [other, view] : [view, other]
    if (other.forgottenMs === view.forgottenMs) void this.#run(first, () => this.#merge(first, second))
    else {
      // Only views that have forgotten the same are merged, so this one catches up first.
      const next = { ...view, epoch: view.epoch + 1, forgottenMs: other.forgottenMs }
      void this.#run(view, () => this.#deps.changer.change(view, [next]))
    }
    return true
  }

  async #run(view: View, change: () => Promise<boolean>): Promise<void> {
    const { clock, recheck: lookAgain } = this.#deps
    this.#changing = view
    if (!(await change())) this.#pausedUntilMs = clock.now() + PAUSE_MS
    this.#changing = null
    lookAgain()
  }

  async #merge(first: View, second: View): Promise<boolean> {
    const { changer, storage } = this.#deps
    return (await this.#tie(first, second)) && changer.change(second, [merged(first, second, storage.givenMs)])
  }

  /** Resolves to whether every member has tied the view, and so is fenced in it. */
  async #tie(view: View, to: View): Promise<boolean> {
    const { replica, peers } = this.#deps
    const { incarnation: party } = replica
    const request = { view: nameOf(view), from: party, ballot: { round: TIE_ROUND, proposer: party.id }, next: [to] }
    if (replica.accept(request).verdict !== 'granted') return false
    const asked = view.members.slice(1).map(({ id }) => peers.callUntilDead(id, 'accept', request).catch(() => null))
    return (await Promise.all(asked)).every((answer) => answer?.verdict === 'granted')
  }
}

/** `givenMs` is the wall time of the last version that their coordinator gave. */
function merged(first: View, second: View, givenMs: number): View {
  return {
    ...second,
    start: first.start,
    epoch: Math.max(first.epoch, second.epoch) + MERGE_EPOCHS,
    floorMs: Math.max(first.floorMs, givenMs),
    lostMs: Math.max(first.lostMs, second.lostMs),
    partedMs: Math.max(first.partedMs, second.partedMs)
  }
}
