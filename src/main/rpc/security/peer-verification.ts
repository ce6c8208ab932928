/**
 * Verifies a peer that introduces itself by pinging the address that it claims. Otherwise any process that reaches the
 * port could add nonexistent nodes to the ring, or redirect real ones to another address.
 */
import type { NodeRef } from '../../../shared/model/types'
import { keepNewest } from '../../../shared/util/bounded-map'
import type { Transport } from '../../chord/ports'

const TIMEOUT_MS = 2000
/** The size of the cache of verified peers. */
const REMEMBERED = 1024

/** Returns a check that a node is at its claimed address. A verified peer that is still linked passes at once. */
export function verifyPeers(
  self: NodeRef,
  transport: Pick<Transport, 'call' | 'isLinked'>
): (node: NodeRef, timeoutMs: number) => true | Promise<boolean> {
  const confirmed = new Map<string, string>()
  const confirm = async (node: NodeRef, timeoutMs: number): Promise<boolean> => {
    const { node: found } = await transport.call(node, 'ping', {}, Math.min(timeoutMs, TIMEOUT_MS))
    if (found.id !== node.id || found.address !== node.address) return false
    confirmed.delete(node.id)
    confirmed.set(node.id, node.address)
    keepNewest(confirmed, REMEMBERED)
    return true
  }
  return (node, timeoutMs) => {
    const isKnown = confirmed.get(node.id) === node.address && transport.isLinked(node.id)
    return node.id === self.id || isKnown || confirm(node, timeoutMs).catch(() => false)
  }
}
