/** Derives the timing of a call, for the recording, from the trace data that travelled with it. */
import type { LabEvent } from '../../../shared/events'
import type { RpcTiming } from '../../../shared/recording/rpc-columns'
import type { CallTrace } from '../../chord/tracing'

/**
 * `clockAtMs` is the lab time at zero on this thread's monotonic clock. The arrival time is on the callee's clock,
 * which is the same clock for nodes of this host. An arrival time outside the call must come from another clock; then
 * both directions are assumed to take equally long.
 */
export function timingOf(
  event: LabEvent & { type: 'rpc' },
  trace: CallTrace | undefined,
  clockAtMs: number
): RpcTiming | undefined {
  if (trace === undefined) return undefined
  const { hop, lamportSent, lamportReceived, served } = trace
  const { arrivedMs, queueMs, handlerMs } = served
  const thereMs = arrivedMs + clockAtMs - event.startedMs
  const wireMs = event.tookMs - queueMs - handlerMs
  // Times are reported in whole microseconds.
  const isWithin = thereMs >= -0.001 && thereMs <= wireMs + 0.002
  const thereGuessMs = Math.max(0, wireMs / 2)
  return {
    hop,
    lamportSent,
    lamportReceived,
    thereMs: isWithin ? Math.max(0, thereMs) : thereGuessMs,
    queueMs,
    handlerMs
  }
}
