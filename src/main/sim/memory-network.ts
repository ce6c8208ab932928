/** An in-memory stand-in for the gRPC transport, on any clock. Messages take `latencyMs`. */
import type { Id } from '../../shared/ring/ids'
import type { NodeRef } from '../../shared/model/types'
import { ChordError, Unsent } from '../chord/errors'
import type { Method, RequestOf, ResponseOf } from '../chord/messages'
import type { Clock, Handler, Transport } from '../chord/ports'
import type { WireCheck } from './wire-check'

export class MemoryNetwork {
  readonly clock: Clock
  latencyMs: number
  readonly servers = new Map<string, Handler>()
  readonly transports = new Map<string, MemoryTransport>()
  /** Calls made so far, by method. */
  readonly calls = new Map<Method, number>()

  constructor(clock: Clock, latencyMs: number) {
    this.clock = clock
    this.latencyMs = latencyMs
  }

  transport(self: NodeRef): MemoryTransport {
    const transport = new MemoryTransport(this, self)
    this.transports.set(self.address, transport)
    return transport
  }

  /** The latency of one message. */
  delayOf: (from: string, to: string) => number = () => this.latencyMs

  /** Selects the calls that get lost. Default: none. */
  lose: (method: Method, to: string) => boolean = () => false

  /** Selects the address pairs between which a firewall refuses connections. Default: none. */
  refuses: (from: string, to: string) => boolean = () => false

  /** Selects the address pairs that a partition separates. Default: none. */
  separates: (a: string, b: string) => boolean = () => false

  /** Throws for a message that the wire would refuse. */
  checkWire: WireCheck = () => {}

  /** Addresses of hung nodes, which neither receive nor send messages. */
  readonly #hung = new Set<string>()
  readonly #unreachable = new Set<string>()

  hang(address: string): void {
    this.#hung.add(address)
  }

  /** Like `hang`, but connection attempts also time out. */
  cutOff(address: string): void {
    this.hang(address)
    this.#unreachable.add(address)
  }

  resume(address: string): void {
    this.#hung.delete(address)
    this.#unreachable.delete(address)
  }

  areApart(a: string, b: string): boolean {
    return this.#unreachable.has(a) || this.#unreachable.has(b) || this.separates(a, b)
  }

  isHung(address: string): boolean {
    return this.#hung.has(address)
  }

  serve(address: string, handler: Handler): void {
    this.servers.set(address, handler)
  }

  /** Crashes the node at `address`: calls in flight fail, and its peers see their connections close. */
  crash(address: string): void {
    this.servers.delete(address)
    const gone = this.transports.get(address)
    this.transports.delete(address)
    void gone?.close()
  }
}

interface Pending {
  to: string
  fail: (error: ChordError) => void
}

export class MemoryTransport implements Transport {
  readonly self: NodeRef
  readonly #network: MemoryNetwork
  readonly #linked = new Map<Id, NodeRef>()
  readonly #pending = new Set<Pending>()
  #onLost: (peer: NodeRef) => void = () => {}
  #onLate: (peer: NodeRef, tookMs: number) => void = () => {}
  #closed = false

  constructor(network: MemoryNetwork, self: NodeRef) {
    this.#network = network
    this.self = self
  }

  call<M extends Method>(to: NodeRef, method: M, request: RequestOf<M>, timeoutMs: number): Promise<ResponseOf<M>> {
    const { clock } = this.#network
    const latencyMs = this.#network.delayOf(this.self.address, to.address)
    if (this.#closed) return Promise.reject(new ChordError('cancelled', 'transport closed'))
    this.#network.calls.set(method, (this.#network.calls.get(method) ?? 0) + 1)
    const startedMs = clock.now()
    return new Promise((resolve, reject) => {
      const pending: Pending = { to: to.address, fail: (error) => settle(() => reject(error)) }
      const cancelDeadline = clock.deadline(timeoutMs, () =>
        pending.fail(new ChordError('timeout', `no answer in ${timeoutMs} ms: ${method} at ${to.address}`))
      )
      const settle = (finish: () => void): void => {
        if (!this.#pending.delete(pending)) return
        cancelDeadline()
        finish()
      }
      this.#pending.add(pending)
      clock.deadline(latencyMs, () => {
        if (this.#isCut(to) || this.#network.lose(method, to.address)) return
        const server = this.#serverAt(to)
        if (server === undefined) return pending.fail(new Unsent(`connection refused: ${to.address}`))
        this.#link(to)
        answer(server, method, request, timeoutMs - latencyMs, this.#network.checkWire).then(
          (response) =>
            clock.deadline(this.#network.delayOf(to.address, this.self.address), () => {
              if (this.#isCut(to)) return
              if (!this.#pending.has(pending) && !this.#closed) this.#onLate(to, clock.now() - startedMs)
              settle(() => resolve(response))
            }),
          (error) => clock.deadline(latencyMs, () => pending.fail(ChordError.from(error)))
        )
      })
    })
  }

  #serverAt({ address }: NodeRef): Handler | undefined {
    return this.#network.refuses(this.self.address, address) ? undefined : this.#network.servers.get(address)
  }

  #isCut(to: NodeRef): boolean {
    const ends = [this.self.address, to.address] as const
    return ends.some((address) => this.#network.isHung(address)) || this.#network.separates(...ends)
  }

  async probe(to: NodeRef, timeoutMs: number): Promise<'alive' | 'refused' | 'silent'> {
    const isSilent = this.#network.areApart(this.self.address, to.address)
    const tookMs = isSilent ? timeoutMs : this.#network.latencyMs
    await new Promise<void>((resolve) => this.#network.clock.deadline(tookMs, resolve))
    if (isSilent) return 'silent'
    return this.#serverAt(to) === undefined ? 'refused' : 'alive'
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

  close(): Promise<void> {
    this.#closed = true
    for (const pending of [...this.#pending]) pending.fail(new ChordError('cancelled', 'transport closed'))
    this.#linked.clear()
    for (const other of this.#network.transports.values()) other.lose(this.self)
    return Promise.resolve()
  }

  /** Called by the network when a peer is gone. */
  lose(peer: NodeRef): void {
    for (const pending of [...this.#pending]) {
      if (pending.to === peer.address) pending.fail(new ChordError('unavailable', `link ended: ${peer.address}`))
    }
    if (this.#linked.delete(peer.id)) this.#onLost(peer)
  }

  #link(to: NodeRef): void {
    this.#linked.set(to.id, to)
    this.#network.transports.get(to.address)?.linkedBy(this.self)
  }

  linkedBy(peer: NodeRef): void {
    this.#linked.set(peer.id, peer)
  }
}

async function answer<M extends Method>(
  server: Handler,
  method: M,
  request: RequestOf<M>,
  timeoutMs: number,
  checkWire: WireCheck
): Promise<ResponseOf<M>> {
  checkWire(method, 'request', request)
  const response = await server.handle(method, request, timeoutMs)
  checkWire(method, 'response', response)
  return response
}
