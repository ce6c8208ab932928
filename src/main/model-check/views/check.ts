/**
 * The exhaustive check of the change of views: breadth-first over everything that may happen to four nodes and one key with
 * three copies, so that the first violation has the shortest schedule.
 */
import { majorityOf } from '../../../shared/consistency'
import { overlaps } from '../../chord/arcs'
import type { View } from '../../chord/replication/view'
import { type Exploration, explore, type Model, played } from '../explore'
import { canAnswer, Moves, RULES, type ViewRules } from './moves'
import { type Budget, covers, IDS, start, type World } from './world'

export interface ViewCheckOptions {
  readonly budget: Budget
  /** Copies of the key; three where it is left out. */
  readonly copies?: number
  readonly rules?: ViewRules
  /** Moves that come first, by their names: a search that begins later gets further. */
  readonly after?: readonly string[]
  /** Ends, undecided, when more states than this are found. */
  readonly maxStates?: number
}

export interface ViewReport extends Exploration {
  /** Views that followed on others, in all schedules together. */
  readonly views: number
}

/** Checks the change of views exhaustively. Stops at the first broken predicate. */
export function checkViews({
  budget,
  copies = 3,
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
  const report = explore(model, played(model, start(budget, copies), after), maxStates)
  return { ...report, views: views.size }
}

/** What must hold in every state, or why it does not. */
function brokenIn(world: World, rules: ViewRules): string {
  const views = world.decisions.flatMap(({ next }) => next)
  const twin = twinsIn(views)
  if (twin !== '') return twin
  // Beyond what is promised, and said to be so.
  if (views.some((view) => view.lossy)) return ''
  const { nodes, acknowledged, crashed } = world
  const newest = views.filter(covers).sort((a, b) => b.epoch - a.epoch)[0]
  if (newest !== undefined && crashed < majorityOf(world.copies)) {
    const lives = new Set(newest.members.map((one) => one.life))
    const isHeld = nodes.some(
      ({ isUp, replica, held }) => isUp && lives.has(replica.self.life) && held.write >= acknowledged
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

/** What the members agree on: `partedMs` is added by whoever finds the decision made without a majority. */
const agreed = (view: View): string => JSON.stringify({ ...view, partedMs: 0 })

function twinsIn(views: readonly View[]): string {
  for (const [i, one] of views.entries()) {
    const twin = views.slice(i + 1).find((other) => other.epoch === one.epoch && overlaps(one, other))
    if (twin !== undefined && agreed(twin) !== agreed(one)) return `two views have epoch ${one.epoch}`
  }
  return ''
}
