/** A span of a record as the exports take it: what happened in it, and the ring at its end. */
import type { Recorded } from '../../../shared/events'
import type { LabState } from '../../../shared/model'
import type { TracedRpc } from '../../../shared/recording/rpc-columns'

export interface ReportEvidence {
  /** The program that writes. */
  writer: string
  /** Lab time, ms. */
  fromMs: number
  toMs: number
  /** The ring at the end of the span. */
  state: LabState
  /** Those of calls left out. */
  events: readonly Recorded[]
  /** In the order in which they ended. */
  rpcs: readonly TracedRpc[]
}

/** A text in pieces, so that nobody has to hold all of it to write it, and whoever takes them can stop. */
export type Pieces = Iterable<string>

/** Enough of an id to tell nodes apart in a text, as the window shows it. */
export function shortId(id: string): string {
  return id.slice(0, 8)
}

/** When the callee had the request, ms of lab time; half of what was on the wire where nobody told. */
export function arrivedMs({ startedMs, tookMs, thereMs, queueMs, handlerMs }: TracedRpc): number {
  return startedMs + (thereMs ?? Math.max(0, tookMs - (queueMs ?? 0) - (handlerMs ?? 0)) / 2)
}

/** When the callee answered, ms of lab time. */
export function repliedMs(rpc: TracedRpc): number {
  const worked = (rpc.queueMs ?? 0) + (rpc.handlerMs ?? 0)
  return Math.min(rpc.startedMs + rpc.tookMs, arrivedMs(rpc) + worked)
}

/** Whether the callee is known to have had the request. */
export function wasServed({ ok, handlerMs }: TracedRpc): boolean {
  return ok || handlerMs !== null
}
