/** Recent round-trip times and loss rates between nodes. Only the most recently active pairs are retained. */
import type { LabEvent } from '../../../shared/model/events'
import type { LinkView } from '../../../shared/model/fault'
import type { Id } from '../../../shared/ring/ids'
import { LOSS_SPAN_CALLS, MAX_MEASURED_PAIRS } from '../../../shared/ring/limits'

type RpcEvent = Extract<LabEvent, { type: 'rpc' }>

/** The weight of the newest call in the moving average of round trips. */
const NEWEST_SHARE = 0.1

interface PairStats {
  roundTripMs: number | null
  /** One bit for each of the latest calls, set if it was lost. The newest is the lowest. */
  lost: number
  calls: number
  atMs: number
}

const bitsIn = (bits: number): number => (bits === 0 ? 0 : 1 + bitsIn(bits & (bits - 1)))

export class LinkStats {
  #rows = new Map<Id, Map<Id, PairStats>>()
  /** The previous generation. A pair that becomes active again continues from its entry here. */
  #old = new Map<Id, Map<Id, PairStats>>()
  #pairs = 0
  #sinceMs = -Infinity

  /** Records a finished call between two nodes. Its duration must be on the nodes' clock. */
  note({ from, to, startedMs, tookMs, ok, error }: RpcEvent, atMs: number): void {
    if (startedMs < this.#sinceMs) return
    const stats = this.#rows.get(from)?.get(to) ?? this.#enter(from, to)
    const isLost = !ok && error === 'timeout'
    stats.calls++
    stats.atMs = atMs
    stats.lost = ((stats.lost << 1) | Number(isLost)) & ((1 << LOSS_SPAN_CALLS) - 1)
    // The first calls have equal weight; after that, newer calls weigh more.
    const share = Math.max(NEWEST_SHARE, 1 / stats.calls)
    if (isLost || error === 'unavailable' || error === 'cancelled') return
    stats.roundTripMs = stats.roundTripMs === null ? tookMs : stats.roundTripMs + (tookMs - stats.roundTripMs) * share
  }

  /** Forgets all calls that began before `nowMs`, on the clock of their starts. Slow motion changes what every link takes. */
  restart(nowMs: number): void {
    this.#sinceMs = nowMs
    this.#rows.clear()
    this.#old.clear()
    this.#pairs = 0
  }

  /** The pairs that have been active since `sinceMs`. */
  pairs(sinceMs: number): LinkView[] {
    const found: LinkView[] = []
    for (const rows of [this.#old, this.#rows])
      for (const [from, row] of rows)
        for (const [to, { lost, ...stats }] of row)
          if (stats.atMs >= sinceMs)
            found.push({ from, to, ...stats, loss: bitsIn(lost) / Math.min(stats.calls, LOSS_SPAN_CALLS) })
    return found
  }

  /** Drops a node that was removed from the list. */
  forget(node: Id): void {
    for (const rows of [this.#old, this.#rows]) {
      rows.delete(node)
      for (const row of rows.values()) row.delete(node)
    }
  }

  #enter(from: Id, to: Id): PairStats {
    const known = this.#old.get(from)?.get(to)
    this.#old.get(from)?.delete(to)
    // Two generations: when the newer one is full, the older one is dropped.
    if (this.#pairs >= MAX_MEASURED_PAIRS / 2) {
      this.#old = this.#rows
      this.#rows = new Map()
      this.#pairs = 0
    }
    const stats = known ?? { roundTripMs: null, lost: 0, calls: 0, atMs: 0 }
    const row = this.#rows.get(from)
    if (row === undefined) this.#rows.set(from, new Map([[to, stats]]))
    else row.set(to, stats)
    this.#pairs++
    return stats
  }
}
