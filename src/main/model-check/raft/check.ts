/** The exhaustive model checker for Raft: explores all behaviours of a small group within a budget. */
import { type Exploration, explore, type Model, played } from '../explore'
import { unelectable } from './electable'
import { type GroupRules, Moves, RULES } from './moves'
import { type Budget, start, type World } from './world'

export interface GroupCheckOptions {
  readonly budget: Budget
  /** The number of nodes, and how many of them are initial members (default: all). */
  readonly nodes?: number
  readonly members?: number
  readonly rules?: GroupRules
  /** The names of moves to apply first, so that the search starts deeper. */
  readonly after?: readonly string[]
  /** The search ends undecided after this many states. */
  readonly maxStates?: number
}

/** Stops at the first violation of the predicates R1 to R5 or, if the budget has pre-votes, of E1. */
export function checkGroup(options: GroupCheckOptions): Exploration {
  const { budget, nodes = 3, members = nodes, rules = RULES, after = [], maxStates = 2 ** 22 } = options
  const moves = new Moves(rules)
  const brokenIn = (world: World): string => world.broken || (budget.preVotes > 0 ? unelectable(world, rules) : '')
  const model: Model<World> = { movesFrom: (world) => moves.from(world), brokenIn }
  return explore(model, played(model, start(budget, nodes, members), after), maxStates)
}
