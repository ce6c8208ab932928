/** The wording of a contact with another ring, for the window's log and the command line. */
import type { NodeEvent } from '../model/events'
import { nodeLabel } from '../ring/ids'

export function otherRingText({ node, peer, address, isDialled }: Extract<NodeEvent, { type: 'other-ring' }>): string {
  return isDialled
    ? `${nodeLabel(peer)} counts as dead: a node of another ring has its address, ${address}`
    : `${nodeLabel(node)} refused a link from a node of another ring at ${address}`
}
