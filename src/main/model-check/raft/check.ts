/** The exhaustive check of Raft: everything that may happen to a small group within a budget. */
import { type Exploration, explore, type Model, played } from '../explore'
import { type GroupRules, Moves, RULES } from './moves'
import { type Budget, start, type World } from './world'

export interface GroupCheckOptions {
  readonly budget: Budget
  /** Nodes that there are, and how many of them are members at first; all where it is left out. */
  readonly nodes?: number
  readonly members?: number
  readonly rules?: GroupRules
  /** Moves that come first, by their names: a search that begins later gets further. */
  readonly after?: readonly string[]
  /** Ends, undecided, when more states than this are found. */
  readonly maxStates?: number
}

/** Stops at the first of the predicates R1 to R5 that is broken. */
export function checkGroup(options: GroupCheckOptions): Exploration {
  const { budget, nodes = 3, members = nodes, rules = RULES, after = [], maxStates = 2 ** 22 } = options
  const moves = new Moves(rules)
  const model: Model<World> = { movesFrom: (world) => moves.from(world), brokenIn: (world) => world.broken }
  return explore(model, played(model, start(budget, nodes, members), after), maxStates)
}
