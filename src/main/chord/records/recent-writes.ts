/** What a node has to know of writes of the last moments, so that none is done twice when its client asks again. */
import { type Id, inArc } from '../../../shared/ids'
import type { Arc } from '../arcs'
import type { WriteRequest } from '../messages'
import { DedupLog, RETRY_MS } from './dedup-log'

/** A range that began anew, as the memory of who served it is gone. */
interface BegunAnew extends Arc {
  readonly atMs: number
}

export class RecentWrites {
  readonly replaced = new DedupLog()
  #begunAnew: readonly BegunAnew[] = []

  /** The range begins anew: nobody is left who could say which writes were done in it a moment ago. */
  beganAnew({ start, end }: Arc, nowMs: number): void {
    this.#begunAnew = [...this.#begunAnew.filter((one) => one.atMs + RETRY_MS > nowMs), { start, end, atMs: nowMs }]
  }

  /** Whether a write that was first sent `ageMs` ago may have been done by who served the key then, and replaced since. */
  isDoubtful(keyId: Id, ageMs: number, nowMs: number): boolean {
    if (ageMs === 0 || this.#begunAnew.length === 0) return false
    return this.#begunAnew.some(({ start, end, atMs }) => nowMs - ageMs < atMs && inArc(start, keyId, end))
  }
}

/** A write after it has waited at a node: a retry is that much older, and a write that `wasStored` has become a retry. */
export function aged(request: WriteRequest, waitedMs: number, wasStored = false): WriteRequest {
  return request.ageMs === 0 && !wasStored ? request : { ...request, ageMs: Math.max(1, request.ageMs + waitedMs) }
}
