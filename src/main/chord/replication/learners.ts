/**
 * Nodes that get copies of an arc before they become members of its view: everything is brought to them while the view
 * works on, again and again what was written meanwhile, until so little is missing that the change of view can bring it.
 */
import type { Id } from '../../../shared/ids'
import type { NodeEvent } from '../../../shared/events'
import type { Arc } from '../arcs'
import type { Storage } from '../records/storage'
import { ChordError } from '../errors'
import type { Peers } from '../peers'
import type { Clock } from '../ports'
import type { Held, AntiEntropy } from './anti-entropy'
import type { ViewMember } from './view'

/** A learner that misses no more than this is ready: the change of view brings the rest while writes wait. */
const READY_IDS = 64
/** Passes over what is missing, at most: where more is written than a pass brings, the last one must do. */
const MAX_PASSES = 8
/** How long a learner counts as ready at least, ms. */
const READY_MS = 5000
/** A node that could not learn is left out for so long, ms. */
const UNABLE_MS = 1000

export interface LearnersDeps {
  readonly self: Id
  readonly peers: Peers
  readonly storage: Storage
  readonly sync: AntiEntropy
  readonly clock: Clock
  emit(event: NodeEvent): void
  wake(): void
}

type Transfer = NodeEvent & { type: 'transfer' }

interface Learner {
  readonly arc: Held
  readonly id: Id
  member: ViewMember | null
  untilMs: number
}

export class Learners {
  readonly #deps: LearnersDeps
  #learners: Learner[] = []
  readonly #unable = new Map<Id, number>()
  #names = 0
  #closed = false

  constructor(deps: LearnersDeps) {
    this.#deps = deps
  }

  /** The node as a member to come, once it holds copies of the arc. */
  learned(id: Id, { start, end }: Arc): ViewMember | null {
    const now = this.#deps.clock.now()
    this.#learners = this.#learners.filter((one) => one.untilMs > now)
    const known = this.#learners.find((one) => one.id === id && one.arc.start === start && one.arc.end === end)
    return known?.member ?? null
  }

  /** Whether it failed to learn a moment ago: no node of ours, or none that answers. */
  isUnable(id: Id): boolean {
    return (this.#unable.get(id) ?? 0) > this.#deps.clock.now()
  }

  /** Brings copies of the arc to the node, unless that is under way. */
  teach(id: Id, arc: Held, cause: Transfer['cause'], brings: Transfer['brings']): void {
    if (this.#closed || this.isUnable(id)) return
    if (this.#learners.some((one) => one.id === id && one.arc.start === arc.start && one.arc.end === arc.end)) return
    const learner: Learner = { arc, id, member: null, untilMs: Number.POSITIVE_INFINITY }
    this.#learners.push(learner)
    void this.#teach(learner, cause, brings)
  }

  close(): void {
    this.#closed = true
  }

  async #teach(learner: Learner, cause: Transfer['cause'], brings: Transfer['brings']): Promise<void> {
    const { peers, clock, wake, self, emit } = this.#deps
    const { id, arc } = learner
    const by = peers.tracing.begin('hand-off')
    const sync = this.#deps.sync.within(by)
    const startedMs = clock.now()
    const { start, end } = arc
    const story = { transfer: `${self}.${id}.${++this.#names}`, cause, brings, from: self, to: id, start, end }
    let moved = 0
    const tell = (phase: Transfer['phase'], total: number, reason?: string): void => {
      const why = reason === undefined ? {} : { reason }
      const tookMs = clock.now() - startedMs
      peers.tracing.within(by, () => emit({ type: 'transfer', phase, ...story, total, moved, tookMs, ...why }))
    }
    const total = this.#count(arc)
    tell('started', total)
    try {
      const { life } = await peers.call(id, 'ping', {}, peers.timeoutMs, by)
      peers.onIncarnation(id, life)
      const onMoved = (count: number): void => {
        moved += count
        tell('progress', Math.max(total, moved))
      }
      for (let pass = 1; pass <= MAX_PASSES; pass++) {
        if ((await sync.push(id, arc, onMoved)) <= READY_IDS) break
      }
      learner.member = { id, life, address: peers.ref(id).address }
      // The other half of a split arc is taught next, and may take as long.
      learner.untilMs = clock.now() + READY_MS + (clock.now() - startedMs)
      // It may still hold keys that were deleted: the next view's coordinator teaches it again.
      if (!sync.knowsDeleted(arc)) this.#learners = this.#learners.filter((one) => one !== learner)
      tell('committed', Math.max(total, moved))
      tell('confirmed', Math.max(total, moved))
    } catch (thrown) {
      const error = ChordError.from(thrown)
      this.#learners = this.#learners.filter((one) => one !== learner)
      this.#unable.set(id, clock.now() + UNABLE_MS)
      tell('failed', Math.max(total, moved), error.message)
      if (error.code !== 'cancelled') await peers.suspect(id, error)
    }
    if (!this.#closed) wake()
  }

  #count({ start, end }: Arc): number {
    let count = 0
    for (const _ of this.#deps.storage.store.range(start, end)) count++
    return count
  }
}
