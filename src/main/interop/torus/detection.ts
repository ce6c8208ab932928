/** Detects which peers are Torus nodes by calling them, never from another node's claim. */
import type { Id } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import { ChordError } from '../../chord/errors'
import { RingClient } from '../../rpc/client/client'
import type { TorusClient } from './client'
import { idFromBytes } from './ids'

/** The timeout of the calls that identify a node. */
const IDENTIFY_MS = 2000
/** The maximum number of Torus nodes to remember. A ring with more is hardly a lab's ring. */
const MAX_KNOWN = 256

type Kind = 'own' | 'torus'

export class TorusDetection {
  readonly #client: TorusClient
  /** The ids of Torus nodes, by `host:port`. */
  readonly #known = new Map<string, Id>()
  readonly #pending = new Map<string, Promise<{ kind: Kind; id: Id }>>()
  #onChange: () => void = () => {}

  constructor(client: TorusClient) {
    this.#client = client
  }

  /** Calls `listener` when a Torus node is detected or forgotten. */
  onChange(listener: () => void): void {
    this.#onChange = listener
  }

  isTorus(address: string): boolean {
    return this.#known.has(address)
  }

  all(): NodeRef[] {
    return [...this.#known].map(([address, id]) => ({ id, address }))
  }

  /** Identifies the node at `address`. Rejects with ChordError if it does not answer or is of neither kind. */
  meet(address: string): Promise<{ kind: Kind; id: Id }> {
    const known = this.#known.get(address)
    if (known !== undefined) return Promise.resolve({ kind: 'torus', id: known })
    let pending = this.#pending.get(address)
    if (pending === undefined) {
      pending = this.#identify(address).finally(() => this.#pending.delete(address))
      this.#pending.set(address, pending)
    }
    return pending
  }

  /** Drops the node at `address`. The next node there must be identified again. */
  forget(address: string): void {
    if (!this.#known.delete(address)) return
    this.#client.forget(address)
    this.#onChange()
  }

  async #identify(address: string): Promise<{ kind: Kind; id: Id }> {
    const own = new RingClient(address, { timeoutMs: IDENTIFY_MS })
    try {
      return { kind: 'own', id: (await own.ping()).node.id }
    } catch (cause) {
      if (!speaksAnother(ChordError.from(cause))) throw cause
    } finally {
      own.close()
    }
    const { node } = await this.#client.call(address, 'GetNodeInfo', {}, IDENTIFY_MS)
    if (node === null || `${node.host}:${node.port}` !== address) {
      throw new ChordError('refused', `node does not know its own address: ${address}`)
    }
    const id = idFromBytes(node.id)
    if (this.#known.size >= MAX_KNOWN) throw new ChordError('refused', `too many foreign nodes: ${MAX_KNOWN}`)
    this.#known.set(address, id)
    this.#onChange()
    return { kind: 'torus', id }
  }
}

/** Whether an error means that the node does not implement our services. */
export function speaksAnother({ reasonCode }: ChordError): boolean {
  return reasonCode === 'unimplemented'
}
