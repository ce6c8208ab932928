/** A node that is up: the protocol core over a gRPC server, links and a store of its own. */
import type { NodeEvent } from '../../shared/events'
import type { PingView } from '../../shared/api/fault'
import { DEFAULT_RPC_TIMEOUT_MS } from '../../shared/limits'
import type { Id, IdSpace } from '../../shared/ids'
import type { LabSettings, NodeRef, ForeignNodeRef } from '../../shared/model'
import { ChordError } from '../chord/errors'
import type { NodeOptions } from '../chord/environment'
import { ChordNode } from '../chord/node'
import type { DurableState, Clock, Handler, Random, Transport } from '../chord/ports'
import type { CallTrace, Numbers } from '../chord/tracing'
import { faultyHandler, FaultyClock } from '../faults/faulty-node'
import { faultyTransport } from '../faults/faulty-transport'
import type { FaultTable } from '../faults/table'
import type { Credentials } from '../rpc/security/credentials'
import { LinkTransport } from '../rpc/link/link-transport'
import type { RingServer } from '../rpc/server/server'
import { statusOf } from '../rpc/wire/status'
import type { TorusMethods } from '../rpc/server/torus-service'
import type { ManagedStore } from '../store/managed-store'
import { MemoryStore } from '../store/memory-store'
import { TorusFacade } from '../interop/torus/facade'
import { unsupportedMethods } from '../interop/torus/unsupported'
import { guardHandlers } from './handler-guards'
import { hashId } from '../rpc/wire/hash'
import type { KeyIndex } from './keys/key-index'
import { Lifetime } from './lifetime'
import { StoreListener } from './keys/store-listener'
import { refusals } from './rejection-log'
import { STORED } from './keys/store-budget'

const ROUND_TRIP_TIMEOUT_MS = 5000

/** What all nodes of a host share. */
export interface NodeDeps {
  space: IdSpace
  /** The id of a text on that circle; worked out anew each time when it is left out. */
  hash?: (text: string) => Id
  settings: LabSettings
  clock: Clock
  random: Random
  faults: FaultTable
  index: KeyIndex
  /** Tells what a node did; of a call that ended also what travelled with it. */
  emit: (event: NodeEvent, trace?: CallTrace) => void
  /** Numbers of traces and calls; nodes of one host share them. */
  numbers?: Numbers
  /** What nodes of Torus show each other; nothing when it is left out. */
  torusToken?: string | undefined
  /** Where a node answers by HTTP; 0 for nowhere. */
  httpPortOf?: (node: Id) => number
  /** What the node shows to others; its server has the same. Nothing when left out. */
  credentials?: Credentials | undefined
  /** Bytes went to another node. */
  moved?: (bytes: number) => void
  /** Peers are those alone whose id is the hash of their address. */
  hashedIds?: boolean | undefined
  /** What its lives have in common with those of the other places of its machine; left out where there are none. */
  machine?: string | undefined
  /** Where the node keeps its records; in memory when it is left out. */
  store?: ManagedStore | undefined
  /** Where its services keep what outlives the process, unless its store keeps that. */
  durableState?: DurableState | undefined
  /** What the services of a node show is not what it was. */
  servicesChanged?: (node: Id) => void
  /** Whether the index hears of what the node at this address holds; of all that are no strangers when it is left out. */
  isObserved?: (address: string) => boolean
}

/** How a node asks, and how it is asked. */
type Ways = Pick<Transport, 'call'> & Handler

export class RunningNode {
  readonly node: ChordNode
  /** What it holds, as the observer sees it. */
  readonly records: StoreListener
  readonly #server: RingServer
  readonly #links: LinkTransport
  /** The ways out and in, as they are while there are no faults, and with what stands on them while there are. */
  readonly #calm: Ways
  readonly #faulty: Ways
  readonly #way: Transport
  readonly #answers: Handler
  readonly #endFaults: () => void
  readonly #faults: FaultTable
  readonly #torus: TorusFacade
  /** From its start to its halt. */
  readonly lifetime = new Lifetime()
  readonly #isObserved: (address: string) => boolean
  readonly #httpPortOf: (node: Id) => number
  #silent = false

  /** Puts a node together over a bound server, which answers from now on; the node is on no ring yet. */
  constructor(deps: NodeDeps, server: RingServer, self: NodeRef) {
    const { space, settings, clock, random, faults } = deps
    const hash = deps.hash ?? ((text: string) => hashId(space, text))
    // Nodes of Torus have ids of 160 bits: no other ring can have one.
    const speaksTorus = space.bits === 160
    // What a node tells after it is gone is of no interest.
    const emit = (event: NodeEvent, trace?: CallTrace): void => {
      if (this.#silent) return
      if (event.type === 'served-changed' && speaksTorus) this.#torus.servedChanged()
      if (event.type === 'view-changed' || event.type === 'view-ended' || event.type === 'served-changed')
        this.records.countOwned(this.node.views())
      deps.emit(event, trace)
    }
    this.#server = server
    this.#httpPortOf = deps.httpPortOf ?? (() => 0)
    this.#faults = faults
    this.#isObserved = deps.isObserved ?? (() => true)
    this.#links = new LinkTransport({
      self,
      space,
      clock,
      credentials: deps.credentials,
      tick: () => this.node.tick(),
      onBytes: deps.moved ?? (() => undefined)
    })
    const { index, store = new MemoryStore() } = deps
    this.records = new StoreListener(store, self.id, index, STORED, (keyId) => this.#onSentToRemote(keyId))
    this.#torus = new TorusFacade({
      self,
      successors: settings.successors,
      token: deps.torusToken ?? deps.credentials?.token ?? '',
      credentials: deps.credentials,
      hash,
      wall: () => clock.wall(),
      onUnnamedValues: (facade) => (store.beside = facade)
    })
    if (speaksTorus) this.#links.others.add(this.#torus.translator(this.#links))
    const refused = refusals(self.id, clock, emit)
    this.#way = faultyTransport(this.#links, { self, faults, clock, emit })
    const { customPeers: plain } = this.#links
    this.node = new ChordNode(optionsOf(deps, self), {
      transport: this.#way,
      // The network keeps real time; the node keeps its own.
      clock: new FaultyClock(clock, faults, self.id),
      random,
      store,
      hash,
      durableState: store.durableState ?? deps.durableState,
      servicesChanged: () => deps.servicesChanged?.(self.id),
      emit,
      onCall: emit,
      gate: (answers, tracing) =>
        guardHandlers(answers, tracing, { self, transport: this.#links, customPeers: plain, refused }),
      ...(speaksTorus ? { giveAhead: (to, arc, onAnswer) => this.#torus.giveAhead(to, arc, onAnswer) } : {}),
      ...(deps.numbers === undefined ? {} : { numbers: deps.numbers })
    })
    server.onRefused = refused
    this.#links.onOtherRelease = ({ code, message, address }) =>
      refused({ code: statusOf(code), details: message, path: '', peer: address })
    this.#calm = { call: this.#links.call.bind(this.#links), handle: this.node.handle.bind(this.node) }
    this.#faulty = { call: this.#way.call, handle: faultyHandler(this.node, self.id, faults, clock).handle }
    this.#answers = { handle: this.#calm.handle }
    this.#choose()
    this.#endFaults = faults.onTurn(() => this.#choose())
    server.serve(this.#answers, this.#links)
    server.serveTorus(speaksTorus ? this.#torusMethods(deps.index) : unsupportedMethods(space.bits))
  }

  /** Those of `ids` that are no nodes of ours. */
  foreignAmong(ids: readonly Id[]): ForeignNodeRef[] {
    const own = this.#links.customPeers.all().map((node): ForeignNodeRef => ({ ...node, kind: 'own' }))
    const torus = this.#torus.detection.all().map((node): ForeignNodeRef => ({ ...node, kind: 'torus' }))
    return [...own, ...torus].filter(({ id }) => ids.includes(id))
  }

  /** Address of a node that has a key, its range or a copy, where the index knows nothing of that node. */
  #onSentToRemote(keyId: Id): string | null {
    return this.node.replicaAddressOf(
      keyId,
      (address) =>
        !this.#isObserved(address) || this.#links.customPeers.knows(address) || this.#torus.detection.isTorus(address)
    )
  }

  #torusMethods(index: KeyIndex): TorusMethods {
    return this.#torus.methods({
      handler: this.#answers,
      store: this.records.store,
      fingers: () => this.node.beliefs().fingers,
      predecessor: () => this.node.beliefs().predecessor,
      servedFrom: () => this.node.beliefs().servedFrom,
      copies: () => this.node.copies,
      leaves: () => this.node.state === 'leaving',
      keyCount: () => index.ownedBy(this.id),
      copyCount: () => index.heldBy(this.id) - index.ownedBy(this.id),
      httpPort: () => this.#httpPortOf(this.id)
    })
  }

  get id(): Id {
    return this.node.self.id
  }

  /** One round trip over the link to another node, past everything that the protocol does with an answer. */
  async roundTrip(to: RunningNode): Promise<void> {
    await this.#links.call(to.node.self, 'ping', {}, ROUND_TRIP_TIMEOUT_MS)
  }

  /** Asks another node whether it is there, as the node itself would. */
  async ping(to: NodeRef, timeoutMs: number): Promise<PingView> {
    const startedMs = performance.now()
    const error = await this.node.ping(to, timeoutMs).then(
      () => null,
      (cause: unknown) => ChordError.from(cause).code
    )
    return { tookMs: performance.now() - startedMs, error }
  }

  /** Whether a link to the other node is open. */
  isLinked(to: RunningNode): boolean {
    return this.#links.isLinked(to.id)
  }

  /** Faults stand between this node and the others only while there are any. */
  #choose(): void {
    const { call, handle } = this.#faults.quiet ? this.#calm : this.#faulty
    this.#way.call = call
    // What is asked while it hangs is never answered, not even after it was resumed.
    this.#answers.handle = this.#faults.isHung(this.id) ? () => new Promise(() => undefined) : handle
  }

  /** Accepts and never answers, and asks nobody, as a stuck process does. */
  hang(): void {
    this.#server.hung = true
    this.#faults.hang(this.id)
    this.#choose()
  }

  resume(): void {
    this.#server.hung = false
    this.#faults.resume(this.id)
    this.#choose()
  }

  /** Nothing is left of it: neither faults, nor messages in hand, nor a word to nodes of Torus. */
  #forget(): void {
    this.resume()
    this.#endFaults()
    this.#faults.heldMessages.forget(this.id)
    this.#torus.close()
  }

  /** Stops working; whoever waits for it hears the reason. Its server still takes connections. */
  halt(reason: string): void {
    this.node.halt()
    this.lifetime.end(reason)
    this.records.store.close()
  }

  /** Gone at once, with its memory; whoever waits for it hears the reason. Returns how many keys lost their newest write by that. */
  crash(reason = `node crashed: ${this.id}`): number {
    this.#silent = true
    this.halt(reason)
    this.#links.crash()
    this.#server.crash()
    this.#forget()
    return this.records.destroy('crashed')
  }

  /** Ends every connection at once, after `close` has taken too long. */
  breakOff(): void {
    this.#links.crash()
    this.#server.crash()
  }

  /** Stops after what was already written has gone out; what it still holds is gone. Returns how many keys that costs. */
  async close(boundMs: number): Promise<number> {
    this.halt(`node stopped: ${this.id}`)
    await this.#links.close()
    await this.#server.close(boundMs)
    this.#silent = true
    this.#forget()
    const lost = this.records.destroy('left')
    await this.records.ended
    return lost
  }
}

function optionsOf({ space, settings, hashedIds, machine }: NodeDeps, self: NodeRef): NodeOptions {
  const { successors, replicas = 1, stabilizeIntervalMs, rpcTimeoutMs = DEFAULT_RPC_TIMEOUT_MS } = settings
  return { self, space, successors, replicas, machine, hashedIds, stabilizeIntervalMs, rpcTimeoutMs }
}
