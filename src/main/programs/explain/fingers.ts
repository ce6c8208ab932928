/** Explains wrong fingers. */
import { fingerStart, type Id } from '../../../shared/ring/ids'
import { plural } from '../../../shared/util/words'
import { type Evidence, senderOf, type WrongFinger } from '../judge/evidence'
import type { Call, Step } from '../ring'
import { ago, type Finding } from './finding'

/** A node that refreshes a random finger per round almost surely reaches each one in this time. */
const REFRESH_ROUNDS = 120

/** What all the wrong fingers have in common, as a sentence. */
function fingerPattern(evidence: Evidence, wrong: readonly WrongFinger[]): string | null {
  const { space } = evidence.ring
  const every = (fits: (finger: WrongFinger) => boolean): boolean => wrong.every(fits)
  const startOf = ({ id, i }: WrongFinger): Id => fingerStart(space, id, i)
  const indexes = [...new Set(wrong.map(({ i }) => i))].sort((a, b) => a - b)
  const set = wrong.filter(({ actual }) => actual !== null)
  const wrapping = evidence
    .liveIds()
    .flatMap((id) => Array.from({ length: space.bits }, (_, i) => fingerStart(space, id, i) < id).filter(Boolean))
  // A few wrong fingers can wrap by coincidence.
  if (every((one) => startOf(one) < one.id) && wrong.length > wrapping.length / 2 && indexes.length > 1)
    return 'Only fingers whose start wraps past zero are wrong.'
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

/** The value in a call that stands for an id, in any notation. */
const spellingOf = ({ message }: Call, id: Id): unknown =>
  Object.entries(message.body).find(([field, value]) => {
    const number = typeof value === 'string' && /^(0x)?[0-9a-f]+$/i.test(value) ? Number.parseInt(value, 16) : value
    return field !== 'msg_id' && number === Number.parseInt(id, 16)
  })?.[1]

/** The first call in which a node sent the start of a wrong finger as a malformed id. */
function malformedStart(
  evidence: Evidence,
  wrong: readonly WrongFinger[]
): { finger: WrongFinger; call: Call; sent: string } | null {
  for (const id of new Set(wrong.map((one) => one.id))) {
    const calls = evidence.callsOf(id)
    for (const finger of wrong.filter((one) => one.id === id)) {
      const start = fingerStart(evidence.ring.space, id, finger.i)
      const call = calls.find((one) => spellingOf(one, start) !== undefined)
      const sent = call && spellingOf(call, start)
      if (call !== undefined && typeof sent === 'string' && sent !== start) return { finger, call, sent }
    }
  }
  return null
}

export function wrongFinger(evidence: Evidence): Finding | null {
  const wrong = evidence.wrongFingers()
  const malformed = malformedStart(evidence, wrong)
  const first = malformed?.finger ?? wrong.find(({ actual }) => actual !== null) ?? wrong[0]
  if (first === undefined) return null
  const { id, i, actual, ideal } = first
  const expected = ideal[i] as Id
  const steps = evidence.stepsOf(id)
  const found = {
    rule: 'wrong-finger',
    hint: 'Finger i is the owner of (id + 2^i) mod 2^bits. Look one up in every round, in turn, and start over after the last.',
    nodes: [id, expected],
    pointer: { kind: 'finger' as const, actual, expected }
  }
  if (evidence.live().every(({ reported }) => reported.fingers.every((finger) => finger === null)))
    return {
      ...found,
      step: steps.find(({ call }) => call === null),
      text: `${id} reports no fingers, and neither does any other node.`
    }
  const start = fingerStart(evidence.ring.space, id, i)
  const opening = `Finger ${i} of ${id} is ${actual ?? 'not set'}, but the owner of ${id} + 2^${i} = ${start} is ${expected}.`
  if (malformed !== null)
    return {
      ...found,
      step: senderOf(malformed.call),
      text: `${opening} ${id} sent that id as "${malformed.sent}", but an id has ${start.length} lower-case hex digits.`,
      hint: 'Ids compare as strings only if they have the same width. Pad them with zeros.'
    }
  const fingerIn = (state: Step['after']): Id | null => state?.fingers[i] ?? null
  const changes = steps.filter(({ before, after }) => fingerIn(before) !== actual && fingerIn(after) === actual)
  const step = changes.find(({ atMs }) => atMs >= evidence.changedAtMs()) ?? changes.at(-1)
  const recent = evidence.callsOf(id, evidence.atMs() - REFRESH_ROUNDS * evidence.roundMs)
  const isRefreshed = recent.some((call) => spellingOf(call, start) !== undefined)
  const isStale =
    step !== undefined && step === changes.at(-1) && evidence.node(expected).startedAtMs >= step.atMs - evidence.roundMs
  const history =
    isStale && !isRefreshed
      ? `It was set ${ago(evidence, step.atMs)}, when ${expected} was new or had not joined, and has not changed since.`
      : `${plural(wrong.length, 'finger')} of the ring ${wrong.length === 1 ? 'is' : 'are'} wrong${isRefreshed ? '' : `, and no call from ${id} in the last ${REFRESH_ROUNDS} rounds names ${start}`}.`
  return { ...found, step, text: `${opening} ${fingerPattern(evidence, wrong) ?? history}` }
}
