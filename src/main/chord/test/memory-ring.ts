/** A ring of real nodes on a simulated clock and network, for the tests of the protocol core. */
import { clockwiseFrom, type Id, type IdSpace, SPACE_160 } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import type { NodeEvent } from '../../../shared/model/events'
import { foldFingers, sameFingers } from '../routing/fingers'
import type { LeaveOutcome } from '../replication/decommission'
import { ChordNode } from '../node'
import type { Store } from '../ports'
import type { RestartOptions } from '../restart/ports'
import { sameList } from '../ring/steps'
import { MemoryStore } from '../../store/memory-store'
import type { DurableState } from '../ports'
import { MemoryDurableState } from '../services/durable-state'
import { FaultyClock } from '../../faults/faulty-node'
import { FaultTable } from '../../faults/table'
import { MemoryNetwork } from '../../sim/memory-network'
import { SimClock } from '../../sim/clock'
import { SimRandom } from '../../sim/random'
import { wireCheck } from '../../sim/wire-check'
import { hashId } from '../../rpc/wire/hash'

/** Checking the whole ring after every event would cost more than running it. */
const CHECK_EVERY_MS = 1

export interface MemoryRingOptions {
  space?: IdSpace
  successors?: number
  latencyMs?: number
  /** The replication factor. Default: 1. */
  replicas?: number
  /** Minimum lifetime of a tombstone in a replicated ring. Default: as in the lab. */
  tombstoneMs?: number
}

export class MemoryRing {
  readonly clock = new SimClock()
  readonly network: MemoryNetwork
  readonly nodes = new Map<Id, ChordNode>()
  readonly stores = new Map<Id, Store>()
  readonly events: NodeEvent[] = []
  /** Clock faults; the network has its own. */
  readonly faults = new FaultTable(this.clock)
  /** The services' durable state for each id, across restarts. */
  readonly durableState = new Map<Id, DurableState>()
  /** How many nodes have been created with each id. */
  readonly #starts = new Map<Id, number>()
  readonly space: IdSpace
  readonly successors: number
  /** The replication factor of nodes created from now on. */
  replicas: number
  readonly #tombstoneMs: number | undefined

  constructor(options: MemoryRingOptions = {}) {
    const { space = SPACE_160, successors = 8, latencyMs = 0.1, replicas = 1, tombstoneMs } = options
    this.#tombstoneMs = tombstoneMs
    this.space = space
    this.successors = successors
    this.replicas = replicas
    this.network = new MemoryNetwork(this.clock, latencyMs)
    this.network.checkWire = wireCheck(space, (error) => {
      throw error
    })
  }

  /** SHA-256 cut to the ring's bits. */
  hash(text: string): Id {
    return hashId(this.space, text)
  }

  /** Creates an idle node at `address`, with its hash or a chosen id, and with the contents of its disk. */
  make(
    address: string,
    id: Id = this.hash(address),
    store: Store = new MemoryStore(),
    restart?: RestartOptions
  ): ChordNode {
    const self: NodeRef = { id, address }
    // A restarted node is a new incarnation.
    const restarts = this.#starts.get(id) ?? 0
    this.#starts.set(id, restarts + 1)
    const node: ChordNode = new ChordNode(
      {
        self,
        space: this.space,
        successors: this.successors,
        replicas: this.replicas,
        ...(this.#tombstoneMs === undefined ? {} : { tombstoneMs: this.#tombstoneMs }),
        restart,
        stabilizeIntervalMs: 2000,
        rpcTimeoutMs: 500
      },
      {
        transport: this.network.transport(self),
        clock: new FaultyClock(this.clock, this.faults, id),
        durableState: this.#cellsOf(id),
        random: seeded(restarts === 0 ? id : `${id} ${restarts}`),
        store,
        hash: (text) => this.hash(text),
        emit: (event) => this.events.push(event)
      }
    )
    this.network.serve(address, node)
    this.nodes.set(id, node)
    this.stores.set(id, store)
    return node
  }

  #cellsOf(id: Id): DurableState {
    const cells = this.durableState.get(id) ?? new MemoryDurableState(id)
    this.durableState.set(id, cells)
    return cells
  }

  /** Starts one node, joins the others through it concurrently, and runs until the ring is ideal. */
  async start(count: number): Promise<ChordNode[]> {
    const nodes = Array.from({ length: count }, (_, i) => this.make(`node-${i}`))
    await this.startAll(nodes)
    return nodes
  }

  async startAll(nodes: ChordNode[]): Promise<void> {
    const [first, ...others] = nodes
    if (first === undefined) return
    first.bootstrap()
    for (const node of others) void node.join([first.self])
    await this.settle()
  }

  /** Runs until all pointers and fingers are ideal and every node serves its arc; throws if that never happens. */
  async settle(limitMs = 60_000): Promise<void> {
    const endMs = this.clock.now() + limitMs
    while (this.wrong().length > 0) {
      if (this.clock.now() >= endMs) throw new Error(`ring not right after ${limitMs} ms: ${this.wrong().join('; ')}`)
      await this.clock.run(CHECK_EVERY_MS)
    }
  }

  /** Runs simulated time until the promise is settled. */
  async finish<T>(promise: Promise<T>, limitMs = 60_000): Promise<T> {
    let over = false
    const watched = promise.finally(() => {
      over = true
    })
    watched.catch(() => {})
    if (!(await this.clock.run(limitMs, () => over))) throw new Error(`not finished after ${limitMs} ms`)
    return watched
  }

  crash(node: ChordNode): void {
    node.halt()
    this.network.crash(node.self.address)
    this.nodes.delete(node.self.id)
    this.stores.delete(node.self.id)
  }

  /** Lets a node leave; one that could not finish stays. */
  async leave(node: ChordNode): Promise<LeaveOutcome> {
    const outcome = await this.finish(node.leave(5000))
    if (!outcome.stays) this.crash(node)
    return outcome
  }

  /** Describes how the ring differs from the ideal ring of the live nodes. */
  wrong(): string[] {
    const ids = [...this.nodes.keys()].sort()
    return ids.flatMap((id) => this.#wrongAt(id, ids))
  }

  #wrongAt(id: Id, ids: readonly Id[]): string[] {
    const node = this.nodes.get(id) as ChordNode
    const others = [...ids].sort(clockwiseFrom(id)).slice(1)
    const { predecessor, successors, fingers, servedFrom } = node.beliefs()
    const wrong: string[] = []
    const before = others[others.length - 1] ?? id
    const expected = others.length === 0 ? [id] : others.slice(0, this.successors)
    if (node.state !== 'running') wrong.push(`${id} is ${node.state}`)
    if (predecessor !== before) wrong.push(`${id} predecessor ${predecessor}`)
    if (!sameList(successors, expected)) wrong.push(`${id} successors ${successors.join(',')}`)
    if (servedFrom !== before) wrong.push(`${id} serves from ${servedFrom}`)
    if (!sameFingers(fingers, foldFingers(this.space, id, others))) wrong.push(`${id} fingers`)
    return wrong
  }
}

/** A random generator seeded by a string. */
export function seeded(text: string): SimRandom {
  return new SimRandom(text)
}
