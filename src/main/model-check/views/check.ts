/**
 * The exhaustive model checker for view changes: a breadth-first search over four nodes and one key with three
 * replicas, so that the first violation has the shortest schedule.
 */
import { majorityOf } from '../../../shared/ring/consistency'
import { overlaps } from '../../chord/arcs'
import type { View } from '../../chord/replication/view'
import { type Exploration, explore, type Model, played } from '../explore'
import { canAnswer, Moves, RULES, type ViewRules } from './moves'
import { type Budget, covers, IDS, start, type World } from './world'

export interface ViewCheckOptions {
  readonly budget: Budget
  /** The replication factor. Default: 3. */
  readonly replicas?: number
  readonly rules?: ViewRules
  /** The names of moves to apply first, so that the search starts deeper. */
  readonly after?: readonly string[]
  /** The search ends undecided after this many states. */
  readonly maxStates?: number
}

export interface ViewReport extends Exploration {
  /** The number of distinct views decided, over all schedules. */
  readonly views: number
}

/** Checks view changes exhaustively. Stops at the first violation. */
export function checkViews({
  budget,
  replicas = 3,
  rules = RULES,
  after = [],
  maxStates = 2 ** 22
}: ViewCheckOptions): ViewReport {
  const moves = new Moves(rules)
  const views = new Set<string>()
  const model: Model<World> = {
    movesFrom: (world) => moves.from(world),
    brokenIn(world) {
      const broken = brokenIn(world, rules)
      if (broken === '')
        for (const { next } of world.decisions) for (const view of next) views.add(JSON.stringify(view))
      return broken
    }
  }
  const report = explore(model, played(model, start(budget, replicas), after), maxStates)
  return { ...report, views: views.size }
}

/** Describes the violated invariant; empty if all hold. */
function brokenIn(world: World, rules: ViewRules): string {
  const views = world.decisions.flatMap(({ next }) => next)
  const twin = twinsIn(views)
  if (twin !== '') return twin
  // A lossy view declares that the guarantees no longer hold.
  if (views.some((view) => view.lossy)) return ''
  const { nodes, acknowledged, crashed } = world
  const newest = views.filter(covers).sort((a, b) => b.epoch - a.epoch)[0]
  if (newest !== undefined && crashed < majorityOf(world.replicas)) {
    const incarnations = new Set(newest.members.map((one) => one.life))
    const isHeld = nodes.some(
      ({ isUp, replica, held }) => isUp && incarnations.has(replica.self.life) && held.write >= acknowledged
    )
    if (!isHeld) return `write ${acknowledged} is outside of the view of epoch ${newest.epoch}`
  }
  const answering = nodes.flatMap((node, at) => (canAnswer(world, at, rules) ? [{ node, at }] : []))
  for (const { node, at } of answering) {
    if (node.pending?.phase !== 'writes' && node.held.write < acknowledged)
      return `${IDS[at]} answers ${node.held.write} for ${acknowledged}`
  }
  return answering.length > 1 ? `two nodes answer: ${answering.map(({ at }) => IDS[at]).join(' and ')}` : ''
}

/** The part of a view that members agree on. `forkedAtMs` is added by a node that finds the decision had no majority. */
const agreed = (view: View): string => JSON.stringify({ ...view, forkedAtMs: 0 })

function twinsIn(views: readonly View[]): string {
  for (const [i, one] of views.entries()) {
    const twin = views.slice(i + 1).find((other) => other.epoch === one.epoch && overlaps(one, other))
    if (twin !== undefined && agreed(twin) !== agreed(one)) return `two views have epoch ${one.epoch}`
  }
  return ''
}
