/** A generic breadth-first search of a model's states, so that the first violation has the shortest schedule. */
import { Names } from './names'

export interface Move<W> {
  readonly name: string
  readonly world: W
}

export interface Model<W> {
  movesFrom(world: W): readonly Move<W>[]
  /** Describes the violated invariant; empty if all hold. */
  brokenIn(world: W): string
}

export interface Exploration {
  readonly outcome: 'clean' | 'safety' | 'crash' | 'undecided'
  readonly states: number
  readonly transitions: number
  /** The depth up to which all schedules were explored. Meaningful only if the state limit ended the search. */
  readonly steps: number
  /** Describes the violation; empty if there is none. */
  readonly broken: string
  /** The shortest schedule to the violation. */
  readonly schedule: readonly string[]
}

/** Thrown by a move that itself violates an invariant. */
export class Counterexample extends Error {}

/** The moves that led to a state, as a linked list from the last one back. */
interface Path {
  readonly name: string
  readonly before: Path | null
}

interface Seen<W> {
  readonly world: W
  readonly path: Path | null
}

/** Stops at the first violation, or undecided after `maxStates` states. */
export function explore<W extends object>(model: Model<W>, first: W, maxStates: number): Exploration {
  const names = new Names()
  const known = new Set([names.of(first)])
  let transitions = 0
  let steps = 0
  const report = (outcome: Exploration['outcome'], broken = '', at: Path | null = null): Exploration => {
    const schedule: string[] = []
    for (let trail = at; trail !== null; trail = trail.before) schedule.unshift(trail.name)
    return { outcome, states: known.size, transitions, steps, broken, schedule }
  }
  // Search layer by layer. Of finished layers, only the state keys and the paths that continue stay in memory.
  for (let layer: Seen<W>[] = [{ world: first, path: null }]; layer.length > 0; steps++) {
    const following: Seen<W>[] = []
    for (const { world, path: trail } of layer) {
      const broken = model.brokenIn(world)
      if (broken !== '') return report('safety', broken, trail)
      if (known.size > maxStates) return report('undecided')
      try {
        for (const move of model.movesFrom(world)) {
          transitions++
          const name = names.of(move.world)
          if (known.has(name)) continue
          known.add(name)
          following.push({ world: move.world, path: { name: move.name, before: trail } })
        }
      } catch (error) {
        return report(error instanceof Counterexample ? 'safety' : 'crash', String(error), trail)
      }
    }
    layer = following
  }
  return report('clean')
}

/** Applies moves by name, so that a search can start deeper in the state space. */
export function played<W>(model: Model<W>, first: W, names: readonly string[]): W {
  return names.reduce((world, name) => {
    const moves = model.movesFrom(world)
    const move = moves.find((one) => one.name === name)
    if (move === undefined)
      throw new Error(`move not possible: ${name}; possible: ${moves.map((one) => one.name).join(', ')}`)
    return move.world
  }, first)
}
