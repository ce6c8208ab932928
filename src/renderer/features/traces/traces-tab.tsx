/** The Traces tab: one trace as a waterfall or a space-time diagram, or the hop distribution of many lookups. */
import { Minus, Plus, X } from 'lucide-react'
import { memo, useEffect, useMemo, useRef, useState, type PointerEvent } from 'react'
import { nodeLabel } from '../../../shared/ring/ids'
import type { LookupView } from '../../../shared/model/types'
import type { TracedRpc } from '../../../shared/recording/rpc-columns'
import { TRACE_KINDS } from '../../../shared/model/trace'
import { millis, plural } from '../../../shared/util/words'
import { Segmented } from '../../ui/segmented'
import { Select } from '../../ui/select'
import { Shapes } from '../../picture/shapes'
import { useSize } from '../../state/window/use-media'
import { shownLab, useLab, useWindow } from '../../state/window/lab'
import { useNodeClock } from '../../state/window/use-now'
import { showTrace } from '../../actions/window'
import type { WindowState } from '../../state/window/window-state'
import { clockTime } from '../../state/text/format'
import { CallDetail } from './call-detail'
import { HopsPanel } from './hops-panel'
import { readTrace } from './read-trace'
import { callAt, spaceTimeFigure, spaceTimeOf } from './space-time-figure'
import {
  callRows,
  callsOf,
  drawnTrace,
  newestFirst,
  requestRows,
  type TraceFilter,
  type TraceRow
} from '../../state/model/trace-list'
import { ROW_PX, waterfallFigure, waterfallRows } from './waterfall-figure'
import './traces.css'

/** The width of a figure on a phone, px. */
const MIN_FIGURE_PX = 352

type Form = 'waterfall' | 'space-time' | 'hops'
const FORMS = [
  { value: 'waterfall', label: 'Waterfall' },
  { value: 'space-time', label: 'Space–time' },
  { value: 'hops', label: 'Hops' }
] as const

const KINDS = [{ value: '', label: 'All kinds' }, ...TRACE_KINDS.map((kind) => ({ value: kind, label: kind }))]
const MOST_ZOOM = 16
const REQUESTS: TraceFilter = { kind: 'request', method: '', node: '' }

export function TracesTab() {
  const [form, setForm] = useState<Form>('waterfall')
  const [filter, setFilter] = useState(REQUESTS)
  const [zoom, setZoom] = useState(1)
  const traffic = useLab((lab) => lab.traffic)
  const requests = useLab((lab) => lab.lookups)
  const clock = useNodeClock()
  // Calls arrive many times a second, and only these two filters need them.
  const searched = filter.method === '' && filter.node === '' ? undefined : traffic
  const ofRequests = useMemo(() => requestRows(requests, filter, searched), [requests, filter, searched])
  const rows = useMemo(
    () => newestFirst([...ofRequests, ...callRows(clock, traffic, filter, requests)]),
    [ofRequests, clock, traffic, filter, requests]
  )
  const chosen = useWindow((state) => state.trace)
  const shown = chosen ?? rows[0]?.trace ?? null
  const isFiltered = filter.kind !== REQUESTS.kind || filter.method !== '' || filter.node !== ''
  return (
    <div className="tab">
      <div className="tool-row">
        <Segmented label="Show as" choices={FORMS} value={form} onChange={setForm} />
        {form === 'hops' ? null : (
          <>
            <div className="tool-select">
              <Select
                label="Kind of trace"
                value={filter.kind}
                options={KINDS}
                className="quiet"
                onChange={(kind) => setFilter({ ...filter, kind })}
              />
            </div>
            <TextFilter
              label="Filter by method"
              value={filter.method}
              onChange={(method) => setFilter({ ...filter, method })}
            />
            <TextFilter
              label="Filter by node"
              value={filter.node}
              onChange={(node) => setFilter({ ...filter, node })}
            />
            <ZoomButtons zoom={zoom} onZoom={setZoom} />
          </>
        )}
      </div>
      {form === 'hops' ? (
        <HopsPanel />
      ) : (
        <div className="traces">
          {rows.length === 0 ? (
            <p className="trace-list hint padded" role="status">
              {isFiltered ? 'No trace matches the filters.' : 'No trace yet: put, get or look something up.'}
            </p>
          ) : (
            <ul className="trace-list scroll" aria-label="Traces">
              {rows.map((row) => (
                <Row key={row.trace} row={row} isShown={row.trace === shown} />
              ))}
            </ul>
          )}
          {shown === null ? null : <Trace key={shown} trace={shown} form={form} zoom={zoom} />}
        </div>
      )}
    </div>
  )
}

function TextFilter({ label, value, onChange }: { label: string; value: string; onChange: (text: string) => void }) {
  return (
    <label className="field quiet trace-filter">
      <input
        type="search"
        aria-label={label}
        placeholder={label.replace('Filter by ', '')}
        value={value}
        onChange={(event) => onChange(event.target.value.trim())}
      />
    </label>
  )
}

function ZoomButtons({ zoom, onZoom }: { zoom: number; onZoom: (zoom: number) => void }) {
  return (
    <span className="end trace-zoom">
      <button
        type="button"
        className="button bare icon small"
        aria-label="Zoom in on time"
        disabled={zoom >= MOST_ZOOM}
        onClick={() => onZoom(zoom * 2)}
      >
        <Plus size={14} strokeWidth={2} />
      </button>
      <span className="hint num">{`${zoom}×`}</span>
      <button
        type="button"
        className="button bare icon small"
        aria-label="Zoom out of time"
        disabled={zoom <= 1}
        onClick={() => onZoom(zoom / 2)}
      >
        <Minus size={14} strokeWidth={2} />
      </button>
    </span>
  )
}

/** Memoized, because a thousand requests stay the same while the rows of other traffic change with every batch. */
const Row = memo(function Row({ row, isShown }: { row: TraceRow; isShown: boolean }) {
  const { trace, kind, method, key, from, startedMs, tookMs, calls, hasFailed, failedHops } = row
  return (
    <li>
      <button type="button" aria-pressed={isShown} title={traceWords(row)} onClick={() => showTrace(trace)}>
        <span className="hint mono">{clockTime(startedMs)}</span>
        <span className="cut">
          {`${kind === 'request' ? method : kind} ${key ?? nodeLabel(from)}`}
          {key === null ? null : <span className="hint">{` from ${nodeLabel(from)}`}</span>}
        </span>
        <span className={hasFailed || failedHops > 0 ? 'num tone-bad' : 'num'}>
          {calls?.count ?? (hasFailed ? <X size={12} role="img" aria-label="failed" /> : failedHops || null)}
        </span>
        <span className="num hint">{millis(tookMs)}</span>
      </button>
    </li>
  )
})

function traceWords({ kind, method, key, from, startedMs, calls, hasFailed, failedHops, tookMs }: TraceRow): string {
  const detours = failedHops === 0 ? '' : `, ${plural(failedHops, 'hop')} failed`
  const when = `from ${nodeLabel(from)} at ${clockTime(startedMs)}`
  if (calls === null)
    return `${method} ${key} ${when}: ${hasFailed ? 'failed after' : 'took'} ${millis(tookMs)}${detours}`
  const failed = hasFailed ? `, ${calls.failed} failed` : ''
  return `${kind} ${method} ${when}: ${plural(calls.count, 'call')} to ${plural(calls.nodes, 'node')} in ${millis(tookMs)}${failed}`
}

function Trace({ trace, form, zoom }: { trace: number; form: 'waterfall' | 'space-time'; zoom: number }) {
  const traffic = useLab((lab) => lab.traffic)
  const received = useMemo(() => callsOf(traffic, trace), [traffic, trace])
  const [read, setRead] = useState<readonly TracedRpc[] | string>([])
  const [selected, setSelected] = useState<number | null>(null)
  const request = useWindow((state) => requestOf(state, trace))
  const nearMs = received[0]?.startedMs ?? request?.atMs ?? null
  useEffect(() => {
    let current = true
    const load = async (): Promise<void> => {
      const found = await readTrace(trace, nearMs, request)
      if (current) setRead(found)
    }
    // Debounce: the newest trace changes many times a second, so fetch only one that stays on screen.
    const timer = setTimeout(() => void load(), REST_MS)
    return () => {
      current = false
      clearTimeout(timer)
    }
  }, [trace, nearMs, request, received.length])
  const recorded = typeof read !== 'string' && read.length >= received.length ? read : received
  const clock = useNodeClock()
  const { calls, rows } = useMemo(() => drawnTrace(clock, recorded, request), [clock, recorded, request])
  const sentAtMs = recorded.find(({ rpc }) => rpc === selected)?.startedMs ?? request?.atMs ?? 0
  const call = rows.find(({ rpc }) => rpc === selected) ?? null
  return (
    <div className="trace">
      {form === 'waterfall' ? (
        <Waterfall calls={rows} selected={selected} zoom={zoom} onSelect={setSelected} />
      ) : (
        <SpaceTime calls={calls} selected={selected} zoom={zoom} onSelect={setSelected} />
      )}
      {typeof read === 'string' && recorded.length === 0 ? (
        <p className="call-detail hint" role="status">
          {read}
        </p>
      ) : (
        <CallDetail call={call} sentAtMs={sentAtMs} traffic={traffic} />
      )}
    </div>
  )
}

/** The request of a trace: a recent one that the window still has, or an older one that is selected. */
function requestOf(state: WindowState, trace: number): LookupView | undefined {
  const { selection } = state
  const selected = selection?.kind === 'lookup' ? [selection.lookup] : []
  return [...shownLab(state).lookups, ...selected].find((one) => one.trace === trace)
}

const REST_MS = 200

interface FigureProps {
  calls: readonly TracedRpc[]
  selected: number | null
  zoom: number
  onSelect: (rpc: number) => void
}

function Waterfall({ calls, selected, zoom, onSelect }: FigureProps) {
  const box = useRef<HTMLDivElement>(null)
  const size = useSize(box)
  const rows = useMemo(() => waterfallRows(calls), [calls])
  const width = Math.max(MIN_FIGURE_PX, (size?.width ?? 0) - 8) * zoom
  const shapes = useMemo(() => waterfallFigure(rows, width, selected), [rows, width, selected])
  return (
    <div ref={box} className="trace-figure scroll" tabIndex={0} role="region" aria-label="Waterfall">
      <div className="trace-sheet" style={{ width, height: rows.length * ROW_PX }}>
        <svg width={width} height={rows.length * ROW_PX} aria-hidden="true">
          <Shapes shapes={shapes} />
        </svg>
        {rows.map(({ call }, i) => (
          <button
            key={`${call.rpc} ${i}`}
            type="button"
            className="trace-row"
            style={{ top: i * ROW_PX, height: ROW_PX }}
            aria-pressed={call.rpc === selected}
            aria-label={callWords(call)}
            onClick={() => onSelect(call.rpc)}
          />
        ))}
      </div>
    </div>
  )
}

const callWords = ({ method, from, to, tookMs, ok }: TracedRpc): string =>
  `${method} ${nodeLabel(from)} to ${nodeLabel(to)}: ${ok ? millis(tookMs) : 'no answer'}`

const LEAST_HEIGHT = 220

function SpaceTime({ calls, selected, zoom, onSelect }: FigureProps) {
  const box = useRef<HTMLDivElement>(null)
  const size = useSize(box)
  const width = Math.max(MIN_FIGURE_PX, (size?.width ?? 0) - 8)
  const height = Math.max(LEAST_HEIGHT, (size?.height ?? 0) - 4) * zoom
  const plan = useMemo(() => spaceTimeOf(calls, width, height), [calls, width, height])
  const shapes = useMemo(() => spaceTimeFigure(plan, width, height, selected), [plan, width, height, selected])
  const onPointer = (event: PointerEvent<SVGSVGElement>) => {
    const at = event.currentTarget.getBoundingClientRect()
    const rpc = callAt(plan, event.clientX - at.left, event.clientY - at.top)
    if (rpc !== null) onSelect(rpc)
  }
  return (
    <div ref={box} className="trace-figure scroll" tabIndex={0} role="region" aria-label="Space and time">
      {calls.length === 0 ? null : (
        <svg
          width={width}
          height={height}
          role="img"
          aria-label={`${plural(calls.length, 'call')} between ${plural(plan.nodes.length, 'node')}; the waterfall lists them`}
          onPointerDown={onPointer}
        >
          <Shapes shapes={shapes} />
        </svg>
      )}
    </div>
  )
}
