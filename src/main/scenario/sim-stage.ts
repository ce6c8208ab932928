/** Plays scenarios in the simulator: the same node code and fault table, on a simulated clock and network. */
import { type Condition, innerOf } from '../../shared/formats/condition'
import type { Consistency } from '../../shared/consistency'
import { type Fault, type FaultView, targetOf } from '../../shared/api/fault'
import { heldThatFit } from '../../shared/api/held-messages'
import type { Accepted } from '../../shared/api/contract'
import type { WorkloadView } from '../../shared/api/load'
import { type Id, idSpace } from '../../shared/ids'
import { drawVirtualNodes, newMachines, type VirtualNode } from '../../shared/machines'
import type { PredicateView } from '../../shared/model'
import { type Order, type OrderAnswer, partsOf, placed, type ServiceOrder } from '../../shared/services'
import type { HeldOrder, Scenario } from '../../shared/formats/scenario'
import { type RingFacts, NO_FACTS } from '../faults/conditions'
import { ServiceHealth } from '../lab/health/services'
import type { FaultRequest } from '../faults/schedule'
import { isVisible } from '../chord/records/records'
import type { NodePicture } from '../recorder/exports/page'
import { notIdeal } from '../invariants/predicates'
import { SimFaults } from '../verify/simulation/fault-interpreter'
import { SimRandom } from '../sim/random'
import type { Slot } from '../verify/simulation/slot'
import { World } from '../verify/simulation/world'
import { groupRefusal, type RaftNodeView } from './load/raft-load'
import { LoadRun } from './load/load-run'
import { simulatedLoad, textOf } from './sim-load'
import { DEFAULT_BITS, DEFAULT_SUCCESSORS, type NodeAct, type ScenarioDriver, type DriverNode } from './driver'

/** A fast, reliable network. */
const CONDITIONS = { leastMs: 0.1, mostMs: 0.5, inOrder: true }
/** Polling interval for conditions, and timeout of an action, in simulated ms. */
const POLL_MS = 5
const ACT_LIMIT_MS = 30_000
/** Predicates that each node maintains locally, whatever its peers say, so any failure is a violation. */
const LOCAL: ReadonlySet<string> = new Set(['D1', 'D2'])

export class SimDriver implements ScenarioDriver {
  #world!: World
  #faults!: SimFaults
  #clients: LoadRun | null = null
  #loads = 0
  #consistency: Consistency = 'quorum'
  readonly #violated = new Set<string>()
  #predicates: Pick<PredicateView, 'name' | 'level'>[] = []
  #checkedMs = -Infinity
  #services = new ServiceHealth()
  /** The machine of each virtual node, if machines have several. */
  readonly #machines = new Map<Id, string>()
  #random!: SimRandom

  nowMs(): number {
    return this.#world === undefined ? 0 : this.#world.clock.now()
  }

  async start({ seed, settings }: Scenario, nodes: readonly VirtualNode[]): Promise<void> {
    const ids = nodes.map(({ id }) => id)
    const profile = {
      seed,
      machines: this.#machines,
      space: idSpace(settings.bits ?? DEFAULT_BITS),
      clean: false,
      successors: settings.successors ?? DEFAULT_SUCCESSORS,
      ids,
      start: 'placed' as const,
      conditions: CONDITIONS,
      skewMs: 0,
      disks: 0,
      clients: 0,
      thinkMs: 1,
      keys: 0,
      replicas: settings.replicas ?? 1,
      faults: []
    }
    for (const { id, machine } of nodes) if (machine !== undefined) this.#machines.set(id, machine)
    this.#random = new SimRandom(`${seed}/places`)
    this.#consistency = settings.consistency ?? 'quorum'
    const world = new World(profile, { logsAll: false, guarded: false })
    this.#world = world
    world.onService = (event) => this.#services.note([event])
    this.#faults = new SimFaults(world, () => this.#contacts())
    // A single node has no neighbours to be placed between.
    if (ids.length > 1) world.place(ids)
    else world.boot(world.addSlot(ids[0] as Id)).bootstrap()
    // Wait until every range has all its replicas before the first step.
    const isReady = (): boolean =>
      this.facts().level === 'ideal' && (world.profile.replicas === 1 || world.views.wrong().length === 0)
    if (!(await this.until(isReady, ACT_LIMIT_MS))) throw new Error('ring not ideal')
  }

  nodes(): readonly DriverNode[] {
    return this.#world.slots.map((slot) => ({ id: slot.id, state: this.#stateOf(slot), machine: slot.machine }))
  }

  picture(): readonly NodePicture[] {
    const slots = [...this.#world.slots].sort((a, b) => (a.id < b.id ? -1 : 1))
    return slots.map((slot) => {
      const beliefs = slot.node?.beliefs()
      const { predecessor = slot.id, successors = [] } = beliefs ?? {}
      const { id, ref, store } = slot
      return { id, address: ref.address, state: this.#stateOf(slot), keys: store.size, predecessor, successors }
    })
  }

  hash(key: string): Id {
    return this.#world.hash(key)
  }

  facts(): RingFacts {
    const world = this.#world
    const live = world.up().filter(({ id }) => !world.faults.isHung(id))
    const joining = live.filter(({ node }) => node?.state !== 'running').length
    const stateOf = (id: Id): DriverNode['state'] | null => {
      const slot = world.slots.find((one) => one.id === id)
      return slot === undefined ? null : this.#stateOf(slot)
    }
    return {
      level: live.length === 0 ? 'none' : this.#isIdeal(live) ? 'ideal' : 'healing',
      live: live.length,
      joining,
      keys: this.#keyCount(),
      lostKeys: 0,
      movingTransfers: 0,
      shortKeys: world.profile.replicas === 1 ? 0 : world.views.wrong().length,
      predicates: this.#predicates,
      stateOf,
      servicesOf: (id) => world.slots.find((one) => one.id === id)?.node?.services
    }
  }

  refuseUnknown(condition: Condition): void {
    refuseUnknown(condition)
  }

  broken(): ReadonlySet<string> {
    return this.#violated
  }

  async until(done: () => boolean, limitMs: number): Promise<boolean> {
    const { clock } = this.#world
    let polledMs = -Infinity
    const isDone = (): boolean => {
      this.#observe()
      if (clock.now() - polledMs < POLL_MS) return false
      polledMs = clock.now()
      return done()
    }
    return (await clock.run(limitMs, isDone)) || done()
  }

  async add(id: Id): Promise<void> {
    const world = this.#world
    if (world.has(id)) throw new Error(`duplicate id: ${id}`)
    const slot = world.addSlot(id)
    world.join(slot, this.#contacts())
    await this.#reached(`${id} did not come up`, () => slot.node?.state === 'running')
  }

  async addMachines(count: number, virtualNodes: number): Promise<readonly Id[]> {
    const { space, profile } = this.#world
    const names = newMachines(this.#machines.values(), count, virtualNodes)
    const random = (): number => this.#random.next()
    const drawn = drawVirtualNodes(names, this.#world.slots, { space, successors: profile.successors, random })
    for (const { id, machine } of drawn) this.#machines.set(id, machine as string)
    await Promise.all(drawn.map(({ id }) => this.add(id)))
    return drawn.map(({ id }) => id)
  }

  async actOnMachine(act: NodeAct, machine: string): Promise<void> {
    const suits = (slot: Slot): boolean => slot.machine === machine && SUITS[act].includes(this.#stateOf(slot))
    const ids = this.#world.slots.filter(suits).map(({ id }) => id)
    if (ids.length === 0) throw new Error(`no virtual node that could ${act}: ${machine}`)
    await Promise.all(ids.map((id) => this.act(act, id, ids)))
  }

  /** `together`: the nodes that undergo the same action at the same time. */
  async act(act: NodeAct, id: Id, together: readonly Id[] = []): Promise<void> {
    const slot = this.#slot(id)
    const state = this.#stateOf(slot)
    if (!SUITS[act].includes(state)) throw new Error(`node is ${state}: ${id}`)
    switch (act) {
      case 'crash':
        return this.#faults.crash(slot)
      case 'hang':
        // Set as a fault, so that clearing the faults also resumes the node.
        return this.setFaults({ faults: [{ kind: 'hang', nodes: id }] })
      case 'resume':
        this.#faults.forget(id, 'hang')
        return this.#world.faults.resume(id)
      case 'restart':
        this.#faults.forget(id, 'crash')
        this.#world.join(slot, this.#contacts())
        return this.#reached(`${id} did not come up`, () => slot.node?.state === 'running')
      case 'leave': {
        this.#world.leave(slot, together)
        await this.#reached(`${id} did not leave`, () => slot.node === null || !slot.leaving)
        if (slot.node !== null) throw new Error(`node could not leave: ${id}`)
      }
    }
  }

  async order(id: Id, command: Order): Promise<OrderAnswer> {
    const { service, order } = partsOf(command)
    const refs = placed(order, (one) => this.#slot(one).ref)
    const { node } = this.#slot(id)
    if (node === null) throw new Error(`node is down: ${id}`)
    return this.#finished(`command to ${id}`, node.order({ service, order: refs } as ServiceOrder))
  }

  async stabilized(id: Id): Promise<void> {
    const slot = this.#slot(id)
    slot.hasStabilized = false
    await this.#reached(`${id} did not stabilize`, () => slot.hasStabilized)
  }

  async put(key: string, value: string, ttlMs: number, from: Id | null): Promise<void> {
    const node = from === null ? this.#origin() : this.#slot(from).node
    if (node === null) throw new Error(`node is down: ${from}`)
    await this.#finished(
      `put ${key}`,
      node.put(key, new TextEncoder().encode(value), ttlMs, undefined, this.#consistency)
    )
  }

  async remove(key: string): Promise<void> {
    await this.#finished(`delete ${key}`, this.#origin().delete(key, undefined, this.#consistency))
  }

  async get(key: string): Promise<string | null> {
    const { record } = await this.#finished(`get ${key}`, this.#origin().get(key, undefined, this.#consistency))
    return textOf(record)
  }

  async owner(key: string): Promise<Id> {
    const outcome = await this.#finished(`lookup of ${key}`, this.#origin().lookup(this.hash(key)))
    return outcome.owner.id
  }

  async load(order: Accepted<'load.start'>): Promise<void> {
    await this.endLoad()
    this.#loads++
    const refusal = order.asks === 'group' ? groupRefusal(this.#serviceViews(), order) : null
    if (refusal !== null) throw new Error(refusal)
    const ring = {
      clock: this.#world.clock,
      shown: () => this.#serviceViews(),
      node: (id: Id | null) => (id === null ? this.#origin() : this.#slot(id).node)
    }
    this.#clients = new LoadRun(simulatedLoad(ring, { consistency: this.#consistency, ...order }), order, {
      number: this.#loads,
      startedAtMs: this.nowMs()
    })
  }

  async endLoad(): Promise<WorkloadView | null> {
    const clients = this.#clients
    if (clients === null) return null
    clients.stop()
    await this.#finished('load', clients.ended)
    return clients.view('stopped')
  }

  async setFaults(order: FaultRequest): Promise<void> {
    if (order.when !== undefined) refuseUnknown(order.when)
    await this.#finished('setting faults', this.#faults.set(order))
  }

  async clearFaults(which?: readonly Fault[]): Promise<void> {
    if (this.#world === undefined) return
    const targets = which?.map(targetOf)
    const matches = ({ what }: FaultView): boolean => targets === undefined || targets.includes(targetOf(what))
    await this.#finished('clearing faults', this.#faults.clear(matches))
    if (which === undefined) this.#world.faults.heldMessages.releaseAll()
  }

  decide({ decision, ms, ...which }: HeldOrder): Promise<void> {
    const { heldMessages } = this.#world.faults
    heldMessages.decide(heldThatFit(heldMessages.views, which), decision, ms)
    return Promise.resolve()
  }

  clock(act: 'pause' | 'run' | 'step' | number): Promise<void> {
    return Promise.reject(new Error(`simulator clock cannot be set: ${act}`))
  }

  /** The nodes with the state of their services. */
  #serviceViews(): RaftNodeView[] {
    return this.#world.slots.map((slot) => ({ id: slot.id, state: this.#stateOf(slot), services: slot.node?.services }))
  }

  #stateOf(slot: Slot): DriverNode['state'] {
    const { id, node } = slot
    if (node === null) return slot.ended
    if (this.#world.faults.isHung(id)) return 'hung'
    return slot.leaving ? 'leaving' : node.state === 'running' ? 'running' : 'joining'
  }

  #isIdeal(live: readonly Slot[]): boolean {
    const { watch, faults } = this.#world
    const others = [...watch.view].filter(([id]) => !faults.isHung(id))
    const serving = live.every(({ node }) => {
      if (node?.state !== 'running') return false
      const { servedFrom, predecessor } = node.beliefs()
      return servedFrom === predecessor
    })
    return (
      serving && others.length === live.length && notIdeal(new Map(others), this.#world.profile.successors).length === 0
    )
  }

  #observe(): void {
    const world = this.#world
    const isDirty = world.check()
    if (world.errors.length > 0) throw new Error(`node code: ${world.errors[0]}`)
    const nowMs = world.clock.now()
    this.#faults.check(this.#lazyFacts())
    if (!isDirty && nowMs - this.#checkedMs < POLL_MS) return
    this.#checkedMs = nowMs
    const broken = new Set<string>(world.watch.broken().map(({ predicate }) => predicate))
    const hasMachines = this.#machines.size > 0
    if (hasMachines && world.views.crowded().length > 0) broken.add('M1')
    this.#predicates = (hasMachines ? [...NAMES, 'M1' as const] : NAMES).map((name) => ({
      name,
      level: !broken.has(name) ? 'holds' : LOCAL.has(name) ? 'broken' : 'healing'
    }))
    for (const { name, level } of this.#predicates) if (level === 'broken') this.#violated.add(name)
    for (const { predicate, level } of this.#services.check(this.#serviceViews(), this.#faults.views, nowMs))
      if (level === 'broken') this.#violated.add(predicate)
  }

  /** Computes the facts only if a fault is waiting for a condition. */
  #lazyFacts(): RingFacts {
    const isAwaited = this.#faults.views.some(({ state, when }) => state === 'waiting' && when !== null)
    return isAwaited ? this.facts() : NO_FACTS
  }

  #keyCount(): number {
    const keys = new Set<string>()
    const wall = this.#world.clock.wall()
    for (const { store } of this.#world.up())
      for (const record of store.range('', '')) if (isVisible(record, wall)) keys.add(record.key)
    return keys.size
  }

  #contacts(): Slot[] {
    const { faults } = this.#world
    const contacts = this.#world.members().filter(({ id, leaving }) => !leaving && !faults.isHung(id))
    if (contacts.length === 0) throw new Error('no node to join through')
    return contacts.slice(0, 3)
  }

  #origin(): NonNullable<Slot['node']> {
    const { faults } = this.#world
    const running = this.#world.up().filter(({ id, node }) => node?.state === 'running' && !faults.isHung(id))
    const node = running[0]?.node
    if (node === null || node === undefined) throw new Error('no running node for the request')
    return node
  }

  #slot(id: Id): Slot {
    const slot = this.#world.slots.find((one) => one.id === id)
    if (slot === undefined) throw new Error(`unknown node: ${id}`)
    return slot
  }

  async #reached(otherwise: string, done: () => boolean): Promise<void> {
    if (!(await this.until(done, ACT_LIMIT_MS))) throw new Error(otherwise)
  }

  /** Runs the simulation until the promise settles. */
  async #finished<T>(what: string, promise: Promise<T>): Promise<T> {
    let isOver = false
    const watched = promise.finally(() => (isOver = true))
    watched.catch(() => undefined)
    const { clock } = this.#world
    await clock.run(ACT_LIMIT_MS, () => {
      this.#observe()
      return isOver
    })
    if (!isOver) throw new Error(`${what}: no answer within ${ACT_LIMIT_MS} ms`)
    return watched
  }
}

const NAMES = ['I1', 'I2', 'D1', 'D2', 'D3', 'D4', 'D5', 'D6', 'D7'] as const

const SUITS: Record<NodeAct, readonly DriverNode['state'][]> = {
  crash: ['starting', 'joining', 'running', 'leaving', 'hung'],
  hang: ['joining', 'running'],
  resume: ['hung'],
  leave: ['running'],
  restart: ['crashed', 'left']
}

/** Throws for conditions that only the lab's monitor can decide. */
function refuseUnknown(condition: Condition): void {
  if ('lostKeys' in condition || 'transfers' in condition)
    throw new Error(`condition not known in the simulator: ${Object.keys(condition)[0]}`)
  for (const inner of innerOf(condition)) refuseUnknown(inner)
}
