/** Exports a span as a self-contained HTML page: SVG pictures, invariant verdicts, call statistics and events. */
import { withoutReplacedClaims } from '../../../shared/model/claims'
import type { Recorded } from '../../../shared/model/events'
import { callOnNodeClock, type NodeClock, nodeMsBetween } from '../../../shared/model/node-clock'
import { type IsPadding, paddingIn } from '../../../shared/model/padding'
import { idSpace } from '../../../shared/ring/ids'
import type { PredicateView } from '../../../shared/model/types'
import { quantile } from '../../../shared/util/quantile'
import { plural } from '../../../shared/util/words'
import type { TracedRpc } from '../../../shared/recording/rpc-columns'
import { eventWords } from '../../../shared/wording/events'
import { mostNotable } from '../notable-events'
import { arrivedMs, type ReportEvidence, repliedMs, reportLabel } from './evidence'
import { at, escaped, nodeTable, pageOf, ringPicture, table } from './page'

/** Limits on the length of tables and charts. */
const MAX_EVENTS = 500
const SHOWN_TRACES = 3
const MAX_BARS = 60

/** Renders the page. */
export function htmlReport(evidence: ReportEvidence): string {
  const { writer, fromMs, toMs, state, clock, events, rpcs } = evidence
  const title = `Torus Lab: ${seconds(fromMs)} to ${seconds(toMs)} s`
  const nodes = withoutReplacedClaims(state.nodes, state.keys)
  const isPadding = paddingIn(state, events)
  const sections = [
    section('Health', `<p>${escaped(state.health.sentence)}</p>${verdicts(state.health.predicates)}`),
    section('Ring', ringPicture(idSpace(state.settings.bits), nodes)),
    section('Nodes', nodeTable(nodes, isPadding)),
    section('Calls', callTable(rpcs.map((rpc) => callOnNodeClock(clock, rpc)))),
    section('Longest requests', longest(clock, rpcs)),
    section('What happened', eventTable(events, isPadding))
  ]
  const started = new Date(state.startedAt + toMs).toISOString()
  const about = `Written by ${escaped(writer)} for the ring at ${started}: ${plural(rpcs.length, 'call')}, ${plural(events.length, 'event')}.`
  return pageOf(title, `<h1>${escaped(title)}</h1><p class="dim">${about}</p>\n${sections.join('\n')}`)
}

const section = (title: string, body: string): string => `<section><h2>${title}</h2>${body}</section>`

function verdicts(predicates: readonly PredicateView[]): string {
  const rows = predicates.map(({ name, title, level, nodes }) => [name, title, level, nodes.map(reportLabel).join(' ')])
  return table(['', 'Invariant', 'Verdict', 'Nodes'], rows)
}

function callTable(rpcs: readonly TracedRpc[]): string {
  const byMethod = Map.groupBy(rpcs, ({ method }) => method)
  const rows = [...byMethod].map(([method, calls]) => {
    const tookMs = calls.map((rpc) => rpc.tookMs).sort((a, b) => a - b)
    const [half, most] = [0.5, 0.99].map((share) => (quantile(tookMs, share) ?? 0).toFixed(2)) as [string, string]
    return [method, calls.length, calls.filter(({ ok }) => !ok).length, half, most]
  })
  return table(['Method', 'Calls', 'Failed', 'Median ms', 'p99 ms'], rows)
}

/** The longest request traces, each as a waterfall chart. */
function longest(clock: NodeClock, rpcs: readonly TracedRpc[]): string {
  const requests = rpcs.filter(({ kind }) => kind === 'request')
  const traces = Map.groupBy(requests, ({ trace }) => trace)
  const spans = [...traces.values()].map((calls) => {
    const fromMs = Math.min(...calls.map((rpc) => rpc.startedMs))
    const toMs = Math.max(...calls.map((rpc) => rpc.startedMs + rpc.tookMs))
    return { calls, fromMs, tookMs: nodeMsBetween(clock, fromMs, toMs) }
  })
  spans.sort((a, b) => b.tookMs - a.tookMs)
  if (spans.length === 0) return '<p class="dim">No user requests in this span.</p>'
  return spans
    .slice(0, SHOWN_TRACES)
    .map(({ calls, fromMs, tookMs }) =>
      waterfall(
        calls.map((rpc) => callOnNodeClock(clock, rpc)),
        fromMs,
        tookMs
      )
    )
    .join('')
}

/** The calls are on the nodes' clock, and `fromMs` is the lab time of the first. */
function waterfall(calls: readonly TracedRpc[], fromMs: number, tookMs: number): string {
  const [width, left, row] = [900, 260, 18]
  const shown = [...calls].sort((a, b) => a.startedMs - b.startedMs).slice(0, MAX_BARS)
  const zeroMs = shown[0]?.startedMs ?? 0
  const x = (ms: number): number => left + ((ms - zeroMs) / Math.max(tookMs, 0.001)) * (width - left)
  const bars = shown.map((rpc, i) => {
    const y = 20 + i * row
    const endMs = rpc.startedMs + rpc.tookMs
    const bar = (from: number, to: number, fill: string, opacity: number): string =>
      `<rect x="${at(x(from))}" y="${y}" width="${at(Math.max(1, x(to) - x(from)))}" height="10" fill="${fill}" opacity="${opacity}"/>`
    const worked = rpc.ok ? bar(arrivedMs(rpc), repliedMs(rpc), 'var(--live)', 1) : ''
    const label = `${' '.repeat(Math.min(rpc.hop, 8) * 2)}${rpc.method} ${reportLabel(rpc.from)} → ${reportLabel(rpc.to)}`
    const colour = rpc.ok ? 'var(--accent)' : 'var(--dead)'
    return `<text x="0" y="${y + 9}" xml:space="preserve">${escaped(label)}</text>${bar(rpc.startedMs, endMs, colour, 0.5)}${worked}`
  })
  const height = 26 + shown.length * row
  const text = `${plural(calls.length, 'call')} in ${tookMs.toFixed(2)} ms, starting at ${seconds(fromMs)} s`
  return `<svg viewBox="0 0 ${width} ${height}" width="${width}" role="img" aria-label="${text}"><text x="0" y="10">${text}</text>${bars.join('')}</svg>`
}

function eventTable(events: readonly Recorded[], isPadding: IsPadding): string {
  const listed = events.filter(({ type }) => type !== 'rpc' && type !== 'stabilized' && type !== 'rpc-started')
  const shown = mostNotable(listed, MAX_EVENTS)
  const rows = shown.map((event) => {
    const { kind, text } = eventWords(event, isPadding)
    return [seconds(event.atMs), event.seq, kind, text]
  })
  const share = `${shown.length} of ${plural(listed.length, 'event')}. Routine and older ones are left out.`
  const note = listed.length > shown.length ? `<p class="dim">${share}</p>` : ''
  return `${note}${table(['Lab time s', 'Event', 'Kind', ''], rows)}`
}

const seconds = (ms: number): string => (ms / 1000).toFixed(3)
