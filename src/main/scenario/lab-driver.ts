/** The stage of a lab: real nodes, by the contract alone, so that it is the same ring that a window shows. */
import { performance } from 'node:perf_hooks'
import type { Consistency } from '../../shared/consistency'
import type { Accepted, CommandName, Reply, Request, Responses } from '../../shared/api/contract'
import { type Fault, targetOf } from '../../shared/api/fault'
import { heldThatFit } from '../../shared/api/held-messages'
import { type Id, idSpace } from '../../shared/ids'
import { foldBatch } from '../../shared/lab-state'
import type { WorkloadView } from '../../shared/api/load'
import type { VirtualNode } from '../../shared/machines'
import type { LabState } from '../../shared/model'
import type { Order, OrderAnswer } from '../../shared/services'
import type { HeldOrder, Scenario } from '../../shared/formats/scenario'
import { SNAPSHOT_FORMAT, SNAPSHOT_VERSION, type Snapshot } from '../../shared/formats/snapshot'
import type { ServicesView } from '../../shared/services/views'
import type { Update } from '../../shared/api/stream'
import { type RingFacts, isRing } from '../faults/conditions'
import type { FaultOrder } from '../faults/schedule'
import { hashId } from '../rpc/wire/hash'
import type { NodePicture } from '../recorder/exports/page'
import { DEFAULT_BITS, DEFAULT_SUCCESSORS, type NodeAct, type ScenarioDriver, type StagedNode } from './driver'

/** What the stage needs of a lab. */
export interface LabClient {
  call<C extends CommandName>(command: C, request: Request<C>): Promise<Reply<C>>
  subscribe(listener: (update: Update) => void): () => void
}

/** Pause between two looks, ms. */
const LOOK_MS = 10
/** How long as many messages as a step decides over may take to come, ms. */
const HELD_LIMIT_MS = 10_000

export class LabDriver implements ScenarioDriver {
  readonly #lab: LabClient
  readonly #stop: () => void
  #state!: LabState
  readonly #found = new Set<string>()
  /** Rounds that each node has made. */
  readonly #rounds = new Map<Id, number>()
  #hasLoad = false
  #consistency: Consistency = 'quorum'
  #hasRing = false
  /** Somebody put another ring in the place of the scenario's: its steps are not for that one. */
  #isReplaced = false
  #isClosed = false
  /** What the lab's own setting was, where the scenario has another. */
  #rpcTimeoutMs: number | null = null

  constructor(lab: LabClient) {
    this.#lab = lab
    this.#stop = lab.subscribe((update) => {
      this.#state = update.kind === 'state' ? update.state : foldBatch(this.#state, update)
      if (update.kind === 'state') this.#isReplaced = this.#hasRing
      for (const { name, level } of this.#state.health.predicates) if (level === 'broken') this.#found.add(name)
      for (const flaw of this.#state.health.services ?? []) if (flaw.level === 'broken') this.#found.add(flaw.predicate)
      for (const event of update.kind === 'state' ? [] : update.events)
        if (event.type === 'stabilized') this.#rounds.set(event.node, (this.#rounds.get(event.node) ?? 0) + 1)
    })
  }

  /** Nothing is heard of the lab any more, and its settings are its own again. */
  async close(): Promise<void> {
    this.#stop()
    this.#isClosed = true
    const rpcTimeoutMs = this.#rpcTimeoutMs
    if (rpcTimeoutMs !== null) await this.#lab.call('settings.set', { rpcTimeoutMs })
  }

  nowMs(): number {
    return performance.now()
  }

  async start(scenario: Scenario, nodes: readonly VirtualNode[]): Promise<void> {
    const { rpcTimeoutMs, consistency = 'quorum' } = scenario.settings
    this.#consistency = consistency
    await this.#ask('snapshot.restore', { text: JSON.stringify(ringOf(scenario, nodes)), confirm: true, aside: true })
    this.#hasRing = true
    if (rpcTimeoutMs !== undefined) {
      this.#rpcTimeoutMs = (await this.#ask('settings.get', {})).kept.rpcTimeoutMs
      await this.#ask('settings.set', { rpcTimeoutMs })
    }
    await this.#ask('fault.seed', { seed: scenario.seed })
    this.#found.clear()
    if (!(await this.until(() => isRing(this.#state.health.level, 'ideal'), START_LIMIT_MS)))
      throw new Error(`ring not ideal within ${START_LIMIT_MS} ms: ${this.#state.health.sentence}`)
    this.#found.clear()
  }

  nodes(): readonly StagedNode[] {
    return this.#state.nodes
  }

  picture(): readonly NodePicture[] {
    return this.#state.nodes
  }

  hash(key: string): Id {
    return hashId(idSpace(this.#state.settings.bits), key)
  }

  facts(): RingFacts {
    const { health, keys, transfers, nodes, copies } = this.#state
    const { level, live, joining, lostKeys, predicates } = health
    const movingTransfers = transfers.filter(({ state }) => state === 'moving').length
    const stateOf = (id: Id): StagedNode['state'] | null => nodes.find((node) => node.id === id)?.state ?? null
    const servicesOf = (id: Id): ServicesView | undefined => nodes.find((node) => node.id === id)?.services
    const shortKeys = copies?.short ?? 0
    return { level, live, joining, keys, lostKeys, movingTransfers, shortKeys, predicates, stateOf, servicesOf }
  }

  refuseUnknown(): void {
    // An observer of real nodes knows of all conditions.
  }

  broken(): ReadonlySet<string> {
    return this.#found
  }

  async until(done: () => boolean, limitMs: number): Promise<boolean> {
    const endMs = performance.now() + limitMs
    while (!done()) {
      const leftMs = endMs - performance.now()
      if (leftMs <= 0 || this.#isReplaced || this.#isClosed) return false
      await new Promise((resolve) => setTimeout(resolve, Math.min(LOOK_MS, leftMs)))
    }
    return true
  }

  async add(id: Id): Promise<void> {
    await this.#ask('node.add', { id })
  }

  async act(act: NodeAct, node: Id): Promise<void> {
    if (act === 'crash') await this.#ask('node.crash', { node, confirm: true })
    else if (act !== 'leave') await this.#ask(`node.${act}`, { node })
    else {
      const { unfinished } = await this.#ask('node.leave', { node, confirm: true })
      if (unfinished !== undefined) throw new Error(`node could not leave: ${node}: ${unfinished.reason}`)
    }
  }

  async order(node: Id, order: Order): Promise<OrderAnswer> {
    return (await this.#ask('node.order', { node, order })).answer
  }

  async addMachines(count: number, places: number): Promise<readonly Id[]> {
    return (await this.#ask('node.addMany', { count, places })).nodes
  }

  async actOnMachine(act: NodeAct, machine: string): Promise<void> {
    const { failed } = await this.#ask('node.bulk', { act, nodes: [machine], confirm: true })
    const [first] = failed
    if (first !== undefined) throw new Error(`node could not ${act}: ${first.node}: ${first.reason}`)
  }

  async stabilized(id: Id): Promise<void> {
    const before = this.#rounds.get(id) ?? 0
    const made = await this.until(() => (this.#rounds.get(id) ?? 0) > before, START_LIMIT_MS)
    if (!made) throw new Error(`node made no round within ${START_LIMIT_MS} ms: ${id}`)
  }

  async put(key: string, data: string, ttlMs: number, node: Id | null): Promise<void> {
    const consistency = this.#consistency
    const from = node === null ? {} : { from: node }
    const ttl = ttlMs === 0 ? {} : { ttlSeconds: ttlMs / 1000 }
    await this.#ask('key.put', { key, value: { encoding: 'utf8', data }, consistency, ...ttl, ...from })
  }

  async remove(key: string): Promise<void> {
    await this.#ask('key.delete', { key, consistency: this.#consistency })
  }

  async get(key: string): Promise<string | null> {
    const { value } = await this.#ask('key.get', { key, consistency: this.#consistency })
    return value === null ? null : value.data
  }

  async owner(key: string): Promise<Id> {
    const { owner, result } = await this.#ask('key.lookup', { key })
    if (owner === null) throw new Error(result)
    return owner
  }

  async load(order: Accepted<'load.start'>): Promise<void> {
    await this.endLoad()
    await this.#ask('load.start', { consistency: this.#consistency, ...order })
    this.#hasLoad = true
  }

  async endLoad(): Promise<WorkloadView | null> {
    if (!this.#hasLoad) return null
    const reply = await this.#lab.call('load.stop', {})
    if (reply.ok) return reply.value.workload
    // It was over by itself.
    await this.until(() => isOver(this.#state.workload), START_LIMIT_MS)
    return this.#state.workload
  }

  async setFaults({ faults, title, afterMs, when, forMs, flap }: FaultOrder): Promise<void> {
    await this.#ask('fault.set', {
      faults: [...faults],
      ...(title === undefined ? {} : { title }),
      ...(afterMs === undefined ? {} : { afterMs }),
      ...(when === undefined ? {} : { when }),
      ...(forMs === undefined ? {} : { forMs }),
      ...(flap === undefined || flap === null ? {} : { flap })
    })
  }

  async clearFaults(which?: readonly Fault[]): Promise<void> {
    if (which !== undefined) {
      const places = which.map(targetOf)
      const meant = this.#state.faults.filter(({ what }) => places.includes(targetOf(what)))
      if (meant.length > 0) await this.#ask('fault.clear', { faults: meant.map(({ fault }) => fault) })
      return
    }
    await this.#ask('fault.clear', {})
    if (this.#state.held.length > 0) await this.#ask('held.decide', { decision: 'deliver' })
  }

  async decide({ decision, ms, ...which }: HeldOrder): Promise<void> {
    const { count = 0 } = which
    await this.until(() => heldThatFit(this.#state.held, which).length >= count, HELD_LIMIT_MS)
    const held = heldThatFit(this.#state.held, which)
    if (held.length > 0) await this.#ask('held.decide', { held, decision, ...(ms === undefined ? {} : { ms }) })
  }

  async clock(act: 'pause' | 'run' | 'step' | number): Promise<void> {
    if (act === 'step') await this.#ask('clock.step', {})
    else if (typeof act === 'number') await this.#ask('clock.set', { rate: act, paused: false })
    else await this.#ask('clock.set', { paused: act === 'pause' })
  }

  async #ask<C extends CommandName>(command: C, request: Request<C>): Promise<Responses[C]> {
    // What a stopped run had begun may still be under way here.
    if (this.#isClosed) throw new Error(`${command}: the scenario is over`)
    if (this.#isReplaced) throw new Error(`${command}: another ring has taken the place of the scenario's`)
    const reply = await this.#lab.call(command, request)
    if (!reply.ok) throw new Error(`${command}: ${reply.error.message}`)
    return reply.value as Responses[C]
  }
}

const isOver = (load: WorkloadView | null): boolean => load?.state === 'done' || load?.state === 'stopped'

const START_LIMIT_MS = 30_000
const DEFAULT_SETTINGS = { bits: DEFAULT_BITS, successors: DEFAULT_SUCCESSORS, stabilizeIntervalMs: 2000, replicas: 1 }

/** The ring that a scenario begins with, as a snapshot without keys. */
function ringOf({ settings, name }: Scenario, nodes: readonly VirtualNode[]): Snapshot {
  const { bits, successors, stabilizeIntervalMs, replicas } = { ...DEFAULT_SETTINGS, ...defined(settings) }
  const node = ({ id, machine }: VirtualNode): Snapshot['nodes'][number] => ({
    id,
    ...(machine === undefined ? {} : { machine }),
    address: '127.0.0.1:0',
    state: 'running',
    sinceMs: 0,
    startedAtMs: 0,
    predecessor: id,
    successors: [],
    fingers: [],
    servedFrom: null
  })
  return {
    format: SNAPSHOT_FORMAT,
    version: SNAPSHOT_VERSION,
    exportedAt: new Date(0).toISOString(),
    writer: `scenario ${name}`,
    lab: { startedAt: 0, atMs: 0, seq: 0 },
    settings: { bits, successors, stabilizeIntervalMs, replicas },
    clock: { rate: 1, paused: false },
    latency: [],
    health: { level: 'ideal', sentence: '', broken: [], lostKeys: 0 },
    nodes: nodes.map(node),
    keys: [],
    events: []
  }
}

/** The fields that are there. */
function defined<T extends object>(fields: T): { [K in keyof T]?: Exclude<T[K], undefined> } {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as never
}
