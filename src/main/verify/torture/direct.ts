/**
 * Writes as a program sends them that speaks to the nodes itself: where it hears no answer, it sends the same write again,
 * under the same operation, to another node, while the first one may still be under way.
 */
import { performance } from 'node:perf_hooks'
import { type Id, SPACE_160 } from '../../../shared/ids'
import type { NodeRef } from '../../../shared/model'
import { ChordError } from '../../chord/errors'
import type { DataReply, RequestOf, ResponseOf, WriteRequest } from '../../chord/messages'
import { mayBeStored } from '../../chord/routing/requests'
import { hashId } from '../../rpc/wire/hash'
import { RingClient } from '../../rpc/client/client'
import type { Value } from '../../invariants/linearizability'
import type { SimRandom } from '../../sim/random'

/** A write ends after this, ms: nodes remember operations for twice as long. */
const REQUEST_MS = 5000
/** An answer is waited for so long, ms. */
const PATIENCE_MS = 1000
/** Share of the answers that get lost on their way to the client: no fault of the lab reaches beyond its nodes. */
const UNHEARD = 0.2
/** Share of the retries that come late, when others may have written the key. */
const LATE = 0.2

/** How a client gets at the nodes, and at time. */
export interface NodeAccess {
  /** Nodes that take requests now. */
  nodes(): readonly NodeRef[]
  call<M extends 'write' | 'lookup'>(
    to: NodeRef,
    method: M,
    request: RequestOf<M>,
    timeoutMs: number
  ): Promise<ResponseOf<M>>
  now(): number
  pause(ms: number): Promise<void>
}

export class DirectWrites {
  readonly #way: NodeAccess
  readonly #random: SimRandom
  #operations = 0
  /** Writes that were sent again although a node may have done them. */
  retries = 0
  /** What nodes called wrong with a write that is right. */
  readonly errors: string[] = []

  constructor(way: NodeAccess, random: SimRandom) {
    this.#way = way
    this.#random = random
  }

  /** Writes a value, or deletes the key where it is null. False when nobody knows what came of it. */
  async write(key: string, value: Value): Promise<boolean> {
    const way = this.#way
    const keyId = hashId(SPACE_160, key)
    const request: WriteRequest = {
      keyId,
      key,
      value: Buffer.from(value ?? ''),
      expiresAtMs: 0,
      deleted: value === null,
      operation: `torture.${++this.#operations}`,
      ageMs: 0,
      consistency: 'quorum'
    }
    const endMs = way.now() + REQUEST_MS
    let sinceMs: number | null = null
    let to = this.#anyNode()
    while (way.now() < endMs) {
      const askedMs = way.now()
      const ageMs = sinceMs === null ? 0 : Math.max(1, Math.ceil(askedMs - sinceMs))
      if (ageMs > 0) this.retries++
      const reply = to === null ? null : await this.#ask(to, { ...request, ageMs }, endMs - askedMs)
      if (reply === 'done') return true
      if (reply === 'in doubt') return false
      if (reply === 'unheard') sinceMs ??= askedMs
      if (reply !== null && typeof reply === 'object') to = reply
      else {
        const isLate = reply === 'unheard' && this.#random.chance(LATE)
        await way.pause(isLate ? this.#random.magnitude(50, 3000) : this.#random.magnitude(1, 30))
        to = await this.#ownerOf(keyId)
      }
    }
    return false
  }

  /** What a node did, or whom to ask instead; null where it did nothing and knows nobody. */
  async #ask(
    to: NodeRef,
    request: WriteRequest,
    leftMs: number
  ): Promise<'done' | 'unheard' | 'in doubt' | NodeRef | null> {
    let reply: DataReply
    try {
      reply = await this.#way.call(to, 'write', request, Math.min(PATIENCE_MS, leftMs))
    } catch (cause) {
      const { code, message } = ChordError.from(cause)
      if (code === 'invalid') {
        this.errors.push(`write: ${message}`)
        return 'in doubt'
      }
      return code === 'refused' || code === 'off-ring' ? null : 'unheard'
    }
    if (reply.kind === 'written') return this.#random.chance(UNHEARD) ? 'unheard' : 'done'
    if (mayBeStored(reply)) return 'unheard'
    if (reply.kind === 'doubtful' || reply.kind === 'absent') return 'in doubt'
    return reply.kind === 'moved' ? reply.hint : null
  }

  /** Who owns an id, by the word of any node; any node where that one does not say. */
  async #ownerOf(id: Id): Promise<NodeRef | null> {
    const asked = this.#anyNode()
    if (asked === null) return null
    return this.#way.call(asked, 'lookup', { id }, PATIENCE_MS).then(
      ({ owner }) => owner,
      () => this.#anyNode()
    )
  }

  #anyNode(): NodeRef | null {
    const nodes = this.#way.nodes()
    return nodes.length === 0 ? null : this.#random.pick(nodes)
  }
}

/** The way over gRPC, to the port of each node. */
export class GrpcNodeAccess implements NodeAccess {
  readonly nodes: NodeAccess['nodes']
  readonly #clients = new Map<string, RingClient>()

  constructor(nodes: NodeAccess['nodes']) {
    this.nodes = nodes
  }

  call<M extends 'write' | 'lookup'>(
    { address }: NodeRef,
    method: M,
    request: RequestOf<M>,
    timeoutMs: number
  ): Promise<ResponseOf<M>> {
    const client = this.#clients.get(address) ?? new RingClient(address)
    this.#clients.set(address, client)
    return client.call(method, request, timeoutMs)
  }

  now(): number {
    return performance.now()
  }

  pause(ms: number): Promise<void> {
    return new Promise((resolve) => setTimeout(resolve, ms))
  }

  close(): void {
    for (const client of this.#clients.values()) client.close()
  }
}
