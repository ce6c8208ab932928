/** Chooses the range that the narration of an action follows. Pure. */
import type { Narration } from '../model/schemas/narration'
import { between, clockwiseFrom, type Id, ownerOf } from '../ring/ids'
import type { NodeView } from '../model/types'
import { unique } from '../wording/lists'
import { idealHolders, nodesFrom, sideOf, startInView, type World } from './frame'
import { isLive, membersAt, type Sides, viewAt } from './ring-state'

/** An action at the node `actor`, narrated for the range that ends at `subject`. */
export interface Topic {
  readonly kind: Narration['kind']
  readonly actor: Id
  readonly subject: Id
}

/** The node at the end of the range that contains `id`. It may be `actor`, or one whose view has outlasted it. */
export function rangeEnd(id: Id, actor: Id, world: World): Id {
  const { end = actor } = viewAt(id, world) ?? {}
  const ends = nodesFrom(actor, world, [end]).map((node) => node.id)
  return ownerOf(ends.sort(), id) ?? actor
}

/** The ids in (start, end]. */
export interface Arc {
  readonly start: Id
  readonly end: Id
}

/**
 * The range that a narration follows, which lies within one view. A node that has taken over from another has several
 * views. `whole` then has all that the node owns, or that a joining `actor` takes from it.
 */
export function rangeOf({ subject, actor }: Omit<Topic, 'kind'>, world: World): Arc & { whole?: readonly Arc[] } {
  const range = {
    start: startInView(nodesFrom(subject, world, []).at(-1)?.id ?? subject, subject, world),
    end: subject
  }
  const [owner] = membersAt(subject, world)
  if (owner === undefined) return range
  const owners = nodesFrom(subject, world, [actor, owner]).filter(
    (node) => node.id === actor || node.id === owner || node.state === 'starting' || isLive(node)
  )
  const [end = subject, previous = subject] = [owners[0]?.id, owners.at(-1)?.id]
  const whole = arcsOf(owner, { start: previous, end }, world)
  return whole.every((arc) => arc.start === range.start && arc.end === subject) ? range : { ...range, whole }
}

/** The parts of an arc that a node owns. Each view changes its owner by itself, so they need not adjoin. */
function arcsOf(owner: Id, { start, end }: Arc, world: World): Arc[] {
  const bounds = unique(world.views.flatMap((view) => [view.start, view.end])).filter((id) => between(start, id, end))
  const ends = [...bounds.sort(clockwiseFrom(start)), end]
  const isOwned = (id: Id | undefined): boolean => id !== undefined && membersAt(id, world)[0] === owner
  const turns = ends.filter((id, i) => i === ends.length - 1 || isOwned(id) !== isOwned(ends[i + 1]))
  return turns.flatMap((id, i) => (isOwned(id) ? [{ start: turns[i - 1] ?? start, end: id }] : []))
}

/** The nodes that hold the range that ends at `end`, or should, counting `actor` as live. Clockwise. */
function holdersOf(end: Id, actor: Id, world: World): Id[] {
  const candidates = nodesFrom(end, world, [actor]).filter((node) => node.id === actor || isLive(node))
  const holders = [...idealHolders(candidates, world.replicas), ...membersAt(end, world)]
  return candidates.map(({ id }) => id).filter((id) => holders.includes(id))
}

/**
 * The topic of an action at one node: the range of the first followed key that the node holds or will hold, or else its
 * own range. Its own range also comes first if any followed key is in it.
 */
export function nodeTopic(kind: Topic['kind'], actor: Id, followed: readonly Id[], world: World): Topic {
  const ends = followed.map((id) => rangeEnd(id, actor, world))
  const touched = ends.includes(actor) ? actor : ends.find((end) => holdersOf(end, actor, world).includes(actor))
  return { kind, actor, subject: touched ?? actor }
}

/** The topic of a partition or its healing: the range of a followed key whose holders a cut divides, or else any such. */
export function cutTopic(
  kind: 'partition' | 'heal',
  sides: Sides,
  followed: readonly Id[],
  world: World
): Topic | undefined {
  const fallback = nodeBeforeCut(sides, world)
  if (fallback === undefined) return undefined
  const divided = followed.flatMap((id): Topic[] => {
    const subject = rangeEnd(id, fallback, world)
    const holders = holdersOf(subject, fallback, world)
    const actor = holders.find((one, i) => sideOf(sides, one) !== sideOf(sides, holders[i + 1] ?? one))
    return actor === undefined ? [] : [{ kind, actor, subject }]
  })
  return divided[0] ?? { kind, actor: fallback, subject: fallback }
}

/** The last node before a cut, on the smallest side. Its range has holders on both sides of the cut. */
export function nodeBeforeCut(sides: Sides, world: Pick<World, 'ring'>): Id | undefined {
  const smallest = sides.at(-1) ?? []
  const live = nodesFrom(smallest[0] ?? '', world, []).filter(isLive)
  const isLast = ({ id }: NodeView, i: number): boolean =>
    smallest.includes(id) && sideOf(sides, live[(i + 1) % live.length]?.id ?? id) !== sideOf(sides, id)
  return live.find(isLast)?.id
}
