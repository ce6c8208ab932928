/** A node's entry in the host's node table: the state that the observer sees, whether the node is up or down. */
import type { RpcRow } from '../../../shared/api/responses'
import type { LabEvent } from '../../../shared/events'
import type { Id } from '../../../shared/ids'
import type { FingerSpan, NodeRef, NodeState, NodeView, RangeView, ForeignNodeRef } from '../../../shared/model'
import type { ServicesView } from '../../../shared/services/views'
import { MemoryDurableState } from '../../chord/services/durable-state'
import type { DeadNode } from '../protocol/operations'
import { RingBuffer } from '../../util/ring-buffer'
import type { RunningNode } from './running-node'
import type { Random } from '../../chord/ports'
import { randomUuid } from './trace-ids'

type RpcEvent = Extract<LabEvent, { type: 'rpc' }>

/** How many recent RPCs are retained per node. */
const RECENT_RPCS = 64
/** The period over which a calm ring's RPC rates are averaged. */
const CALM_RATE_SECONDS = 10

interface Beliefs {
  predecessor: Id
  successors: Id[]
  fingers: FingerSpan[]
  servedFrom: Id | null
}

export class NodeEntry {
  readonly ref: NodeRef
  readonly port: number
  state: NodeState = 'starting'
  reason: string | undefined
  sinceMs: number
  startedAtMs: number
  running: RunningNode | null = null
  rpcPerSecond = 0
  /** Live keys in its folder; undefined if it does not store keys on disk. */
  savedKeys: number | undefined
  /** Lets the durable state of services survive a crash when the node has no disk. */
  readonly durableState: MemoryDurableState
  /** Its machine, if that has several virtual nodes. */
  machine: string | undefined
  #beliefs: Beliefs
  #foreignNodes: ForeignNodeRef[] = []
  #services: ServicesView | undefined
  /** The views that it coordinates; null without replication. */
  #views: RangeView[] | null = null
  #beliefsAreOld = false
  #rpcs = 0
  /** The RPCs and seconds since the rate was last updated. */
  #pending = { rpcs: 0, seconds: 0 }
  readonly #recent = new RingBuffer<RpcEvent>(RECENT_RPCS)

  constructor(ref: NodeRef, port: number, atMs: number, random: Random) {
    this.durableState = new MemoryDurableState(randomUuid(random))
    this.ref = ref
    this.port = port
    this.sinceMs = atMs
    this.startedAtMs = atMs
    this.#beliefs = { predecessor: ref.id, successors: [], fingers: [], servedFrom: null }
  }

  /** Creates the entry of a down node from external data. */
  static dead(node: DeadNode, random: Random): NodeEntry {
    const entry = new NodeEntry({ id: node.id, address: node.address }, node.port, node.startedAtMs, random)
    const { predecessor, successors, fingers } = node
    entry.state = node.state
    entry.sinceMs = node.sinceMs
    entry.reason = node.reason
    entry.savedKeys = node.kept
    entry.machine = node.machine
    entry.#beliefs = { predecessor, successors, fingers, servedFrom: null }
    return entry
  }

  get id(): Id {
    return this.ref.id
  }

  enter(state: NodeState, atMs: number, reason?: string): void {
    this.state = state
    this.reason = reason
    this.sinceMs = atMs
  }

  /** Marks the node's pointers as changed since the last view. */
  beliefsChanged(): void {
    this.#beliefsAreOld = true
  }

  /** The start of the range that the node claims to serve; null if it serves none. */
  get servedFrom(): Id | null {
    this.#refresh()
    return this.#beliefs.servedFrom
  }

  /** Takes a last snapshot before the node stops, so that its pointers stay visible. */
  captureView(): void {
    this.#refresh()
    this.#beliefs = { ...this.#beliefs, servedFrom: null }
    if (this.#views !== null) this.#views = []
    this.rpcPerSecond = 0
    this.running = null
  }

  countRpc(): void {
    this.#rpcs++
  }

  /** Counts an RPC that this node sent or served, and keeps it among the recent ones. */
  sawRpc(event: RpcEvent): void {
    this.countRpc()
    this.#recent.push(event)
  }

  /**
   * Ends the current second. Returns whether the RPC rate changed. In a calm ring the rate is an average: maintenance
   * runs less than once a second, so every node's count, and with it its whole view, would change every second.
   */
  closeSecond(isCalm: boolean): boolean {
    const earlier = isCalm ? this.#pending : { rpcs: 0, seconds: 0 }
    const [rpcs, seconds] = [earlier.rpcs + this.#rpcs, earlier.seconds + 1]
    this.#rpcs = 0
    const waits = isCalm && seconds < CALM_RATE_SECONDS
    this.#pending = waits ? { rpcs, seconds } : { rpcs: 0, seconds: 0 }
    if (waits) return false
    const before = this.rpcPerSecond
    this.rpcPerSecond = Math.round(rpcs / seconds)
    return before !== this.rpcPerSecond
  }

  /** The latest RPCs, newest first. */
  rpcRows(): RpcRow[] {
    return this.#recent
      .toArray()
      .reverse()
      .map(({ from, to, method, startedMs, tookMs, ok }) => {
        const out = from === this.id
        return { atMs: startedMs, direction: out ? 'out' : 'in', method, peer: out ? to : from, tookMs, ok }
      })
  }

  /** The node owns `keys` of the `held` keys that it stores. */
  view(keys: number, held: number): NodeView {
    this.#refresh()
    const { ref, port, state, sinceMs, startedAtMs, rpcPerSecond } = this
    const view: NodeView = { ...ref, port, state, sinceMs, startedAtMs, ...this.#beliefs, keys, rpcPerSecond }
    if (this.reason !== undefined) view.reason = this.reason
    if (this.savedKeys !== undefined) view.kept = this.running === null ? this.savedKeys : held
    if (this.machine !== undefined) view.machine = this.machine
    if (this.#foreignNodes.length > 0) view.strangers = this.#foreignNodes
    if (this.#services !== undefined) view.services = this.#services
    if (this.#views !== null) Object.assign(view, { views: this.#views, copies: held - keys })
    return view
  }

  #refresh(): void {
    if (!this.#beliefsAreOld || this.running === null) return
    this.#beliefsAreOld = false
    this.#beliefs = this.running.node.beliefs()
    const { node } = this.running
    this.#services = node.services
    this.#views = node.replicas > 1 ? node.views() : null
    this.#foreignNodes = this.running.foreignAmong([this.#beliefs.predecessor, ...this.#beliefs.successors])
  }
}
