/** Follows a ring's members and first successors by the times of their events, because the lab's state lags. Pure. */
import type { Recorded } from '../../../shared/model/events'
import { LIVE_STATES, type NodeView } from '../../../shared/model/types'
import type { Id } from '../../../shared/ring/ids'

type Ring = readonly Id[]

export class RingWatch {
  /** The live nodes, sorted. */
  ring: Ring
  readonly #heads: Map<Id, Id | undefined>
  readonly #endMs: number
  #countedMs: number
  readonly #totals = { nodeMs: 0, wrongMs: 0 }
  readonly #spans = new Set<{ fromMs: number; rings: Ring[] }>()

  constructor(nodes: readonly Pick<NodeView, 'id' | 'state' | 'successors'>[], startMs: number, endMs: number) {
    this.ring = nodes.flatMap(({ id, state }) => (LIVE_STATES.includes(state) ? id : [])).sort()
    this.#heads = new Map(nodes.map(({ id, successors }) => [id, successors[0]]))
    this.#countedMs = startMs
    this.#endMs = endMs
  }

  /** Takes the next event. */
  see(event: Recorded): void {
    if (event.type === 'successors-changed') {
      this.#countUpTo(event.atMs)
      this.#heads.set(event.node, event.after[0])
    }
    if (event.type !== 'node-state') return
    const { node, after, atMs } = event
    const isLive = LIVE_STATES.includes(after)
    if (isLive === this.ring.includes(node)) return
    this.#countUpTo(atMs)
    this.ring = isLive ? [...this.ring, node].sort() : this.ring.filter((id) => id !== node)
    // A hung node keeps its pointers.
    if (!isLive && after !== 'hung') this.#heads.delete(node)
    for (const span of this.#spans) span.rings = atMs <= span.fromMs ? [this.ring] : [...span.rings, this.ring]
  }

  /** Collects every form that the ring has from `fromMs` on, until the returned function is called for them. */
  ringsFrom(fromMs: number): () => readonly Ring[] {
    const span = { fromMs, rings: [this.ring] }
    this.#spans.add(span)
    return () => {
      this.#spans.delete(span)
      return span.rings
    }
  }

  /** The time of all nodes on the ring, and that with a wrong first successor. Call it after the last event. */
  totals(): { nodeMs: number; wrongMs: number } {
    this.#countUpTo(this.#endMs)
    return this.#totals
  }

  #countUpTo(atMs: number): void {
    const { ring } = this
    const spanMs = Math.max(0, Math.min(atMs, this.#endMs) - this.#countedMs)
    const wrong = ring.filter((id, i) => (this.#heads.get(id) ?? id) !== ring[(i + 1) % ring.length])
    this.#countedMs += spanMs
    this.#totals.nodeMs += spanMs * ring.length
    this.#totals.wrongMs += spanMs * wrong.length
  }
}
