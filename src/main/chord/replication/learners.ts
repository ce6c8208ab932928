/**
 * A learner is a node that catches up on a range before it joins the view. Records are copied in repeated passes while
 * the view keeps serving, until so few are missing that the view change can transfer the rest.
 */
import type { Id } from '../../../shared/ring/ids'
import type { NodeEvent } from '../../../shared/model/events'
import type { Arc } from '../arcs'
import type { Storage } from '../records/storage'
import type { NodeEnvironment } from '../environment'
import { ChordError } from '../errors'
import type { Peers } from '../peers'
import type { Clock } from '../ports'
import type { Held, AntiEntropy } from './anti-entropy'
import type { ViewMember } from './view'
import { detach } from '../timers'

/** A learner that lacks at most this many ids is ready. The view change transfers them while writes wait. */
const READY_IDS = 64
/** The limit on passes, in case writes arrive faster than a pass copies them. */
const MAX_PASSES = 8
/** The minimum time for which a learner counts as ready. */
const READY_MS = 5000
/** How long to skip a node that failed to catch up. */
const UNABLE_MS = 1000

export interface LearnersDeps extends Pick<NodeEnvironment, 'isHung'> {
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
  #transferCount = 0
  #closed = false

  constructor(deps: LearnersDeps) {
    this.#deps = deps
  }

  /** The node as a new member, once it has caught up on the range; null until then. */
  learned(id: Id, { start, end }: Arc): ViewMember | null {
    const now = this.#deps.clock.now()
    this.#learners = this.#learners.filter((one) => one.untilMs > now)
    const known = this.#learners.find((one) => one.id === id && one.arc.start === start && one.arc.end === end)
    return known?.member ?? null
  }

  /** Whether the node recently failed to catch up, because it is incompatible or did not answer. */
  isUnable(id: Id): boolean {
    return (this.#unable.get(id) ?? 0) > this.#deps.clock.now()
  }

  /** Starts copying the range to the node, unless that is already in progress. */
  catchUp(id: Id, arc: Held, cause: Transfer['cause'], brings: Transfer['brings']): void {
    if (this.#closed || this.isUnable(id)) return
    if (this.#learners.some((one) => one.id === id && one.arc.start === arc.start && one.arc.end === arc.end)) return
    const learner: Learner = { arc, id, member: null, untilMs: Number.POSITIVE_INFINITY }
    this.#learners.push(learner)
    detach(this.#deps.clock, this.#catchUp(learner, cause, brings))
  }

  close(): void {
    this.#closed = true
  }

  async #catchUp(learner: Learner, cause: Transfer['cause'], brings: Transfer['brings']): Promise<void> {
    const { peers, clock, wake, self, emit } = this.#deps
    const { id, arc } = learner
    const by = peers.tracing.begin('hand-off')
    const sync = this.#deps.sync.within(by)
    const startedMs = clock.now()
    const { start, end } = arc
    const fields = { transfer: `${self}.${id}.${++this.#transferCount}`, cause, brings, from: self, to: id, start, end }
    let moved = 0
    // A hung node's timers still start transfers. Nothing is sent, so they are not reported unless they make progress.
    let isUnsent = this.#deps.isHung?.() === true
    const report = (phase: Transfer['phase'], total: number, reason?: string): void => {
      isUnsent &&= phase === 'started' || phase === 'failed'
      if (isUnsent) return
      const why = reason === undefined ? {} : { reason }
      const tookMs = clock.now() - startedMs
      peers.tracing.within(by, () => emit({ type: 'transfer', phase, ...fields, total, moved, tookMs, ...why }))
    }
    const total = this.#count(arc)
    report('started', total)
    try {
      const { life } = await peers.call(id, 'ping', {}, peers.timeoutMs, by)
      peers.onIncarnation(id, life)
      const onMoved = (count: number): void => {
        moved += count
        report('progress', Math.max(total, moved))
      }
      for (let pass = 1; pass <= MAX_PASSES; pass++) {
        if ((await sync.push(id, arc, onMoved)) <= READY_IDS) break
      }
      learner.member = { id, life, address: peers.ref(id).address }
      // The other half of a split range is copied next, and may take as long.
      learner.untilMs = clock.now() + READY_MS + (clock.now() - startedMs)
      // The learner may still hold deleted keys, so the next view's coordinator must copy the range again.
      if (!sync.knowsDeleted(arc)) this.#learners = this.#learners.filter((one) => one !== learner)
      report('committed', Math.max(total, moved))
      report('confirmed', Math.max(total, moved))
    } catch (thrown) {
      const error = ChordError.from(thrown)
      this.#learners = this.#learners.filter((one) => one !== learner)
      this.#unable.set(id, clock.now() + UNABLE_MS)
      report('failed', Math.max(total, moved), error.message)
      if (error.code !== 'cancelled') await peers.suspect(id, error)
    }
    if (!this.#closed) wake()
  }

  #count({ start, end }: Arc): number {
    let count = 0
    for (const { deleted } of this.#deps.storage.store.range(start, end)) if (!deleted) count++
    return count
  }
}
