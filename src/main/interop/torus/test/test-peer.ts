/**
 * A fake Torus node for tests, with the wire format, join, stabilize, leave and quirks observed in the real program. It
 * stores keys by id only, ignores TTLs, resolves the id after the requested one, and crashes on a short id in
 * DeleteTransferredKeys.
 */
import { createHash } from 'node:crypto'
import { Server, ServerCredentials, type ServiceDefinition, status } from '@grpc/grpc-js'
import { addToId, between, type Id, inArc, SPACE_160 } from '../../../../shared/ring/ids'
import type { NodeRef } from '../../../../shared/model/types'
import { type TorusMethod, type TorusMethods, torusDefinition } from '../../../rpc/server/torus-service'
import { TorusClient } from '../client'
import { hexOf, idFromBytes, idFromHex, idToBytes, nodeFromWire, nodeToWire } from '../ids'
import { TEST_DEADLINE_MS } from '../../../util/test/deadline'

const LIST = 8

const success = { success: true }

type KeyMethods = Pick<TorusMethods, 'Get' | 'Set' | 'Delete'>
type StoreMethods = Pick<
  TorusMethods,
  'SetReplica' | 'GetReplica' | 'DeleteReplica' | 'TransferKeys' | 'DeleteTransferredKeys' | 'BulkStore'
>

export const torusHash = (text: string): Id => createHash('sha256').update(text).digest('hex').slice(0, 40)

export class TestPeer {
  readonly self: NodeRef
  readonly client = new TorusClient('')
  /** Its primary keys and its replicas of other nodes' keys, by id. */
  readonly keys = new Map<Id, Buffer>()
  readonly replicas = new Map<Id, Buffer>()
  readonly calls: TorusMethod[] = []
  predecessor: NodeRef | null = null
  successors: NodeRef[]
  readonly #server: Server
  #timer: NodeJS.Timeout | null = null

  /** Binds a node on a free port; it is alone until it joins. `stabilizeMs` is 3000 in Torus. */
  static async start(stabilizeMs = 100): Promise<TestPeer> {
    const server = new Server()
    let peer: TestPeer | null = null
    const methods = new Proxy({}, { get: (_, name: TorusMethod) => peer?.methods()[name] }) as TorusMethods
    const handlers = Object.keys(torusDefinition()).map((name) => [
      name,
      async (call: { request: never }, done: (error: object | null, answer?: object) => void) => {
        peer?.calls.push(name as TorusMethod)
        let answer: object
        try {
          answer = (await methods[name as TorusMethod](call.request, TEST_DEADLINE_MS)) as object
        } catch (cause) {
          done({ code: status.UNKNOWN, details: (cause as Error).message })
          return
        }
        done(null, answer)
      }
    ])
    server.addService(torusDefinition() as unknown as ServiceDefinition, Object.fromEntries(handlers))
    const port = await new Promise<number>((resolve, reject) =>
      server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (error, bound) =>
        error === null ? resolve(bound) : reject(error)
      )
    )
    peer = new TestPeer(server, `127.0.0.1:${port}`)
    peer.#scheduleRound(stabilizeMs)
    return peer
  }

  /** Rounds do not overlap. On a busy machine they would pile up, and delay every other call of the test. */
  #scheduleRound(afterMs: number): void {
    const repeat = (): void => {
      if (this.#timer !== null) this.#scheduleRound(afterMs)
    }
    this.#timer = setTimeout(() => void this.stabilize().then(repeat, repeat), afterMs)
  }

  private constructor(server: Server, address: string) {
    this.#server = server
    this.self = { id: torusHash(address), address }
    this.successors = [this.self]
  }

  get successor(): NodeRef {
    return this.successors[0] ?? this.self
  }

  /**
   * Joins as Torus does: finds the successor and its predecessor, fetches and deletes the keys between, then notifies.
   */
  async join(address: string): Promise<void> {
    const found = await this.client.call(address, 'FindSuccessor', { id: idToBytes(this.self.id) }, TEST_DEADLINE_MS)
    const successor = nodeFromWire(found.successor, 'successor')
    this.predecessor = null
    this.successors = [successor]
    const before = await this.client.call(successor.address, 'GetPredecessor', {}, TEST_DEADLINE_MS)
    const start = before.predecessor === null ? successor.id : idFromBytes(before.predecessor.id)
    const range = { startId: idToBytes(start), endId: idToBytes(this.self.id) }
    const { keys } = await this.client.call(successor.address, 'TransferKeys', range, TEST_DEADLINE_MS)
    for (const { key, value } of keys) this.keys.set(idFromHex(key) as Id, value)
    if (keys.length > 0) await this.client.call(successor.address, 'DeleteTransferredKeys', range, TEST_DEADLINE_MS)
    await this.client.call(successor.address, 'Notify', { node: nodeToWire(this.self) }, TEST_DEADLINE_MS)
  }

  async stabilize(): Promise<void> {
    if (this.successor.id === this.self.id) {
      if (this.predecessor === null) return
      this.successors = [this.predecessor]
    }
    const before = await this.client
      .call(this.successor.address, 'GetPredecessor', {}, TEST_DEADLINE_MS)
      .catch(() => 'dead')
    if (typeof before === 'string') {
      this.successors = this.successors.length > 1 ? this.successors.slice(1) : [this.self]
      return
    }
    if (before.predecessor !== null) {
      const between_ = nodeFromWire(before.predecessor, 'predecessor')
      const isNearer = between(this.self.id, between_.id, this.successor.id)
      if (isNearer && (await this.#isAlive(between_))) this.successors = [between_, ...this.successors]
    }
    await this.client.call(this.successor.address, 'Notify', { node: nodeToWire(this.self) }, TEST_DEADLINE_MS)
    const more = await this.client.call(this.successor.address, 'GetSuccessorList', {}, TEST_DEADLINE_MS)
    const list = more.successors.map((node) => nodeFromWire(node, 'successor')).filter(({ id }) => id !== this.self.id)
    this.successors = [this.successor, ...list.filter(({ id }) => id !== this.successor.id)].slice(0, LIST)
    const { predecessor } = this
    if (predecessor !== null && !(await this.#isAlive(predecessor))) this.predecessor = null
  }

  #isAlive({ address }: NodeRef): Promise<boolean> {
    return this.client.call(address, 'Ping', { message: 'health_check' }, TEST_DEADLINE_MS).then(
      () => true,
      () => false
    )
  }

  /** Leaves as Torus's protocol specifies: sends the keys to the successor, then the notices. */
  async leave(): Promise<void> {
    const items = Object.fromEntries([...this.keys].map(([id, value]) => [hexOf(id), value]))
    if (this.keys.size > 0) await this.client.call(this.successor.address, 'BulkStore', { items }, TEST_DEADLINE_MS)
    const { predecessor, successor, client } = this
    if (predecessor !== null) {
      const toPredecessor = { newSuccessor: nodeToWire(successor) }
      await client.call(predecessor.address, 'NotifyPredecessorLeaving', toPredecessor, TEST_DEADLINE_MS)
      const toSuccessor = { newPredecessor: nodeToWire(predecessor) }
      await client.call(successor.address, 'NotifySuccessorLeaving', toSuccessor, TEST_DEADLINE_MS)
    }
    const leavingNode = nodeToWire(this.self)
    for (const { address } of this.successors) {
      await client.call(address, 'NotifyNodeLeaving', { leavingNode }, TEST_DEADLINE_MS).catch(() => undefined)
    }
    this.crash()
  }

  crash(): void {
    if (this.#timer !== null) clearTimeout(this.#timer)
    this.#timer = null
    this.#server.forceShutdown()
    this.client.close()
  }

  /** Torus's FindSuccessor, including its off-by-one id. */
  async findSuccessor(wanted: Id): Promise<NodeRef> {
    const id = addToId(SPACE_160, wanted, 1n)
    if (inArc(this.self.id, id, this.successor.id)) return this.successor
    const nearer = [...this.successors].reverse().filter((ref) => between(this.self.id, ref.id, id))
    let closest: NodeRef | undefined
    for (const ref of nearer) if (closest === undefined && (await this.#isAlive(ref))) closest = ref
    if (closest === undefined) return this.successor
    const found = await this.client.call(closest.address, 'FindSuccessor', { id: idToBytes(id) }, TEST_DEADLINE_MS)
    return nodeFromWire(found.successor, 'successor')
  }

  methods(): TorusMethods {
    return { ...this.#ringMethods(), ...this.#keyMethods(), ...this.#storeMethods() }
  }

  #ringMethods(): Omit<TorusMethods, keyof KeyMethods | keyof StoreMethods> {
    const { self } = this
    return {
      FindSuccessor: async ({ id }) => {
        if (id.length === 0) throw new Error('id cannot be empty')
        return { successor: nodeToWire(await this.findSuccessor(idFromBytes(id))) }
      },
      FindSuccessorWithPath: async ({ id }) => ({
        successor: nodeToWire(await this.findSuccessor(idFromBytes(id))),
        path: [nodeToWire(self)]
      }),
      GetPredecessor: () => (this.predecessor === null ? {} : { predecessor: nodeToWire(this.predecessor) }),
      GetSuccessorList: () => ({ successors: this.successors.map(nodeToWire) }),
      Notify: ({ node }) => {
        const ref = nodeFromWire(node, 'node')
        if (this.predecessor === null || inArc(this.predecessor.id, ref.id, self.id)) this.predecessor = ref
        return success
      },
      Ping: () => ({ message: 'pong', timestamp: 1 }),
      GetNodeInfo: () => ({
        node: { ...nodeToWire(self), keyCount: this.keys.size, replicaCount: this.replicas.size }
      }),
      ClosestPrecedingFinger: ({ id }) => {
        const wanted = idFromBytes(id)
        return {
          node: nodeToWire([...this.successors].reverse().find((ref) => between(self.id, ref.id, wanted)) ?? self)
        }
      },
      LookupPath: async ({ key }) => ({
        key,
        keyHash: idToBytes(torusHash(key)),
        responsibleNode: nodeToWire(await this.findSuccessor(torusHash(key))),
        path: [nodeToWire(self)],
        hops: 0
      }),
      GetFingerTable: () => ({ entries: this.successors.map((ref, index) => ({ node: nodeToWire(ref), index })) }),
      NotifyPredecessorLeaving: ({ newSuccessor }) => {
        this.successors = [nodeFromWire(newSuccessor, 'new_successor')]
        return success
      },
      NotifySuccessorLeaving: ({ newPredecessor }) => {
        this.predecessor = nodeFromWire(newPredecessor, 'new_predecessor')
        return success
      },
      NotifyNodeLeaving: ({ leavingNode }) => {
        const gone = nodeFromWire(leavingNode, 'leaving_node')
        this.successors = this.successors.filter(({ id }) => id !== gone.id)
        return success
      }
    }
  }

  #keyMethods(): KeyMethods {
    const { self } = this
    return {
      Get: async ({ key }) => {
        const owner = await this.findSuccessor(torusHash(key))
        if (owner.id !== self.id) return this.client.call(owner.address, 'Get', { key }, TEST_DEADLINE_MS)
        const value = this.keys.get(torusHash(key))
        return { value: value ?? Buffer.alloc(0), found: value !== undefined }
      },
      Set: async ({ key, value }) => {
        const owner = await this.findSuccessor(torusHash(key))
        if (owner.id !== self.id) return this.client.call(owner.address, 'Set', { key, value }, TEST_DEADLINE_MS)
        this.keys.set(torusHash(key), value)
        const { address } = this.successor
        if (address !== self.address) {
          const copy = { key: hexOf(torusHash(key)), value }
          await this.client.call(address, 'SetReplica', copy, TEST_DEADLINE_MS)
        }
        return success
      },
      Delete: async ({ key }) => {
        const owner = await this.findSuccessor(torusHash(key))
        if (owner.id !== self.id) return this.client.call(owner.address, 'Delete', { key }, TEST_DEADLINE_MS)
        this.keys.delete(torusHash(key))
        // Torus sends the key where it should send the id.
        await this.client.call(this.successor.address, 'DeleteReplica', { key }, TEST_DEADLINE_MS)
        return success
      }
    }
  }

  #storeMethods(): StoreMethods {
    const stored = (key: string): Id => idFromHex(key) as Id
    const inRange = ({ startId, endId }: { startId: Buffer; endId: Buffer }): [Id, Buffer][] => {
      if (startId.length === 0 || endId.length === 0) throw new Error('id cannot be empty')
      return [...this.keys].filter(([id]) => inArc(idFromBytes(startId), id, idFromBytes(endId)))
    }
    return {
      SetReplica: ({ key, value }) => {
        this.replicas.set(stored(key), value)
        return success
      },
      GetReplica: ({ key }) => {
        const value = this.replicas.get(stored(key))
        return { value: value ?? Buffer.alloc(0), found: value !== undefined }
      },
      DeleteReplica: ({ key }) => {
        this.replicas.delete(idFromHex(key) ?? key)
        return success
      },
      TransferKeys: (range) => {
        const keys = inRange(range).map(([id, value]) => ({ key: hexOf(id), value }))
        return { keys, count: keys.length }
      },
      DeleteTransferredKeys: (range) => {
        if ([range.startId, range.endId].some((id) => hexOf(idFromBytes(id)).length < 8)) {
          this.crash()
          throw new Error('panic: slice bounds out of range')
        }
        const gone = inRange(range)
        for (const [id] of gone) this.keys.delete(id)
        return { success: true, count: gone.length }
      },
      BulkStore: ({ items }) => {
        for (const [key, value] of Object.entries(items)) this.keys.set(stored(key), value)
        return { success: true, count: Object.keys(items).length }
      }
    }
  }
}
