/**
 * Simulated nodes that run only Kademlia. Each knows the neighbours and fingers that it would have in an ideal ring.
 */
import { type Id, SPACE_160 } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import type { KademliaView, SearchView } from '../../../shared/model/services/kademlia'
import { idealNeighbours } from '../../../shared/model/ideal-ring'
import { Kademlia, KADEMLIA_STEPS } from '../../chord/services/kademlia/kademlia'
import type { KademliaMethods } from '../../chord/services/kademlia/messages'
import { KademliaInvariants } from '../../chord/services/kademlia/invariants'
import type { ServiceContext } from '../../chord/services/service'
import { DisciplinedClock } from '../../chord/disciplined-clock'
import type { Handler } from '../../chord/ports'
import { MemoryNetwork } from '../../sim/memory-network'
import { fingerTargets } from './placed-ring'
import { SimClock } from '../../sim/clock'
import { SimRandom } from '../../sim/random'

const SUCCESSORS = 8
const LATENCY_MS = 0.1
const FIND_MS = 10_000
/** Long enough for every node to detect its dead contacts, which takes a few rounds. */
const SETTLE_MS = 600_000
const CHECK_EVERY_MS = 1000

type KademliaContext = ServiceContext<KademliaMethods, never>

export class KademliaRing {
  readonly clock = new SimClock()
  readonly network = new MemoryNetwork(this.clock, LATENCY_MS)
  /** The names of the violated predicates. */
  readonly broken = new Set<string>()
  readonly #nodes = new Map<Id, Kademlia>()
  readonly #invariants = new KademliaInvariants()
  readonly #steps: typeof KADEMLIA_STEPS
  /** The ids of the live nodes, ascending. */
  ids: readonly Id[] = []
  readonly #neighbours = new Map<Id, NodeRef[]>()

  constructor(steps = KADEMLIA_STEPS) {
    this.#steps = steps
  }

  add(...ids: readonly Id[]): void {
    this.ids = [...this.ids, ...ids].sort()
    this.#neighbours.clear()
    for (const id of ids) {
      const node = new Kademlia(this.#context(id), this.#steps)
      const handle = (_: string, request: KademliaMethods['findClosest']['request']) =>
        node.answers.findClosest(request)
      this.network.serve(refOf(id).address, { handle } as unknown as Handler)
      this.#nodes.set(id, node)
    }
  }

  crash(id: Id): void {
    this.#nodes.get(id)?.halt()
    this.#nodes.delete(id)
    this.network.crash(refOf(id).address)
    this.ids = this.ids.filter((one) => one !== id)
    this.#neighbours.clear()
  }

  /** Checks the invariants on all nodes, as the monitor does periodically. */
  check(): void {
    const views = [...this.#nodes].map(([id, node]): [Id, KademliaView] => [id, node.view()])
    const truth = { live: () => this.ids, clockErrorMs: () => 0 }
    for (const { predicate } of this.#invariants.check(new Map(views), truth)) this.broken.add(predicate)
  }

  /** Runs until all buckets are full. */
  async settle(): Promise<void> {
    for (let ms = 0; ms < SETTLE_MS; ms += CHECK_EVERY_MS) {
      await this.clock.run(CHECK_EVERY_MS)
      this.check()
      if (this.#invariants.isSettled) return
    }
    throw new Error(`buckets not full after ${SETTLE_MS} ms`)
  }

  /** Searches from a node. Rejects with ChordError. */
  async find(from: Id, id: Id): Promise<SearchView> {
    const node = this.#nodes.get(from)
    if (node === undefined) throw new Error(`node is not live: ${from}`)
    let isOver = false
    const answer = node.order({ do: 'find', id }, FIND_MS).finally(() => (isOver = true))
    answer.catch(() => {})
    if (!(await this.clock.run(2 * FIND_MS, () => isOver))) throw new Error(`search unfinished: ${id}`)
    return answer
  }

  #context(id: Id): KademliaContext {
    const transport = this.network.transport(refOf(id))
    return {
      self: refOf(id),
      clock: new DisciplinedClock(this.clock),
      random: new SimRandom(id),
      space: SPACE_160,
      hash: (text) => text,
      durable: { disk: id, read: () => null, write: () => null },
      peers: () => this.#neighboursOf(id),
      call: (to, method, request, timeoutMs) =>
        transport.call(to, method as never, request as never, timeoutMs) as Promise<never>,
      keep: () => (work) => work(),
      emit: (what, facts) => {
        for (const { predicate } of this.#invariants.onEvent(id, what, facts)) this.broken.add(predicate)
      },
      changed: () => {}
    }
  }

  #neighboursOf(id: Id): NodeRef[] {
    const known = this.#neighbours.get(id)
    if (known !== undefined) return known
    const { predecessor, successors } = idealNeighbours(this.ids, id, SUCCESSORS)
    const refs = [...new Set([predecessor, ...successors, ...fingerTargets(this.ids, id)])]
      .filter((one) => one !== id)
      .map(refOf)
    this.#neighbours.set(id, refs)
    return refs
  }
}

function refOf(id: Id): NodeRef {
  return { id, address: `node ${id}` }
}
