/** Converts ids and nodes to and from Torus's format: numbers without leading zeros, and separate host and port. */
import { createHash } from 'node:crypto'
import { type Id, SPACE_160 } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import { ChordError } from '../../chord/errors'
import { checkAddress } from '../../rpc/security/address'
import type { Node, Node__Output as ReceivedNode } from '../../rpc/generated/protogen/Node'

const ID_BYTES = 20
const HOST = /^[A-Za-z0-9](?:[A-Za-z0-9.-]{0,252}[A-Za-z0-9])?$/

/** Encodes an id as Torus does: big-endian without leading zero bytes, so zero is empty. */
export function idToBytes(id: Id): Buffer {
  return Buffer.from(id.replace(/^(00)+/, ''), 'hex')
}

/** Encodes an id for a request. Torus rejects an empty id, but reads a zero byte as zero. */
export function idToRequest(id: Id): Buffer {
  const bytes = idToBytes(id)
  return bytes.length === 0 ? Buffer.alloc(1) : bytes
}

/** Reads an id of any length. Throws ChordError 'invalid' when it does not fit 160 bits. */
export function idFromBytes(bytes: Uint8Array): Id {
  const hex = Buffer.from(bytes).toString('hex').replace(/^0+/, '')
  if (hex.length > 2 * ID_BYTES) throw new ChordError('invalid', `id does not fit in 160 bits: ${bytes.length} bytes`)
  return hex.padStart(SPACE_160.digits, '0')
}

/** The id of a stored key in Torus's format: hex without leading zeros. */
export function hexOf(id: Id): string {
  return id.replace(/^0+/, '') || '0'
}

/** Parses the id of a stored key, padded or not; null if it is invalid. */
export function idFromHex(hex: string): Id | null {
  return /^[0-9a-f]{1,40}$/i.test(hex) ? hex.toLowerCase().padStart(SPACE_160.digits, '0') : null
}

export function nodeToWire({ id, address }: NodeRef): Node {
  const colon = address.lastIndexOf(':')
  return { id: idToBytes(id), host: address.slice(0, colon), port: Number(address.slice(colon + 1)) }
}

/** Reads a node. Throws ChordError 'invalid' naming the field that is missing or malformed. */
export function nodeFromWire(node: ReceivedNode | null | undefined, field: string): NodeRef {
  if (node == null) throw new ChordError('invalid', `${field} is missing`)
  const { host, port } = node
  if (!HOST.test(host))
    throw new ChordError('invalid', `${field} has no host name: ${JSON.stringify(host.slice(0, 60))}`)
  if (!(port >= 1 && port <= 65_535)) throw new ChordError('invalid', `${field} has no port: ${port}`)
  return { id: idFromBytes(node.id), address: checkAddress(`${host}:${port}`) }
}

/** Torus nodes have no incarnations, so derive a fixed incarnation id that all lab nodes agree on. */
export function lifeOf(address: string): string {
  return createHash('sha256').update(`torus ${address}`).digest('hex').slice(0, 32)
}
