/** Names the handlers that a failure involves. In the starters, a handler has the name of its message. */
import { type Evidence, senderOf } from '../judge/evidence'
import { CLIENT, isReply } from '../protocol'
import type { Step } from '../ring'
import type { Finding } from './finding'
import { code } from './words'

/** Failures that say where they are, or whose step is arbitrary. */
const WITHOUT_HANDLER = ['exit', 'missing', 'flush', 'fork', 'budget', 'expectation']
/** Failures that do not depend on what a peer sent. */
const LOCAL = ['stuck', 'stdout', 'memory', 'flood', 'unsupported']

/** The handler that ran in a step. A reply resumes the handler that made the call. */
export function handlerOf({ received, call, trace }: Step): string {
  const served = isReply(received) ? call?.parent : call
  const { type } = (served?.message ?? trace.root).body
  return type === 'init' ? 'start' : type
}

/** The handler that sent a step's message, if a node did. */
export function sourceOf({ received, call }: Step): string | undefined {
  if (call === null) return undefined
  if (isReply(received)) return call.reply === null ? undefined : call.message.body.type
  const sender = senderOf(call)
  return sender === undefined ? undefined : handlerOf(sender)
}

/** The handlers at both ends of a step's message. */
export const handlersOf = (step: Step | undefined): string[] =>
  step === undefined ? [] : [handlerOf(step), sourceOf(step) ?? []].flat()

function involvedText(handlers: readonly string[]): string {
  const names = [...new Set(handlers)].map(code)
  const last = names.pop()
  return names.length === 0
    ? `The handler involved is ${last}.`
    : `The handlers involved are ${names.join(', ')} and ${last}.`
}

/** The sentence that names the handlers at both ends of a step's message. */
export const handlersText = (step: Step): string => involvedText(handlersOf(step))

/** If a node got none of its keys, its join is shown. The hand-over belongs where their holder accepted that node. */
function stepOfHandOver(evidence: Evidence, { rule, step, nodes: [holder = ''] }: Finding): Step | undefined {
  if (rule !== 'key-not-moved' || step?.before.successors.length !== 0) return undefined
  return evidence.stepsOf(holder).find(({ after }) => after?.predecessor === step.node)
}

/** The handlers of the leaves in progress in a period. They may change a node's store without a message that shows it. */
function handlersOfLeaves({ steps }: Evidence, [fromMs, toMs]: readonly [number, number]): string[] {
  const leaves = steps.flatMap(({ received, call }) =>
    received.src === CLIENT && received.body.type === 'leave' ? (call ?? []) : []
  )
  return leaves
    .filter(({ startedMs, endedMs = Infinity }) => startedMs <= toMs && fromMs <= endedMs)
    .flatMap(({ trace }) => trace.steps.map(handlerOf))
}

export function withHandlers(evidence: Evidence, { handlers, period, ...finding }: Finding): Finding {
  const { rule, step } = finding
  if (step === undefined || WITHOUT_HANDLER.includes(rule) || handlers?.length === 0) return finding
  // Before its first message, a program has run no handler.
  if (evidence.node(step.node).process.chars === 0) return finding
  const isLocal = LOCAL.includes(rule)
  const own = handlers ?? (isLocal ? [handlerOf(step)] : handlersOf(stepOfHandOver(evidence, finding) ?? step))
  const ofLeaves = isLocal ? [] : handlersOfLeaves(evidence, period ?? [step.atMs, step.atMs])
  return { ...finding, text: `${finding.text} ${involvedText([...own, ...ofLeaves])}` }
}
