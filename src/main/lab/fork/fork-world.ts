/**
 * Runs a recorded moment in the simulator: real nodes with the pointers and keys that they had then, on simulated time
 * and a network with seeded delays. It emits the same batches as a lab, so windows can show it like one.
 */
import type { LabEvent, NodeEvent } from '../../../shared/events'
import type { ForkAct, ForkRun } from '../../../shared/api/fork'
import { type Id, type IdSpace, idSpace, ownerOf } from '../../../shared/ids'
import { inRingOrder } from '../../../shared/lab-state'
import { DEFAULT_RPC_TIMEOUT_MS } from '../../../shared/limits'
import type { LabSettings, LabState, NodeRef, NodeView } from '../../../shared/model'
import { messageOf } from '../../../shared/util/errors'
import type { Batch } from '../../../shared/api/stream'
import { ChordNode } from '../../chord/node'
import type { StoredRecord } from '../../chord/messages'
import { NO_PAST, type View } from '../../chord/replication/view'
import { faultyHandler, FaultyClock } from '../../faults/faulty-node'
import type { ActiveFault } from '../../faults/rules'
import { FaultTable } from '../../faults/table'
import { hashId, machineDigits } from '../../rpc/wire/hash'
import { KeyIndex } from '../../host/keys/key-index'
import { StoreListener } from '../../host/keys/store-listener'
import { StoreBudget } from '../../host/keys/store-budget'
import { Process } from '../../sim/process'
import { SimClock } from '../../sim/clock'
import { SimNetwork } from '../../sim/network'
import { SimRandom } from '../../sim/random'
import { SimTransport } from '../../sim/transport'
import { TraceHash } from '../../sim/trace-hash'
import { MemoryStore } from '../../store/memory-store'
import { ForkNode } from './fork-node'
import { ForkReporter } from './fork-reporter'

/** A record and its holders. The value has its original length but no content. */
export interface ForkRecord {
  record: StoredRecord
  holders: Id[]
}

export interface ForkSetup {
  state: LabState
  settings: LabSettings
  records: ForkRecord[]
  acts: ForkAct[]
  faults: readonly ActiveFault[]
  seed: number
  forMs: number
}

/** Bounds of a message's one-way delay, as between processes on one computer. */
const LEAST_MS = 0.05
const MOST_MS = 0.3
/** Interval between batches, in simulated time. */
const POLL_EVERY_MS = 50
const LEAVE_MS = 5000
/** How many contacts a joining node gets. */
const CONTACTS = 3

/** Events about single messages and records are dropped, because no window draws them. */
const DROPPED_EVENTS: ReadonlySet<LabEvent['type']> = new Set([
  'rpc',
  'rpc-started',
  'record-written',
  'record-dropped'
])

export class ForkWorld {
  readonly #setup: ForkSetup
  readonly #space: IdSpace
  readonly #clock = new SimClock()
  readonly #faults = new FaultTable(this.#clock)
  readonly #network: SimNetwork
  readonly #index: KeyIndex
  readonly #nodes = new Map<Id, ForkNode>()
  readonly #reporter: ForkReporter
  readonly #dirty = new Set<ForkNode>()
  /** A separate budget, so that simulated nodes take no capacity from real ones. */
  readonly #budget = new StoreBudget(Infinity)
  #rpcs = 0

  constructor(setup: ForkSetup) {
    this.#setup = setup
    this.#space = idSpace(setup.settings.bits)
    const conditions = { leastMs: LEAST_MS, mostMs: MOST_MS, inOrder: true }
    this.#network = new SimNetwork(this.#clock, this.#random('network'), new TraceHash(), this.#faults, conditions)
    this.#index = new KeyIndex({ space: this.#space, wall: () => this.#wallMs(), atMs: () => this.#atMs() })
    for (const view of setup.state.nodes) this.#nodes.set(view.id, new ForkNode(view))
    this.#reporter = new ForkReporter(setup.settings, setup.state)
  }

  /** Runs for the whole duration. The same setup gives the same run. */
  async run(): Promise<ForkRun> {
    const { forMs, acts } = this.#setup
    this.#begin()
    this.#reporter.forget()
    const state = this.#stateAtStart()
    const batches: Batch[] = []
    for (const act of acts) this.#clock.deadline(act.afterMs, () => this.#act(act))
    for (let at = POLL_EVERY_MS; at <= forMs; at += POLL_EVERY_MS) {
      await this.#clock.run(at - this.#clock.now())
      const batch = this.#poll()
      if (batch !== null) batches.push(batch)
    }
    for (const { life } of this.#nodes.values()) life?.node.halt()
    return { state, batches }
  }

  #random(concern: string): SimRandom {
    return new SimRandom(`fork ${this.#setup.seed}/${concern}`)
  }

  #atMs(): number {
    return this.#setup.state.atMs + this.#clock.now()
  }

  #wallMs(): number {
    return this.#setup.state.startedAt + this.#atMs()
  }

  /** Starts every node that was up in its recorded state, then loads the keys and resumes any leave in progress. */
  #begin(): void {
    const { state, records } = this.#setup
    const up = state.nodes.filter(({ state: one }) => UP.has(one))
    this.#setFaults()
    for (const view of up) this.#boot(this.#nodes.get(view.id) as ForkNode)
    for (const view of up) this.#start(view)
    const ring = up.map(({ id }) => id).sort()
    for (const { record, holders } of records)
      for (const holder of this.#holdersNow(record.keyId, holders, ring))
        this.#nodes.get(holder)?.life?.records.store.set(record)
    for (const view of up) if (view.state === 'leaving') this.#leave(this.#nodes.get(view.id) as ForkNode)
  }

  /** If the fork turns replication off, only the owner gets the key: the old replicas would hide what a crash loses. */
  #holdersNow(keyId: Id, holders: readonly Id[], ring: readonly Id[]): readonly Id[] {
    const { settings, state } = this.#setup
    const keepsOne = (settings.replicas ?? 1) === 1 && (state.settings.replicas ?? 1) > 1
    const owner = ownerOf(ring, keyId)
    return keepsOne && owner !== undefined && holders.some((one) => ring.includes(one)) ? [owner] : holders
  }

  /** Applies the fork's faults, and pauses the process of each hung node. */
  #setFaults(): void {
    const { faults, seed } = this.#setup
    const hung = [...this.#nodes.values()].filter(({ state }) => state === 'hung')
    const pauses = hung.map(({ id }): ActiveFault => ({ fault: id, what: { kind: 'pause', nodes: id }, flap: null }))
    this.#faults.set([...faults, ...pauses], seed)
  }

  #start(view: NodeView): void {
    const node = this.#nodes.get(view.id) as ForkNode
    const { predecessor, successors, fingers, servedFrom } = view
    const ref = (id: Id): NodeRef => ({ id, address: this.#nodes.get(id)?.address ?? '' })
    const others = [...new Set([predecessor, ...successors, ...fingers.map((one) => one.node)])]
    const chord = node.life?.node as ChordNode
    if (servedFrom === null) return this.#join(node, chord)
    if (successors.every((id) => id === view.id)) return chord.bootstrap()
    chord.place({
      predecessor: ref(predecessor),
      successors: successors.slice(0, this.#setup.settings.successors).map(ref),
      others: others.filter((id) => id !== view.id && this.#nodes.has(id)).map(ref),
      servedFrom,
      views: this.#viewsOf(view.id),
      calm: this.#setup.state.health.level === 'ideal'
    })
  }

  /** The views that the node belongs to, with their recorded members in the incarnations that they have in the fork. */
  #viewsOf(id: Id): View[] {
    const all = this.#setup.state.nodes.flatMap(({ views = [] }) => views)
    return all
      .filter(({ members }) => members.some((one) => one.id === id))
      .map(({ start, end, epoch, members }) => ({
        ...{ start, end, epoch, ...NO_PAST },
        members: members.map(({ id: member, life }) => {
          const node = this.#nodes.get(member)
          return { id: member, life: node?.life?.node.life ?? life, address: node?.address ?? '' }
        })
      }))
  }

  #boot(node: ForkNode): NonNullable<ForkNode['life']> {
    const { settings, state } = this.#setup
    const self = { id: node.id, address: node.address }
    const life = ++node.incarnations.count
    const skewMs = Math.round(state.startedAt + state.atMs - this.#clock.wall() + this.#clock.now())
    const process = new Process({ id: node.id, clock: this.#clock, faults: this.#faults, wallSkewMs: skewMs })
    const transport = new SimTransport(this.#network, self, process)
    const endpoint = this.#network.open(self, process, transport)
    const records = new StoreListener(new MemoryStore(), node.id, this.#index, this.#budget)
    const chord = new ChordNode(
      {
        self,
        space: this.#space,
        successors: settings.successors,
        replicas: settings.replicas ?? 1,
        fingersOnly: settings.fingersOnly,
        machine: machineDigits(state.startedAt, node.machine),
        stabilizeIntervalMs: settings.stabilizeIntervalMs,
        rpcTimeoutMs: settings.rpcTimeoutMs ?? DEFAULT_RPC_TIMEOUT_MS
      },
      {
        transport,
        clock: new FaultyClock(process, this.#faults, node.id),
        random: this.#random(`node ${node.id} ${life}`),
        store: records.store,
        hash: (text) => hashId(this.#space, text),
        emit: (event) => {
          if (process.alive) this.#onEvent(node, event)
        },
        onCall: () => this.#rpcs++
      }
    )
    endpoint.handler = faultyHandler(chord, node.id, this.#faults, process)
    node.life = { node: chord, endpoint, records }
    return node.life
  }

  #join(node: ForkNode, chord: ChordNode): void {
    const contacts = [...this.#nodes.values()]
      .filter((one) => one !== node && one.life?.node.isOnRing === true && one.state !== 'hung')
      .slice(0, CONTACTS)
      .map(({ id, address }) => ({ id, address }))
    if (contacts.length === 0) return chord.bootstrap()
    chord.join(contacts).catch((cause: unknown) => {
      if (node.life?.node !== chord) return
      this.#end(node, 'failed', messageOf(cause))
    })
  }

  #act({ do: what, node: id }: ForkAct): void {
    const node = this.#nodes.get(id)
    const { life } = node ?? { life: null }
    if (what === 'join') {
      if (life !== null) return
      const fresh = node ?? new ForkNode(unborn(id, this.#nodes.size))
      this.#nodes.set(id, fresh)
      this.#enter(fresh, 'starting')
      return this.#join(fresh, this.#boot(fresh).node)
    }
    if (node === undefined || life === null) return
    if (what === 'crash') return this.#end(node, 'crashed')
    if (what === 'leave') return this.#leave(node)
    if (what === 'hang' && node.state === 'running') {
      life.records.hide()
      return this.#enter(node, 'hung')
    }
    if (what !== 'resume' || node.state !== 'hung') return
    life.records.show()
    this.#enter(node, 'running')
  }

  #leave(node: ForkNode): void {
    const { life } = node
    if (life === null) return
    life.node.leave(LEAVE_MS).then(
      (outcome) => {
        if (node.life !== life) return
        if (outcome.stays) this.#enter(node, 'running', outcome.reason)
        else this.#end(node, 'left')
      },
      () => {}
    )
  }

  /** Stops a node and discards its memory. */
  #end(node: ForkNode, state: 'crashed' | 'left' | 'failed', reason?: string): void {
    const { life } = node
    if (life === null) return
    this.#network.close(life.endpoint, false)
    life.node.halt()
    life.records.destroy(state === 'left' ? 'left' : 'crashed')
    node.life = null
    this.#enter(node, state, reason)
  }

  #enter(node: ForkNode, state: NodeView['state'], reason?: string): void {
    const before = node.enter(state, this.#atMs(), reason)
    if (before === 'hung' || state === 'hung') this.#setFaults()
    this.#dirty.add(node)
    const { id, address } = node
    this.#reporter.emit(
      { type: 'node-state', node: id, address, before, after: state, ...(reason === undefined ? {} : { reason }) },
      this.#atMs()
    )
  }

  #onEvent(node: ForkNode, event: NodeEvent): void {
    this.#dirty.add(node)
    if (event.type === 'view-changed' || event.type === 'view-ended' || event.type === 'served-changed')
      node.life?.records.countOwned(node.life.node.views())
    if (event.type === 'node-state') {
      if (node.state === 'hung' || node.state === event.after) return
      node.enter(event.after, this.#atMs(), event.reason)
    }
    if (!DROPPED_EVENTS.has(event.type)) this.#reporter.emit(event, this.#atMs())
  }

  #views(): NodeView[] {
    return inRingOrder([...this.#nodes.values()].map((node) => node.snapshot(this.#index)))
  }

  #stateAtStart(): LabState {
    const nodes = this.#views()
    this.#dirty.clear()
    this.#index.takeChanges()
    return this.#reporter.begin(nodes, { keys: this.#index.keys, density: [...this.#index.density] })
  }

  /** The changes since the last poll as a batch, or null if there are none. */
  #poll(): Batch | null {
    this.#index.sweep()
    for (const event of this.#index.losses.takeChanges()) this.#reporter.emit(event, this.#atMs())
    const changes = this.#index.takeChanges()
    for (const id of changes.nodes) {
      const node = this.#nodes.get(id)
      if (node !== undefined) this.#dirty.add(node)
    }
    const changed = [...this.#dirty].map((node) => node.snapshot(this.#index))
    this.#dirty.clear()
    const rpcs = this.#rpcs
    this.#rpcs = 0
    return this.#reporter.batch(this.#atMs(), {
      changed,
      nodes: [...this.#nodes.values()].map((node) => node.snapshot(this.#index)),
      rpcs,
      losses: this.#index.losses.byCause(),
      keys: this.#index.keys,
      ...(changes.keys ? { density: [...this.#index.density] } : {})
    })
  }
}

const UP: ReadonlySet<NodeView['state']> = new Set(['starting', 'joining', 'running', 'leaving', 'hung'])

/** The view of a node that did not exist before. */
const unborn = (id: Id, index: number): NodeView => ({
  id,
  address: `fork-${index}`,
  port: 0,
  state: 'starting',
  sinceMs: 0,
  startedAtMs: 0,
  predecessor: id,
  successors: [],
  fingers: [],
  servedFrom: null,
  keys: 0,
  rpcPerSecond: 0
})
