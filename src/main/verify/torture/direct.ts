/**
 * Writes from a client that talks to the nodes directly. If it gets no reply, it resends the write with the same
 * operation id to another node, while the first attempt may still be in flight.
 */
import { performance } from 'node:perf_hooks'
import { type Id, SPACE_160 } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import { ChordError } from '../../chord/errors'
import type { DataReply, RequestOf, ResponseOf, WriteRequest } from '../../chord/messages'
import { NO_TICKET } from '../../chord/records/recent-writes'
import { ticketIn } from '../../chord/records/tickets'
import { mayBeStored } from '../../chord/routing/requests'
import { hashId } from '../../rpc/wire/hash'
import { RingClient } from '../../rpc/client/client'
import type { Value } from '../../invariants/linearizability'
import type { SimRandom } from '../../sim/random'

/** Deadline of a write, ms; nodes remember operation ids for twice as long. */
const REQUEST_MS = 5000
/** Timeout of one attempt, ms. */
const TIMEOUT_MS = 1000
/** Fraction of replies that the client discards, because the lab's faults affect only links between nodes. */
const LOST_REPLIES = 0.2
/** Fraction of retries that are delayed, so that other clients may write the key first. */
const LATE = 0.2

/** The client's access to the nodes and the clock. */
export interface NodeAccess {
  /** The nodes that currently accept requests. */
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
  readonly #access: NodeAccess
  readonly #random: SimRandom
  #operations = 0
  /** Writes that were resent although a node may have applied them. */
  retries = 0
  /** Errors from nodes that rejected a valid write as invalid. */
  readonly errors: string[] = []

  constructor(access: NodeAccess, random: SimRandom) {
    this.#access = access
    this.#random = random
  }

  /** Writes a value, or deletes the key if it is null. Resolves to false if the outcome is unknown. */
  async write(key: string, value: Value): Promise<boolean> {
    const access = this.#access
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
    const endMs = access.now() + REQUEST_MS
    let sinceMs: number | null = null
    let to = this.#anyNode()
    while (access.now() < endMs) {
      const sentMs = access.now()
      const ageMs = sinceMs === null ? 0 : Math.max(1, Math.ceil(sentMs - sinceMs))
      if (ageMs > 0) this.retries++
      const reply = to === null ? null : await this.#attempt(to, { ...request, ageMs }, endMs - sentMs)
      if (reply === 'done') return true
      if (reply === 'in doubt') return false
      if (reply === 'no reply') sinceMs ??= sentMs
      if (reply !== null && typeof reply === 'object') to = reply
      else {
        const isLate = reply === 'no reply' && this.#random.chance(LATE)
        await access.pause(isLate ? this.#random.magnitude(50, 3000) : this.#random.magnitude(1, 30))
        to = await this.#ownerOf(keyId)
      }
    }
    return false
  }

  /** One attempt: its outcome, or the node to try instead; null if the node did nothing and gave no hint. */
  async #attempt(
    to: NodeRef,
    request: WriteRequest,
    leftMs: number
  ): Promise<'done' | 'no reply' | 'in doubt' | NodeRef | null> {
    const access = this.#access
    const sentMs = access.now()
    const send = (ticket: string): Promise<DataReply> => {
      const ageMs = request.ageMs === 0 ? 0 : request.ageMs + Math.ceil(access.now() - sentMs)
      return access.call(to, 'write', { ...request, ageMs, ticket }, Math.min(TIMEOUT_MS, leftMs))
    }
    let reply: DataReply
    try {
      reply = await send(NO_TICKET)
      const ticket = ticketIn(reply)
      if (ticket !== undefined) reply = await send(ticket)
    } catch (cause) {
      const { code, message } = ChordError.from(cause)
      if (code === 'invalid') {
        this.errors.push(`write: ${message}`)
        return 'in doubt'
      }
      return code === 'refused' || code === 'off-ring' ? null : 'no reply'
    }
    if (reply.kind === 'written') return this.#random.chance(LOST_REPLIES) ? 'no reply' : 'done'
    if (mayBeStored(reply)) return 'no reply'
    if (reply.kind === 'doubtful' || reply.kind === 'absent') return 'in doubt'
    return reply.kind === 'moved' ? reply.hint : null
  }

  /** Looks up the owner of an id through a random node; falls back to a random node. */
  async #ownerOf(id: Id): Promise<NodeRef | null> {
    const contact = this.#anyNode()
    if (contact === null) return null
    return this.#access.call(contact, 'lookup', { id }, TIMEOUT_MS).then(
      ({ owner }) => owner,
      () => this.#anyNode()
    )
  }

  #anyNode(): NodeRef | null {
    const nodes = this.#access.nodes()
    return nodes.length === 0 ? null : this.#random.pick(nodes)
  }
}

/** Calls each node over gRPC. */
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
