/** Exports traces as OTLP JSON, which Jaeger, Tempo and the OpenTelemetry collector read. */
import type { Id } from '../../../shared/ring/ids'
import { type TracedRpc } from '../../../shared/recording/rpc-columns'
import { NO_RPC, servedSpanIdOf, spanIdOf, type TraceKind, traceIdOf } from '../../../shared/model/trace'
import { type Attribute, type Span, SPAN_KIND, spanStatus, spanTimes } from './otlp-types'
import { arrivedMs, type ReportEvidence, type Pieces, repliedMs, shortId, wasServed } from './evidence'

/** An ExportTraceServiceRequest: a resource for each node, and a span for each trace, call and reply. */
export function* otlpJson({ rpcs, state, writer }: ReportEvidence): Pieces {
  const { startedAt } = state
  // Spans are built lazily: all at once they would take ten times the memory of the calls.
  const byNode = new Map<Id, (() => Span)[]>()
  const add = (node: Id, span: () => Span): void => {
    const known = byNode.get(node)
    if (known === undefined) byNode.set(node, [span])
    else known.push(span)
  }
  for (const { node, span } of rootsOf(rpcs, startedAt)) add(node, () => span)
  for (const rpc of rpcs) {
    add(rpc.from, () => clientSpan(rpc, startedAt))
    if (wasServed(rpc)) add(rpc.to, () => serverSpan(rpc, startedAt))
  }
  const version = writer.split(' ').at(-1) ?? ''
  const scope = JSON.stringify({ name: 'torus-lab', version })
  yield '{"resourceSpans":['
  let isFirst = true
  for (const [node, spans] of byNode) {
    const attributes = [text('service.name', 'torus-lab'), text('service.instance.id', node)]
    const head = `{"resource":${JSON.stringify({ attributes })},"scopeSpans":[{"scope":${scope},"spans":[`
    yield isFirst ? head : `,${head}`
    isFirst = false
    for (const [i, span] of spans.entries()) yield `${i === 0 ? '' : ','}${JSON.stringify(span())}`
    yield ']}]}'
  }
  yield ']}'
}

/** A root span for each trace, from the start of its first call to the end of its last. */
function rootsOf(rpcs: readonly TracedRpc[], startedAt: number): { node: Id; span: Span }[] {
  const traceOf = new Map(rpcs.map(({ rpc, trace }) => [rpc, trace]))
  const roots = new Map<number, { node: Id; kind: TraceKind; fromMs: number; toMs: number; by: number }>()
  for (const { trace, kind, from, startedMs, tookMs, hop, parent } of rpcs) {
    const endMs = startedMs + tookMs
    const root = roots.get(trace) ?? { node: from, kind, fromMs: startedMs, toMs: endMs, by: NO_RPC }
    roots.set(trace, root)
    if (hop === 0) root.by = parent
    if (startedMs <= root.fromMs && hop === 0) root.node = from
    root.fromMs = Math.min(root.fromMs, startedMs)
    root.toMs = Math.max(root.toMs, endMs)
  }
  // A call without a cause has the number of its trace, and is the root itself.
  for (const trace of roots.keys()) if (traceOf.has(trace)) roots.delete(trace)
  return [...roots].map(([trace, { node, kind, fromMs, toMs, by }]) => {
    const span: Span = {
      traceId: traceIdOf(trace),
      spanId: spanIdOf(trace),
      name: kind,
      kind: SPAN_KIND.internal,
      ...spanTimes(startedAt + fromMs, startedAt + toMs),
      attributes: [text('torus.node', node)],
      status: spanStatus(true, '')
    }
    const cause = traceOf.get(by)
    if (cause !== undefined) span.links = [{ traceId: traceIdOf(cause), spanId: spanIdOf(by) }]
    return { node, span }
  })
}

function clientSpan(rpc: TracedRpc, startedAt: number): Span {
  const { trace, hop, parent, method, startedMs, tookMs, ok, error = 'failed', to } = rpc
  const above = hop === 0 || parent === NO_RPC ? spanIdOf(trace) : servedSpanIdOf(parent)
  return {
    traceId: traceIdOf(trace),
    spanId: spanIdOf(rpc.rpc),
    ...(trace === rpc.rpc ? {} : { parentSpanId: above }),
    name: method,
    kind: SPAN_KIND.client,
    ...spanTimes(startedAt + startedMs, startedAt + startedMs + tookMs),
    attributes: [
      text('rpc.system', 'grpc'),
      text('rpc.method', method),
      text('server.address', shortId(to)),
      { key: 'torus.lamport', value: { intValue: String(rpc.lamportSent) } }
    ],
    status: spanStatus(ok, error)
  }
}

function serverSpan(rpc: TracedRpc, startedAt: number): Span {
  return {
    traceId: traceIdOf(rpc.trace),
    spanId: servedSpanIdOf(rpc.rpc),
    parentSpanId: spanIdOf(rpc.rpc),
    name: rpc.method,
    kind: SPAN_KIND.server,
    ...spanTimes(startedAt + arrivedMs(rpc), startedAt + repliedMs(rpc)),
    attributes: [text('rpc.method', rpc.method), { key: 'torus.queue_ms', value: { doubleValue: rpc.queueMs ?? 0 } }],
    status: spanStatus(rpc.ok, rpc.error ?? 'failed')
  }
}

const text = (key: string, stringValue: string): Attribute => ({ key, value: { stringValue } })
