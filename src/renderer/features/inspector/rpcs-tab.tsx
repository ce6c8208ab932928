import { ArrowLeft, ArrowRight, Pause, Play } from 'lucide-react'
import { useEffect, useMemo, useState } from 'react'
import type { RpcRow } from '../../../shared/api/responses'
import type { Recorded } from '../../../shared/model/events'
import { nodeMsBetween } from '../../../shared/model/node-clock'
import type { Id } from '../../../shared/ring/ids'
import type { NodeView } from '../../../shared/model/types'
import { count, millis } from '../../../shared/util/words'
import { hasCallRates, pastLab, useLab, useWindow } from '../../state/window/lab'
import { laterOwner } from '../../state/model/ownership'
import { nodeDetail } from '../../state/queries/sources'
import { useRingLookups } from '../../state/queries/use-ring-lookups'
import { useNodeClock } from '../../state/window/use-now'
import { clockTime } from '../../state/text/format'
import { NodeLink } from '../../widgets/node-link'
import { LookupSummary } from './waterfall'
import { ScrollRegion } from '../../ui/scroll-region'

const MOST = 100
const EVERY_MS = 400

/** A node's recent outgoing and incoming calls. */
export function RpcsTab({ node }: { node: NodeView }) {
  const lookup = useRingLookups().findLast((entry) => entry.origin === node.id)
  const owner = useLab((lab) => (lookup === undefined ? null : laterOwner(lab, lookup)))
  const [paused, setPaused] = useState(false)
  const rows = useRecentRpcs(node.id, paused)
  const out = rows.filter((row) => row.direction === 'out').length
  const share = rows.length === 0 ? 0.5 : out / rows.length
  const outRate = Math.round(node.rpcPerSecond * share)
  const hasRate = useWindow(hasCallRates)
  const rate =
    node.rpcPerSecond === 0
      ? 'quiet'
      : `${count(node.rpcPerSecond)}/s, about ${count(outRate)} out and ${count(node.rpcPerSecond - outRate)} in`
  return (
    <ScrollRegion label="Calls">
      {lookup === undefined ? null : <LookupSummary lookup={lookup} owner={owner} />}
      <section className="section" aria-label="Recent calls">
        <h3 className="row-head">
          <span className="strong">Recent</span>
          {hasRate ? <span className="hint">{rate}</span> : null}
          <button
            type="button"
            className="button bare icon small end"
            aria-label={paused ? 'Resume the list' : 'Pause the list'}
            aria-pressed={paused}
            onClick={() => setPaused(!paused)}
          >
            {paused ? <Play size={14} strokeWidth={1.75} /> : <Pause size={14} strokeWidth={1.75} />}
          </button>
        </h3>
        <RpcTable rows={rows} />
      </section>
    </ScrollRegion>
  )
}

function RpcTable({ rows }: { rows: readonly RpcRow[] }) {
  const clock = useNodeClock()
  const took = ({ atMs, tookMs }: RpcRow): string => millis(nodeMsBetween(clock, atMs, atMs + tookMs))
  if (rows.length === 0) return <p className="hint padded">No calls yet.</p>
  return (
    <table className="rpcs" aria-label="Recent calls">
      <thead>
        <tr>
          <th scope="col">time</th>
          <th scope="col">
            <span className="unseen">direction</span>
          </th>
          <th scope="col">method</th>
          <th scope="col">peer</th>
          <th scope="col" className="num">
            took
          </th>
        </tr>
      </thead>
      <tbody>
        {rows.map((row, i) => (
          <tr key={`${row.atMs} ${i}`} data-ok={row.ok}>
            <td className="hint">{clockTime(row.atMs)}</td>
            <td>
              {row.direction === 'out' ? (
                <ArrowRight size={14} strokeWidth={1.75} className="soft" aria-label="out" />
              ) : (
                <ArrowLeft size={14} strokeWidth={1.75} className="hint" aria-label="in" />
              )}
            </td>
            <td className="cut">{row.method}</td>
            <td>
              <NodeLink id={row.peer} />
            </td>
            <td className="num">{row.ok ? took(row) : <span className="tone-bad">failed</span>}</td>
          </tr>
        ))}
      </tbody>
    </table>
  )
}

/** Newest first. Polled a few times a second or, for the past, taken from the recorded events. */
function useRecentRpcs(id: Id, paused: boolean): readonly RpcRow[] {
  const [received, setReceived] = useState<{ id: Id; rows: readonly RpcRow[] }>({ id, rows: NONE })
  const past = useWindow(pastLab)
  const recorded = useMemo(() => (past === null ? null : fromEvents([...past.events, ...past.traffic], id)), [past, id])
  useEffect(() => {
    if (paused || past !== null) return
    let current = true
    const read = async () => {
      const answer = await nodeDetail(id)
      if (!current || !answer.ok) return
      setReceived({ id, rows: [...answer.value.recentRpcs].sort((a, b) => b.atMs - a.atMs).slice(0, MOST) })
    }
    void read()
    const timer = setInterval(() => void read(), EVERY_MS)
    return () => {
      current = false
      clearInterval(timer)
    }
  }, [id, paused, past])
  return recorded ?? (received.id === id ? received.rows : NONE)
}

const NONE: readonly RpcRow[] = []

function fromEvents(events: readonly Recorded[], id: Id): RpcRow[] {
  return events
    .flatMap((event): RpcRow[] => {
      if (event.type !== 'rpc' || (event.from !== id && event.to !== id)) return []
      const direction = event.from === id ? 'out' : 'in'
      const peer = direction === 'out' ? event.to : event.from
      return [{ atMs: event.startedMs, direction, method: event.method, peer, tookMs: event.tookMs, ok: event.ok }]
    })
    .sort((a, b) => b.atMs - a.atMs)
    .slice(0, MOST)
}
