/**
 * Peers are not believed blindly: who introduces itself is heard once the node at the address that it names has said the same.
 * Else whoever reaches the port could put nodes on the ring that are not there, or lead those that are to another address.
 */
import type { NodeRef } from '../../../shared/model'
import { keepNewest } from '../../../shared/util/bounded-map'
import type { Transport } from '../../chord/ports'

/** How long a node may take to say who it is, ms. */
const PATIENCE_MS = 2000
/** Callers that are remembered. */
const REMEMBERED = 1024

/** Whether a node is where it says; `transport` is the way to ask there. Of those that are linked it is known at once. */
export function verifyPeers(
  self: NodeRef,
  transport: Pick<Transport, 'call' | 'isLinked'>
): (node: NodeRef, timeoutMs: number) => true | Promise<boolean> {
  const confirmed = new Map<string, string>()
  const confirm = async (node: NodeRef, timeoutMs: number): Promise<boolean> => {
    const { node: found } = await transport.call(node, 'ping', {}, Math.min(timeoutMs, PATIENCE_MS))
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
