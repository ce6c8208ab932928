/** Explains wrong lookups, slow lookups and wrong fingers. */
import { between, distance, fingerStart, type Id, inArc } from '../../../shared/ids'
import { plural } from '../../../shared/util/words'
import { isReply } from '../protocol'
import type { Step } from '../ring'
import { callError, isSameList } from '../views'
import { causeIn, requestFailure } from './calls'
import { type ClientRequest, type Evidence, type Finding, lastOf, senderOf } from './evidence'
import { errorText, mentions } from './words'

const answerOf = ({ call }: ClientRequest): unknown => call.reply?.['owner']
export const isWrongLookup = (lookup: ClientRequest): boolean => answerOf(lookup) !== lookup.owner

/** What all the wrong lookups have in common, as a clause about the first. */
function patternOf(evidence: Evidence, wrong: readonly ClientRequest[], all: number): string {
  const live = evidence.liveIds()
  const [lowest = '', highest = ''] = [live[0], live.at(-1)]
  const every = (fits: (lookup: ClientRequest) => boolean): boolean => wrong.every(fits)
  if (live.length === 1) return ': a node alone owns every id'
  if (every(({ id, owner }) => id === owner)) return ": only lookups of a node's own id go wrong"
  if (every(({ id }) => inArc(highest, id, lowest)))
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
  const { call, id, owner } = wrong[0]
  const origin = call.message.dest
  const pattern = isRightAlone
    ? ': the same lookup succeeds when no others are in progress'
    : patternOf(evidence, wrong, lookups.length)
  const truth = `The owner is ${owner}${owner === id ? ' itself' : ''}${pattern}.`
  const hint = isRightAlone
    ? 'A node serves several requests at once. Keep the state of each apart.'
    : 'The successor owns the ids in (node, successor]: open on the left, closed on the right, and possibly across zero. Pass any other id on.'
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
  const answer = String(answerOf(wrong[0]))
  const { steps } = call.trace
  const decides = ({ sent, received }: Step): boolean =>
    !isReply(received) && sent.some((one) => isReply(one) && mentions(one.body, answer))
  const step = lastOf(steps, decides) ?? steps.at(-1)
  const dead = evidence.ring.nodes.has(answer) && !evidence.isLive(answer) ? `, which ${evidence.fate(answer)}` : ''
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
  return {
    rule: 'too-many-hops',
    text: `Lookups are right, but ask ${mean.toFixed(1)} of ${evidence.live().length} nodes on average, where ${limit} are enough. ${detail}`,
    hint: 'Every node on the route goes to its farthest finger that still precedes the id.',
    step: next === undefined ? undefined : senderOf(next),
    nodes: [origin]
  }
}

interface WrongFinger {
  readonly id: Id
  readonly i: number
  readonly actual: Id | null
  readonly ideal: readonly Id[]
}

export function wrongFingers(evidence: Evidence): WrongFinger[] {
  return evidence.live().flatMap(({ id, reported }) => {
    const ideal = evidence.idealFingers(id)
    return ideal.flatMap((owner, i) =>
      reported.fingers[i] === owner ? [] : [{ id, i, actual: reported.fingers[i] ?? null, ideal }]
    )
  })
}

/** What all the wrong fingers have in common, as a sentence. */
function fingerPattern(evidence: Evidence, wrong: readonly WrongFinger[]): string | null {
  const { space } = evidence.ring
  const every = (fits: (finger: WrongFinger) => boolean): boolean => wrong.every(fits)
  const startOf = ({ id, i }: WrongFinger): Id => fingerStart(space, id, i)
  const indexes = [...new Set(wrong.map(({ i }) => i))].sort((a, b) => a - b)
  const set = wrong.filter(({ actual }) => actual !== null)
  if (every((one) => startOf(one) < one.id)) return 'Only fingers whose start wraps past zero are wrong.'
  if (set.length === 0)
    return indexes.length === space.bits
      ? 'No finger is wrong, but some are never set.'
      : `The nodes never set ${indexes.length === 1 ? 'finger' : 'fingers'} ${indexes.join(', ')}.`
  if (set.every((one) => one.actual === startOf(one))) return 'The wrong fingers hold their start, not its owner.'
  for (const [shift, power] of [
    [-1, 'i - 1'],
    [1, 'i + 1']
  ] as const)
    if (
      set.every(({ i, actual, ideal, id }) => actual === (ideal[i + shift] ?? (shift === 1 ? id : ideal[0]))) &&
      set.length > evidence.live().length
    )
      return `Every wrong finger i is the owner of id + 2^(${power}).`
  if (set.every(({ id, actual }) => actual === evidence.node(id).reported.successors[0]))
    return "Every wrong finger is the node's successor."
  if (set.every(({ actual, ideal, i }) => actual === evidence.ideal(ideal[i] as Id).predecessor))
    return 'Every wrong finger is the node before the owner.'
  return null
}

export function wrongFinger(evidence: Evidence): Finding | null {
  const wrong = wrongFingers(evidence)
  const first = wrong.find(({ actual }) => actual !== null) ?? wrong[0]
  if (first === undefined) return null
  const { id, i, actual, ideal } = first
  const expected = ideal[i] as Id
  const hint =
    'Finger i is the owner of (id + 2^i) mod 2^bits. Look one up in every round, in turn, and start over after the last.'
  const steps = evidence.stepsOf(id)
  const found = {
    rule: 'wrong-finger',
    hint,
    nodes: [id, expected],
    pointer: { kind: 'finger' as const, actual, expected }
  }
  if (evidence.live().every(({ reported }) => reported.fingers.every((finger) => finger === null)))
    return {
      ...found,
      step: lastOf(steps, ({ call }) => call === null),
      text: `${id} reports no fingers, and neither does any other node.`
    }
  const step = lastOf(steps, ({ before, after }) => (before.fingers[i] ?? null) !== (after?.fingers[i] ?? null))
  const start = fingerStart(evidence.ring.space, id, i)
  const lastChange = lastOf(steps, ({ before, after }) => !isSameList(before.fingers, after?.fingers ?? []))
  const recent = evidence.callsOf(id, evidence.atMs() - evidence.ring.space.bits * evidence.roundMs)
  const isRefreshed = recent.some(({ message }) => mentions(message.body, start))
  const isMalformed = (value: unknown): boolean =>
    typeof value === 'string' &&
    value !== start &&
    /^(0x)?[0-9a-f]+$/i.test(value) &&
    Number.parseInt(value, 16) === Number.parseInt(start, 16)
  const malformed = recent.flatMap(({ message }) => Object.values(message.body)).find(isMalformed)
  const form =
    malformed === undefined
      ? null
      : `${id} sent that id as "${String(malformed)}", but an id has ${start.length} lower-case hex digits.`
  const history =
    step !== undefined && evidence.node(expected).startedAtMs >= step.atMs - evidence.roundMs && !isRefreshed
      ? `It was set ${evidence.ago(step.atMs)}, when ${expected} was new or had not joined, and never corrected.`
      : `${plural(wrong.length, 'finger')} of the ring ${wrong.length === 1 ? 'is' : 'are'} wrong${isRefreshed ? '' : `, and ${id} has sent no lookup of ${start} in the last ${evidence.ring.space.bits} rounds`}.`
  return {
    ...found,
    step: step ?? lastChange,
    text: `Finger ${i} of ${id} is ${actual ?? 'not set'}, but the owner of ${id} + 2^${i} = ${start} is ${expected}. ${form ?? fingerPattern(evidence, wrong) ?? history}`
  }
}
