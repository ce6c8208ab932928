/** Kademlia's messages. */
import type { Id } from '../../../../shared/ring/ids'
import type { NodeRef } from '../../../../shared/model/types'

export interface KademliaMethods {
  /**
   * FIND_NODE: returns the contacts closest to `id` by XOR distance. `node` is the caller. `suspects` missed the
   * callee's last request: a lookup tries them, but a table does not adopt them.
   */
  findClosest: { request: { id: Id; node: NodeRef }; response: { nodes: NodeRef[]; suspects: NodeRef[] } }
}
