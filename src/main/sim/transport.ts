/** The Transport port of one simulated process. */
import type { Id } from '../../shared/ring/ids'
import type { NodeRef } from '../../shared/model/types'
import { ChordError, Unsent } from '../chord/errors'
import { type Method, PROMPT_METHODS, type RequestOf, type ResponseOf } from '../chord/messages'
import type { Transport } from '../chord/ports'
import type { CallTrace } from '../chord/tracing'
import type { FaultableMessage } from '../faults/message'
import { Pending } from './pending-call'
import type { Process } from './process'
import type { Adoption, Endpoint, SimNetwork } from './network'

export class SimTransport implements Transport {
  readonly #network: SimNetwork
  readonly #era: number
  readonly #self: NodeRef
  readonly #process: Process
  readonly #linked = new Map<Id, NodeRef>()
  readonly #pending = new Set<Pending>()
  readonly #probes = new WeakSet<Pending>()
  #onLost: (peer: NodeRef) => void = () => {}
  #onLate: (peer: NodeRef, tookMs: number) => void = () => {}
  #closed = false

  constructor(network: SimNetwork, self: NodeRef, process: Process) {
    this.#network = network
    this.#era = network.era
    this.#self = self
    this.#process = process
  }

  call<M extends Method>(
    to: NodeRef,
    method: M,
    request: RequestOf<M>,
    timeoutMs: number,
    trace?: CallTrace
  ): Promise<ResponseOf<M>> {
    return new Promise((resolve, reject) => {
      const pending = this.#begin(to, timeoutMs, `${method} at ${to.address}`, reject)
      if (pending === null) return
      this.#network.checkWire(method, 'request', request)
      if (method === 'changed') this.#noteAnnouncement(to.id, request as RequestOf<'changed'>, timeoutMs)
      if (method === 'install') this.#network.onViews((request as RequestOf<'install'>).views)
      this.#network.send(this.#message(to, method, request, trace), {
        arrive: () =>
          this.#reach(to, pending, (server) => {
            this.#network.trace.text(method)
            answer(server, method, request, timeoutMs).then(
              (response) => this.#reply(server, { method, response, trace }, pending, () => resolve(response)),
              (cause) => {
                const fail = (): void => pending.fail(ChordError.from(cause))
                this.#reply(server, { method, response: null, trace }, pending, fail)
              }
            )
          }),
        broken: () => this.#process.reach(() => pending.fail(linkEnded(to))),
        waiter: pending
      })
    })
  }

  #message(to: NodeRef, method: string, fields: unknown, call?: CallTrace): FaultableMessage {
    return { from: this.#self.id, to: to.id, method, isAnswer: false, fields, call }
  }

  /** Registers a call with its deadline; null if this transport is closed. */
  #begin(to: NodeRef, timeoutMs: number, what: string, reject: (error: ChordError) => void): Pending | null {
    if (this.#closed) {
      reject(new ChordError('cancelled', 'transport closed'))
      return null
    }
    const ended = (one: Pending): void => void this.#pending.delete(one)
    const pending = new Pending({ process: this.#process, to, what, timeoutMs, reject, ended })
    this.#pending.add(pending)
    return pending
  }

  /** Delivers a request to an address: to its process, to a host that refuses it, or nowhere. */
  #reach(to: NodeRef, pending: Pending, then: (server: Endpoint) => void): void {
    const { endpoints, vanished, era } = this.#network
    if (era !== this.#era && !this.#process.alive) return
    const server = endpoints.get(to.address)
    if (server === undefined) {
      if (vanished.has(to.address)) return
      const refusal = { from: to.id, to: this.#self.id, method: 'probe', isAnswer: true, fields: {} }
      const refused = new Unsent(`connection refused: ${to.address}`)
      this.#network.send(refusal, { arrive: () => this.#process.reach(() => pending.fail(refused)) })
      return
    }
    server.process.reach(() => {
      this.#linked.set(to.id, to)
      server.transport.linkedBy(this.#self)
      then(server)
    })
  }

  /** Sends a reply, unless the server died while handling the request. */
  #reply<M extends Method>(
    server: Endpoint,
    { method, response, trace }: { method: M; response: ResponseOf<M> | null; trace: CallTrace | undefined },
    pending: Pending,
    finish: () => void
  ): void {
    if (!server.process.alive) return
    if (response !== null) this.#network.checkWire(method, 'response', response)
    const adoption = this.#noteAdoption(method, response, pending)
    const over = (): void => {
      if (adoption !== null) this.#network.adoptions.delete(adoption)
    }
    const self = this.#self
    this.#network.send(
      { from: server.ref.id, to: self.id, method, isAnswer: true, fields: response ?? {}, call: trace },
      {
        arrive: () =>
          this.#process.reach(() => {
            over()
            if (!this.#pending.has(pending) && PROMPT_METHODS.has(method))
              this.#onLate(server.ref, this.#process.now() - pending.sinceMs)
            if (response === null) finish()
            else pending.settle(finish)
          }),
        lost: over,
        broken: () => {
          over()
          this.#process.reach(() => pending.fail(linkEnded(server.ref)))
        },
        waiter: pending
      }
    )
  }

  /** Zave's steps are atomic, but here a reply can be in flight. Choosing safe failures must count it as applied. */
  #noteAdoption<M extends Method>(method: M, response: ResponseOf<M> | null, pending: Pending): Adoption | null {
    if (method !== 'neighbours' || response === null || !this.#pending.has(pending)) return null
    const answer = response as ResponseOf<'neighbours'>
    const adoption: Adoption = { adopter: this.#self.id, answer, untilMs: Number.POSITIVE_INFINITY }
    this.#network.adoptions.add(adoption)
    return adoption
  }

  /** The same for an announcement, which the peer may use until it is too old. */
  #noteAnnouncement(to: Id, answer: RequestOf<'changed'>, timeoutMs: number): void {
    this.#network.noteAnnouncement({ adopter: to, answer, untilMs: this.#network.clock.now() + 2 * timeoutMs })
  }

  probe(to: NodeRef, timeoutMs: number): Promise<'alive' | 'refused' | 'silent'> {
    return new Promise((resolve) => {
      const verdict = (error: ChordError): 'refused' | 'silent' => (error.code === 'unavailable' ? 'refused' : 'silent')
      const pending = this.#begin(to, timeoutMs, `probe of ${to.address}`, (error) => resolve(verdict(error)))
      if (pending === null) return
      // A probe has its own connection, so the loss of another one does not fail it.
      this.#probes.add(pending)
      const arrive = (): void => {
        // The kernel accepts the connection even if the process is paused.
        const server = this.#network.endpoints.get(to.address)
        if (server === undefined) return this.#reach(to, pending, () => {})
        const back = { from: to.id, to: this.#self.id, method: 'probe', isAnswer: true, fields: {} }
        const accepted = (): void => this.#process.reach(() => pending.settle(() => resolve('alive')))
        this.#network.send(back, { arrive: accepted })
      }
      const broken = (): void => this.#process.reach(() => pending.settle(() => resolve('refused')))
      this.#network.send(this.#message(to, 'probe', {}), { arrive, broken })
    })
  }

  onLinkLost(listener: (peer: NodeRef) => void): void {
    this.#onLost = listener
  }

  onLateAnswer(listener: (peer: NodeRef, tookMs: number) => void): void {
    this.#onLate = listener
  }

  isLinked(id: Id): boolean {
    return this.#linked.has(id)
  }

  linkedBy(peer: NodeRef): void {
    this.#linked.set(peer.id, peer)
  }

  /** The connection to `peer` closed: fails the calls on it and notifies the listener. */
  lose(peer: NodeRef): void {
    for (const pending of [...this.#pending])
      if (pending.to === peer.address && !this.#probes.has(pending)) pending.fail(linkEnded(peer))
    if (this.#linked.delete(peer.id)) this.#onLost(peer)
  }

  close(): Promise<void> {
    this.#closed = true
    for (const pending of [...this.#pending]) pending.fail(new ChordError('cancelled', 'transport closed'))
    this.#linked.clear()
    this.#network.disconnect(this.#self)
    return Promise.resolve()
  }

  /** The process has died, so its calls never settle. */
  abandon(): void {
    this.#closed = true
    for (const pending of this.#pending) pending.abandon()
    this.#pending.clear()
  }
}

const linkEnded = ({ address }: NodeRef): ChordError => new ChordError('unavailable', `link ended: ${address}`)

async function answer<M extends Method>(
  server: Endpoint,
  method: M,
  request: RequestOf<M>,
  timeoutMs: number
): Promise<ResponseOf<M>> {
  return required(server).handle(method, request, timeoutMs)
}

function required(server: Endpoint): NonNullable<Endpoint['handler']> {
  if (server.handler === null) throw new ChordError('unavailable', `server not ready: ${server.ref.address}`)
  return server.handler
}
