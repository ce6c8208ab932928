/** A waterfall of a trace's calls: one row each, split into time on the wire, in the queue and in the handler. Pure. */
import { nodeLabel } from '../../../shared/ring/ids'
import type { TracedRpc } from '../../../shared/recording/rpc-columns'
import { filled, type Shape, stroked, text, type Token } from '../../picture/figure/shape'
import { millis } from '../../../shared/util/words'

export const ROW_PX = 22
const LABEL_PX = 232
const TIME_PX = 72
const INDENT_PX = 12
const MOST_INDENT = 6

export interface WaterfallRow {
  call: TracedRpc
  /** Nesting depth below the root of the trace. */
  depth: number
}

/** The calls in depth-first order, with siblings sorted by start time. */
export function waterfallRows(calls: readonly TracedRpc[]): WaterfallRow[] {
  const known = new Set(calls.map(({ rpc }) => rpc))
  const inOrder = [...calls].sort((a, b) => a.startedMs - b.startedMs || a.rpc - b.rpc)
  // A call is a root if its parent is missing or is the call itself.
  const children = Map.groupBy(inOrder, ({ parent, rpc }) => (known.has(parent) && parent !== rpc ? parent : 0))
  const rows: WaterfallRow[] = []
  const seen = new Set<number>()
  const walk = (parent: number, depth: number): void => {
    for (const call of children.get(parent) ?? []) {
      if (seen.has(call.rpc)) continue
      seen.add(call.rpc)
      rows.push({ call, depth })
      if (call.rpc !== 0) walk(call.rpc, depth + 1)
    }
  }
  walk(0, 0)
  return rows
}

/** The interval from the first call's start to the last call's end, ms. */
export function spanOf(calls: readonly TracedRpc[]): { fromMs: number; toMs: number } {
  const fromMs = Math.min(...calls.map(({ startedMs }) => startedMs))
  const toMs = Math.max(...calls.map(({ startedMs, tookMs }) => startedMs + tookMs))
  return calls.length === 0 ? { fromMs: 0, toMs: 1 } : { fromMs, toMs: Math.max(toMs, fromMs + 0.01) }
}

/** The wire, queue and handler segments of a call, as far as known, in ms from its start. */
export function piecesOf({
  tookMs,
  thereMs,
  queueMs,
  handlerMs,
  ok
}: TracedRpc): { tone: Token; from: number; to: number }[] {
  const wire: Token = ok ? 'line-3' : 'bad'
  if (thereMs === null || queueMs === null || handlerMs === null) return [{ tone: wire, from: 0, to: tookMs }]
  const worked = thereMs + queueMs
  return [
    { tone: wire, from: 0, to: thereMs },
    { tone: 'warn-fill' as const, from: thereMs, to: worked },
    { tone: 'accent' as const, from: worked, to: Math.min(tookMs, worked + handlerMs) },
    { tone: wire, from: Math.min(tookMs, worked + handlerMs), to: tookMs }
  ].filter(({ from, to }) => to > from) as { tone: Token; from: number; to: number }[]
}

/** Draws the waterfall at `width`, with one row per call. */
export function waterfallFigure(rows: readonly WaterfallRow[], width: number, selected: number | null): Shape[] {
  const { fromMs, toMs } = spanOf(rows.map(({ call }) => call))
  const space = Math.max(40, width - LABEL_PX - TIME_PX)
  const xOf = (ms: number): number => LABEL_PX + ((ms - fromMs) / (toMs - fromMs)) * space
  return rows.flatMap(({ call, depth }, i) => {
    const y = i * ROW_PX
    const indent = 12 + Math.min(depth, MOST_INDENT) * INDENT_PX
    const pieces = piecesOf(call).map(({ tone, from, to }) => {
      const x = xOf(call.startedMs + from)
      return filled(rect(x, y + 7, Math.max(1.5, xOf(call.startedMs + to) - x), 8), tone)
    })
    return [
      ...(call.rpc === selected ? [filled(rect(0, y, width, ROW_PX), 'accent-soft')] : []),
      text({ x: indent, y: y + 15 }, call.method, { tone: call.ok ? 'fg' : 'bad', anchor: 'start' }),
      text({ x: LABEL_PX - 12, y: y + 15 }, `${nodeLabel(call.from)} → ${nodeLabel(call.to)}`, {
        font: 'mono',
        anchor: 'end',
        size: 11
      }),
      ...pieces,
      text({ x: width - 8, y: y + 15 }, call.ok ? millis(call.tookMs) : 'no answer', {
        tone: call.ok ? 'fg-3' : 'bad',
        size: 11,
        anchor: 'end'
      }),
      stroked(`M0 ${y + ROW_PX - 0.5}H${width}`, 'line', 1)
    ]
  })
}

const rect = (x: number, y: number, width: number, height: number): string =>
  `M${round(x)} ${round(y)}h${round(width)}v${height}h${round(-width)}Z`

const round = (value: number): number => Math.round(value * 10) / 10
