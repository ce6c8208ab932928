/** Looks for peers that are missing from a node's ring. Unlike the protocol core, it includes peers that have left. */
import { lookup } from 'node:dns/promises'
import { setTimeout as pause } from 'node:timers/promises'
import { between, type Id } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import type { ChordNode } from '../../chord/node'
import { probeAddress } from '../../rpc/link/probe'
import { parseAddress } from '../../rpc/security/address'
import { REAL_TIME } from '../../util/timers'

/** The interval and timeout of probes. Their sum is below `WAIT_MS` of rejoin.ts, so that a restarting node gets one. */
const PROBE_EVERY_MS = 250
const PROBE_TIMEOUT_MS = 600
/** The interval for a name that does not resolve, and for an address that something else keeps answering at. */
const SLOW_EVERY_MS = 2000
const FAST_VISITS = 40

type Pointers = Pick<ChordNode, 'self' | 'beliefs' | 'ref'>

/** The node's predecessor and successors, without itself and padding. */
export function neighboursOf(node: Pointers): NodeRef[] {
  const { predecessor, successors } = node.beliefs()
  return [...new Set([...successors, predecessor])]
    .map((id) => node.ref(id))
    .filter(({ id, address }) => id !== node.self.id && address !== '')
}

/** Whether the node's pointers skip `id`. A node cannot tell for an id beyond its last successor. */
export function isSkipped(node: Pointers, id: Id): boolean {
  const { predecessor, successors } = node.beliefs()
  const order = [predecessor, node.self.id, ...successors]
  return !order.includes(id) && order.slice(1).some((next, i) => between(order[i] as Id, id, next))
}

export interface MissingPeersDeps {
  /** Whether to keep looking for the peer. */
  isMissing(peer: NodeRef): boolean
  /** Called while the peer's address accepts connections. */
  visit(peer: NodeRef): Promise<void>
}

export class MissingPeers {
  readonly #deps: MissingPeersDeps
  readonly #polled = new Set<string>()

  constructor(deps: MissingPeersDeps) {
    this.#deps = deps
  }

  /** Polls each of `peers` for as long as it is missing. A complete ring runs no timer. */
  seek(peers: readonly NodeRef[]): void {
    for (const peer of peers) if (!this.#polled.has(peer.address)) void this.#poll(peer)
  }

  async #poll(peer: NodeRef): Promise<void> {
    const deps = this.#deps
    this.#polled.add(peer.address)
    for (let visits = 0; deps.isMissing(peer);) {
      // A lookup cannot be cancelled, so without this wait a slow name server would make them pile up.
      const isKnown = (await lookup(parseAddress(peer.address)?.host ?? '').catch(() => null)) !== null
      const found = isKnown ? await probeAddress(peer.address, PROBE_TIMEOUT_MS, REAL_TIME) : 'refused'
      visits = found === 'alive' ? visits + 1 : 0
      if (found === 'alive' && deps.isMissing(peer)) await deps.visit(peer)
      await pause(isKnown && visits < FAST_VISITS ? PROBE_EVERY_MS : SLOW_EVERY_MS, null, { ref: false })
    }
    this.#polled.delete(peer.address)
  }
}
