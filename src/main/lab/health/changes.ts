/** Decides which changes in the ring's health produce an event. */
import type { Id } from '../../../shared/ring/ids'
import { type HealthView, isRingBehind } from '../../../shared/model/types'
import type { FaultView } from '../../../shared/model/fault'
import { sidesOf } from '../../../shared/model/sides'
import type { Timed } from '../../host/protocol/batch'

/** Maximum number of nodes that a health event names. */
const NAMED_NODES = 32

export class HealthChanges {
  #lastSignature: string
  #lastSides: Id[][] = []

  /** `health` is the initial health, which subscribers already have. */
  constructor(health: HealthView) {
    this.#lastSignature = signature(health)
  }

  /**
   * The event for `health`, or null if nothing significant changed. `loss` is the latest loss with an active notice.
   */
  of(
    health: HealthView,
    faults: readonly FaultView[],
    loss: { seq: number; node: Id } | null,
    atMs: number
  ): Timed | null {
    const now = signature(health)
    if (now === this.#lastSignature) return null
    this.#lastSignature = now
    const { level, sentence, broken, behind } = health
    const cause = level === 'lost' ? loss : null
    const about = cause === null ? behind.filter(isRingBehind).map((one) => one.node) : [cause.node]
    const nodes = about.slice(0, NAMED_NODES)
    const sides = health.sides?.map((side) => side.nodes)
    const isStillCut = sides === undefined && sidesOf(this.#lastSides.flat(), faults) !== null
    this.#lastSides = sides ?? []
    return {
      type: 'health-changed',
      level,
      sentence,
      broken,
      nodes,
      cause: cause?.seq ?? null,
      ...(sides && { sides }),
      ...(isStillCut && { isStillCut }),
      atMs
    }
  }
}

function signature({ level, broken, lostKeys, sides = [] }: HealthView): string {
  return `${level} ${broken.join()} ${level === 'lost' ? lostKeys : ''} ${sides.map(({ nodes }) => nodes.join()).join(' ')}`
}
