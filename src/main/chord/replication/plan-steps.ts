/**
 * Replica placement: a pure function from a view, and a member's knowledge of the ring, to the view that should follow.
 * The coordinator keeps n replicas on itself and its nearest successors, on different machines where possible, and
 * gives a range to its owner according to the ring pointers. If the coordinator is down, the first live member replaces
 * it. Safety does not depend on the plan: a wrong one costs an extra view change, never a record.
 */
import { majorityOf } from '../../../shared/ring/consistency'
import { between, type Id, inArc } from '../../../shared/ring/ids'
import { MAX_REPLICAS } from '../../../shared/ring/limits'
import type { Arc } from '../arcs'
import { sameIncarnation } from '../incarnation'
import { coordinatorOf, type ViewMember, NO_PAST, type View } from './view'

/** The local knowledge that a plan is based on. */
export interface PlanInput {
  readonly self: ViewMember
  /** The predecessor; null if there is none or it is believed to be down. */
  readonly predecessor: Id | null
  /** The successors believed to be alive and able to take replicas, nearest first, excluding this node. */
  readonly successors: readonly Id[]
  /** The replication factor, n. */
  readonly replicas: number
  /** Whether this node is leaving, and so gives everything to its successors. */
  readonly leaves: boolean
  /** Whether a node is foreign: it runs another program and knows nothing of views. */
  isForeign(id: Id): boolean
  /** The machine that a node runs on; null while unknown. */
  machineOf(id: Id): string | null
  /** Whether the member is dead or unresponsive. */
  isDown(member: ViewMember): boolean
  /** Whether the member's process is proven to have exited. */
  isDead(member: ViewMember): boolean
  /** The node as a new member, once it has caught up on the range as a learner; null until then. */
  learned(id: Id, arc: Arc): ViewMember | null
}

/** The failure detector's opinion of members. */
export type Silence = Pick<PlanInput, 'isDown' | 'isDead'>

/** The next action for a view. */
export type Plan =
  | { do: 'nothing' }
  /** The nodes in `who` must catch up on the range before they become members. `owner` will be the coordinator. */
  | { do: 'learn'; arc: Arc; who: readonly Id[]; owner: Id; change: readonly View[] | null }
  | { do: 'change'; next: readonly View[] }

/** A range and its intended members, coordinator first. */
interface Part {
  readonly arc: Arc
  readonly wanted: readonly Id[]
}

/** Plans the next step for a view. Only the coordinator plans, or the first live member if all before it are down. */
export function planOf(view: View, input: PlanInput): Plan {
  return sameIncarnation(coordinatorOf(view), input.self) ? planAsCoordinator(view, input) : planFailover(view, input)
}

function planFailover(view: View, input: PlanInput): Plan {
  const { self, isDown } = input
  const at = view.members.findIndex((one) => sameIncarnation(one, self))
  if (at < 0 || !view.members.slice(0, at).every(isDown)) return { do: 'nothing' }
  const others = view.members.slice(at + 1).filter((one) => !isDown(one))
  const change = [nextOf(view, view, enough(view, [self, ...others], input))]
  // Failover takes several round trips, during which another member may die. So start copying to learners meanwhile.
  const wanted = apart([self.id, ...input.successors], input.replicas, input.machineOf)
  const who = wanted.filter((id) => view.members.every((one) => one.id !== id) && input.learned(id, view) === null)
  return who.length === 0 ? { do: 'change', next: change } : { do: 'learn', arc: view, who, owner: self.id, change }
}

/**
 * Pads the next view with unresponsive members until it is as large as a majority of this one. If they were wrongly
 * suspected, the records are then still on many nodes.
 */
export function enough(view: View, members: readonly ViewMember[], { isDown, isDead }: Silence): readonly ViewMember[] {
  const silent = view.members.filter((one) => isDown(one) && !isDead(one) && !members.some(({ id }) => id === one.id))
  return [...members, ...silent.slice(0, Math.max(0, majorityOf(view.members.length) - members.length))]
}

function nextOf(view: View, { start, end }: Arc, members: readonly ViewMember[]): View {
  return { start, end, epoch: view.epoch + 1, members, ...NO_PAST }
}

function planAsCoordinator(view: View, input: PlanInput): Plan {
  const planned = partsOf(view, input)
  // Only the sole member of a view can give its range to a foreign node.
  const isShared = view.members.length > 1 && planned.some(({ wanted }) => wanted.some(input.isForeign))
  const parts = isShared ? [{ arc: view, wanted: [input.self.id] }] : planned
  const memberOf = (id: Id, arc: Arc): ViewMember | null =>
    view.members.find((one) => one.id === id && !input.isDown(one)) ?? input.learned(id, arc)
  for (const { arc, wanted } of parts) {
    const who = wanted.filter((id) => memberOf(id, arc) === null)
    if (who.length > 0)
      return { do: 'learn', arc, who, owner: wanted[0] as Id, change: withoutDownMembers(view, input) }
  }
  const next = parts.map(({ arc, wanted }) =>
    nextOf(
      view,
      arc,
      enough(
        view,
        wanted.map((id) => memberOf(id, arc) as ViewMember),
        input
      )
    )
  )
  return next.length === 1 && isAsBefore(view, next[0] as View) ? { do: 'nothing' } : { do: 'change', next }
}

/** Removes down members at once, since with fewer live members it takes fewer deaths to lose data. */
function withoutDownMembers(view: View, input: PlanInput): readonly View[] | null {
  const living = view.members.filter((one) => !input.isDown(one))
  const alive = enough(view, living, input)
  return alive.length === view.members.length ? null : [nextOf(view, view, alive)]
}

/** Ignores the order of the other members, which only determines who takes over first. */
function isAsBefore(view: View, next: View): boolean {
  const before = view.members.map((one) => `${one.id} ${one.life}`)
  return (
    next.members.length === before.length &&
    next.members.every((one) => before.includes(`${one.id} ${one.life}`)) &&
    coordinatorOf(next).id === coordinatorOf(view).id
  )
}

function partsOf(view: View, input: PlanInput): Part[] {
  const { self, predecessor: p, successors, leaves } = input
  const { start, end } = view
  const others = (...first: Id[]): Id[] => first.concat(successors.filter((id) => !first.includes(id)))
  const part = (arc: Arc, ids: readonly Id[]): Part => {
    const wanted = apart(ids, input.replicas, input.machineOf)
    // A node that decides alone stays a member for one more view, so that other nodes learn of the decision.
    const stays = input.replicas > 1 && !wanted.includes(self.id) && decidesAlone(view, input)
    return { arc: { start: arc.start, end: arc.end }, wanted: stays ? withLast(wanted, self.id) : wanted }
  }
  const isBefore = p !== null && p !== self.id && (p === end || (end !== self.id && between(end, p, self.id)))
  // A foreign successor refuses a range that is not adjacent to its own.
  if (leaves && !(isBefore && successors.slice(0, 1).some(input.isForeign)))
    return [{ arc: view, wanted: replacementsOf(view, input) }]
  const own = others(self.id)
  if (p === null || p === self.id) return [part(view, own)]
  const theirs = others(p, self.id)
  // This node may not know all the nodes in between. The recipient passes on to its predecessor whatever it does not
  // own.
  if (isBefore) return [part(view, theirs)]
  if (!inArc(start, p, end)) return [part(view, own)]
  return [part({ start, end: p }, theirs), part({ start: p, end }, own)]
}

/**
 * The members that replace a leaving node. If it decides alone, no other node knows the next view. So it stays on as
 * the last member until the new coordinator, which knows the view by then, removes it. A foreign node never shares a
 * view.
 */
function replacementsOf(view: View, input: PlanInput): readonly Id[] {
  const { self, successors, isForeign } = input
  if (successors.slice(0, 1).some(isForeign)) return successors.slice(0, 1)
  const next = apart(successors, input.replicas, input.machineOf)
  return decidesAlone(view, input) || next.length === 0 ? withLast(next, self.id) : next
}

/** Appends a member, replacing the last one if the view is already at its maximum size. */
const withLast = (ids: readonly Id[], last: Id): Id[] => [...ids.slice(0, MAX_REPLICAS - 1), last]

const decidesAlone = ({ members }: View, { self, isDown }: PlanInput): boolean =>
  members.every((one) => one.id === self.id || isDown(one))

/**
 * Picks the first `count` candidates on distinct machines, and fills up with the others if there are too few. An
 * unknown machine counts as distinct: the node reveals it once it receives replicas.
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
