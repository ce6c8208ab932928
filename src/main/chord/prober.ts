/**
 * Probes ports for proof of death. Windows retries a refused connection to another machine, and reports the refusal
 * only after about 2 s, long after a call has timed out. So a silent address is watched for a late refusal, and probes
 * of an address that refuses late wait long enough for it.
 */
import type { NodeRef } from '../../shared/model/types'
import { keepNewest } from '../../shared/util/bounded-map'
import type { Clock, ProbeOutcome, Transport } from './ports'
import { detach } from './timers'

/** How long a refusal may take. */
const LATE_REFUSAL_MS = 3000
/** How many addresses are remembered. */
const MAX_ADDRESSES = 256

export class Prober {
  readonly #transport: Transport
  readonly #clock: Clock
  readonly #addresses = new Map<string, 'watched' | 'late'>()

  constructor(transport: Transport, clock: Clock) {
    this.#transport = transport
    this.#clock = clock
  }

  /** Attempts a new connection, like `Transport.probe`. */
  async probe(to: NodeRef, timeoutMs: number): Promise<ProbeOutcome> {
    const isLate = this.#addresses.get(to.address) === 'late'
    const found = await this.#transport.probe(to, isLate ? Math.max(timeoutMs, LATE_REFUSAL_MS) : timeoutMs)
    if (isLate && found !== 'refused') this.#addresses.delete(to.address)
    else if (found === 'silent' && !this.#addresses.has(to.address)) detach(this.#clock, this.#watch(to))
    return found
  }

  async #watch(to: NodeRef): Promise<void> {
    this.#addresses.set(to.address, 'watched')
    keepNewest(this.#addresses, MAX_ADDRESSES)
    if ((await this.#transport.probe(to, LATE_REFUSAL_MS)) === 'refused') this.#addresses.set(to.address, 'late')
    else this.#addresses.delete(to.address)
  }
}
