/**
 * Remembers which nodes recently rejected records because of their timestamps. A request that fails meanwhile can then
 * name the clocks as the cause, instead of reporting replicas that answer as unreachable.
 */
import { type Id, nodeLabel } from '../../shared/ring/ids'
import { keepNewest } from '../../shared/util/bounded-map'
import { ChordError } from './errors'
import type { Clock } from './ports'

/** How long a rejection explains a failure: a little longer than a request lasts. */
const RECENT_MS = 6000
const MAX_NODES = 64

export class ClockConflicts {
  readonly #clock: Pick<Clock, 'now'>
  readonly #rejections = new Map<Id, { readonly message: string; readonly atMs: number }>()

  constructor(clock: Pick<Clock, 'now'>) {
    this.#clock = clock
  }

  /** Notes an error that node `by` raised. Errors with another cause are ignored. */
  note(by: Id, error: ChordError): void {
    if (error.reasonCode !== 'clock-ahead') return
    this.#rejections.set(by, { message: error.message, atMs: this.#clock.now() })
    keepNewest(this.#rejections, MAX_NODES)
  }

  /** Runs a check at node `by`, and notes its error before passing it on. */
  watch(by: Id, check: () => void): void {
    try {
      check()
    } catch (cause) {
      this.note(by, ChordError.from(cause))
      throw cause
    }
  }

  /** Describes a recent rejection by one of these nodes; undefined if there is none. */
  among(ids: readonly Id[]): string | undefined {
    for (const id of ids) {
      const rejection = this.#rejections.get(id)
      if (rejection !== undefined && this.#clock.now() < rejection.atMs + RECENT_MS)
        return `clocks differ by more than a day (node ${nodeLabel(id)}: ${rejection.message})`
    }
    return undefined
  }
}
