/**
 * Which view should come next, as one pure function of a view and what a member of it knows of the ring: the coordinator
 * keeps n copies with its nearest successors, on different machines as long as there are enough, and gives the arc to
 * whoever owns it by the pointers; when it is dead, the first member that lives takes its place. Nothing here is urgent or
 * exact: a wrong plan costs a change, never a record.
 */
import { majorityOf } from '../../../shared/consistency'
import { between, type Id, inArc } from '../../../shared/ids'
import { MAX_REPLICAS } from '../../../shared/limits'
import type { Arc } from '../arcs'
import { sameIncarnation } from '../incarnation'
import { coordinatorOf, type ViewMember, NO_PAST, type View } from './view'

/** What a node knows that decides what it wants. */
export interface PlanInput {
  readonly self: ViewMember
  /** The predecessor, if it is believed to live; null otherwise, or when there is none. */
  readonly predecessor: Id | null
  /** The next nodes that are believed to live and to take copies, nearest first, this one not among them. */
  readonly successors: readonly Id[]
  /** n, the copies of each record. */
  readonly replicas: number
  /** This node leaves: everything goes to its successors. */
  readonly leaves: boolean
  /** Whether a node is a plain one, which knows no views. */
  isForeign(id: Id): boolean
  /** The machine of a node; null while that is not known. */
  machineOf(id: Id): string | null
  /** Whether the member is dead or silent. */
  isDown(member: ViewMember): boolean
  /** Whether it is proven that its process has ended. */
  isDead(member: ViewMember): boolean
  /** The node as a member to come, once it holds copies of the arc; null before. */
  learned(id: Id, arc: Arc): ViewMember | null
}

/** What a node knows of the silence of members. */
export type Silence = Pick<PlanInput, 'isDown' | 'isDead'>

/** What should be done for a view now. */
export type Plan =
  | { do: 'nothing' }
  /** These must hold copies of the arc before they become members, whose first will be `owner`. */
  | { do: 'learn'; arc: Arc; who: readonly Id[]; owner: Id; change: readonly View[] | null }
  | { do: 'change'; next: readonly View[] }

/** An arc with those who are to hold it, the coordinator first. */
interface Part {
  readonly arc: Arc
  readonly wanted: readonly Id[]
}

/** What a member wants for its view. Only the coordinator plans, or the first member that lives behind dead ones. */
export function planOf(view: View, facts: PlanInput): Plan {
  return sameIncarnation(coordinatorOf(view), facts.self) ? keep(view, facts) : takeOver(view, facts)
}

function takeOver(view: View, facts: PlanInput): Plan {
  const { self, isDown } = facts
  const at = view.members.findIndex((one) => sameIncarnation(one, self))
  if (at < 0 || !view.members.slice(0, at).every(isDown)) return { do: 'nothing' }
  const others = view.members.slice(at + 1).filter((one) => !isDown(one))
  const change = [nextOf(view, view, enough(view, [self, ...others], facts))]
  // The takeover needs several round trips, in which the next member may die. So copies are made meanwhile.
  const wanted = apart([self.id, ...facts.successors], facts.replicas, facts.machineOf)
  const who = wanted.filter((id) => view.members.every((one) => one.id !== id) && facts.learned(id, view) === null)
  return who.length === 0 ? { do: 'change', next: change } : { do: 'learn', arc: view, who, owner: self.id, change }
}

/**
 * The next view has at least as many members as a majority of this one: where too few answer, silent members stay in it. If
 * their silence was an error, the records are still with many nodes.
 */
export function enough(view: View, members: readonly ViewMember[], { isDown, isDead }: Silence): readonly ViewMember[] {
  const silent = view.members.filter((one) => isDown(one) && !isDead(one) && !members.some(({ id }) => id === one.id))
  return [...members, ...silent.slice(0, Math.max(0, majorityOf(view.members.length) - members.length))]
}

function nextOf(view: View, { start, end }: Arc, members: readonly ViewMember[]): View {
  return { start, end, epoch: view.epoch + 1, members, ...NO_PAST }
}

function keep(view: View, facts: PlanInput): Plan {
  const planned = partsOf(view, facts)
  // A plain node gets a range only from a node that decides on it alone.
  const isShared = view.members.length > 1 && planned.some(({ wanted }) => wanted.some(facts.isForeign))
  const parts = isShared ? [{ arc: view, wanted: [facts.self.id] }] : planned
  const memberOf = (id: Id, arc: Arc): ViewMember | null =>
    view.members.find((one) => one.id === id && !facts.isDown(one)) ?? facts.learned(id, arc)
  for (const { arc, wanted } of parts) {
    const who = wanted.filter((id) => memberOf(id, arc) === null)
    if (who.length > 0) return { do: 'learn', arc, who, owner: wanted[0] as Id, change: shrunk(view, facts) }
  }
  const next = parts.map(({ arc, wanted }) =>
    nextOf(
      view,
      arc,
      enough(
        view,
        wanted.map((id) => memberOf(id, arc) as ViewMember),
        facts
      )
    )
  )
  return next.length === 1 && isAsBefore(view, next[0] as View) ? { do: 'nothing' } : { do: 'change', next }
}

/** Without the dead, at once: the fewer members, the fewer must die before something is lost. */
function shrunk(view: View, facts: PlanInput): readonly View[] | null {
  const living = view.members.filter((one) => !facts.isDown(one))
  const alive = enough(view, living, facts)
  return alive.length === view.members.length ? null : [nextOf(view, view, alive)]
}

/** The order of the others says only who takes over first. */
function isAsBefore(view: View, next: View): boolean {
  const before = view.members.map((one) => `${one.id} ${one.life}`)
  return (
    next.members.length === before.length &&
    next.members.every((one) => before.includes(`${one.id} ${one.life}`)) &&
    coordinatorOf(next).id === coordinatorOf(view).id
  )
}

function partsOf(view: View, facts: PlanInput): Part[] {
  const { self, predecessor: p, successors, leaves } = facts
  const { start, end } = view
  const others = (...first: Id[]): Id[] => first.concat(successors.filter((id) => !first.includes(id)))
  const part = (arc: Arc, ids: readonly Id[]): Part => {
    const wanted = apart(ids, facts.replicas, facts.machineOf)
    // A node that decides alone stays a member for one more view, so that others learn of the decision.
    const stays = facts.replicas > 1 && !wanted.includes(self.id) && decidesAlone(view, facts)
    return { arc: { start: arc.start, end: arc.end }, wanted: stays ? withLast(wanted, self.id) : wanted }
  }
  const isBefore = p !== null && p !== self.id && (p === end || (end !== self.id && between(end, p, self.id)))
  // A plain heir refuses what does not lie beside its range.
  if (leaves && !(isBefore && successors.slice(0, 1).some(facts.isForeign)))
    return [{ arc: view, wanted: heirs(view, facts) }]
  const own = others(self.id)
  if (p === null || p === self.id) return [part(view, own)]
  const theirs = others(p, self.id)
  // Not all nodes between may be known here: whoever gets the arc gives what is not its own to the one before it.
  if (isBefore) return [part(view, theirs)]
  if (!inArc(start, p, end)) return [part(view, own)]
  return [part({ start, end: p }, theirs), part({ start: p, end }, own)]
}

/**
 * Who takes over from a leaver. If nobody else decides with it, nobody else knows of the next view. So the leaver stays the
 * last member of that view until the new coordinator, which knows of it by then, lets it go. A plain node shares no view.
 */
function heirs(view: View, facts: PlanInput): readonly Id[] {
  const { self, successors, isForeign } = facts
  if (successors.slice(0, 1).some(isForeign)) return successors.slice(0, 1)
  const next = apart(successors, facts.replicas, facts.machineOf)
  return decidesAlone(view, facts) || next.length === 0 ? withLast(next, self.id) : next
}

/** One more member at the end. It replaces the last one where the view is as large as a view can be. */
const withLast = (ids: readonly Id[], last: Id): Id[] => [...ids.slice(0, MAX_REPLICAS - 1), last]

const decidesAlone = ({ members }: View, { self, isDown }: PlanInput): boolean =>
  members.every((one) => one.id === self.id || isDown(one))

/**
 * The first `count` of these that are on machines of their own, and where those are too few, the first of the others. One whose
 * machine is not known counts as on its own: it tells once it has copies.
 */
export function apart<T>(all: readonly T[], count: number, machineOf: (one: T) => string | null): T[] {
  const machines = new Set<string>()
  const [chosen, others]: [T[], T[]] = [[], []]
  for (const one of all) {
    if (chosen.length === count) return chosen
    const machine = machineOf(one)
    if (machine !== null && machines.has(machine)) others.push(one)
    else chosen.push(one)
    if (machine !== null) machines.add(machine)
  }
  return [...chosen, ...others].slice(0, count)
}
