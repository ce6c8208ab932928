/** Explains why calls failed. */
import type { Id } from '../../../shared/ids'
import { isReply } from '../protocol'
import type { Call, Step, Trace } from '../ring'
import { callError } from '../views'
import { type Evidence, lastOf, receiverOf, senderOf } from './evidence'
import { code, errorText, fieldsText, trigger } from './words'

export interface Cause {
  readonly text: string
  readonly step: Step | undefined
  readonly hint?: string
}

/** A program may retry a call, but less often than this. */
const REPEATS = 8

/** Describes a trace whose calls repeat without end, or returns null. */
export function cycleIn(evidence: Evidence, { calls }: Trace): Cause | null {
  if (calls.length < evidence.ring.nodes.size + REPEATS) return null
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
  return {
    text: `${code(body.type)} ${fieldsText(body)} is sent ${route}.`,
    step: senderOf(first),
    hint: 'A search must stop at the node whose interval (node, successor] holds the id, and otherwise move closer to the id without reaching it. That interval may wrap past zero, or be the whole ring.'
  }
}

/** Why a call between nodes failed, following nested calls to the first failure. */
export function failureOf(evidence: Evidence, call: Call): Cause {
  const nested = call.trace.calls.find((one) => one.parent === call && hasFailed(one))
  if (nested !== undefined) return failureOf(evidence, nested)
  const { src, dest, body } = call.message
  const type = code(body.type)
  if (!evidence.isLive(dest))
    return {
      text: `${src} sent ${type} to ${dest}, which ${evidence.fate(dest)}.`,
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

export const hasFailed = (call: Call): boolean => call.endedMs !== undefined && callError(call) !== null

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

/** Why the recent calls of a node to a live peer fail; null if they do not. */
export function recurringFailure(evidence: Evidence, id: Id, peer: Id): Cause | null {
  const calls = evidence.callsOf(id, evidence.atMs() - 4 * evidence.roundMs)
  const failed = lastOf(calls, (call) => call.message.dest === peer && hasFailed(call))
  return failed === undefined ? null : failureOf(evidence, failed)
}
