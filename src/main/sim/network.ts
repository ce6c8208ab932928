/**
 * The simulated network: delivers each message after a random delay, and applies the fault table to it. All randomness
 * is seeded.
 */
import type { Id } from '../../shared/ring/ids'
import type { NodeRef } from '../../shared/model/types'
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

/** The network's behaviour without faults. */
export interface Conditions {
  /** Bounds on the one-way delay, which is drawn for every message. */
  leastMs: number
  mostMs: number
  /** Whether messages between two nodes arrive in the order sent. */
  inOrder: boolean
}

/** The callbacks through which the network manages a process's connections. */
interface Links {
  isLinked(id: Id): boolean
  /** The peer connected. */
  linkedBy(peer: NodeRef): void
  /** The connection to the peer has closed. */
  lose(peer: NodeRef): void
  /** The process has died, so its pending calls never complete. */
  abandon(): void
}

/** One process as the network sees it. */
export interface Endpoint {
  readonly ref: NodeRef
  readonly process: Process
  readonly transport: Links
  handler: Handler | null
}

/** A node's pointers, in flight to a node that will adopt them. */
export interface Adoption {
  readonly adopter: Id
  readonly answer: Neighbours
  /** When they become too old to use. */
  readonly untilMs: number
}

/** Callbacks for the outcome of a send. */
export interface Sending {
  /** Called for each copy that arrives. */
  arrive: () => void
  /** Called once if no copy will arrive. */
  lost?: () => void
  /** Called if the connection is reset. */
  broken?: () => void
  /** The waiting call, whose deadline may be suspended while the message is held. */
  waiter?: { suspendDeadline(): void; resumeDeadline(): void }
}

/** Expired announcements are pruned once per this many new ones. */
const PRUNE_EVERY = 256

export class SimNetwork {
  readonly clock: SimClock
  readonly random: SimRandom
  readonly trace: TraceHash
  readonly faults: FaultTable
  readonly conditions: Conditions
  readonly endpoints = new Map<string, Endpoint>()
  /** Addresses whose host is gone, so that connections time out instead of being refused. */
  readonly vanished = new Set<string>()
  readonly adoptions = new Set<Adoption>()
  /** Called with the views that a node announces as decided. */
  onViews: (views: readonly View[]) => void = () => {}
  checkWire: WireCheck = () => {}
  /** Each says how long a message waits in its sender, where later ones overtake it. */
  readonly sendLags = new Set<(message: FaultableMessage) => number>()
  messages = 0
  /** Counts blackouts. No connection or message survives one. */
  era = 0
  #announcements = 0
  readonly #lastAtMs = new Map<string, number>()

  constructor(clock: SimClock, random: SimRandom, trace: TraceHash, faults: FaultTable, conditions: Conditions) {
    this.clock = clock
    this.random = random
    this.trace = trace
    this.faults = faults
    this.conditions = conditions
  }

  /** Registers a process at `ref.address`. Messages reach it once it has a handler. */
  open(ref: NodeRef, process: Process, transport: Links): Endpoint {
    const endpoint: Endpoint = { ref, process, transport, handler: null }
    this.endpoints.set(ref.address, endpoint)
    this.vanished.delete(ref.address)
    return endpoint
  }

  /** Records an announcement (`changed`) as a pending adoption. */
  noteAnnouncement(adoption: Adoption): void {
    this.adoptions.add(adoption)
    if (++this.#announcements % PRUNE_EVERY === 0) this.pruneAnnouncements()
  }

  /** Drops announcements that are too old for any node to use. */
  pruneAnnouncements(): void {
    const now = this.clock.now()
    for (const adoption of this.adoptions) if (adoption.untilMs < now) this.adoptions.delete(adoption)
  }

  /** Kills a process. Its peers see their connections close, unless its host died too. */
  close(endpoint: Endpoint, withHost: boolean): void {
    const { address } = endpoint.ref
    endpoint.process.kill()
    endpoint.transport.abandon()
    for (const adoption of this.adoptions) if (adoption.adopter === endpoint.ref.id) this.adoptions.delete(adoption)
    if (this.endpoints.get(address) === endpoint) this.endpoints.delete(address)
    if (withHost) this.vanished.add(address)
    else this.disconnect(endpoint.ref)
  }

  /** Lets the peers of a node see their connections to it close. */
  disconnect(node: NodeRef): void {
    for (const other of this.endpoints.values()) this.#reset(other, node)
  }

  /** Resets the connection between two nodes, and notifies both ends. */
  #breakLink(one: Id, other: Id): void {
    const ends = [...this.endpoints.values()].filter(({ ref }) => ref.id === one || ref.id === other)
    for (const end of ends) for (const peer of ends) if (peer !== end) this.#reset(end, peer.ref)
  }

  /** A reset travels like a message, and can be lost like one. */
  #reset(endpoint: Endpoint, peer: NodeRef): void {
    if (!endpoint.transport.isLinked(peer.id)) return
    const reset = { from: peer.id, to: endpoint.ref.id, method: 'probe', isAnswer: true, fields: {} }
    this.send(reset, { arrive: () => endpoint.process.reach(() => endpoint.transport.lose(peer)) })
  }

  /** Sends a message, subject to the active faults. */
  send(message: FaultableMessage, sending: Sending): void {
    this.messages++
    const { faults } = this
    if (faults.quiet) return this.#deliver(message, sending)
    const caught = faults.catch(message)
    if (caught === null) return this.#applyFaults(message, sending, 1)
    this.#hold(message, sending, { suspendsDeadline: true, ...caught }, (deliveries) =>
      this.#applyFaults(message, sending, deliveries)
    )
  }

  #applyFaults(message: FaultableMessage, sending: Sending, deliveries: number): void {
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
    const count = deliveries + Number(isDoubled)
    if (hold === null) go(count)
    else this.#hold(message, sending, { suspendsDeadline: hold.freeze }, (held) => go(count + held - 1))
  }

  /** Holds a message until it is decided on. `then` gets the number of copies to deliver. */
  #hold(
    message: FaultableMessage,
    { lost, waiter }: Sending,
    { suspendsDeadline, caughtBy = null }: { suspendsDeadline: boolean; caughtBy?: string | null },
    then: (deliveries: number) => void
  ): void {
    if (suspendsDeadline) waiter?.suspendDeadline()
    void this.faults.heldMessages.hold(message, suspendsDeadline, caughtBy).then((outcome) => {
      if (suspendsDeadline) waiter?.resumeDeadline()
      if (outcome === 'drop') lost?.()
      else then(outcome === 'duplicate' ? 2 : 1)
    })
  }

  #deliver(message: FaultableMessage, { arrive }: Sending): void {
    const { from, to } = message
    const { leastMs, mostMs, inOrder } = this.conditions
    let delayMs = leastMs + (mostMs - leastMs) * this.random.next()
    if (inOrder) {
      const pair = `${from}>${to}`
      const nowMs = this.clock.now()
      delayMs = Math.max(delayMs, (this.#lastAtMs.get(pair) ?? 0) - nowMs)
      this.#lastAtMs.set(pair, nowMs + delayMs)
    }
    for (const lagMs of this.sendLags) delayMs += lagMs(message)
    this.clock.deadline(delayMs, arrive)
  }
}
