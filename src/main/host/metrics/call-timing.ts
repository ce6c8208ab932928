/** Derives the timing of a call, for the recording, from the trace data that travelled with it. */
import type { LabEvent } from '../../../shared/model/events'
import type { RpcTiming } from '../../../shared/recording/rpc-columns'
import type { CallTrace } from '../../chord/tracing'
import type { ScaledTime } from '../../util/scaled-time'

/**
 * All times are on the nodes' clocks. The arrival time is on the callee's clock,
 * which is the same clock for nodes of this host. An arrival time outside the call must come from another clock; then
 * both directions are assumed to take equally long.
 */
export function timingOf(event: LabEvent & { type: 'rpc' }, trace: CallTrace | undefined): RpcTiming | undefined {
  if (trace === undefined) return undefined
  const { hop, lamportSent, lamportReceived, served } = trace
  const { arrivedMs, queueMs, handlerMs } = served
  const thereMs = arrivedMs - event.startedMs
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

/** Converts a call's times in place from the nodes' clock, `time`. `zeroMs` is the lab time at zero on its source. */
export function toLabTime(
  event: LabEvent & { type: 'rpc' },
  timing: RpcTiming | undefined,
  time: ScaledTime,
  zeroMs: number
): void {
  const { startedMs, tookMs } = event
  event.startedMs = zeroMs + time.sourceMs(startedMs)
  if (time.isUnscaledSince(startedMs)) return
  const after = (ms: number): number => zeroMs + time.sourceMs(startedMs + ms) - event.startedMs
  event.tookMs = after(tookMs)
  // A call without a reply has no timings of its callee.
  if (timing === undefined || Number.isNaN(timing.handlerMs)) return
  const { thereMs, queueMs, handlerMs } = timing
  const [arrivedMs, begunMs, doneMs] = [after(thereMs), after(thereMs + queueMs), after(thereMs + queueMs + handlerMs)]
  Object.assign(timing, { thereMs: arrivedMs, queueMs: begunMs - arrivedMs, handlerMs: doneMs - begunMs })
}
