/**
 * Tells the neighbours outside a view its version ceiling (view.ts). If all members die, a neighbour restarts the range
 * above that ceiling, so that a record from a member's disk cannot outrank a later write. A neighbour refuses `confirm`
 * but notes the ceiling, so any reply is an acknowledgement. Writes do not wait for it.
 */
import type { Id } from '../../../shared/ring/ids'
import { ChordError } from '../errors'
import { isSignOfDeath } from '../failure-evidence'
import type { Incarnation } from '../incarnation'
import type { Peers } from '../peers'
import type { Cancel, Clock } from '../ports'
import { nameOf, type View } from './view'

/** The delay before a notice is repeated. It doubles from the first value to the last. */
const FIRST_RETRY_MS = 100
const LAST_RETRY_MS = 1000

export interface CeilingNoticesDeps {
  readonly incarnation: Incarnation
  readonly peers: Peers
  readonly clock: Clock
  /** The neighbours, of which one takes over a range if all its members die. */
  audience(): readonly Id[]
}

export class CeilingNotices {
  readonly #deps: CeilingNoticesDeps
  /** The highest ceiling so far. It outlives its view, whose versions stay on this node's disk. */
  #latest: { readonly view: View; readonly ceilingMs: number } | null = null
  /** The neighbours that have acknowledged `#latest`. */
  #acknowledged = new Set<Id>()
  #cancelRetry: Cancel | null = null
  #closed = false

  constructor(deps: CeilingNoticesDeps) {
    this.#deps = deps
  }

  /** Whether a version of this view needs no new notice. The neighbours get the floor together with the view. */
  covers(view: View, wallMs: number): boolean {
    return wallMs <= Math.max(view.floorMs, this.#latest?.ceilingMs ?? 0)
  }

  /** Sends a new ceiling, and repeats it until every neighbour has acknowledged it. */
  raise(view: View, ceilingMs: number): void {
    this.#latest = { view, ceilingMs }
    this.#acknowledged = new Set()
    this.#cancelRetry?.()
    this.#send(FIRST_RETRY_MS)
  }

  /** Notifies the nodes that have become neighbours since the last notice. */
  check(): void {
    if (this.#cancelRetry === null) this.#send(FIRST_RETRY_MS)
  }

  /** The neighbour may have restarted, and lost the ceiling with its memory. */
  forget(id: Id): void {
    this.#acknowledged.delete(id)
  }

  close(): void {
    this.#closed = true
    this.#cancelRetry?.()
  }

  #send(retryMs: number): void {
    const { peers, clock, incarnation, audience } = this.#deps
    this.#cancelRetry = null
    if (this.#latest === null || this.#closed) return
    const { view, ceilingMs } = this.#latest
    const acknowledged = this.#acknowledged
    const isDue = (id: Id): boolean =>
      !acknowledged.has(id) && peers.isKnown(id) && !peers.isDead(id) && view.members.every((one) => one.id !== id)
    const due = new Set(audience().filter(isDue))
    if (due.size === 0) return
    for (const id of due) {
      peers.call(id, 'confirm', { view: nameOf(view), from: incarnation, ceilingMs }).then(
        () => acknowledged.add(id),
        // A foreign node rejects the call, and always will.
        (cause) => isSignOfDeath(ChordError.from(cause)) || acknowledged.add(id)
      )
    }
    const nextMs = Math.min(2 * retryMs, LAST_RETRY_MS)
    this.#cancelRetry = clock.deadline(Math.max(retryMs, peers.answerMs), () => this.#send(nextMs))
  }
}
