/** One node's interoperation with Torus: its Torus service, the adapter for its calls, and their shared state. */
import { clockwiseFrom, type Id, inArc } from '../../../shared/ring/ids'
import type { FingerSpan, NodeRef } from '../../../shared/model/types'
import { type Arc, idBefore } from '../../chord/arcs'
import { ChordError } from '../../chord/errors'
import type { StoredRecord } from '../../chord/messages'
import type { Handler, Store, Transport } from '../../chord/ports'
import type { Credentials } from '../../rpc/security/credentials'
import type { TorusMethods } from '../../rpc/server/torus-service'
import { TorusClient, TORUS_TIMEOUT_MS } from './client'
import type { FacadeDeps } from './deps'
import { RangeExport } from './range-export'
import { keyMethods } from './key-methods'
import { TorusPeer } from './peer'
import { ringMethods } from './ring-methods'
import { UnnamedValueStore, type UnnamedValue } from './unnamed-values'
import { speaksAnother, TorusDetection } from './detection'
import { RangeImport } from './range-import'
import { TorusAdapter } from './adapter'

export interface FacadeOptions {
  readonly self: NodeRef
  /** Length of the successor list. */
  readonly successors: number
  readonly token: string
  readonly credentials: Credentials | undefined
  hash(text: string): Id
  wall(): number
  /** Called when Torus nodes leave the first unnamed value beside the node's records. */
  onUnnamedValues(facade: TorusFacade): void
}

/** What the facade needs from its node, available once the node exists. */
export interface FacadeNode {
  readonly handler: Handler
  readonly store: Pick<Store, 'range'>
  fingers(): readonly FingerSpan[]
  predecessor(): Id
  /** The start of the served range; null while it serves none. */
  servedFrom(): Id | null
  /** The ring's replication factor. */
  replicas(): number
  leaves(): boolean
  keyCount(): number
  replicaCount(): number
  httpPort(): number
}

/** How often to forward keys that the node does not serve. */
const AGAIN_MS = 500
/** Keys are forwarded no sooner than this after arrival, when a leaving node that sent them is gone. */
const LEAVING_MS = 5000

export class TorusFacade {
  readonly detection: TorusDetection
  readonly #options: FacadeOptions
  readonly #client: TorusClient
  readonly #peer: TorusPeer
  readonly #unnamedValues: UnnamedValueStore
  readonly #rangeExport = new RangeExport()
  readonly #givenTo = new WeakMap<UnnamedValue, Id>()
  readonly #rangeImport: RangeImport
  #node: FacadeNode | null = null
  #again: NodeJS.Timeout | null = null
  #closed = false

  constructor(options: FacadeOptions) {
    const { self, token, wall } = options
    this.#options = options
    this.#client = new TorusClient(token, options.credentials)
    this.#peer = new TorusPeer(this.#client, wall)
    this.detection = new TorusDetection(this.#client)
    this.#unnamedValues = new UnnamedValueStore(wall, () => options.onUnnamedValues(this))
    this.#rangeImport = new RangeImport({
      self,
      peer: this.#peer,
      unnamedValues: this.#unnamedValues,
      handler: () => this.#attached().handler,
      held: (keyId) => this.#recordOf(keyId),
      serves: (keyId) => this.#serves(keyId),
      wall,
      onUnnamedStored: () => this.servedChanged(),
      predecessor: () => this.#attached().predecessor()
    })
  }

  /** Creates the adapter for calls to Torus nodes. `links` is the transport to lab nodes. */
  translator(links: Pick<Transport, 'call'>): TorusAdapter {
    return new TorusAdapter({
      self: this.#options.self,
      links,
      client: this.#client,
      peer: this.#peer,
      detection: this.detection,
      taking: this.#rangeImport,
      successors: this.#options.successors
    })
  }

  /** Called before a range is compared with a peer. If the peer will serve it, sends the unnamed values ahead. */
  async giveAhead(to: NodeRef, { start, end }: Arc, onAnswer: () => void): Promise<void> {
    if (this.#unnamedValues.size === 0) return
    // A node that is only a replica would send them back seconds later, overwriting newer writes and deletes.
    if (to.id !== end && this.#attached().replicas() > 1 && !this.#attached().leaves()) return
    await this.#rangeImport.stopTaking(to)
    // A Torus node keeps whichever value arrives last, so a replica from Torus must not follow this node's record.
    const isServed = (keyId: Id): boolean => this.#serves(keyId) && this.#recordOf(keyId) === undefined
    const items = this.#unnamedValues.where(
      ({ keyId, owned }) => inArc(start, keyId, end) && (owned || isServed(keyId))
    )
    try {
      await this.#peer.storeItems(to.address, items, TORUS_TIMEOUT_MS, onAnswer)
      for (const item of items) this.#givenTo.set(item, to.id)
    } catch (cause) {
      // A node without the Torus service cannot accept unnamed values.
      if (!speaksAnother(ChordError.from(cause))) throw cause
    }
  }

  /**
   * Turns the unnamed value at `keyId` into a record, using the key from the first request for it. Returns undefined if
   * there is no such value or the node does not serve the id.
   */
  adopt(keyId: Id, key: string): StoredRecord | undefined {
    const item = this.#serves(keyId) ? this.#unnamedValues.get(keyId) : null
    if (item === null) return undefined
    const { value, expiresAtMs, atMs } = item
    const version = { wallMs: atMs, counter: 0, writer: this.#options.self.id }
    return { keyId, key, value, version, expiresAtMs, deleted: false, operation: '', existed: false, forkedAtMs: 0 }
  }

  /** Drops the unnamed value at `keyId`, which a local write supersedes. */
  outrank(keyId: Id): void {
    this.#unnamedValues.delete(keyId)
  }

  /** Attaches the node and returns the service's methods. */
  methods(node: FacadeNode): TorusMethods {
    this.#node = node
    const { self, hash, wall } = this.#options
    const deps: FacadeDeps = {
      self,
      hash,
      wall,
      handler: node.handler,
      store: node.store,
      detection: this.detection,
      unnamedValues: this.#unnamedValues,
      handedOut: this.#rangeExport,
      taking: this.#rangeImport,
      fingers: () => node.fingers(),
      keyCount: () => node.keyCount(),
      replicaCount: () => node.replicaCount(),
      httpPort: () => node.httpPort()
    }
    return { ...ringMethods(deps), ...keyMethods(deps) }
  }

  /** Forwards unnamed values outside the served range to their owners. Call it when either changes. */
  servedChanged(): void {
    if (this.#closed || this.#again !== null || this.#unnamedValues.size === 0) return
    const send = async (): Promise<void> => {
      await this.#sendOn()
      this.#again = null
      if (this.#unserved().length > 0) this.servedChanged()
    }
    this.#again = setTimeout(() => void send(), AGAIN_MS).unref()
  }

  #unserved(): UnnamedValue[] {
    return this.#unnamedValues.where(({ keyId, owned }) => owned && !this.#serves(keyId))
  }

  /** Forwards to one owner at a time, clockwise. Failures are retried later. */
  async #sendOn(): Promise<void> {
    const { self, wall } = this.#options
    const order = clockwiseFrom(self.id)
    let due = this.#unserved().filter(({ atMs }) => wall() >= atMs + LEAVING_MS)
    due.sort((a, b) => order(a.keyId, b.keyId))
    for (let [first] = due; first !== undefined && !this.#closed; [first] = due) {
      const { keyId } = first
      const owner = await this.#ownerOf(keyId)
      if (owner === null) return
      const isTheirs = (item: UnnamedValue): boolean => inArc(idBefore(keyId), item.keyId, owner.id)
      if (owner.id !== self.id) await this.#sendTo(owner, due.filter(isTheirs)).catch(() => undefined)
      due = due.filter((item) => !isTheirs(item))
    }
  }

  async #ownerOf(id: Id): Promise<NodeRef | null> {
    try {
      return (await this.#attached().handler.handle('lookup', { id }, TORUS_TIMEOUT_MS)).owner
    } catch {
      return null
    }
  }

  async #sendTo(owner: NodeRef, items: readonly UnnamedValue[]): Promise<void> {
    // Values that were sent ahead may have been overwritten there since.
    const unsent = items.filter((item) => this.#givenTo.get(item) !== owner.id)
    await this.#peer.storeItems(owner.address, unsent, TORUS_TIMEOUT_MS)
    // The range, or a newer value, may have arrived here in the meantime.
    for (const item of items)
      if (!this.#serves(item.keyId) && this.#unnamedValues.get(item.keyId) === item)
        this.#unnamedValues.delete(item.keyId)
  }

  #recordOf(keyId: Id): StoredRecord | undefined {
    for (const record of this.#attached().store.range(idBefore(keyId), keyId)) return record
    return undefined
  }

  #serves(keyId: Id): boolean {
    const from = this.#node?.servedFrom() ?? null
    return from !== null && inArc(from, keyId, this.#options.self.id)
  }

  close(): void {
    this.#closed = true
    if (this.#again !== null) clearTimeout(this.#again)
    this.#rangeImport.close()
    this.#client.close()
  }

  #attached(): FacadeNode {
    if (this.#node === null) throw new Error('facade has no node yet')
    return this.#node
  }
}
