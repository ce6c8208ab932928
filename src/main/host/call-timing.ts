/** What the record keeps of a call beside its event, from what travelled with the call. */
import type { LabEvent } from '../../shared/events'
import type { RpcTiming } from '../../shared/recording/rpc-columns'
import type { CallTrace } from '../chord/tracing'

/**
 * `clockAtMs` is the lab time at the zero of this thread's monotonic clock. When a request arrived is told on its
 * callee's clock, which is this one for nodes of this host. A time that lies outside of the call is of another clock: the way
 * there is then taken for as long as the way back.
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
  // Told in whole microseconds.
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
