/** Chooses the nodes of an action that says `{"random": k}`. */
import type { ScenarioStep } from '../../shared/formats/scenario'
import { DEAD_STATES, LIVE_STATES, type NodeState } from '../../shared/model/types'
import type { Id } from '../../shared/ring/ids'
import { SeededRandom } from '../faults/seeded-random'
import type { DriverNode, NodeAct } from './driver'

const ELIGIBLE: Record<NodeAct, readonly NodeState[]> = {
  crash: LIVE_STATES,
  hang: ['joining', 'running'],
  leave: ['running'],
  resume: ['hung'],
  restart: DEAD_STATES
}

/** How many nodes an action leaves to chance. */
export const randomCount = (nodes: ScenarioStep['crash']): number =>
  typeof nodes === 'object' && 'random' in nodes ? nodes.random : 0

/** Has its own random numbers, so that a choice depends neither on the settings nor on how many ids were drawn. */
export class RandomNodes {
  readonly #random: SeededRandom

  constructor(seed: number) {
    this.#random = new SeededRandom(`${seed}/random nodes`)
  }

  /** Chooses among the nodes that the action applies to. Throws if there are too few. */
  choose(step: ScenarioStep, act: NodeAct, nodes: readonly DriverNode[]): Id[] {
    const count = randomCount(step[act])
    const left = nodes.flatMap(({ id, state }) => (ELIGIBLE[act].includes(state) ? id : [])).sort()
    if (count > left.length) throw new Error(`too few nodes can ${act}: ${left.length} of ${count}`)
    return Array.from({ length: count }, () => left.splice(Math.floor(this.#random.next() * left.length), 1)).flat()
  }
}
