/** A space-time diagram of calls: nodes across in ring order, time downward, messages as slanted lines. Pure. */
import { nodeLabel, type Id } from '../../../shared/ring/ids'
import type { TracedRpc } from '../../../shared/recording/rpc-columns'
import { circle, filled, type Shape, stroked, text } from '../../picture/figure/shape'
import { millis } from '../../../shared/util/words'
import { spanOf } from './waterfall-figure'

export interface Message {
  rpc: number
  isAnswer: boolean
  ok: boolean
  x1: number
  y1: number
  x2: number
  y2: number
}

export interface SpaceTime {
  nodes: Id[]
  messages: Message[]
  /** The intervals in which a node handles a request. */
  works: { rpc: number; x: number; y1: number; y2: number }[]
  fromMs: number
  toMs: number
}

const HEAD_PX = 28
const LEFT_PX = 72
const RIGHT_PX = 24

/** Lays out the calls with time scaled to the height. An unknown arrival time is taken to be the call's midpoint. */
export function spaceTimeOf(calls: readonly TracedRpc[], width: number, height: number): SpaceTime {
  const nodes = [...new Set(calls.flatMap(({ from, to }) => [from, to]))].sort()
  const { fromMs, toMs } = spanOf(calls)
  const step = nodes.length < 2 ? 0 : (width - LEFT_PX - RIGHT_PX) / (nodes.length - 1)
  const xOf = (id: Id): number => LEFT_PX + nodes.indexOf(id) * step
  const yOf = (ms: number): number => HEAD_PX + 10 + ((ms - fromMs) / (toMs - fromMs)) * (height - HEAD_PX - 22)
  const messages: Message[] = []
  const works: SpaceTime['works'] = []
  for (const { rpc, from, to, startedMs, tookMs, ok, thereMs, queueMs, handlerMs } of calls) {
    const there = startedMs + (thereMs ?? tookMs / 2)
    const done = thereMs === null ? there : Math.min(startedMs + tookMs, there + (queueMs ?? 0) + (handlerMs ?? 0))
    messages.push({ rpc, isAnswer: false, ok, x1: xOf(from), y1: yOf(startedMs), x2: xOf(to), y2: yOf(there) })
    if (!ok) continue
    if (done > there) works.push({ rpc, x: xOf(to), y1: yOf(there), y2: yOf(done) })
    messages.push({ rpc, isAnswer: true, ok, x1: xOf(to), y1: yOf(done), x2: xOf(from), y2: yOf(startedMs + tookMs) })
  }
  return { nodes, messages, works, fromMs, toMs }
}

/** The diagram as shapes. */
export function spaceTimeFigure(plan: SpaceTime, width: number, height: number, selected: number | null): Shape[] {
  const { nodes, messages, works, fromMs, toMs } = plan
  const step = nodes.length < 2 ? 0 : (width - LEFT_PX - RIGHT_PX) / (nodes.length - 1)
  // Skip labels that would overlap.
  const every = step === 0 ? 1 : Math.max(1, Math.ceil(40 / step))
  const ticks = [0, 0.25, 0.5, 0.75, 1].map((share) => ({
    y: HEAD_PX + 10 + share * (height - HEAD_PX - 22),
    label: millis((toMs - fromMs) * share)
  }))
  return [
    ...ticks.flatMap(({ y, label }) => [
      stroked(`M${LEFT_PX - 8} ${y.toFixed(1)}H${width - RIGHT_PX + 8}`, 'line', 1),
      text({ x: LEFT_PX - 16, y: y + 4 }, label, { tone: 'fg-3', size: 11, anchor: 'end' })
    ]),
    ...nodes.flatMap((id, i) => [
      stroked(`M${(LEFT_PX + i * step).toFixed(1)} ${HEAD_PX}V${height - 6}`, 'line-3', 1),
      ...(i % every === 0
        ? [text({ x: LEFT_PX + i * step, y: 18 }, nodeLabel(id), { font: 'mono', tone: 'fg', size: 11 })]
        : [])
    ]),
    ...works.map(({ rpc, x, y1, y2 }) =>
      filled(
        `M${(x - 2).toFixed(1)} ${y1.toFixed(1)}h4v${Math.max(1.5, y2 - y1).toFixed(1)}h-4Z`,
        rpc === selected ? 'accent' : 'fg-3'
      )
    ),
    ...messages.flatMap((message) => messageShapes(message, selected))
  ]
}

function messageShapes({ rpc, isAnswer, ok, x1, y1, x2, y2 }: Message, selected: number | null): Shape[] {
  const tone = !ok ? 'bad' : rpc === selected ? 'accent' : isAnswer ? 'line-3' : 'fg-2'
  const width = rpc === selected ? 2 : 1
  const pattern = !ok ? '5 4' : isAnswer ? '3 3' : null
  const dash: Record<string, string> = pattern === null ? {} : { 'stroke-dasharray': pattern }
  const line = stroked(`M${x1.toFixed(1)} ${y1.toFixed(1)}L${x2.toFixed(1)} ${y2.toFixed(1)}`, tone, width, dash)
  return [line, circle({ x: x2, y: y2 }, rpc === selected ? 3 : 2, { fill: tone })]
}

/** The call whose message is closest to a point, or null if none is within `reachPx`. */
export function callAt({ messages }: SpaceTime, x: number, y: number, reachPx = 8): number | null {
  let best: { rpc: number; px: number } | null = null
  for (const message of messages) {
    const px = distanceTo(message, x, y)
    if (px <= reachPx && (best === null || px < best.px)) best = { rpc: message.rpc, px }
  }
  return best?.rpc ?? null
}

function distanceTo({ x1, y1, x2, y2 }: Message, x: number, y: number): number {
  const length = (x2 - x1) ** 2 + (y2 - y1) ** 2
  const along = length === 0 ? 0 : Math.max(0, Math.min(1, ((x - x1) * (x2 - x1) + (y - y1) * (y2 - y1)) / length))
  return Math.hypot(x - x1 - along * (x2 - x1), y - y1 - along * (y2 - y1))
}
