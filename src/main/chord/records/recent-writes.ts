/** The recent history that a node needs to avoid applying a retried write twice. */
import { type Id, inArc } from '../../../shared/ids'
import type { Arc } from '../arcs'
import type { WriteRequest } from '../messages'
import { DedupLog, RETRY_MS } from './dedup-log'

/** A range that was restarted because its previous owner's state was lost. */
interface Restart extends Arc {
  readonly atMs: number
}

export class RecentWrites {
  readonly replaced = new DedupLog()
  #restarts: readonly Restart[] = []

  /** Records that a range was restarted: no surviving node knows which writes it recently applied. */
  beganAnew({ start, end }: Arc, nowMs: number): void {
    this.#restarts = [...this.#restarts.filter((one) => one.atMs + RETRY_MS > nowMs), { start, end, atMs: nowMs }]
  }

  /** Whether a write first sent `ageMs` ago may have been applied, and then overwritten, before such a restart. */
  isDoubtful(keyId: Id, ageMs: number, nowMs: number): boolean {
    if (ageMs === 0 || this.#restarts.length === 0) return false
    return this.#restarts.some(({ start, end, atMs }) => nowMs - ageMs < atMs && inArc(start, keyId, end))
  }
}

/** Adds a wait at this node to a retry's age. A first attempt that `wasStored` becomes a retry. */
export function withRetryAge(request: WriteRequest, waitedMs: number, wasStored = false): WriteRequest {
  return request.ageMs === 0 && !wasStored ? request : { ...request, ageMs: Math.max(1, request.ageMs + waitedMs) }
}
