/** Which changes of the ring's condition are worth an event. */
import type { Id } from '../../../shared/ids'
import { type HealthView, isRingBehind } from '../../../shared/model'
import type { Timed } from '../../host/protocol'

/** Nodes that a change of the condition names, at most. */
const NAMED_NODES = 32

export class HealthChanges {
  #told: string

  /** `health` is known to everybody already. */
  constructor(health: HealthView) {
    this.#told = signature(health)
  }

  /** The event that tells of `health`; null when it says what was told last. `loss`: the newest loss that is still news. */
  of(health: HealthView, loss: { seq: number; node: Id } | null, atMs: number): Timed | null {
    const now = signature(health)
    if (now === this.#told) return null
    this.#told = now
    const { level, sentence, broken, behind } = health
    const cause = level === 'lost' ? loss : null
    const about = cause === null ? behind.filter(isRingBehind).map((one) => one.node) : [cause.node]
    const nodes = about.slice(0, NAMED_NODES)
    const sides = health.sides === undefined ? {} : { sides: health.sides.map((side) => side.nodes) }
    return { type: 'health-changed', level, sentence, broken, nodes, cause: cause?.seq ?? null, ...sides, atMs }
  }
}

function signature({ level, broken, lostKeys, sides = [] }: HealthView): string {
  return `${level} ${broken.join()} ${level === 'lost' ? lostKeys : ''} ${sides.map(({ nodes }) => nodes.join()).join(' ')}`
}
