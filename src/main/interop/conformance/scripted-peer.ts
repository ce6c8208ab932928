/** The partner: a minimal scripted node that records the calls of the node under test. */
import { randomBytes } from 'node:crypto'
import { addToId, type Id, inArc, SPACE_160 } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import { type Arc, covered, coveredFrom } from '../../chord/arcs'
import { isVisible, nextVersion, replaces } from '../../chord/records/records'
import { ChordError } from '../../chord/errors'
import type { DataReply, Method, RequestOf, StoredRecord } from '../../chord/messages'
import { hashId } from '../../rpc/wire/hash'
import { type CustomHandlers, CustomServer } from './custom-server'

const QUARTER = 1n << 158n
/** How many ports to try for a suitable id. */
const MOST_PORTS = 64

/** Validates a key's id, as every owner does. */
function checkKey(key: string, id: Id): void {
  if (hashId(SPACE_160, key) !== id) throw new ChordError('invalid', `id is not the hash of its key: ${id}`)
}

export class Partner {
  /** Its id and address, valid once it has started. */
  self: NodeRef
  readonly life = randomBytes(16).toString('hex')
  readonly records = new Map<string, StoredRecord>()
  /** Whether the node has notified the partner as its successor. */
  isNotified = false
  /** The ranges that the node handed off and marked whole. The partner's range may arrive in parts, nearest first. */
  readonly given: Arc[] = []
  /** The sender ids in the hand-off calls, and the largest total size of values in one call. */
  readonly givers = new Set<string>()
  mostBytes = 0
  /** The first request that the partner rejected. */
  refused: { method: Method; message: string } | null = null
  readonly #of: NodeRef
  #server: CustomServer | null = null
  #servedFrom: Id | null = null
  #predecessor: NodeRef
  /** Releases the withheld reply to the last call of a range. */
  #accept: () => void = () => undefined
  readonly #accepted = new Promise<void>((accept) => {
    this.#accept = accept
  })

  /** Starts a partner on a free port of 127.0.0.1 whose id is at least a quarter of the ring away from the node. */
  static async start(of: NodeRef): Promise<Partner> {
    const [from, to] = [1n, 3n].map((n) => addToId(SPACE_160, of.id, n * QUARTER)) as [Id, Id]
    // Half of all ports qualify.
    for (let i = 0; i < MOST_PORTS; i++) {
      const partner = new Partner(of)
      const server = await CustomServer.start(partner.#answers(), (method, { message }) => {
        partner.refused ??= { method, message }
      })
      const id = hashId(SPACE_160, server.address)
      partner.#server = server
      partner.self = { id, address: server.address }
      partner.#predecessor = partner.self
      if (inArc(from, id, to)) return partner
      partner.close()
    }
    throw new Error(`no port gives the partner a suitable id, ports tried: ${MOST_PORTS}`)
  }

  private constructor(of: NodeRef) {
    this.#of = of
    this.self = of
    this.#predecessor = of
  }

  /** The notify that it sends to its successor in each round until it has a range. */
  get introduction(): RequestOf<'notify'> {
    return { node: this.self, life: this.life, copies: 1 }
  }

  /** The partner's range: from the node under test to itself. */
  get range(): Arc {
    return { start: this.#of.id, end: this.self.id }
  }

  get hasAll(): boolean {
    return covered(this.range, this.given)
  }

  /** Acknowledges the hand-off, after which the partner serves the range. */
  accept(): void {
    this.#accept()
  }

  close(): void {
    this.#accept()
    this.#server?.close()
  }

  #answers(): CustomHandlers {
    const node = this.#of
    return {
      ping: () => ({ node: this.self, life: this.life }),
      neighbours: () => ({
        node: this.self,
        life: this.life,
        predecessor: this.#predecessor,
        successors: [node],
        servedFrom: this.#servedFrom,
        copies: 0,
        replicasChanges: 0,
        serial: 0
      }),
      notify: (request) => {
        this.#predecessor = request.node
        this.isNotified = true
        return {}
      },
      route: ({ id }) =>
        inArc(node.id, id, this.self.id)
          ? { kind: 'owner', owner: this.self, predecessor: node.id, via: 'owner' }
          : { kind: 'owner', owner: node, predecessor: this.self.id, via: 'successor' },
      read: ({ key, keyId }) => {
        checkKey(key, keyId)
        const record = this.records.get(key)
        return { kind: 'found', record: isVisible(record, Date.now()) ? record : null }
      },
      write: (request) => {
        checkKey(request.key, request.keyId)
        return this.#write(request)
      },
      bringHome: (request) => this.#take(request)
    }
  }

  #write({ keyId, key, value, expiresAtMs, deleted, operation }: RequestOf<'write'>): DataReply {
    const held = this.records.get(key)
    const answer = { kind: 'written' as const, copies: 0, members: 0 }
    if (held !== undefined && operation !== '' && held.operation === operation)
      return { ...answer, version: held.version, existed: held.existed }
    const existed = isVisible(held, Date.now())
    const none = { wallMs: 0, counter: 0, writer: this.self.id }
    const version = nextVersion(this.self.id, Date.now(), none, held?.version)
    this.records.set(key, { keyId, key, value, expiresAtMs, deleted, operation, version, existed, forkedAtMs: 0 })
    return { ...answer, version, existed }
  }

  async #take({ from, records, range }: RequestOf<'bringHome'>): Promise<{ refused: number[] }> {
    this.givers.add(from.id)
    this.mostBytes = Math.max(
      this.mostBytes,
      records.reduce((sum, { value }) => sum + value.length, 0)
    )
    for (const record of records)
      if (replaces(record, this.records.get(record.key))) this.records.set(record.key, record)
    if (range?.whole === true) {
      const isBeside = range.end === (this.#servedFrom ?? this.self.id) || covered(range, this.given)
      if (!isBeside && covered(range, [this.range]))
        throw new ChordError('refused', `range does not lie beside mine: ${range.end}`)
      this.given.push(range)
      if (this.hasAll) await this.#accepted
      this.#servedFrom = coveredFrom(this.given, this.self.id)
    }
    return { refused: [] }
  }
}
