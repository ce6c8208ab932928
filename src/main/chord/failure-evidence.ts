/** Which observations suggest that a peer is dead, and which prove it. */
import type { NodeRef } from '../../shared/model/types'
import type { ChordError } from './errors'
import type { Transport } from './ports'

/** Consecutive refused connections that prove a death. A single one could be a reset in the network. */
const REFUSALS = 4

/** Why a peer counts as down: its port is closed, it is silent, or it said that it is off the ring (`told`). */
export type Evidence = 'refused' | 'timeout' | 'told'

/** Whether the evidence proves that the process has ended. A timeout does not. */
export function isProof(evidence: Evidence | null | undefined): boolean {
  return evidence === 'refused' || evidence === 'told'
}

/** Whether an error may mean that the peer has failed. Any other error is a reply from a live peer. */
export function isSignOfDeath({ code }: ChordError): boolean {
  return code === 'unavailable' || code === 'timeout' || code === 'off-ring'
}

/** Checks whether the peer's port accepts connections; null on a timeout. */
export async function probeLiveness(
  prober: Pick<Transport, 'probe'>,
  ref: NodeRef,
  timeoutMs: number
): Promise<'alive' | 'refused' | null> {
  for (let refusals = 0; refusals < REFUSALS; refusals++) {
    const found = await prober.probe(ref, timeoutMs)
    if (found !== 'refused') return found === 'silent' ? null : found
  }
  return 'refused'
}

/**
 * Distinguishes a silent peer from a network that has just become slow. Silence counts against a peer only if a call
 * that was sent no earlier than its probe has been answered, as TCP's RACK judges a lost segment (RFC 8985).
 */
export class SlowNetworkCheck {
  /** When the most recent call that has been answered was sent. */
  #answeredSentMs = Number.NEGATIVE_INFINITY
  /** No peer answered the last check, and none has since. Waiting again would only delay every verdict. */
  #isIsolated = false

  /** Records a reply, in time or late, to a call that was sent at `sentMs`. */
  answered(sentMs: number): void {
    this.#answeredSentMs = Math.max(this.#answeredSentMs, sentMs)
    this.#isIsolated = false
  }

  /** Whether a slow network could explain why a probe that was sent at `sentMs` is unanswered. */
  isInDoubt(sentMs: number): boolean {
    return !this.#isIsolated && this.#answeredSentMs < sentMs
  }

  /** The first of `peers` to answer `ping`; null if none does. */
  async firstToAnswer(peers: readonly NodeRef[], ping: (peer: NodeRef) => Promise<unknown>): Promise<NodeRef | null> {
    const first = await Promise.any(peers.map((peer) => ping(peer).then(() => peer))).catch(() => null)
    this.#isIsolated = first === null
    return first
  }
}
