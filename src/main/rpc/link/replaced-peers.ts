/**
 * Remembers the peers whose address another node has taken: one with another id, release or ring. The port of such a
 * peer accepts connections, so a probe has to ask who listens there.
 */
import type { NodeRef } from '../../../shared/model/types'
import { keepNewest } from '../../../shared/util/bounded-map'
import type { Clock } from '../../chord/ports'
import { withTimeout } from '../../chord/timers'
import { type Caller, greetingOf } from './link-proof'
import type { ProbeResult } from './network'
import type { RingIdentity } from './ring-identity'

const REMEMBERED = 256

export class ReplacedPeers {
  readonly #caller: Caller & { readonly ring: RingIdentity }
  readonly #clock: Clock
  /** The address of each peer, by id. */
  readonly #addresses = new Map<string, string>()

  constructor(caller: Caller & { readonly ring: RingIdentity }, clock: Clock) {
    this.#caller = caller
    this.#clock = clock
  }

  add({ id, address }: NodeRef): void {
    this.#addresses.set(id, address)
    keepNewest(this.#addresses, REMEMBERED)
  }

  has({ id, address }: NodeRef): boolean {
    return this.#addresses.get(id) === address
  }

  /** `refused` while the other node has the address, and `alive` once the peer is back. */
  async probe(peer: NodeRef, timeoutMs: number): Promise<ProbeResult> {
    const greeting = await withTimeout(this.#clock, greetingOf(this.#caller, peer, this.#clock), timeoutMs)
    if (greeting === null) return 'alive'
    if ('objection' in greeting || this.#caller.ring.differsFrom(greeting.ring)) return 'refused'
    this.#addresses.delete(peer.id)
    return 'alive'
  }
}
