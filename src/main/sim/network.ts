/**
 * The simulated network: it carries messages, each with a delay of its own, and does to them what the table of faults
 * says. All chance is drawn from seeds.
 */
import type { Id } from '../../shared/ids'
import type { NodeRef } from '../../shared/model'
import type { Handler } from '../chord/ports'
import type { Neighbours } from '../chord/messages'
import type { View } from '../chord/replication/view'
import type { FaultableMessage } from '../faults/message'
import type { FaultTable } from '../faults/table'
import type { Process } from './process'
import type { SimClock } from './clock'
import type { SimRandom } from './random'
import type { TraceHash } from './trace-hash'
import type { WireCheck } from './wire-check'

/** What the network is like when nothing is wrong with it. */
export interface Conditions {
  /** One-way delay, drawn between these for every message. */
  leastMs: number
  mostMs: number
  /** Messages of one pair arrive in the order in which they were sent; otherwise they overtake each other. */
  inOrder: boolean
}

/** A process's side of its connections, as the network ends them. */
interface Links {
  isLinked(id: Id): boolean
  /** The peer connected. */
  linkedBy(peer: NodeRef): void
  /** The peer's connection is gone. */
  lose(peer: NodeRef): void
  /** The process is gone: nothing that it waits for arrives any more. */
  abandon(): void
}

/** One process as the network sees it. */
export interface Endpoint {
  readonly ref: NodeRef
  readonly process: Process
  readonly transport: Links
  handler: Handler | null
}

/** An answer about a node's place on its way to the asker, who will adopt it. */
export interface Adoption {
  readonly asker: Id
  readonly answer: Neighbours
  /** When it is too old to be used, ms. */
  readonly untilMs: number
}

/** What comes of a message that is sent. */
export interface Sending {
  /** Called for each copy that gets there. */
  arrive: () => void
  /** Called once if none will. */
  lost?: () => void
  /** The connection ended under it. */
  broken?: () => void
  /** Whoever waits for it, whose time may stand still while somebody holds the message. */
  waiter?: { standStill(): void; goOn(): void }
}

/** Tellings are looked through for old ones when there are this many more. */
const TELLINGS_LOOK = 256

export class SimNetwork {
  readonly clock: SimClock
  readonly random: SimRandom
  readonly trace: TraceHash
  readonly faults: FaultTable
  readonly conditions: Conditions
  readonly endpoints = new Map<string, Endpoint>()
  /** Addresses whose whole host is gone: nobody is there even to refuse. */
  readonly vanished = new Set<string>()
  readonly adoptions = new Set<Adoption>()
  /** Told of the views that somebody says were decided. */
  onViews: (views: readonly View[]) => void = () => {}
  checkWire: WireCheck = () => {}
  messages = 0
  /** Counts the blackouts: no connection, and so no message, outlasts one. */
  era = 0
  #tellings = 0
  readonly #lastAtMs = new Map<string, number>()

  constructor(clock: SimClock, random: SimRandom, trace: TraceHash, faults: FaultTable, conditions: Conditions) {
    this.clock = clock
    this.random = random
    this.trace = trace
    this.faults = faults
    this.conditions = conditions
  }

  /** Brings a process up at `ref.address`; messages reach it once it has a handler. */
  open(ref: NodeRef, process: Process, transport: Links): Endpoint {
    const endpoint: Endpoint = { ref, process, transport, handler: null }
    this.endpoints.set(ref.address, endpoint)
    this.vanished.delete(ref.address)
    return endpoint
  }

  /** Takes note of something told unasked. */
  noteTelling(adoption: Adoption): void {
    this.adoptions.add(adoption)
    if (++this.#tellings % TELLINGS_LOOK === 0) this.forgetOldTellings()
  }

  /** What was told too long ago is used by nobody any more. */
  forgetOldTellings(): void {
    const now = this.clock.now()
    for (const adoption of this.adoptions) if (adoption.untilMs < now) this.adoptions.delete(adoption)
  }

  /** Ends a process. Its peers see their connections end, unless the host went with it. */
  close(endpoint: Endpoint, withHost: boolean): void {
    const { address } = endpoint.ref
    endpoint.process.kill()
    endpoint.transport.abandon()
    for (const adoption of this.adoptions) if (adoption.asker === endpoint.ref.id) this.adoptions.delete(adoption)
    if (this.endpoints.get(address) === endpoint) this.endpoints.delete(address)
    if (withHost) this.vanished.add(address)
    else for (const other of this.endpoints.values()) this.#reset(other, endpoint.ref)
  }

  /** The connection of two nodes ends: each is told, once the news can reach it. */
  #breakLink(one: Id, other: Id): void {
    const ends = [...this.endpoints.values()].filter(({ ref }) => ref.id === one || ref.id === other)
    for (const end of ends) for (const peer of ends) if (peer !== end) this.#reset(end, peer.ref)
  }

  /** The end of a connection is news that travels like a message, and may be lost like one. */
  #reset(endpoint: Endpoint, peer: NodeRef): void {
    if (!endpoint.transport.isLinked(peer.id)) return
    const news = { from: peer.id, to: endpoint.ref.id, method: 'probe', isAnswer: true, fields: {} }
    this.send(news, { arrive: () => endpoint.process.reach(() => endpoint.transport.lose(peer)) })
  }

  /** Sends a message, which suffers the faults that are on. */
  send(message: FaultableMessage, sending: Sending): void {
    this.messages++
    const { faults } = this
    if (faults.quiet) return this.#deliver(message, sending)
    const caught = faults.catch(message)
    if (caught === null) return this.#suffer(message, sending, 1)
    this.#hold(message, sending, { freeze: true, ...caught }, (copies) => this.#suffer(message, sending, copies))
  }

  #suffer(message: FaultableMessage, sending: Sending, copies: number): void {
    const { isLost, isBroken, isDoubled, delayMs, hold } = this.faults.fate(message)
    if (isLost) return sending.lost?.()
    if (isBroken) {
      this.#breakLink(message.from, message.to)
      return sending.broken?.()
    }
    const go = (count: number): void => {
      for (let i = 0; i < count; i++) {
        if (delayMs === 0) this.#deliver(message, sending)
        else this.clock.deadline(delayMs, () => this.#deliver(message, sending))
      }
    }
    const count = copies + Number(isDoubled)
    if (hold === null) go(count)
    else this.#hold(message, sending, hold, (held) => go(count + held - 1))
  }

  /** Puts a message into the tray, until somebody decides; `then` gets the number of copies that go on. */
  #hold(
    message: FaultableMessage,
    { lost, waiter }: Sending,
    { freeze, caughtBy = null }: { freeze: boolean; caughtBy?: string | null },
    then: (copies: number) => void
  ): void {
    if (freeze) waiter?.standStill()
    void this.faults.heldMessages.hold(message, freeze, caughtBy).then((outcome) => {
      if (freeze) waiter?.goOn()
      if (outcome === 'drop') lost?.()
      else then(outcome === 'duplicate' ? 2 : 1)
    })
  }

  #deliver({ from, to }: FaultableMessage, { arrive }: Sending): void {
    const { leastMs, mostMs, inOrder } = this.conditions
    let delayMs = leastMs + (mostMs - leastMs) * this.random.next()
    if (inOrder) {
      const pair = `${from}>${to}`
      const nowMs = this.clock.now()
      delayMs = Math.max(delayMs, (this.#lastAtMs.get(pair) ?? 0) - nowMs)
      this.#lastAtMs.set(pair, nowMs + delayMs)
    }
    this.clock.deadline(delayMs, arrive)
  }
}
