/** Torus's service of one node, and the node's way of speaking to nodes of Torus: both from one hand. */
import { type Id, inArc } from '../../shared/ids'
import type { FingerSpan, NodeRef } from '../../shared/model'
import type { Arc } from '../chord/arcs'
import type { StoredRecord } from '../chord/messages'
import type { Handler, Store, Transport } from '../chord/ports'
import type { TorusMethods } from '../rpc/torus-service'
import { TorusClient } from './client'
import { type FacadeDeps, TORUS_TIMEOUT_MS } from './deps'
import { HandedOut } from './giving'
import { keyMethods } from './key-methods'
import { before, TorusPeer } from './peer'
import { ringMethods } from './ring-methods'
import { Shelf, type Shelved } from './shelf'
import { Strangers } from './strangers'
import { Taking } from './taking'
import { Translator } from './translator'

export interface FacadeOptions {
  readonly self: NodeRef
  /** Length of the successor list. */
  readonly successors: number
  readonly token: string
  hash(text: string): Id
  wall(): number
  /** Strangers left the first value: from now on some lie beside the records of the node. */
  onShelf(facade: TorusFacade): void
}

/** What the facade learns of its node once that is there. */
export interface FacadeNode {
  readonly handler: Handler
  readonly store: Pick<Store, 'range'>
  fingers(): readonly FingerSpan[]
  predecessor(): Id
  /** Start of the range that it serves; null while it serves none. */
  servedFrom(): Id | null
  keyCount(): number
  copyCount(): number
  httpPort(): number
}

/** Keys that found no other owner are looked at again after this, ms. */
const AGAIN_MS = 500
/** A node of Torus is gone so long after it gave its keys away, ms. */
const LEAVING_MS = 5000

export class TorusFacade {
  readonly strangers: Strangers
  readonly #options: FacadeOptions
  readonly #client: TorusClient
  readonly #peer: TorusPeer
  readonly #shelf: Shelf
  readonly #handedOut = new HandedOut()
  readonly #taking: Taking
  #node: FacadeNode | null = null
  #again: NodeJS.Timeout | null = null
  #closed = false

  constructor(options: FacadeOptions) {
    const { self, token, wall } = options
    this.#options = options
    this.#client = new TorusClient(token)
    this.#peer = new TorusPeer(this.#client, wall)
    this.strangers = new Strangers(this.#client)
    this.#shelf = new Shelf(wall, () => options.onShelf(this))
    this.#taking = new Taking({
      self,
      peer: this.#peer,
      shelf: this.#shelf,
      handler: () => this.#there().handler,
      held: (keyId) => this.#recordOf(keyId),
      wall,
      predecessor: () => this.#there().predecessor()
    })
  }

  /** How the node asks nodes of Torus; `links` is its way to our own. */
  translator(links: Pick<Transport, 'call'>): Translator {
    return new Translator({
      self: this.#options.self,
      links,
      client: this.#client,
      peer: this.#peer,
      strangers: this.strangers,
      taking: this.#taking,
      successors: this.#options.successors
    })
  }

  /** Somebody is about to get a range: what leavers of Torus left here of it goes ahead. */
  async giveAhead(to: NodeRef, { start, end }: Arc): Promise<void> {
    if (this.#shelf.size === 0) return
    await this.#taking.stopTaking(to)
    const items = this.#shelf.ownedWithin(start, end)
    await this.#peer.storeItems(to.address, items, TORUS_TIMEOUT_MS).catch(() => undefined)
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
      strangers: this.strangers,
      shelf: this.#shelf,
      handedOut: this.#handedOut,
      taking: this.#taking,
      left: () => this.servedChanged(),
      fingers: () => node.fingers(),
      keyCount: () => node.keyCount(),
      copyCount: () => node.copyCount(),
      httpPort: () => node.httpPort()
    }
    return { ...ringMethods(deps), ...keyMethods(deps) }
  }

  /** The node serves another range: what leavers left here of ranges that others serve now goes on to them. */
  servedChanged(): void {
    if (this.#again !== null) clearTimeout(this.#again)
    this.#again = null
    void this.#sendAll()
  }

  /** What fails, or has no other owner yet, goes a moment later. */
  async #sendAll(): Promise<void> {
    const outside = (): Shelved[] => this.#shelf.ownedOutside(this.#there().servedFrom(), this.#options.self.id)
    await Promise.all(outside().map((item) => this.#sendOn(item).catch(() => undefined)))
    if (this.#closed || this.#again !== null || outside().length === 0) return
    this.#again = setTimeout(() => this.servedChanged(), AGAIN_MS).unref()
  }

  async #sendOn({ keyId, value, atMs }: Shelved): Promise<void> {
    const { handler } = this.#there()
    const { owner } = await handler.handle('lookup', { id: keyId }, TORUS_TIMEOUT_MS)
    if (owner.id === this.#options.self.id) return
    // A leaver counts as the owner until it is gone: what it gave away must not go back to it.
    if (this.strangers.wasTorus(owner.address) && this.#options.wall() < atMs + LEAVING_MS) return
    await this.#peer.storeItems(owner.address, [{ keyId, value }], TORUS_TIMEOUT_MS)
    // Meanwhile the range may have come here.
    if (!this.#serves(keyId)) this.#shelf.delete(keyId)
  }

  #recordOf(keyId: Id): StoredRecord | undefined {
    for (const record of this.#there().store.range(before(keyId), keyId)) return record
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
