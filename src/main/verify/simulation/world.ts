/** A simulated ring: processes, disks and the network between them, and what the observer sees of it. */
import { clockwiseFrom, type Id, type IdSpace, SPACE_160 } from '../../../shared/ids'
import type { NodeEvent } from '../../../shared/events'
import { machineNumber } from '../../../shared/machines'
import { messageOf } from '../../../shared/util/errors'
import { ChordNode } from '../../chord/node'
import { MACHINE_DIGITS } from '../../chord/incarnation'
import type { Store } from '../../chord/ports'
import { MemoryDurableState } from '../../chord/services/durable-state'
import { faultyHandler, FaultyClock } from '../../faults/faulty-node'
import { FaultTable } from '../../faults/table'
import { MemoryStore } from '../../store/memory-store'
import { DataChecker } from './data-checker'
import { Disks } from './disks'
import { AckedWrites } from './acked-writes'
import { Process } from '../../sim/process'
import type { Profile } from './profile'
import { RingChecker } from './ring-checker'
import { SimClock } from '../../sim/clock'
import { SimNetwork } from '../../sim/network'
import { SimRandom } from '../../sim/random'
import { SimTransport } from '../../sim/transport'
import { addressesOf, addressOf, name, type Slot } from './slot'
import { TraceHash } from '../../sim/trace-hash'
import { ViewChecker } from './view-checker'
import { WatchedStore } from './watched-store'
import { wireCheck } from '../../sim/wire-check'
import { hashId } from '../../rpc/wire/hash'

/** Slow maintenance period of simulated nodes, ms: that of the lab. */
export const STABILIZE_INTERVAL_MS = 2000
/** How long simulated nodes with copies keep tombstones at least, ms: short, so that they go while there are faults. */
export const TOMBSTONE_MS = 4000
/** Deadline of one call, unless the profile says another, ms. */
const RPC_TIMEOUT_MS = 500

export class World {
  readonly profile: Profile
  readonly space: IdSpace
  readonly clock = new SimClock()
  /** The faults that are on, as on real nodes. */
  readonly faults = new FaultTable(this.clock)
  readonly trace = new TraceHash()
  readonly network: SimNetwork
  readonly watch: RingChecker
  readonly ledger = new AckedWrites()
  readonly data: DataChecker
  readonly views: ViewChecker
  readonly disks: Disks
  readonly slots: Slot[] = []
  readonly random: { faults: SimRandom; workload: SimRandom }
  /** What was done to the ring, in words, with the event it came at. */
  readonly logLines: string[] = []
  /** Bugs that nodes reported themselves. */
  readonly errors: string[] = []
  /** Processes that have ended. */
  ends = 0
  /** When somebody last joined, failed or left, ms. */
  changedMs = 0
  /** Whether the ring has satisfied the whole invariant in the full regime: from then on the theorem says it always will. */
  armed = false
  /** Whether some view has begun or ended since somebody looked. */
  viewsChanged = false
  /** Told of what the protocols beside the ring say. */
  onService: (event: NodeEvent & { atMs: number }) => void = () => undefined
  readonly #dirty = new Set<Slot>()
  readonly #byId = new Map<Id, Slot>()
  #hashes = new Map<string, Id>()

  /** Whether failures keep within what the theorem allows. */
  readonly guarded: boolean
  readonly #logsAll: boolean

  /** `logsAll` puts every change of a pointer, verdict and transfer into the log as well. */
  constructor(profile: Profile, { logsAll, guarded }: { logsAll: boolean; guarded: boolean }) {
    this.profile = profile
    this.space = profile.space ?? SPACE_160
    this.guarded = guarded
    this.#logsAll = logsAll
    const { seed, conditions, successors } = profile
    this.network = new SimNetwork(this.clock, new SimRandom(`${seed}/network`), this.trace, this.faults, conditions)
    this.watch = new RingChecker(successors)
    this.data = new DataChecker(this)
    this.views = new ViewChecker(this.slots, profile)
    this.disks = new Disks(this)
    this.network.checkWire = wireCheck(this.space, ({ message }) => this.data.found('W1 the wire takes it', message))
    this.network.onViews = (views) => this.views.decided(views)
    this.random = { faults: new SimRandom(`${seed}/victims`), workload: new SimRandom(`${seed}/workload`) }
  }

  /** Slots with a living process. */
  up(): Slot[] {
    return this.slots.filter((slot) => slot.node !== null)
  }

  /** Slots whose node has its place on the ring. */
  members(): Slot[] {
    return this.slots.filter((slot) => slot.node !== null && slot.node.isOnRing)
  }

  hash(text: string): Id {
    let id = this.#hashes.get(text)
    if (id === undefined) {
      id = hashId(this.space, text)
      this.#hashes.set(text, id)
    }
    return id
  }

  /** Where a node may run; nothing runs there yet. */
  addSlot(id: Id): Slot {
    const index = this.slots.length
    const slot: Slot = {
      index,
      id,
      machine: this.profile.machines?.get(id),
      ref: { id, address: addressOf(index, 0) },
      store: new MemoryStore(),
      durableState: new MemoryDurableState(id),
      disk: null,
      node: null,
      endpoint: null,
      incarnations: 0,
      leaving: false,
      together: [],
      hasStabilized: false,
      pausedMs: Number.NEGATIVE_INFINITY,
      hasDisk: false,
      ended: 'crashed',
      onDeath: new Set()
    }
    this.slots.push(slot)
    this.#byId.set(id, slot)
    return slot
  }

  has(id: Id): boolean {
    return this.#byId.has(id)
  }

  /** Starts a process at `slot`, with what its disk holds; the node does nothing yet. */
  boot(slot: Slot): ChordNode {
    slot.incarnations++
    const { seed, successors, replicas, rpcTimeoutMs = RPC_TIMEOUT_MS } = this.profile
    const random = new SimRandom(`${seed}/node/${slot.index}/${slot.incarnations}`)
    slot.hasDisk = random.chance(this.disks.share)
    const { faults, clock } = this
    const process = new Process({ id: slot.id, clock, faults, onEvent: () => this.#traceEvent(slot.index) })
    this.disks.begin(slot, process)
    const transport = new SimTransport(this.network, slot.ref, process)
    const endpoint = this.network.open(slot.ref, process, transport)
    const self = slot.ref
    const node = new ChordNode(
      {
        self,
        space: this.space,
        successors,
        replicas,
        machine: slot.machine === undefined ? undefined : digitsOf(slot.machine),
        tombstoneMs: TOMBSTONE_MS,
        ...(this.profile.mergesAll === true ? { maxViews: 1 } : {}),
        stabilizeIntervalMs: STABILIZE_INTERVAL_MS,
        rpcTimeoutMs
      },
      {
        transport,
        clock: new FaultyClock(process, faults, slot.id),
        random,
        store: new WatchedStore(slot.store, (record) => this.data.dropping(slot, record)),
        hash: (text) => this.hash(text),
        durableState: slot.durableState,
        emit: (event) => {
          if (process.alive) this.#heard(slot, event)
        }
      }
    )
    endpoint.handler = faultyHandler(node, slot.id, faults, process)
    slot.node = node
    slot.endpoint = endpoint
    slot.leaving = false
    slot.pausedMs = Number.NEGATIVE_INFINITY
    return node
  }

  /** The ring of all `ids`, Ideal, each node serving its arc and knowing every other. */
  place(ids: readonly Id[]): void {
    const slots = ids.map((id) => this.addSlot(id))
    for (const slot of slots) {
      const others = [...slots].sort((a, b) => clockwiseFrom(slot.id)(a.id, b.id)).slice(1)
      const last = others[others.length - 1] as Slot
      this.boot(slot).place({
        predecessor: last.ref,
        successors: others.slice(0, this.profile.successors).map((one) => one.ref),
        others: others.map((one) => one.ref),
        servedFrom: last.id
      })
    }
  }

  /** Starts a node at `slot` and lets it join through any of `contacts`. A join that gives up is tried again. */
  join(slot: Slot, contacts: readonly Slot[]): void {
    const node = this.boot(slot)
    const { endpoint } = slot
    const attempt = (through: readonly Slot[]): void => {
      node.join(through.map((one) => one.ref)).catch((cause) => {
        if (slot.endpoint !== endpoint) return
        this.log(`${name(slot)} could not join: ${messageOf(cause)}`)
        // Its contacts may be gone for good: whoever starts nodes then names others.
        endpoint?.process.deadline(STABILIZE_INTERVAL_MS, () => attempt(this.members().slice(0, 3)))
      })
    }
    attempt(contacts)
  }

  /** Ends the process at `slot`. Without a disk, whatever only it held is gone too. */
  crash(slot: Slot, withHost: boolean): void {
    if (slot.node === null) return
    this.data.dies(slot)
    this.#end(slot, withHost)
    slot.ended = 'crashed'
    if (slot.hasDisk) return this.disks.cutOff(slot)
    this.ledger.destroy(
      slot.store,
      this.slots.filter((one) => one !== slot).map((one) => one.store),
      this.clock.now()
    )
    slot.store = new MemoryStore()
  }

  #end(slot: Slot, withHost: boolean): void {
    const { node, endpoint } = slot
    if (node === null || endpoint === null) return
    this.ends++
    this.network.close(endpoint, withHost)
    node.halt()
    // Whoever starts here next does not hang, and what is held of this one is nobody's any more.
    this.faults.resume(slot.id)
    this.faults.heldMessages.forget(slot.id)
    slot.node = null
    slot.endpoint = null
    slot.leaving = false
    this.watch.remove(slot.id)
    this.changedMs = this.clock.now()
    for (const tell of [...slot.onDeath]) tell()
  }

  /** A graceful leave, from the announcement to the end of the process. */
  leave(slot: Slot, together: readonly Id[] = []): void {
    const { node, endpoint } = slot
    if (node === null) return
    slot.leaving = true
    slot.together = together
    node.leave(5000, { together }).then(
      (outcome) => {
        if (slot.endpoint !== endpoint) return
        if (outcome.stays) {
          slot.leaving = false
          return this.log(`${name(slot)} stays: ${outcome.reason}`)
        }
        this.log(`${name(slot)} left${outcome.complete ? '' : `: ${outcome.reason}`}`)
        this.data.left(slot)
        this.#end(slot, false)
        slot.ended = 'left'
        // Nobody told it to abandon keys: if what it held is not in other hands, that is no excuse.
        slot.store = new MemoryStore()
        slot.disk = null
      },
      (cause) => {
        slot.leaving = false
        this.log(`${name(slot)} stays: ${String(cause)}`)
      }
    )
  }

  /** Whether a range may be out of reach until a host is back. */
  isStuck(): boolean {
    return this.views.isStuck((slot) => slot.node === null && this.hasVanished(slot))
  }

  /**
   * Whether a process of the slot vanished with its host. A later one may have run elsewhere: who hears only of the old
   * address finds silence there, and silence proves nothing.
   */
  hasVanished(slot: Slot): boolean {
    return addressesOf(slot).some((address) => this.network.vanished.has(address))
  }

  #stores(): Store[] {
    return this.slots.map((slot) => slot.store)
  }

  log(text: string): void {
    this.logLines.push(`event ${this.clock.ran}, ${this.clock.now().toFixed(1)} ms: ${text}`)
  }

  #traceEvent(index: number): void {
    this.trace.number(this.clock.now())
    this.trace.number(index)
  }

  #heard(slot: Slot, event: NodeEvent): void {
    if (this.#logsAll) this.#tell(slot, event)
    switch (event.type) {
      case 'successors-changed':
      case 'predecessor-changed':
      case 'node-state':
        this.#dirty.add(slot)
        break
      case 'record-written': {
        const record = event.deleted ? slot.store.get(event.keyId, event.key) : undefined
        if (record?.operation === '') this.data.buried(slot, record)
        break
      }
      case 'record-dropped':
        if (event.cause === 'collected') this.data.droppedAsForgotten(slot, event.key)
        if (event.cause !== 'handed-off') break
        this.ledger.drop(event.keyId, event.key, this.#stores(), this.clock.now())
        this.data.droppedAsHandedOff(slot, event.key)
        break
      case 'view-changed': {
        this.viewsChanged = true
        const wrong = this.views.began(event)
        if (wrong !== null) this.data.found(wrong.predicate, wrong.detail)
        if (event.lossy) this.data.lossy(event.start, event.end)
        break
      }
      case 'service':
        this.onService({ ...event, atMs: this.clock.now() })
        break
      case 'transfer':
        if (event.phase === 'started') this.data.handsOver(slot, event.to)
        break
      case 'view-ended':
        this.viewsChanged = true
        break
      case 'stabilized':
        slot.hasStabilized = true
        break
      case 'node-error':
        this.errors.push(`${name(slot)}: ${event.text}`)
        break
      default:
    }
  }

  #tell(slot: Slot, event: NodeEvent): void {
    if (event.type === 'stabilized' || event.type === 'fingers-changed') return
    const { type, node: __, ...rest } = { node: '', ...event }
    const short = (_: string, value: unknown): unknown => (typeof value === 'string' ? this.#short(value) : value)
    this.log(`${name(slot)} ${type} ${JSON.stringify(rest, short)}`)
  }

  #short(text: string): string {
    const slot = this.#byId.get(text)
    return slot !== undefined ? `n${slot.index}` : text.length === 40 ? `..${text.slice(-4)}` : text
  }

  /** Brings the observer's picture up to date after an event. Returns whether anything in it changed. */
  check(): boolean {
    for (const slot of this.slots) if (slot.leaving) this.#dirty.add(slot)
    if (this.#dirty.size === 0) return this.watch.isDirty
    for (const slot of this.#dirty) {
      const { node } = slot
      if (node === null || !node.isOnRing) {
        if (this.watch.has(slot.id)) this.changedMs = this.clock.now()
        this.watch.remove(slot.id)
        continue
      }
      const { successors, predecessor } = node.beliefs()
      if (!this.watch.has(slot.id)) this.changedMs = this.clock.now()
      this.watch.set(slot.id, { succ: successors, pred: predecessor })
      for (const id of successors) this.trace.text(id.slice(-4))
      this.trace.text(predecessor.slice(-4))
    }
    this.#dirty.clear()
    return this.watch.isDirty
  }
}

/** What the lives of the places of a machine begin with. */
const digitsOf = (machine: string): string => (machineNumber(machine) ?? 0).toString(16).padStart(MACHINE_DIGITS, '0')
