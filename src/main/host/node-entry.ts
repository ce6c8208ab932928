/** One node of the host as the observer knows it: its row in the list, alive or dead. */
import { randomUUID } from 'node:crypto'
import type { RpcRow } from '../../shared/api/responses'
import type { LabEvent } from '../../shared/events'
import type { Id } from '../../shared/ids'
import type { FingerSpan, NodeRef, NodeState, NodeView, RangeView, ForeignNodeRef } from '../../shared/model'
import type { ServicesView } from '../../shared/services/views'
import { MemoryDurableState } from '../chord/services/durable-state'
import type { DeadNode } from './protocol'
import { RingBuffer } from '../util/ring-buffer'
import type { RunningNode } from './running-node'

type RpcEvent = Extract<LabEvent, { type: 'rpc' }>

/** RPCs remembered per node. */
const RECENT_RPCS = 64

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
  /** Live keys in its folder on disk; undefined where it keeps none there. */
  savedKeys: number | undefined
  /** What services keep outlives the node's process here, where it has no disk. */
  readonly durableState = new MemoryDurableState(randomUUID())
  /** Its machine, where that has other places. */
  machine: string | undefined
  #beliefs: Beliefs
  #strangers: ForeignNodeRef[] = []
  #services: ServicesView | undefined
  /** What it coordinates, where there are copies. */
  #views: RangeView[] | null = null
  #beliefsAreOld = false
  #rpcs = 0
  readonly #recent = new RingBuffer<RpcEvent>(RECENT_RPCS)

  constructor(ref: NodeRef, port: number, atMs: number) {
    this.ref = ref
    this.port = port
    this.sinceMs = atMs
    this.startedAtMs = atMs
    this.#beliefs = { predecessor: ref.id, successors: [], fingers: [], servedFrom: null }
  }

  /** A node that is not up, from elsewhere. */
  static dead(node: DeadNode): NodeEntry {
    const row = new NodeEntry({ id: node.id, address: node.address }, node.port, node.startedAtMs)
    const { predecessor, successors, fingers } = node
    row.state = node.state
    row.sinceMs = node.sinceMs
    row.reason = node.reason
    row.savedKeys = node.kept
    row.machine = node.machine
    row.#beliefs = { predecessor, successors, fingers, servedFrom: null }
    return row
  }

  get id(): Id {
    return this.ref.id
  }

  enter(state: NodeState, atMs: number, reason?: string): void {
    this.state = state
    this.reason = reason
    this.sinceMs = atMs
  }

  /** The node's pointers are not what they were at the last view. */
  beliefsChanged(): void {
    this.#beliefsAreOld = true
  }

  /** Start of the range that the node serves, by its own word; null while it serves none. */
  get servedFrom(): Id | null {
    this.#refresh()
    return this.#beliefs.servedFrom
  }

  /** Takes the last look before the node goes: what it believed stays visible. */
  captureView(): void {
    this.#refresh()
    this.#beliefs = { ...this.#beliefs, servedFrom: null }
    if (this.#views !== null) this.#views = []
    this.rpcPerSecond = 0
    this.running = null
  }

  /** One more RPC that this node sent or served. */
  sawRpc(event: RpcEvent): void {
    this.#rpcs++
    this.#recent.push(event)
  }

  /** Closes a second of counting; true when the rate to show is another one. */
  closeSecond(): boolean {
    const before = this.rpcPerSecond
    this.rpcPerSecond = this.#rpcs
    this.#rpcs = 0
    return before !== this.rpcPerSecond
  }

  /** The last RPCs, newest first. */
  rpcRows(): RpcRow[] {
    return this.#recent
      .toArray()
      .reverse()
      .map(({ from, to, method, startedMs, tookMs, ok }) => {
        const out = from === this.id
        return { atMs: startedMs, direction: out ? 'out' : 'in', method, peer: out ? to : from, tookMs, ok }
      })
  }

  /** `keys` that it owns, of those that it holds. */
  view(keys: number, held: number): NodeView {
    this.#refresh()
    const { ref, port, state, sinceMs, startedAtMs, rpcPerSecond } = this
    const view: NodeView = { ...ref, port, state, sinceMs, startedAtMs, ...this.#beliefs, keys, rpcPerSecond }
    if (this.reason !== undefined) view.reason = this.reason
    if (this.savedKeys !== undefined) view.kept = this.running === null ? this.savedKeys : held
    if (this.machine !== undefined) view.machine = this.machine
    if (this.#strangers.length > 0) view.strangers = this.#strangers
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
    this.#views = node.copies > 1 ? node.views() : null
    this.#strangers = this.running.foreignAmong([this.#beliefs.predecessor, ...this.#beliefs.successors])
  }
}
