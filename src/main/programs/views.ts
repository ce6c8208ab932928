/** Translates the steps and calls of program nodes into the lab's views and events. */
import type { Failure } from '../../shared/api/contract'
import type { ProgramState } from '../../shared/programs/level-result'
import type { EventStamps, LabEvent } from '../../shared/model/events'
import type { Id } from '../../shared/ring/ids'
import type { FingerSpan, Hop, LookupView, NodeView } from '../../shared/model/types'
import type { RpcTiming } from '../../shared/recording/rpc-columns'
import { NO_RPC } from '../../shared/model/trace'
import { valueView } from '../host/keys/values'
import type { HostRequest, RequestResult } from '../host/protocol/operations'
import { errorText } from './explain/words'
import { CLIENT, ERROR_CODES } from './protocol'
import type { Requirements } from './requirements'
import { type Call, isUp, type ProgramNode, type Step } from './ring'
import { reasonCodeOf } from '../../shared/model/reasons'

function spansOf({ fingers }: ProgramState): FingerSpan[] {
  const spans: FingerSpan[] = []
  fingers.forEach((node, i) => {
    const last = spans.at(-1)
    if (last?.node === node && last.to === i - 1) last.to = i
    else if (node !== null) spans.push({ from: i, to: i, node })
  })
  return spans
}

export function nodeView(node: ProgramNode, rpcPerSecond: number, required: Requirements): NodeView {
  const { id, state, sinceMs, startedAtMs, reason, reported } = node
  return {
    id,
    address: `program:${id}`,
    port: 0,
    state,
    ...(reason === undefined ? {} : { reason, ...reasonCodeOf(node) }),
    sinceMs,
    startedAtMs,
    predecessor: reported.predecessor ?? id,
    successors: reported.successors,
    fingers: spansOf(reported),
    servedFrom: null,
    keys: isUp(node) ? (reported.keys ?? 0) : 0,
    rpcPerSecond,
    required: { ...required }
  }
}

export const isSameList = (a: readonly unknown[], b: readonly unknown[]): boolean =>
  a.length === b.length && a.every((entry, i) => entry === b[i])

/** The events for the pointers that a step changed. */
export function pointerEvents({ node, before, after, trace, call }: Step): (LabEvent & EventStamps)[] {
  if (after === null) return []
  const events: LabEvent[] = []
  const cause = 'program'
  const [was, is] = [before.predecessor ?? node, after.predecessor ?? node]
  if (was !== is) events.push({ type: 'predecessor-changed', node, before: was, after: is, cause })
  if (!isSameList(before.successors, after.successors))
    events.push({ type: 'successors-changed', node, before: before.successors, after: after.successors, cause })
  if (!isSameList(before.fingers, after.fingers) && spansOf(before).length + spansOf(after).length > 0)
    events.push({ type: 'fingers-changed', node, before: spansOf(before), after: spansOf(after) })
  const rpc = call === null || call.message.src === CLIENT ? NO_RPC : call.rpc
  return events.map((event) => ({ ...event, by: { trace: trace.id, kind: trace.kind, rpc } }))
}

/** Why a call that has ended failed; null if it did not. An absent key is an answer. */
export function callError({ reply, arrivedMs }: Call): 'timeout' | 'unavailable' | 'refused' | null {
  if (reply === undefined) return arrivedMs === undefined ? 'unavailable' : null
  if (reply === null) return 'timeout'
  return reply.type === 'error' && reply['code'] !== ERROR_CODES.absent ? 'refused' : null
}

export function callEvent(call: Call): Extract<LabEvent, { type: 'rpc' }> {
  const { rpc, parent, trace, message, startedMs, endedMs = startedMs } = call
  const error = callError(call)
  return {
    type: 'rpc',
    rpc,
    parent: parent?.rpc ?? NO_RPC,
    trace: trace.id,
    kind: trace.kind,
    from: message.src,
    to: message.dest,
    method: message.body.type,
    startedMs,
    tookMs: endedMs - startedMs,
    ok: error === null,
    ...(error === null ? {} : { error })
  }
}

export function callTiming({ parent, startedMs, arrivedMs = Number.NaN }: Call): RpcTiming {
  let hop = 0
  for (let above = parent; above !== null; above = above.parent) hop++
  const thereMs = arrivedMs - startedMs
  return { hop, lamportSent: 0, lamportReceived: 0, thereMs, queueMs: Number.NaN, handlerMs: Number.NaN }
}

/** The time between two lab times on the nodes' clock. */
export type Elapsed = (fromMs: number, toMs: number) => number

/** The first call to each other node that a client's request caused. */
function pathOf({ trace, message }: Call, elapsedMs: Elapsed): Hop[] {
  const seen = new Set<Id>([message.dest])
  return trace.calls.flatMap((call): Hop[] => {
    const { src: from, dest: to, body } = call.message
    if (seen.has(to)) return []
    seen.add(to)
    const { successors = [], fingers = [] } =
      trace.steps.find((step) => step.sent.some((one) => one.body === body))?.before ?? {}
    const exponent = fingers.lastIndexOf(to)
    const via =
      successors[0] === to || exponent === -1 ? { via: 'successor' as const } : { via: 'finger' as const, exponent }
    const tookMs = elapsedMs(call.startedMs, call.arrivedMs ?? call.endedMs ?? call.startedMs)
    return [{ from, to, ...via, tookMs, ...(call.arrivedMs === undefined ? { ok: false, end: 'late' } : { ok: true }) }]
  })
}

/** The outcome of a client's request that has ended. */
export function requestResult(
  name: string,
  { op, key }: HostRequest<'request'>,
  call: Call,
  elapsedMs: Elapsed
): RequestResult {
  const { message, reply, trace, startedMs: atMs, endedMs = atMs } = call
  const error = callError(call)
  const failure: Failure | null =
    error === null
      ? null
      : { code: error === 'timeout' ? 'timeout' : 'unavailable', message: `${message.dest} ${errorText(call)}` }
  const path = pathOf(call, elapsedMs)
  const timeouts = path.filter(({ ok }) => !ok).length
  const isAbsent = reply?.type === 'error'
  const reached = trace.calls.at(-1)?.message.dest ?? message.dest
  const lookup: LookupView = {
    lookup: name,
    op,
    key,
    target: String(message.body['id']),
    origin: message.dest,
    owner: failure !== null ? null : op === 'lookup' && !isAbsent ? String(reply?.['owner']) : reached,
    predecessor: null,
    path,
    hops: path.length - timeouts,
    timeouts,
    tookMs: elapsedMs(atMs, endedMs),
    atMs,
    trace: trace.id,
    ok: failure === null,
    result: failure?.message ?? (isAbsent ? 'not found' : op === 'put' ? 'stored' : 'found')
  }
  const hasValue = op === 'get' && failure === null && !isAbsent
  return { lookup, value: hasValue ? valueView(Buffer.from(String(reply?.['value'])), 0) : null, failure }
}
