/** Torus's service of one node, and the node's way of speaking to nodes of Torus: both from one hand. */
import { clockwiseFrom, type Id, inArc } from '../../../shared/ids'
import type { FingerSpan, NodeRef } from '../../../shared/model'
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
import { UnnamedValueStore, type Shelved } from './unnamed-values'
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
  /** Strangers left the first value: from now on some lie beside the records of the node. */
  onUnnamedValues(facade: TorusFacade): void
}

/** What the facade learns of its node once that is there. */
export interface FacadeNode {
  readonly handler: Handler
  readonly store: Pick<Store, 'range'>
  fingers(): readonly FingerSpan[]
  predecessor(): Id
  /** Start of the range that it serves; null while it serves none. */
  servedFrom(): Id | null
  /** How many copies of each record the ring keeps. */
  copies(): number
  leaves(): boolean
  keyCount(): number
  copyCount(): number
  httpPort(): number
}

/** How often keys that the node does not serve are sent on, ms. */
const AGAIN_MS = 500
/** Keys are sent on no sooner than this after they came, ms: by then a leaver that gave them is gone. */
const LEAVING_MS = 5000

export class TorusFacade {
  readonly detection: TorusDetection
  readonly #options: FacadeOptions
  readonly #client: TorusClient
  readonly #peer: TorusPeer
  readonly #shelf: UnnamedValueStore
  readonly #handedOut = new RangeExport()
  readonly #givenTo = new WeakMap<Shelved, Id>()
  readonly #taking: RangeImport
  #node: FacadeNode | null = null
  #again: NodeJS.Timeout | null = null
  #closed = false

  constructor(options: FacadeOptions) {
    const { self, token, wall } = options
    this.#options = options
    this.#client = new TorusClient(token, options.credentials)
    this.#peer = new TorusPeer(this.#client, wall)
    this.detection = new TorusDetection(this.#client)
    this.#shelf = new UnnamedValueStore(wall, () => options.onUnnamedValues(this))
    this.#taking = new RangeImport({
      self,
      peer: this.#peer,
      unnamedValues: this.#shelf,
      handler: () => this.#there().handler,
      held: (keyId) => this.#recordOf(keyId),
      serves: (keyId) => this.#serves(keyId),
      wall,
      shelved: () => this.servedChanged(),
      predecessor: () => this.#there().predecessor()
    })
  }

  /** How the node asks nodes of Torus; `links` is its way to our own. */
  translator(links: Pick<Transport, 'call'>): TorusAdapter {
    return new TorusAdapter({
      self: this.#options.self,
      links,
      client: this.#client,
      peer: this.#peer,
      detection: this.detection,
      taking: this.#taking,
      successors: this.#options.successors
    })
  }

  /** A peer is asked what it holds of a range. If it is to serve that range, the keys without names go ahead. */
  async giveAhead(to: NodeRef, { start, end }: Arc, onAnswer: () => void): Promise<void> {
    if (this.#shelf.size === 0) return
    // A mere member would send them back seconds later, over what was written or deleted meanwhile.
    if (to.id !== end && this.#there().copies() > 1 && !this.#there().leaves()) return
    await this.#taking.stopTaking(to)
    const items = this.#shelf.where(({ keyId, owned }) => inArc(start, keyId, end) && (owned || this.#serves(keyId)))
    try {
      await this.#peer.storeItems(to.address, items, TORUS_TIMEOUT_MS, onAnswer)
      for (const item of items) this.#givenTo.set(item, to.id)
    } catch (cause) {
      // A node without Torus's service can take no key without its name.
      if (!speaksAnother(ChordError.from(cause))) throw cause
    }
  }

  /**
   * Makes a record of what strangers left under an id, where the node serves it: the first who asks for it knows its name.
   * Undefined where nothing lies.
   */
  adopt(keyId: Id, key: string): StoredRecord | undefined {
    const item = this.#serves(keyId) ? this.#shelf.get(keyId) : null
    if (item === null) return undefined
    const { value, expiresAtMs, atMs } = item
    const version = { wallMs: atMs, counter: 0, writer: this.#options.self.id }
    return { keyId, key, value, version, expiresAtMs, deleted: false, operation: '', existed: false, partedMs: 0 }
  }

  /** What is written here is newer than what strangers left of the same key. */
  outrank(keyId: Id): void {
    this.#shelf.delete(keyId)
  }

  /** The service, once the node is there. */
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
      unnamedValues: this.#shelf,
      handedOut: this.#handedOut,
      taking: this.#taking,
      fingers: () => node.fingers(),
      keyCount: () => node.keyCount(),
      copyCount: () => node.copyCount(),
      httpPort: () => node.httpPort()
    }
    return { ...ringMethods(deps), ...keyMethods(deps) }
  }

  /** The node serves another range, or got keys without names: those that it does not serve go on to their owners. */
  servedChanged(): void {
    if (this.#closed || this.#again !== null || this.#shelf.size === 0) return
    const send = async (): Promise<void> => {
      await this.#sendOn()
      this.#again = null
      if (this.#unserved().length > 0) this.servedChanged()
    }
    this.#again = setTimeout(() => void send(), AGAIN_MS).unref()
  }

  #unserved(): Shelved[] {
    return this.#shelf.where(({ keyId, owned }) => owned && !this.#serves(keyId))
  }

  /** One owner after the other, clockwise. What fails is tried again later. */
  async #sendOn(): Promise<void> {
    const { self, wall } = this.#options
    const order = clockwiseFrom(self.id)
    let due = this.#unserved().filter(({ atMs }) => wall() >= atMs + LEAVING_MS)
    due.sort((a, b) => order(a.keyId, b.keyId))
    for (let [first] = due; first !== undefined && !this.#closed; [first] = due) {
      const { keyId } = first
      const owner = await this.#ownerOf(keyId)
      if (owner === null) return
      const isTheirs = (item: Shelved): boolean => inArc(idBefore(keyId), item.keyId, owner.id)
      if (owner.id !== self.id) await this.#sendTo(owner, due.filter(isTheirs)).catch(() => undefined)
      due = due.filter((item) => !isTheirs(item))
    }
  }

  async #ownerOf(id: Id): Promise<NodeRef | null> {
    try {
      return (await this.#there().handler.handle('lookup', { id }, TORUS_TIMEOUT_MS)).owner
    } catch {
      return null
    }
  }

  async #sendTo(owner: NodeRef, items: readonly Shelved[]): Promise<void> {
    // What went ahead may have been written again there.
    const unsent = items.filter((item) => this.#givenTo.get(item) !== owner.id)
    await this.#peer.storeItems(owner.address, unsent, TORUS_TIMEOUT_MS)
    // Meanwhile the range, or another value, may have come here.
    for (const item of items)
      if (!this.#serves(item.keyId) && this.#shelf.get(item.keyId) === item) this.#shelf.delete(item.keyId)
  }

  #recordOf(keyId: Id): StoredRecord | undefined {
    for (const record of this.#there().store.range(idBefore(keyId), keyId)) return record
    return undefined
  }

  #serves(keyId: Id): boolean {
    const from = this.#node?.servedFrom() ?? null
    return from !== null && inArc(from, keyId, this.#options.self.id)
  }

  close(): void {
    this.#closed = true
    if (this.#again !== null) clearTimeout(this.#again)
    this.#taking.close()
    this.#client.close()
  }

  #there(): FacadeNode {
    if (this.#node === null) throw new Error('facade has no node yet')
    return this.#node
  }
}
