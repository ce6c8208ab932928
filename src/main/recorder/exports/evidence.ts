/** The input of all exports: what happened in a span of a recording, and the ring at its end. */
import { exactLabel } from '../../../shared/ring/ids'
import type { Recorded } from '../../../shared/model/events'
import type { NodeClock } from '../../../shared/model/node-clock'
import type { LabState } from '../../../shared/model/types'
import type { TracedRpc } from '../../../shared/recording/rpc-columns'

export interface ReportEvidence {
  /** The name and version of the exporting program. */
  writer: string
  /** Lab time, ms. */
  fromMs: number
  toMs: number
  /** The ring at the end of the span. */
  state: LabState
  /** The nodes' clock during the span. */
  clock: NodeClock
  /** All events except RPC events. */
  events: readonly Recorded[]
  /** In order of completion. */
  rpcs: readonly TracedRpc[]
}

/** A text in pieces, so that a consumer need not hold all of it and can stop early. */
export type Pieces = Iterable<string>

/** The prefix of an id that the window shows. */
export function shortId(id: string): string {
  return id.slice(0, 8)
}

/** A node's name in a report, which people read: as in the window on a small ring. */
export const reportLabel = (id: string): string => shortId(exactLabel(id))

/** The lab time at which the callee received the request. If unreported, assumes half of the network time. */
export function arrivedMs({ startedMs, tookMs, thereMs, queueMs, handlerMs }: TracedRpc): number {
  return startedMs + (thereMs ?? Math.max(0, tookMs - (queueMs ?? 0) - (handlerMs ?? 0)) / 2)
}

/** The lab time at which the callee replied. */
export function repliedMs(rpc: TracedRpc): number {
  const worked = (rpc.queueMs ?? 0) + (rpc.handlerMs ?? 0)
  return Math.min(rpc.startedMs + rpc.tookMs, arrivedMs(rpc) + worked)
}

/** Whether the callee is known to have received the request. */
export function wasServed({ ok, handlerMs }: TracedRpc): boolean {
  return ok || handlerMs !== null
}
