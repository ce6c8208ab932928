/** Custom nodes that act only when a test tells them to, so that the test decides the order of calls and replies. */
import { randomBytes } from 'node:crypto'
import { onTestFinished } from 'vitest'
import type { NodeRef } from '../../../../shared/model/types'
import { addToId, clockwiseFrom, type Id, SPACE_160 } from '../../../../shared/ring/ids'
import type { Arc } from '../../../chord/arcs'
import type { Method, RequestOf, ResponseOf, StoredRecord } from '../../../chord/messages'
import { recordWith } from '../../../chord/test/testing'
import { RingClient } from '../../../rpc/client/client'
import { hashId } from '../../../rpc/wire/hash'
import { TEST_DEADLINE_MS } from '../../../util/test/deadline'
import { type CustomHandlers, CustomServer } from '../custom-server'
import { keyWithin } from '../samples'

/** The id that lies `eighths` eighths of the circle after `origin`. */
export const eighthsAfter = (origin: Id, eighths: number): Id => addToId(SPACE_160, origin, BigInt(eighths) << 157n)

/** A record whose key lies in the arc. */
export function recordIn({ start, end }: Arc, value: string, wallMs = Date.now()): StoredRecord {
  const key = keyWithin(start, end, 'key') as string
  const version = { wallMs, counter: 0, writer: end }
  return recordWith({ key, keyId: hashId(SPACE_160, key), value: Buffer.from(value), version })
}

/** The scripted nodes of a ring. Their pointers are always right for the nodes that they know. */
export class ScriptedRing {
  readonly #members = new Map<Id, NodeRef>()
  readonly #clients = new Map<string, RingClient>()

  constructor() {
    onTestFinished(() => this.#clients.forEach((client) => client.close()))
  }

  /** Starts a node. It answers no lookup until it gets an id from `enter`. */
  async start(): Promise<ScriptedNode> {
    const node = await ScriptedNode.start(this)
    onTestFinished(() => node.stop())
    return node
  }

  /** Starts a node with this id. */
  async add(id: Id): Promise<ScriptedNode> {
    return (await this.start()).enter(id)
  }

  learn({ id, address }: NodeRef): void {
    this.#members.set(id, { id, address })
  }

  forget(id: Id): void {
    this.#members.delete(id)
  }

  /** The members clockwise, beginning with the owner of `id`. */
  from(id: Id): NodeRef[] {
    const order = clockwiseFrom(addToId(SPACE_160, id, SPACE_160.size - 1n))
    return [...this.#members.values()].sort((a, b) => order(a.id, b.id))
  }

  call<M extends Method>({ address }: NodeRef, method: M, request: RequestOf<M>): Promise<ResponseOf<M>> {
    const client = this.#clients.get(address) ?? new RingClient(address, { timeoutMs: TEST_DEADLINE_MS })
    this.#clients.set(address, client)
    return client.call(method, request)
  }
}

/** Holds replies back until the test opens it. */
export interface Gate {
  /** Resolves when a call is waiting. */
  readonly reached: Promise<void>
  open(): void
}

export class ScriptedNode implements NodeRef {
  id: Id = ''
  address = ''
  /** The start of the range that it reports. */
  servedFrom: Id | null = null
  /** How often it has reported that range. */
  reports = 0
  readonly records = new Map<string, StoredRecord>()
  /** Runs before each reply to a last call, and may delay it or throw. */
  beforeLastReply: () => Promise<void> | void = () => {}
  readonly #life = randomBytes(16).toString('hex')
  readonly #ring: ScriptedRing
  readonly #entered = Promise.withResolvers<void>()
  #server: CustomServer | null = null

  static async start(ring: ScriptedRing): Promise<ScriptedNode> {
    const node = new ScriptedNode(ring)
    node.#server = await CustomServer.start(node.#answers())
    node.address = node.#server.address
    return node
  }

  private constructor(ring: ScriptedRing) {
    this.#ring = ring
  }

  enter(id: Id): this {
    this.id = id
    this.#ring.learn(this)
    this.#entered.resolve()
    return this
  }

  /** From now on it refuses connections, like a node that has left or died. */
  stop(): void {
    this.#ring.forget(this.id)
    this.#server?.close()
  }

  /** It still accepts ranges, but their senders do not learn that until the gate opens. */
  holdLastReplies(): Gate {
    const [reached, opened] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
    this.beforeLastReply = () => {
      reached.resolve()
      return opened.promise
    }
    return { reached: reached.promise, open: opened.resolve }
  }

  async notify(to: NodeRef): Promise<void> {
    this.#ring.learn(to)
    await this.#ring.call(to, 'notify', { node: this.#ref, life: this.#life, copies: 1 })
  }

  /** Sends records of a range, without the last call. */
  send(to: NodeRef, arc: Arc, records: StoredRecord[]): Promise<unknown> {
    return this.#bring(to, arc, records, false)
  }

  /** Makes the last call of a hand-off. */
  finish(to: NodeRef, arc: Arc): Promise<unknown> {
    return this.#bring(to, arc, [], true)
  }

  /** Makes all calls of a hand-off. The test decides when the reply changes `servedFrom`. */
  async give(to: NodeRef, arc: Arc, records: StoredRecord[]): Promise<void> {
    await this.send(to, arc, records)
    await this.finish(to, arc)
  }

  #bring(to: NodeRef, { start, end }: Arc, records: StoredRecord[], whole: boolean): Promise<unknown> {
    const from = { id: this.id, life: this.#life }
    return this.#ring.call(to, 'bringHome', { from, records, range: { start, end, whole } })
  }

  get #ref(): NodeRef {
    return { id: this.id, address: this.address }
  }

  #answers(): CustomHandlers {
    return {
      ping: () => ({ node: this.#ref, life: this.#life }),
      neighbours: () => {
        const node = this.#ref
        const successors = this.#ring.from(node.id).slice(1)
        this.reports++
        const place = { predecessor: successors.at(-1) ?? node, successors, servedFrom: this.servedFrom }
        return { node, life: this.#life, ...place, copies: 0, replicasChanges: 0, serial: 0 }
      },
      notify: ({ node }) => {
        this.#ring.learn(node)
        return {}
      },
      route: async ({ id }) => {
        await this.#entered.promise
        const members = this.#ring.from(id)
        const [owner = this.#ref, before = this.#ref] = [members[0], members.at(-1)]
        return { kind: 'owner', owner, predecessor: before.id, via: 'owner' }
      },
      bringHome: async ({ records, range }) => {
        for (const record of records) this.records.set(record.key, record)
        if (range?.whole !== true) return { refused: [] }
        if (range.end === (this.servedFrom ?? this.id)) this.servedFrom = range.start
        await this.beforeLastReply()
        return { refused: [] }
      }
    }
  }
}
