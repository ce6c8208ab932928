/** Explains why calls failed. */
import { between, type Id, isId } from '../../../shared/ring/ids'
import { type ClientRequest, type Evidence, hasFailed, lastOf, receiverOf, senderOf } from '../judge/evidence'
import { isReply } from '../protocol'
import type { Call, Step, Trace } from '../ring'
import { fate } from './finding'
import { handlerOf } from './handlers'
import { code, errorText, fieldsText, trigger } from './words'

export interface Cause {
  readonly text: string
  readonly step: Step | undefined
  readonly hint?: string
  readonly handlers?: readonly string[]
}

/** A program may retry a call, but less often than this. */
const REPEATS = 8

export const SEARCH_HINT =
  'A search must stop at the node whose interval (node, successor] holds the id, and otherwise move closer to the id without reaching it.'

/** Describes a trace whose calls repeat without end, or returns null. */
export function cycleIn(evidence: Evidence, { calls }: Trace): Cause | null {
  // A trace that releases deferred work holds the calls of many requests.
  if (evidence.ring.hasDeferredWork || calls.length < evidence.ring.nodes.size + REPEATS) return null
  // Numbers are ignored, because a program may count its hops.
  const names = calls.map(({ message: { dest, body } }) =>
    JSON.stringify([dest, ...Object.values(body).filter((value) => typeof value === 'string')])
  )
  const start = names.findIndex((name) => names.filter((one) => one === name).length >= REPEATS)
  const first = calls[start]
  if (first?.arrivedMs === undefined) return null
  const { dest, body } = first.message
  const lap = calls.slice(start, names.indexOf(names[start] as string, start + 1) + 1)
  const cycle = lap.filter(({ message }) => message.body.type === body.type).map(({ message }) => message.dest)
  const route = cycle.length === 2 ? `to ${dest} again and again` : `in a circle: ${cycle.join(' → ')}`
  const alone = evidence.ring.nodes.size === 1 ? ' For a node alone, that interval is the whole ring.' : ''
  const repeats = calls.filter((_, i) => names[i] === names[start])
  const search = `${SEARCH_HINT}${alone || wrapHint(lap)}`
  // The first call may come from any handler that happens to start a search.
  const repeater = senderOf(repeats[1] ?? first)
  return {
    text: `${code(body.type)} ${fieldsText(body)} is sent ${route}.`,
    step: repeater,
    handlers: [body.type, ...(repeater === undefined ? [] : [handlerOf(repeater)])],
    hint: repetitionHint(evidence, first, repeats) ?? search
  }
}

/** The hint for identical calls that are not a search for an owner; null if they may be one. */
function repetitionHint({ ring }: Evidence, first: Call, repeats: readonly Call[]): string | null {
  const { src, body } = first.message
  const { root, calls } = first.trace
  const isForwarded = ({ message, parent }: Call): boolean =>
    message.src === message.dest && message.body.type === root.body.type && parent?.message.body.type === root.body.type
  if ('key' in root.body && calls.some(isForwarded))
    return `The owner sends ${code(root.body.type)} to itself, and its handler passes that on again. The owner must serve the request, as a separate handler such as \`put\` or \`get\` does.`
  const hasId = Object.values(body).some((value) => typeof value === 'string' && isId(ring.space, value))
  const isLoop = repeats.every(({ parent, message }) => parent === first.parent && message.src === src)
  // An iterative search is a loop too, but `lookup` gives the final answer.
  if (isLoop && (!hasId || body.type === 'lookup'))
    return 'A loop or a recursion repeats this call without end. Make the call once, and return: the lab runs `tick` once per round, and that repeats the work.'
  return hasId ? null : 'Every chain of messages needs a case that ends it.'
}

/** Names the wrap past zero if the search passed the node whose interval across zero holds its id. */
function wrapHint(lap: readonly Call[]): string {
  for (const call of lap) {
    const { node = '', before } = receiverOf(call) ?? {}
    const successor = before?.successors[0] ?? node
    // A search for a node's own id can also fail at the closed end of the interval.
    const isInside = (value: unknown): boolean =>
      typeof value === 'string' &&
      value.length === node.length &&
      /^[0-9a-f]+$/.test(value) &&
      between(node, value, successor)
    if (successor < node && Object.values(call.message.body).some(isInside))
      return ` The interval (${node}, ${successor}] wraps past zero.`
  }
  return ''
}

/** Why a call between nodes failed, following nested calls to the first failure. */
export function failureOf(evidence: Evidence, call: Call): Cause {
  const nested = call.trace.calls.find((one) => one.parent === call && hasFailed(one))
  if (nested !== undefined) return failureOf(evidence, nested)
  const { src, dest, body } = call.message
  const type = code(body.type)
  if (!evidence.isLive(dest))
    return {
      text: `${src} sent ${type} to ${dest}, which ${fate(evidence, dest)}.`,
      step: senderOf(call),
      hint: 'When a call fails, forget that node wherever it is listed, fingers included, and keep refreshing the fingers.'
    }
  const step = receiverOf(call)
  if (call.reply != null) return { text: `${dest} got ${type} from ${src} and ${errorText(call)}.`, step }
  const isAnswered = call.trace.steps.some(
    ({ node, sent }) => node === dest && sent.some((one) => one.dest === src && one.body.in_reply_to === body.msg_id)
  )
  if (step === undefined || isAnswered)
    return { text: `${type} from ${src} to ${dest} timed out.`, step: senderOf(call) }
  const hint = 'Every request needs a reply with its msg_id as in_reply_to, on every path through its handler.'
  return { text: `${dest} got the request ${type} from ${src} and never replied.`, step, hint }
}

/** Why the work of a trace did not finish; null if none of its calls shows a reason. */
export function causeIn(evidence: Evidence, trace: Trace): Cause | null {
  const failed = lastOf(trace.calls, hasFailed)
  return cycleIn(evidence, trace) ?? (failed === undefined ? null : failureOf(evidence, failed))
}

/** Why a client's request failed. */
export function requestFailure(evidence: Evidence, { trace, reply }: Call): Cause {
  const step = trace.steps.at(-1)
  const cause = causeIn(evidence, trace)
  if (cause !== null || reply !== null || step === undefined) return cause ?? { text: '', step }
  const did = step.sent.some(isReply) ? 'did not reply to the client' : 'sent no reply'
  return {
    text: `The last step was at ${step.node}, ${trigger(step)}, and it ${did}.`,
    step,
    hint: "The node that got the client's request must reply to it, however the work ends."
  }
}

/** Why the recent calls of a node to a live peer fail, with the first such failure; null if they do not. */
export function recurringFailure(evidence: Evidence, id: Id, peer: Id): Cause | null {
  const failures = evidence.callsOf(id).filter((call) => call.message.dest === peer && hasFailed(call))
  const last = failures.at(-1)
  if (last === undefined || last.startedMs < evidence.atMs() - 4 * evidence.roundMs) return null
  const { text } = failureOf(evidence, last)
  return failureOf(evidence, failures.find((call) => failureOf(evidence, call).text === text) ?? last)
}

/** The first of the identical attempts that end with a request: the same answer by the same route. */
export function firstAttempt({ requests }: Evidence, request: ClientRequest): ClientRequest {
  const routeOf = ({ call }: ClientRequest): string =>
    [
      call.message.dest,
      call.reply && fieldsText(call.reply),
      ...call.trace.calls.map(({ message }) => message.dest)
    ].join()
  const route = routeOf(request)
  const { type, key, id, owner } = request
  // Only the attempts since the last write of the key count.
  const write = lastOf(
    requests,
    (one) => one.type !== type && one.key === key && one.id === id && one.call.startedMs < request.call.startedMs
  )
  const isSame = (one: ClientRequest): boolean =>
    one.type === type &&
    one.key === key &&
    one.id === id &&
    one.owner === owner &&
    one.call.startedMs >= (write?.call.endedMs ?? 0) &&
    routeOf(one) === route
  return requests.find(isSame) ?? request
}
