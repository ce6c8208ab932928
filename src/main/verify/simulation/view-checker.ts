/**
 * Checks the views of a run: no two of one epoch overlap, and in the end every range has n identical replicas and no
 * record lies outside its view. A lossy view, started when too many members were dead, is outside the guarantees; its
 * arc is reported so that other checks ignore what was lost there. Starting one while enough members are live is a
 * violation.
 */
import { majorityOf } from '../../../shared/ring/consistency'
import { type Id, inArc, arcLabel, nodeLabel } from '../../../shared/ring/ids'
import type { RangeView } from '../../../shared/model/types'
import type { NodeEvent } from '../../../shared/model/events'
import { type Arc, covered, idBefore, overlaps, without } from '../../chord/arcs'
import { digestOf } from '../../chord/records/records'
import { sameView, type View, type ViewName } from '../../chord/replication/view'
import type { Incarnation } from '../../chord/incarnation'
import { sharesMachine } from '../../invariants/machine-predicate'
import { KnownLimits } from './known-limits'
import { hasFalseRefusals } from './planned-fault'
import type { Profile } from './profile'
import { name, type Slot } from './slot'

export interface ViewFault {
  readonly predicate: string
  readonly detail: string
}

const NOTHING_GIVEN_UP = 'V3 nothing given up while enough members live'

type ViewChanged = NodeEvent & { type: 'view-changed' }

/** A view, or the part of it, that no later view has replaced. */
interface OpenView extends ViewName {
  readonly members: readonly Incarnation[]
}

export class ViewChecker {
  readonly #slots: readonly Slot[]
  readonly #limits: KnownLimits
  readonly #replicas: number
  readonly #successors: number
  #seen: ViewChanged[] = []
  /** The views, or parts of them, that no later view has replaced. */
  #open: OpenView[] = []
  readonly #forgotten: Pick<View, 'start' | 'end' | 'forgottenMs'>[] = []
  /** The arcs that were restarted although their members live, because the restarting node could not know of them. */
  readonly #hidden: Arc[] = []
  /** The arcs on which each lineage began. */
  readonly #lineages: (Arc & { lineage: number })[] = []
  /** The arcs of views that had a dead majority while they were current. */
  readonly #lostMajority: Arc[] = []
  readonly #isWithinGuarantee: boolean
  /** How many views started, and how many of them were lossy. */
  begun = 0
  lossy = 0

  /** Whether a refused connection always proves death. */
  readonly #areProofsTrue: boolean

  constructor(slots: readonly Slot[], profile: Profile, limits = new KnownLimits(slots)) {
    const { replicas, successors, faults, withinGuarantee = false } = profile
    this.#isWithinGuarantee = withinGuarantee
    this.#limits = limits
    this.#slots = slots
    // A node replicates only to the nodes in its successor list.
    this.#replicas = Math.min(replicas, successors + 1)
    this.#successors = successors
    this.#areProofsTrue = !hasFalseRefusals(faults)
  }

  get current(): readonly OpenView[] {
    return this.#open
  }

  /** Called when a process has ended. */
  onDeath(): void {
    this.#lostMajority.push(...this.#open.filter((view) => this.#hasDeadMajority(view)))
  }

  #hasDeadMajority({ members }: OpenView): boolean {
    return members.filter((one) => !this.#isLive(one)).length >= majorityOf(members.length)
  }

  /** Records views that a message reports as decided. */
  decided(views: readonly (OpenView & Pick<View, 'forgottenMs'>)[]): void {
    for (const { start, end, epoch, members, forgottenMs } of views) {
      if (forgottenMs > 0) this.#forgotten.push({ start, end, forgottenMs })
      const view = { start, end, epoch, members }
      const known = this.#open.findIndex((one) => sameView(one, view))
      // Replace the entry: the coordinator's event gave only the ids of the members, not their incarnations.
      if (known < 0) this.#opens(view)
      else {
        this.#open[known] = view
        if (this.#hasDeadMajority(view)) this.#lostMajority.push(view)
      }
    }
  }

  /** All nodes have stopped: the next ring restarts its epochs. */
  forget(): void {
    this.#seen = []
    this.#open = []
    this.#lostMajority.length = 0
  }

  /**
   * Whether tombstones of that age were collected at this id; an equally old replica that no member holds is obsolete.
   */
  hasForgotten(keyId: Id, wallMs: number): boolean {
    return this.#forgotten.some(({ start, end, forgottenMs }) => wallMs <= forgottenMs && inArc(start, keyId, end))
  }

  /**
   * The part of an earlier view that a later one does not cover stays open: it may wait for a host while the rest goes
   * on.
   */
  #opens(view: OpenView): void {
    const later = this.#open.filter((one) => one.epoch >= view.epoch)
    const earlier = this.#open.filter((one) => one.epoch < view.epoch)
    const parts = rest(view, later)
    this.#open = [...later, ...earlier.flatMap((one) => rest(one, parts)), ...parts]
    if (this.#hasDeadMajority(view)) this.#lostMajority.push(...parts)
  }

  /**
   * Whether a view that has yet to be recorded starts a lineage, and leaves out a live member of the view before it. That
   * member was falsely taken for dead, and may continue in a lineage of its own (docs/internals/replication.md, "Limits").
   */
  forks(event: ViewChanged, lineage: number): boolean {
    const isNew = !this.#lineages.some((one) => one.lineage === lineage && overlaps(one, event))
    if (lineage === 0 || this.#areProofsTrue || !isNew) return false
    this.#lineages.push({ start: event.start, end: event.end, lineage })
    const before = this.#seen.filter((one) => one.epoch < event.epoch && overlaps(one, event)).at(-1)
    return before?.members.some((id) => !event.members.includes(id) && Boolean(this.#slot(id)?.node)) ?? false
  }

  /** A coordinator reports that its view started. Returns the violation, or null. */
  began(event: ViewChanged): ViewFault | null {
    this.begun++
    if (event.lossy) this.lossy++
    const unlost = event.lossy && this.#areProofsTrue ? this.#unlost(event) : undefined
    const liveIds = unlost?.members.filter((one) => this.#isLive(one)).map(({ id }) => id) ?? []
    const missesLeave = unlost !== undefined && this.#replicas === 1 && this.#limits.missesLeave(event, unlost, liveIds)
    // The fault budget rules out every other excuse here, whatever the nodes could know.
    if (
      event.lossy &&
      this.#isWithinGuarantee &&
      !missesLeave &&
      !this.#lostMajority.some((arc) => overlaps(arc, event))
    )
      return { predicate: NOTHING_GIVEN_UP, detail: `${shown(event)} is lossy, but no current view lost its majority` }
    // After a lossy view, which was made without the previous members, another line of views may continue elsewhere.
    const isTainted = this.#seen.some((one) => one.lossy && overlaps(one, event))
    const other = this.#seen.find((one) => one.epoch === event.epoch && overlaps(one, event) && !isSame(one, event))
    this.#seen.push(event)
    const { start, end, epoch } = event
    this.#opens({
      start,
      end,
      epoch,
      members: event.members.map((id) => ({ id, life: this.#slot(id)?.node?.life ?? '' }))
    })
    if (missesLeave) this.#hidden.push(event)
    else if (unlost !== undefined && this.#limits.hides(liveIds, unlost, nextEpoch(unlost, event), event.node))
      this.#hidden.push(unlost)
    else if (unlost !== undefined) {
      const detail = `${shown(event)} gives up (${unlost.start.slice(-4)}, ${unlost.end.slice(-4)}] epoch ${unlost.epoch}`
      const live = liveIds.map((id) => this.#name(id))
      return { predicate: NOTHING_GIVEN_UP, detail: `${detail}: ${live.join(', ')} live` }
    }
    // If a refusal does not prove death, two lines of views may exist (docs/internals/replication.md).
    if (other === undefined || isTainted || event.lossy || !this.#areProofsTrue) return null
    return { predicate: 'V1 one view of an epoch', detail: `${shown(other)} and ${shown(event)}` }
  }

  /**
   * Whether a view started when too many members of the previous one were dead; other nodes may have started one too.
   */
  wasLossy(view: ViewName): boolean {
    return this.#seen.some((one) => one.lossy && sameView(one, view))
  }

  /**
   * Whether two nodes restarted part of this arc, the second without knowing of the first. With the members dead, no
   * node can decide between them, so two lines of views continue until they meet (docs/internals/replication.md, limits).
   * The same holds for an arc that was restarted beside its hidden members.
   */
  wasBegunTwice(arc: Arc): boolean {
    if (this.#hidden.some((one) => overlaps(one, arc))) return true
    const lossy = this.#seen.filter((one) => one.lossy && overlaps(one, arc))
    return lossy.some((second, i) =>
      lossy
        .slice(0, i)
        .some((first) => first.node !== second.node && overlaps(first, second) && this.#missed(second, first))
    )
  }

  /**
   * Whether the epochs show that a restart did not follow an earlier one: its epoch is no higher, or it follows a view
   * that the earlier one had missed.
   */
  #missed(second: ViewChanged, first: ViewChanged): boolean {
    if (first.epoch >= second.epoch) return true
    const before = this.#seen.slice(0, this.#seen.indexOf(first))
    return before.some((one) => one.epoch === second.epoch - 1 && overlaps(one, first) && overlaps(one, second))
  }

  /** An earlier view that still has enough live members to hold every acknowledged write. */
  #unlost(event: ViewChanged): OpenView | undefined {
    return this.#open.find((view) => {
      if (!overlaps(view, event) || this.#hasDeadMajority(view)) return false
      const isBefore = view.epoch < event.epoch || this.#isMissedBy(view, event)
      // The node that has just started the lossy view knows that one, which may have the same epoch.
      return isBefore && this.#isKnown(view.end, view.epoch, nextEpoch(view, event), event.node)
    })
  }

  /**
   * Whether a lossy view continues from an outdated one, and so has no higher epoch than the open view. If the open view
   * may itself follow a lossy one, `wasBegunTwice` applies instead.
   */
  #isMissedBy(view: OpenView, event: ViewChanged): boolean {
    if (view.members.some(({ id }) => id === event.node)) return false
    return !this.#seen.some((one) => one !== event && one.lossy && overlaps(one, view) && overlaps(one, event))
  }

  /**
   * Whether a live node knows such a view from before epoch `next`. A node that decides a view alone may die before
   * announcing it; the members then have the records, but cannot continue a view that they do not know
   * (docs/internals/replication.md, limits).
   */
  #isKnown(id: Id, epoch: number, next: number, except?: Id): boolean {
    return this.#slots.some((slot) => {
      const known = slot.id === except ? 0 : (slot.node?.epochAt(id) ?? 0)
      return known >= epoch && known < next
    })
  }

  /**
   * Whether the view of an id still has enough live members without these nodes. A view of `coordinator` comes first.
   * If another lineage has replaced that view, its records are in no view until `coordinator` has handed them off.
   */
  survives(keyId: Id, gone: readonly Id[], coordinator: Id | null): boolean {
    const slot = coordinator === null ? undefined : this.#slot(coordinator)
    if (slot?.node?.holds(keyId) === false && [...slot.store.range(idBefore(keyId), keyId)].length > 0) return false
    const view = [...(slot?.node?.views() ?? []), ...this.#open].find(({ start, end }) => inArc(start, keyId, end))
    if (view === undefined) return false
    const dead = view.members.filter((one) => gone.includes(one.id) || !this.#isLive(one))
    return dead.length < majorityOf(view.members.length)
  }

  /** M1: describes the arcs whose replicas share a machine although other machines are close enough. */
  crowded(): string[] {
    const up = this.#slots.filter((slot) => slot.node !== null)
    const machineOf = (id: Id): string | undefined => this.#slot(id)?.machine
    return up.flatMap((slot) =>
      (slot.node?.views() ?? []).flatMap(({ start, end, members }) => {
        const ids = members.map(({ id }) => id)
        const shares = sharesMachine(ids, slot.node?.beliefs().successors ?? [], machineOf)
        const who = ids.map((id) => this.#name(id)).join(', ')
        return shares ? [`${arcLabel(start, end)} is held by ${who}`] : []
      })
    )
  }

  #isLive({ id, life }: Incarnation): boolean {
    return this.#slot(id)?.node?.life === life
  }

  #slot(id: Id): Slot | undefined {
    return this.#slots.find((slot) => slot.id === id)
  }

  /** Describes everything that differs from the expected state of a ring at rest. */
  wrong(): string[] {
    const up = this.#slots.filter((slot) => slot.node !== null)
    const order = [...up].sort((a, b) => (a.id < b.id ? -1 : 1))
    const views = order.flatMap((slot) => slot.node?.views() ?? [])
    const wrong = order.flatMap((slot, i) => {
      const near = Array.from(
        { length: Math.min(this.#successors + 1, order.length) },
        (_, at) => order[(i + at) % order.length] as Slot
      )
      // The nearest node of each machine comes first.
      const isNew = ({ machine }: Slot, at: number): boolean =>
        machine === undefined || near.findIndex((one) => one.machine === machine) === at
      const wanted = [...near.filter(isNew), ...near.filter((one, at) => !isNew(one, at))]
      const ids = wanted.slice(0, this.#replicas).map(({ id }) => id)
      return (slot.node?.views() ?? []).flatMap((view) => this.#wrongView(slot, view, ids))
    })
    for (const slot of up) {
      const orphan = [...slot.store.range('', '')].find(
        ({ keyId }) =>
          !views.some((one) => inArc(one.start, keyId, one.end) && one.members.some(({ id }) => id === slot.id))
      )
      if (orphan !== undefined) wrong.push(`${name(slot)} holds ${orphan.key}, which is in none of its views`)
    }
    for (const [i, one] of views.entries()) {
      const twice = views.slice(i + 1).find((other) => overlaps(one, other))
      if (twice !== undefined)
        wrong.push(`(${one.start}, ${one.end}] is in two views, one of them (${twice.start}, ${twice.end}]`)
    }
    const [first] = order
    if (first !== undefined && !covered({ start: first.id, end: first.id }, views))
      wrong.push('views do not cover the circle')
    return wrong
  }

  #wrongView(slot: Slot, { start, end, members, state }: RangeView, wanted: readonly Id[]): string[] {
    const arc = `${arcLabel(start, end)} of ${name(slot)}`
    const ids = members.map((one) => one.id)
    if (state !== 'serving') return [`${arc} is ${state}`]
    if (ids.length !== wanted.length || !wanted.every((id) => ids.includes(id))) {
      return [`${arc} is held by ${ids.map((id) => this.#name(id)).join(', ')}`]
    }
    const dead = members.find((one) => !this.#isLive(one))
    if (dead !== undefined) return [`${arc} is held by an earlier incarnation of ${this.#name(dead.id)}`]
    const held = this.#slots.filter((one) => ids.includes(one.id))
    const digests = new Set(held.map((one) => digestOf(one.store.range(start, end))))
    return digests.size === 1 ? [] : [`${arc} differs between its members`]
  }

  #name(id: Id): string {
    const slot = this.#slot(id)
    return slot === undefined ? nodeLabel(id) : `n${slot.index}`
  }

  /**
   * Whether a range is unavailable until a host returns: less than a majority of its members are live, and another is
   * on a vanished host, whose silence does not prove death. The same holds if a majority is dead or no live node knows
   * the view, because the vanished node might know a newer one. `isVanished` tests a slot.
   */
  isStuck(isVanished: (slot: Slot) => boolean): boolean {
    const vanished = this.#slots.filter(isVanished)
    if (vanished.length === 0) return false
    return this.#open.some((view) => {
      const { members, end, epoch } = view
      const live = members.filter((one) => this.#isLive(one))
      if (this.#hasDeadMajority(view) || !this.#isKnown(end, epoch, Number.POSITIVE_INFINITY)) return true
      return live.length < majorityOf(members.length) && members.some(({ id }) => vanished.some((one) => one.id === id))
    })
  }
}

/** The parts of a view that lie outside these arcs. */
function rest(view: OpenView, arcs: readonly Arc[]): OpenView[] {
  const cut = (left: OpenView[], arc: Arc): OpenView[] =>
    left.flatMap((one) => without(one, arc).map(({ start, end }) => ({ ...one, start, end })))
  return arcs.reduce(cut, [view])
}

/** The lowest epoch at which a node may have forgotten `view` for the lossy view of `event`. */
function nextEpoch(view: OpenView, event: ViewChanged): number {
  return view.epoch < event.epoch ? event.epoch : Number.POSITIVE_INFINITY
}

function isSame(a: ViewChanged, b: ViewChanged): boolean {
  return a.start === b.start && a.end === b.end && a.members.join() === b.members.join()
}

function shown({ node, start, end, epoch, members }: ViewChanged): string {
  return `(${start.slice(-4)}, ${end.slice(-4)}] epoch ${epoch} of ${node.slice(-4)} with ${members.map((id) => id.slice(-4)).join(' ')}`
}
