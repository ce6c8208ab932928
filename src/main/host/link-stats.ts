/** Round trips and losses between pairs of nodes, as the calls went lately. Bounded: the pairs that talked last are kept. */
import type { LabEvent } from '../../shared/events'
import type { LinkView } from '../../shared/api/fault'
import type { Id } from '../../shared/ids'
import { MAX_MEASURED_PAIRS } from '../../shared/limits'

type RpcEvent = Extract<LabEvent, { type: 'rpc' }>

/** How much of a mean is the newest call's. */
const NEWEST_SHARE = 0.1

interface Cell {
  roundTripMs: number | null
  loss: number
  calls: number
  atMs: number
}

export class LinkStats {
  #rows = new Map<Id, Map<Id, Cell>>()
  /** The rows that were full before: a pair that talks again goes on from there. */
  #old = new Map<Id, Map<Id, Cell>>()
  #pairs = 0

  /** A call between two nodes ended. */
  note({ from, to, tookMs, ok, error }: RpcEvent, atMs: number): void {
    const cell = this.#rows.get(from)?.get(to) ?? this.#enter(from, to)
    const isLost = !ok && error === 'timeout'
    cell.calls++
    cell.atMs = atMs
    // The first calls count alike; from then on the newer ones count more.
    const share = Math.max(NEWEST_SHARE, 1 / cell.calls)
    cell.loss += ((isLost ? 1 : 0) - cell.loss) * share
    if (isLost || error === 'unavailable' || error === 'cancelled') return
    cell.roundTripMs = cell.roundTripMs === null ? tookMs : cell.roundTripMs + (tookMs - cell.roundTripMs) * share
  }

  /** The pairs that talked since `sinceMs`. */
  pairs(sinceMs: number): LinkView[] {
    const found: LinkView[] = []
    for (const rows of [this.#old, this.#rows])
      for (const [from, row] of rows)
        for (const [to, cell] of row) if (cell.atMs >= sinceMs) found.push({ from, to, ...cell })
    return found
  }

  /** A node is gone from the list. */
  forget(node: Id): void {
    for (const rows of [this.#old, this.#rows]) {
      rows.delete(node)
      for (const row of rows.values()) row.delete(node)
    }
  }

  #enter(from: Id, to: Id): Cell {
    const known = this.#old.get(from)?.get(to)
    this.#old.get(from)?.delete(to)
    // Two halves: when the newer one is full, the older one is forgotten.
    if (this.#pairs >= MAX_MEASURED_PAIRS / 2) {
      this.#old = this.#rows
      this.#rows = new Map()
      this.#pairs = 0
    }
    const cell = known ?? { roundTripMs: null, loss: 0, calls: 0, atMs: 0 }
    const row = this.#rows.get(from)
    if (row === undefined) this.#rows.set(from, new Map([[to, cell]]))
    else row.set(to, cell)
    this.#pairs++
    return cell
  }
}
