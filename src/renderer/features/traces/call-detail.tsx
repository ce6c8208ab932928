import { useMemo } from 'react'
import type { Recorded } from '../../../shared/model/events'
import { callOnNodeClock } from '../../../shared/model/node-clock'
import type { TracedRpc } from '../../../shared/recording/rpc-columns'
import { count, millis } from '../../../shared/util/words'
import { percentile } from '../../state/model/statistics'
import { NodeLink } from '../../widgets/node-link'
import { clockTime } from '../../state/text/format'
import { useNodeClock } from '../../state/window/use-now'
import { isCall } from '../../state/model/trace-list'

interface Props {
  /** On the nodes' clock. */
  call: TracedRpc | null
  /** Its start in lab time. */
  sentAtMs: number
  traffic: readonly Recorded[]
}

/** Details of one call: its timing, split into wire, queue and handler, and percentiles for the same method. */
export function CallDetail({ call, sentAtMs, traffic }: Props) {
  const clock = useNodeClock()
  const method = call?.method ?? null
  const like = useMemo(() => {
    const calls = traffic.filter(isCall).filter((one) => one.method === method && one.ok)
    const took = calls.map((one) => callOnNodeClock(clock, one).tookMs)
    const shares = [0.5, 0.9, 0.99].map((share) => `p${share * 100} ${millis(percentile(took, share))}`)
    return took.length === 0 ? '' : ` · ${count(took.length)} similar: ${shares.join(', ')}`
  }, [clock, traffic, method])
  if (call === null) return <p className="call-detail hint">Choose a call to see its request and its answer.</p>
  const { from, to, tookMs, ok, error, thereMs, queueMs, handlerMs, lamportSent, lamportReceived } = call
  const wire = queueMs === null || handlerMs === null ? null : Math.max(0, tookMs - queueMs - handlerMs)
  return (
    <p className="call-detail" role="status">
      <b>{call.method}</b> <NodeLink id={from} /> → <NodeLink id={to} />
      {` · sent ${clockTime(sentAtMs)}`}
      {thereMs === null ? '' : `, arrived after ${millis(thereMs)}`}
      {ok ? `, answered after ${millis(tookMs)}` : `, no answer: ${error ?? 'failed'} after ${millis(tookMs)}`}
      {wire === null ? '' : ` · wire ${millis(wire)}, queue ${millis(queueMs ?? 0)}, handler ${millis(handlerMs ?? 0)}`}
      {lamportSent === 0 ? '' : ` · Lamport ${count(lamportSent)} → ${count(lamportReceived)}`}
      {like}
    </p>
  )
}
