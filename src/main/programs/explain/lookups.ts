/** Explains wrong lookups and slow lookups. */
import { between, distance, type Id, inArc } from '../../../shared/ring/ids'
import { type ClientRequest, type Evidence, lastOf, senderOf } from '../judge/evidence'
import { answerOf, mentions, reaches } from '../judge/requests'
import { isReply } from '../protocol'
import type { Step } from '../ring'
import { callError } from '../views'
import { causeIn, cycleIn, firstAttempt, requestFailure } from './calls'
import { fate, type Finding } from './finding'
import { errorText } from './words'

export const isWrongLookup = (lookup: ClientRequest): boolean => answerOf(lookup) !== lookup.owner

/** What all the wrong lookups have in common, as a clause about the first. */
function patternOf(evidence: Evidence, wrong: readonly ClientRequest[], all: number): string {
  const live = evidence.liveIds()
  const [lowest = '', highest = ''] = [live[0], live.at(-1)]
  const every = (fits: (lookup: ClientRequest) => boolean): boolean => wrong.every(fits)
  if (live.length === 1) return ': a node alone owns every id'
  if (every(({ id, owner }) => id === owner)) return ": only lookups of a node's own id go wrong"
  // The wrap is the cause only if the node with that interval was asked each time, and no crash explains the failure.
  if (evidence.isCalm() && every((one) => inArc(highest, one.id, lowest) && reaches(one, highest)))
    return `: only ids in (${highest}, ${lowest}] go wrong, the interval that wraps past zero`
  if (
    every((one) => answerOf(one) === evidence.ideal(one.owner, live).predecessor) &&
    (live.length > 2 || wrong.length === all)
  )
    return ': every wrong answer is the node before the owner'
  if (every((one) => answerOf(one) === one.id)) return ': every wrong answer is the id itself'
  return ''
}

/** Says which node chose a wrong answer, and which of its intervals does not hold the id. */
function sourceOf({ node, before }: Step, origin: Id, id: Id, answer: Id): string {
  const informant = node === origin ? '' : `, as told by ${node}`
  const from = answer === node ? before.predecessor : answer === before.successors[0] ? node : null
  if (from === null || inArc(from, id, answer)) return informant
  return `${informant}. ${node} named ${answer === node ? 'itself' : 'its successor'}, although ${id} is not in (${from}, ${answer}]`
}

/** `lookups` are the latest attempt. `isRightAlone`: the first wrong one succeeded when it was repeated alone. */
export function wrongLookup(
  evidence: Evidence,
  lookups: readonly ClientRequest[],
  isRightAlone: boolean
): Finding | null {
  const wrong = lookups.filter(isWrongLookup)
  if (wrong[0] === undefined) return null
  const first = firstAttempt(evidence, wrong[0])
  const { call, id, owner } = first
  const origin = call.message.dest
  // A search that runs in a circle changes the fingers as it fails, so it may succeed alone for that reason.
  const isMixUp = isRightAlone && cycleIn(evidence, call.trace) === null
  const pattern = isMixUp
    ? ': the same lookup succeeds when no others are in progress'
    : patternOf(evidence, wrong, lookups.length)
  const truth = `The owner is ${owner}${owner === id ? ' itself' : ''}${pattern}.`
  // An error, or a crashed node as the answer, says nothing about the program's intervals.
  const isMiscalculated = pattern !== '' || evidence.isLive(String(answerOf(first)))
  const hint = isMixUp
    ? 'A node serves several requests at once. Keep the state of each apart.'
    : isMiscalculated
      ? 'The successor owns the ids in (node, successor]: open on the left and closed on the right. Pass any other id on.'
      : ''
  const found = { rule: 'wrong-lookup', hint, nodes: [...new Set([origin, owner])] }
  const opening = `Asked for the owner of ${id}, node ${origin}`
  if (callError(call) !== null || call.reply?.type === 'error') {
    const cause = requestFailure(evidence, call)
    return {
      ...found,
      ...cause,
      rule: 'failed-lookup',
      text: [`${opening} ${errorText(call)}.`, cause.text, truth].filter(Boolean).join(' ')
    }
  }
  const answer = String(answerOf(first))
  const { steps } = call.trace
  const decides = ({ sent, received }: Step): boolean =>
    !isReply(received) && sent.some((one) => isReply(one) && mentions(one.body, answer))
  const step = lastOf(steps, decides) ?? steps.at(-1)
  const dead = evidence.ring.nodes.has(answer) && !evidence.isLive(answer) ? `, which ${fate(evidence, answer)}` : ''
  const source = step === undefined ? '' : sourceOf(step, origin, id, answer)
  const cause = causeIn(evidence, call.trace)
  return {
    ...found,
    step,
    ...(cause?.hint === undefined ? {} : { hint: cause.hint }),
    text: [`${opening} answered ${answer}${dead}${source}.`, cause?.text, truth].filter(Boolean).join(' ')
  }
}

function hopsOf({ call }: ClientRequest): number {
  return new Set([call.message.dest, ...call.trace.calls.map(({ message }) => message.dest)]).size - 1
}

export function tooManyHops(evidence: Evidence, lookups: readonly ClientRequest[], limit: number): Finding | null {
  const mean = lookups.reduce((sum, one) => sum + hopsOf(one), 0) / lookups.length
  const [worst] = [...lookups].sort((a, b) => hopsOf(b) - hopsOf(a))
  if (worst === undefined || mean <= limit) return null
  const { call, id } = worst
  const { dest: origin } = call.message
  const next = call.trace.calls.find(({ message }) => message.dest !== origin)
  const { space } = evidence.ring
  const [best] = evidence
    .node(origin)
    .reported.fingers.filter((finger): finger is Id => finger !== null && between(origin, finger, id))
    .sort((a, b) => Number(distance(space, a, id) - distance(space, b, id)))
  const detail =
    next === undefined || best === undefined || best === next.message.dest
      ? `The lookup of ${id} from ${origin} asked ${hopsOf(worst)}.`
      : `For ${id}, ${origin} went to ${next.message.dest}, although its finger ${best} is closer.`
  // Rounding must not make the mean look like the limit.
  const shown = [1, 2, 3].map((digits) => mean.toFixed(digits)).find((text) => Number(text) > limit) ?? mean
  return {
    rule: 'too-many-hops',
    text: `Lookups are right, but ask ${shown} of ${evidence.live().length} nodes on average, where ${limit} are enough. ${detail}`,
    hint: 'Every node on the route goes to its farthest finger that still precedes the id.',
    step: next === undefined ? undefined : senderOf(next),
    nodes: [origin]
  }
}
