/** Explains an answer that hid a failed call, or guessed the owner. */
import { quoted } from '../../../shared/util/text'
import { type ClientRequest, type Evidence, hasFailed } from '../judge/evidence'
import { answerOf, changeBefore, hasSucceeded, servedBy } from '../judge/requests'
import type { ViolationOf } from '../judge/violation'
import { ERROR_CODES, isReply } from '../protocol'
import type { Step } from '../ring'
import { fate, type Finding } from './finding'
import { code } from './words'

function outcomeOf(evidence: Evidence, request: ClientRequest): string {
  const { type, key, id, owner } = request
  if (!hasSucceeded(request)) return `answered a ${type} with error 20, which means that a key is absent`
  if (type === 'lookup') return `named ${String(answerOf(request))} as the owner of ${id}, but the owner is ${owner}`
  if (type !== 'read') return `acknowledged the ${type} of ${quoted(key)}, which never reached its owner, ${owner}`
  return changeBefore(evidence, request)?.owner === owner || !request.call.trace.calls.some(hasFailed)
    ? `answered that ${quoted(key)} is absent, although its owner, ${owner}, had stored it`
    : `answered that ${quoted(key)} is absent, although no owner had said so`
}

export function hiddenFailure(evidence: Evidence, { request, failed }: ViolationOf<'hidden-failure'>): Finding {
  const { owner, call } = request
  const { src, dest, body } = failed.message
  const origin = call.message.dest
  const afterFailure = request.steps.filter((one) => isReply(one.received) && one.call !== null && hasFailed(one.call))
  const step = afterFailure.find(({ sent }) =>
    sent.some((one) => isReply(one) && (one.body.type !== 'error' || one.body['code'] === ERROR_CODES.absent))
  )
  return {
    rule: 'hidden-failure',
    text: `${src} sent ${code(body.type)} to ${dest}, which ${fate(evidence, dest)}. After that call failed, ${origin} ${outcomeOf(evidence, request)}.`,
    hint: 'When a call fails, try another node or reply with an error. Do not guess the answer, and use code 20 only if the owner lacks the key.',
    step: step ?? afterFailure[0],
    nodes: [...new Set([step?.node ?? origin, owner, dest])]
  }
}

export function guessedOwner(evidence: Evidence, { request }: ViolationOf<'guessed-owner'>): Finding {
  const { call, owner } = request
  const origin = call.message.dest
  const steps = request.steps
  const opening = `${origin} ${outcomeOf(evidence, request)}.`
  const lacksPredecessor = ({ node, before }: Step): boolean => (before.predecessor ?? node) === node
  const named = answerOf(request) ?? servedBy(request)?.node ?? origin
  const claim = steps.find((step) => step.node === named && lacksPredecessor(step))
  if (claim !== undefined)
    return {
      rule: 'guessed-owner',
      text: `${opening} ${claim.node} had no predecessor at that moment, and acted as the owner.`,
      hint: 'A node without a predecessor does not know which ids it owns, unless it is its own successor. Route the request through the successor and the fingers, or reply with an error.',
      step: claim,
      nodes: [...new Set([claim.node, origin, owner])]
    }
  const isNew =
    steps[0] !== undefined && lacksPredecessor(steps[0]) && evidence.node(origin).sinceMs === evidence.changedAtMs()
  const early = isNew
    ? 'A node may be asked as soon as it has joined, before it knows its predecessor or any finger. '
    : ''
  return {
    rule: 'guessed-owner',
    text: `${opening} The ring was changing, but no node on its route had a pointer that made ${String(named)} the owner.`,
    hint: `${early}Pass a request to the successor or reply with an error, but do not guess the owner.`,
    step: steps[0],
    nodes: [origin, owner]
  }
}
