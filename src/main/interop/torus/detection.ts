/** Who of the nodes that this one meets is no node of ours: found out by asking, never taken on somebody's word. */
import type { Id } from '../../../shared/ids'
import type { NodeRef } from '../../../shared/model'
import { ChordError } from '../../chord/errors'
import { RingClient } from '../../rpc/client/client'
import type { TorusClient } from './client'
import { idFromBytes } from './ids'

/** How long a node may take to say what it is, ms. */
const ASK_MS = 2000
/** Strangers remembered; a ring with more of them than that is hardly ours. */
const MAX_STRANGERS = 256

type Kind = 'own' | 'torus'

export class TorusDetection {
  readonly #client: TorusClient
  /** `host:port` of Torus's nodes, and their ids. */
  readonly #known = new Map<string, Id>()
  readonly #asking = new Map<string, Promise<{ kind: Kind; id: Id }>>()
  #onChange: () => void = () => {}

  constructor(client: TorusClient) {
    this.#client = client
  }

  /** `listener` is told when a stranger is met or forgotten. */
  onChange(listener: () => void): void {
    this.#onChange = listener
  }

  isTorus(address: string): boolean {
    return this.#known.has(address)
  }

  /** Torus's nodes that this one has met. */
  all(): NodeRef[] {
    return [...this.#known].map(([address, id]) => ({ id, address }))
  }

  /**
   * Asks who lives at `address`. Rejects with ChordError when nobody answers, or something that is neither kind of node.
   */
  meet(address: string): Promise<{ kind: Kind; id: Id }> {
    const known = this.#known.get(address)
    if (known !== undefined) return Promise.resolve({ kind: 'torus', id: known })
    let asking = this.#asking.get(address)
    if (asking === undefined) {
      asking = this.#ask(address).finally(() => this.#asking.delete(address))
      this.#asking.set(address, asking)
    }
    return asking
  }

  /** Nobody lives there any more; whoever does next is asked again. */
  forget(address: string): void {
    if (!this.#known.delete(address)) return
    this.#client.forget(address)
    this.#onChange()
  }

  async #ask(address: string): Promise<{ kind: Kind; id: Id }> {
    const own = new RingClient(address, { timeoutMs: ASK_MS })
    try {
      return { kind: 'own', id: (await own.ping()).node.id }
    } catch (cause) {
      if (!speaksAnother(ChordError.from(cause))) throw cause
    } finally {
      own.close()
    }
    const { node } = await this.#client.call(address, 'GetNodeInfo', {}, ASK_MS)
    if (node === null || `${node.host}:${node.port}` !== address) {
      throw new ChordError('refused', `node does not know its own address: ${address}`)
    }
    const id = idFromBytes(node.id)
    if (this.#known.size >= MAX_STRANGERS) throw new ChordError('refused', `too many strangers: ${MAX_STRANGERS}`)
    this.#known.set(address, id)
    this.#onChange()
    return { kind: 'torus', id }
  }
}

/** Whether a failed call to a node says that it has never heard of our services. */
export function speaksAnother({ code, message }: ChordError): boolean {
  return code !== 'timeout' && /unknown service toruslab|does not implement the method|unimplemented/i.test(message)
}
