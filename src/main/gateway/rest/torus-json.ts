/** Converts nodes, ids and paths to Torus's JSON. */
import { type Id, fingerStart, idSpace } from '../../../shared/ring/ids'
import type { LookupView, NodeView } from '../../../shared/model/types'
import type { NodeBody } from './schemas'
import type { RestSource } from './source'

/** A node's HTTP port, or 0 if it has none. */
export type HttpPortOf = (node: Id) => number

/** Base64 of an id as protobuf carries it: big-endian, without leading zero bytes. */
export function idBase64(id: Id): string {
  const digits = id.replace(/^0+/, '')
  return Buffer.from(digits.length % 2 === 0 ? digits : `0${digits}`, 'hex').toString('base64')
}

/** Converts the nodes of one source. */
export class TorusJson {
  readonly #source: RestSource
  readonly #httpPortOf: HttpPortOf

  constructor(source: RestSource, httpPortOf: HttpPortOf) {
    this.#source = source
    this.#httpPortOf = httpPortOf
  }

  /** A reference to a node, with zero counts (only `info` has them). Null if its address is unknown. */
  node(id: Id): NodeBody | null {
    const address = this.#source.addressOf(id)
    if (address === undefined || address === '') return null
    const colon = address.lastIndexOf(':')
    return {
      id: idBase64(id),
      host: address.slice(0, colon),
      port: Number(address.slice(colon + 1)),
      httpPort: this.#httpPortOf(id),
      keyCount: 0,
      replicaCount: 0
    }
  }

  /** A node with its counts. */
  info(view: NodeView): NodeBody {
    const body = this.node(view.id)
    if (body === null) throw new Error(`node without an address: ${view.id}`)
    return { ...body, keyCount: view.keys, replicaCount: view.copies ?? 0 }
  }

  /** Omits nodes whose address is unknown. */
  nodes(ids: readonly Id[]): NodeBody[] {
    return ids.map((id) => this.node(id)).filter((node) => node !== null)
  }

  /** One entry for each exponent for which the node has a finger. */
  fingers({ id, fingers }: NodeView): { start: string; node: NodeBody; index: number }[] {
    const space = idSpace(this.#source.bits)
    return fingers.flatMap(({ from, to, node: target }) => {
      const node = this.node(target)
      if (node === null) return []
      const exponents = Array.from({ length: to - from + 1 }, (_, i) => from + i)
      return exponents.map((index) => ({ start: idBase64(fingerStart(space, id, index)), node, index }))
    })
  }

  /** The nodes that handled a lookup, in order. The owner is included only if it was the origin. */
  path({ origin, owner, path }: LookupView): NodeBody[] {
    const handlers = [origin]
    for (const { to, ok } of path) if (ok && to !== owner && !handlers.includes(to)) handlers.push(to)
    return this.nodes(handlers)
  }
}
