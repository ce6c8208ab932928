/**
 * Watches the views of a run with copies: no two of one epoch overlap, and in the end every range has its n copies, all
 * of them the same, and nothing lies outside of its view. A view that began when too many members were dead is outside of
 * what is promised; its arc is told, so that nobody claims anything of what was lost there. Whoever begins one while
 * enough of them live has no excuse.
 */
import { majorityOf } from '../../../shared/consistency'
import { type Id, inArc, shortId } from '../../../shared/ids'
import type { RangeView } from '../../../shared/model'
import type { NodeEvent } from '../../../shared/events'
import { type Arc, covered, overlaps, without } from '../../chord/arcs'
import { digestOf } from '../../chord/records/records'
import { sameView, type View, type ViewName } from '../../chord/replication/view'
import type { Incarnation } from '../../chord/incarnation'
import { sharesMachine } from '../../invariants/machine-predicate'
import type { Profile } from './profile'
import { name, type Slot } from './slot'

export interface ViewFault {
  readonly predicate: string
  readonly detail: string
}

type ViewChanged = NodeEvent & { type: 'view-changed' }

/** A view that nothing was taken over of. */
interface OpenView extends ViewName {
  readonly members: readonly Incarnation[]
}

export class ViewChecker {
  readonly #slots: readonly Slot[]
  readonly #replicas: number
  readonly #successors: number
  #seen: ViewChanged[] = []
  /** Those of which nothing was taken over by later ones. */
  #open: OpenView[] = []
  readonly #forgotten: Pick<View, 'start' | 'end' | 'forgottenMs'>[] = []
  /** How many views began, and how many of them beyond the promise. */
  begun = 0
  lossy = 0

  /** Whether a refused connection is always a proof of death. */
  readonly #areProofsTrue: boolean

  constructor(slots: readonly Slot[], { replicas, successors, faults }: Profile) {
    this.#slots = slots
    // A node gives copies to those in its successor list, and to nobody else.
    this.#replicas = Math.min(replicas, successors + 1)
    this.#successors = successors
    this.#areProofsTrue = !faults.some((one) => one.kind === 'false-refusal')
  }

  /** Somebody says that these views were decided. */
  decided(views: readonly (OpenView & Pick<View, 'forgottenMs'>)[]): void {
    for (const { start, end, epoch, members, forgottenMs } of views) {
      if (forgottenMs > 0) this.#forgotten.push({ start, end, forgottenMs })
      const view = { start, end, epoch, members }
      const known = this.#open.findIndex((one) => sameView(one, view))
      // A coordinator that began it told the ids of its members, and not their lives.
      if (known >= 0) this.#open[known] = view
      else this.#opens(view)
    }
  }

  /** All nodes have stopped: the next ring counts its epochs from the start. */
  forget(): void {
    this.#seen = []
    this.#open = []
  }

  /** Whether deletions of that time were forgotten where the id lies: a copy as old that no member holds is left over. */
  hasForgotten(keyId: Id, wallMs: number): boolean {
    return this.#forgotten.some(({ start, end, forgottenMs }) => wallMs <= forgottenMs && inArc(start, keyId, end))
  }

  /** What a later view leaves of an earlier one stays open: it may wait for a host although the rest goes on. */
  #opens(view: OpenView): void {
    const later = this.#open.filter((one) => one.epoch >= view.epoch)
    const earlier = this.#open.filter((one) => one.epoch < view.epoch)
    const parts = rest(view, later)
    this.#open = [...later, ...earlier.flatMap((one) => rest(one, parts)), ...parts]
  }

  /** A coordinator says that its view began. Returns what is wrong with that, or null. */
  began(event: ViewChanged): ViewFault | null {
    this.begun++
    if (event.lossy) this.lossy++
    // Where a view was made without those who could have known better, another line of views may go on elsewhere.
    const isTainted = this.#seen.some((one) => one.lossy && overlaps(one, event))
    const other = this.#seen.find((one) => one.epoch === event.epoch && overlaps(one, event) && !isSame(one, event))
    this.#seen.push(event)
    const unlost = event.lossy && this.#areProofsTrue ? this.#unlost(event) : undefined
    const { start, end, epoch } = event
    this.#opens({
      start,
      end,
      epoch,
      members: event.members.map((id) => ({ id, life: this.#slot(id)?.node?.life ?? '' }))
    })
    if (unlost !== undefined) {
      const detail = `${shown(event)} gives up (${unlost.start.slice(-4)}, ${unlost.end.slice(-4)}] epoch ${unlost.epoch}`
      const live = unlost.members.filter((one) => this.#lives(one)).map(({ id }) => this.#name(id))
      return {
        predicate: 'V3 nothing given up while enough members live',
        detail: `${detail}: ${live.join(', ')} live`
      }
    }
    // Where a refusal proves nothing two lines of views may exist (docs/replication.md).
    if (other === undefined || isTainted || event.lossy || !this.#areProofsTrue) return null
    return { predicate: 'V1 one view of an epoch', detail: `${shown(other)} and ${shown(event)}` }
  }

  /** Whether a view began when too many members of the one before were dead: others may have begun the same. */
  wasLossy(view: ViewName): boolean {
    return this.#seen.some((one) => one.lossy && sameView(one, view))
  }

  /**
   * Whether two nodes began a part of this arc anew, the second without knowing of the first. With the members dead nobody
   * is left to decide between them, so two lines of views go on until they meet (docs/replication.md, limits).
   */
  wasBegunTwice(arc: Arc): boolean {
    const lossy = this.#seen.filter((one) => one.lossy && overlaps(one, arc))
    return lossy.some((second, i) =>
      lossy
        .slice(0, i)
        .some((first) => first.epoch >= second.epoch && first.node !== second.node && overlaps(first, second))
    )
  }

  /** A view before this one of which so many members live that nothing acknowledged is missing. */
  #unlost(event: ViewChanged): OpenView | undefined {
    return this.#open.find(({ members, epoch, ...arc }) => {
      const dead = members.filter((one) => !this.#lives(one))
      const isBefore = epoch < event.epoch && overlaps(arc, event)
      return isBefore && dead.length < majorityOf(members.length) && this.#isKnown(arc.end, epoch, event.epoch)
    })
  }

  /**
   * Whether a living node has heard of such a view from before `next`. Who decides alone may die before anybody hears of it:
   * its members have the records then, and cannot go on with a view that they do not know (docs/replication.md, limits).
   */
  #isKnown(id: Id, epoch: number, next: number): boolean {
    return this.#slots.some(({ node }) => {
      const known = node?.epochAt(id) ?? 0
      return known >= epoch && known < next
    })
  }

  /** Whether enough members of the view of an id live on without these nodes. */
  survives(keyId: Id, gone: readonly Id[]): boolean {
    const view = this.#open.find(({ start, end }) => inArc(start, keyId, end))
    if (view === undefined) return false
    const dead = view.members.filter((one) => gone.includes(one.id) || !this.#lives(one))
    return dead.length < majorityOf(view.members.length)
  }

  /** M1: arcs whose copies share machines though others are near enough, in words. */
  crowded(): string[] {
    const up = this.#slots.filter((slot) => slot.node !== null)
    const machineOf = (id: Id): string | undefined => this.#slot(id)?.machine
    return up.flatMap((slot) =>
      (slot.node?.views() ?? []).flatMap(({ start, end, members }) => {
        const ids = members.map(({ id }) => id)
        const shares = sharesMachine(ids, slot.node?.beliefs().successors ?? [], machineOf)
        const who = ids.map((id) => this.#name(id)).join(', ')
        return shares ? [`(${shortId(start)}, ${shortId(end)}] is with ${who}`] : []
      })
    )
  }

  #lives({ id, life }: Incarnation): boolean {
    return this.#slot(id)?.node?.life === life
  }

  #slot(id: Id): Slot | undefined {
    return this.#slots.find((slot) => slot.id === id)
  }

  /** What is not as it should be once the ring is at rest, in words. */
  wrong(): string[] {
    const up = this.#slots.filter((slot) => slot.node !== null)
    const order = [...up].sort((a, b) => (a.id < b.id ? -1 : 1))
    const views = order.flatMap((slot) => slot.node?.views() ?? [])
    const wrong = order.flatMap((slot, i) => {
      const near = Array.from(
        { length: Math.min(this.#successors + 1, order.length) },
        (_, at) => order[(i + at) % order.length] as Slot
      )
      // The nearest one of each machine first.
      const isNew = ({ machine }: Slot, at: number): boolean =>
        machine === undefined || near.findIndex((one) => one.machine === machine) === at
      const wanted = [...near.filter(isNew), ...near.filter((one, at) => !isNew(one, at))]
      const ids = wanted.slice(0, this.#replicas).map(({ id }) => id)
      return (slot.node?.views() ?? []).flatMap((view) => this.#wrongView(slot, view, ids))
    })
    for (const slot of up) {
      const stray = [...slot.store.range('', '')].find(
        ({ keyId }) =>
          !views.some((one) => inArc(one.start, keyId, one.end) && one.members.some(({ id }) => id === slot.id))
      )
      if (stray !== undefined) wrong.push(`${name(slot)} holds ${stray.key}, which is in no view of it`)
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
    const arc = `(${shortId(start)}, ${shortId(end)}] of ${name(slot)}`
    const ids = members.map((one) => one.id)
    if (state !== 'serving') return [`${arc} is ${state}`]
    if (ids.length !== wanted.length || !wanted.every((id) => ids.includes(id))) {
      return [`${arc} is with ${ids.map((id) => this.#name(id)).join(', ')}`]
    }
    const dead = members.find((one) => !this.#lives(one))
    if (dead !== undefined) return [`${arc} is with an earlier life of ${this.#name(dead.id)}`]
    const held = this.#slots.filter((one) => ids.includes(one.id))
    const digests = new Set(held.map((one) => digestOf(one.store.range(start, end))))
    return digests.size === 1 ? [] : [`${arc} is not the same at all of its members`]
  }

  #name(id: Id): string {
    const slot = this.#slot(id)
    return slot === undefined ? shortId(id) : `n${slot.index}`
  }

  /**
   * Whether a range is out of reach until a host is back: fewer members than a majority live on, and another one is on a
   * host that vanished, where silence is no proof of its death. The same holds if no living node
   * knows the view, for the vanished one might. `isVanished` says it of a slot.
   */
  isStuck(isVanished: (slot: Slot) => boolean): boolean {
    const vanished = this.#slots.filter(isVanished)
    if (vanished.length === 0) return false
    return this.#open.some(({ members, end, epoch }) => {
      const live = members.filter((one) => this.#lives(one))
      if (live.length === 0 || !this.#isKnown(end, epoch, Number.POSITIVE_INFINITY)) return true
      return live.length < majorityOf(members.length) && members.some(({ id }) => vanished.some((one) => one.id === id))
    })
  }
}

/** What of a view lies outside of these arcs. */
function rest(view: OpenView, arcs: readonly Arc[]): OpenView[] {
  const cut = (left: OpenView[], arc: Arc): OpenView[] =>
    left.flatMap((one) => without(one, arc).map(({ start, end }) => ({ ...one, start, end })))
  return arcs.reduce(cut, [view])
}

function isSame(a: ViewChanged, b: ViewChanged): boolean {
  return a.start === b.start && a.end === b.end && a.members.join() === b.members.join()
}

function shown({ node, start, end, epoch, members }: ViewChanged): string {
  return `(${start.slice(-4)}, ${end.slice(-4)}] epoch ${epoch} of ${node.slice(-4)} with ${members.map((id) => id.slice(-4)).join(' ')}`
}
