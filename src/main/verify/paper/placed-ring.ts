/**
 * A ring of real nodes that start with ideal pointers and run no maintenance. The paper's experiments measure lookups
 * in a ring that is ideal, or was ideal before some nodes failed (Stoica et al., ToN §V).
 */
import { idealFingers, idealNeighbours } from '../../../shared/model/ideal-ring'
import { type Id, SPACE_160 } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import { ChordNode } from '../../chord/node'
import { MemoryStore } from '../../store/memory-store'
import { MemoryNetwork } from '../../sim/memory-network'
import { SimClock } from '../../sim/clock'
import { SimRandom } from '../../sim/random'

/** One-way latency, ms: half the round trip measured between two nodes on one host. */
const LATENCY_MS = 0.015
const RPC_TIMEOUT_MS = 500
/** A lookup at the paper's scale takes well under a simulated second; one that takes a minute is stuck. */
const LIMIT_MS = 60_000

/** The entry `steps` positions after `index`, wrapping around. */
export function placeAfter(sorted: readonly Id[], index: number, steps: number): Id {
  const { length } = sorted
  return sorted[(((index + steps) % length) + length) % length] as Id
}

/** The distinct other nodes in the ideal finger table of `self` (§4.2), farthest first. */
export function fingerTargets(sorted: readonly Id[], self: Id): Id[] {
  return idealFingers(SPACE_160, sorted, self)
    .map(({ node }) => node)
    .filter((node) => node !== self)
    .reverse()
}

export class PlacedRing {
  readonly clock = new SimClock()
  readonly network = new MemoryNetwork(this.clock, LATENCY_MS)
  readonly nodes = new Map<Id, ChordNode>()
  /** The initial ids, ascending, including those of nodes that have crashed since. */
  readonly ids: readonly Id[]
  readonly #successors: number

  constructor(ids: Iterable<Id>, successors: number) {
    this.ids = [...new Set(ids)].sort()
    this.#successors = successors
    for (const id of this.ids) this.renew(id)
  }

  /** Creates a node in its initial state, discarding whatever it has learned. */
  renew(id: Id): ChordNode {
    const self: NodeRef = { id, address: `node ${id}` }
    const node = new ChordNode(
      {
        self,
        space: SPACE_160,
        successors: this.#successors,
        stabilizeIntervalMs: 2000,
        rpcTimeoutMs: RPC_TIMEOUT_MS
      },
      {
        transport: this.network.transport(self),
        clock: this.clock,
        random: new SimRandom(id),
        store: new MemoryStore(),
        hash: (text) => text,
        emit: () => {}
      }
    )
    const ref = (one: Id): NodeRef => ({ id: one, address: `node ${one}` })
    const { predecessor, successors } = idealNeighbours(this.ids, id, this.#successors)
    const others = fingerTargets(this.ids, id).map(ref)
    node.place(
      { predecessor: ref(predecessor), successors: successors.map(ref), others, servedFrom: predecessor },
      false
    )
    this.network.serve(self.address, node)
    this.nodes.set(id, node)
    return node
  }

  /** Crashes these nodes at once. */
  crash(ids: Iterable<Id>): void {
    for (const id of ids) {
      this.nodes.get(id)?.halt()
      this.network.crash(`node ${id}`)
      this.nodes.delete(id)
    }
  }

  /** Runs simulated time until the promise is settled. */
  async finish<T>(promise: Promise<T>): Promise<T> {
    let over = false
    const watched = promise.finally(() => {
      over = true
    })
    watched.catch(() => {})
    if (!(await this.clock.run(LIMIT_MS, () => over))) throw new Error(`lookup unfinished after ${LIMIT_MS} ms`)
    return watched
  }
}
