/** Looks at everything that may happen, breadth-first, so that the first violation has the shortest schedule. */
import { Names } from './names'

export interface Move<W> {
  readonly name: string
  readonly world: W
}

export interface Model<W> {
  movesFrom(world: W): readonly Move<W>[]
  /** Why what must hold in every state does not; empty when it does. */
  brokenIn(world: W): string
}

export interface Exploration {
  readonly outcome: 'clean' | 'safety' | 'crash' | 'undecided'
  readonly states: number
  readonly transitions: number
  /** Every schedule of so many steps was looked at; counted only where the bound ended the search. */
  readonly steps: number
  /** What is broken, in words; empty when nothing is. */
  readonly broken: string
  /** The shortest schedule to the violation. */
  readonly schedule: readonly string[]
}

/** What a move throws that itself breaks what must hold. */
export class Counterexample extends Error {}

/** The moves that led to a state, the last one first. */
interface Way {
  readonly name: string
  readonly before: Way | null
}

interface Seen<W> {
  readonly world: W
  readonly path: Way | null
}

/** Ends at the first broken predicate, or undecided when more than `maxStates` are found. */
export function explore<W extends object>(model: Model<W>, first: W, maxStates: number): Exploration {
  const names = new Names()
  const known = new Set([names.of(first)])
  let transitions = 0
  let steps = 0
  const report = (outcome: Exploration['outcome'], broken = '', at: Way | null = null): Exploration => {
    const schedule: string[] = []
    for (let way = at; way !== null; way = way.before) schedule.unshift(way.name)
    return { outcome, states: known.size, transitions, steps, broken, schedule }
  }
  // One step after the other: of those that are done only their names are kept, and the ways that lead further.
  for (let layer: Seen<W>[] = [{ world: first, path: null }]; layer.length > 0; steps++) {
    const following: Seen<W>[] = []
    for (const { world, path: way } of layer) {
      const broken = model.brokenIn(world)
      if (broken !== '') return report('safety', broken, way)
      if (known.size > maxStates) return report('undecided')
      try {
        for (const move of model.movesFrom(world)) {
          transitions++
          const name = names.of(move.world)
          if (known.has(name)) continue
          known.add(name)
          following.push({ world: move.world, path: { name: move.name, before: way } })
        }
      } catch (error) {
        return report(error instanceof Counterexample ? 'safety' : 'crash', String(error), way)
      }
    }
    layer = following
  }
  return report('clean')
}

/** The world after moves by their names: a search that begins later gets further. */
export function played<W>(model: Model<W>, first: W, names: readonly string[]): W {
  return names.reduce((world, name) => {
    const moves = model.movesFrom(world)
    const move = moves.find((one) => one.name === name)
    if (move === undefined)
      throw new Error(`move not possible: ${name}; possible: ${moves.map((one) => one.name).join(', ')}`)
    return move.world
  }, first)
}
