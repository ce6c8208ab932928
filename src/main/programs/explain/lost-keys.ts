/** Explains a key that its owner acknowledged and then did not have, although no other node took it. */
import { plural } from '../../../shared/util/words'
import { isForKey } from '../hold'
import { type ClientRequest, type Evidence, hasFailed } from '../judge/evidence'
import { changeBefore, endOf, mentions, servedBy, valueOf } from '../judge/requests'
import { isReply, type Message } from '../protocol'
import type { Call, Step } from '../ring'
import { type KeyCause, keysAdded } from './finding'
import { code, trigger } from './words'

export const KEEP_HINT = 'A node keeps the keys in (its predecessor, itself], and hands over only the others.'
const AWAIT_HINT =
  'Other handlers change the store during a call. Afterwards, change only the keys concerned, and do not assign an earlier copy of the store.'
const UNSURE_HINT =
  'A node that is unsure whether it owns a key must either serve the request from its store or reply with error 11.'
const FAILURE_HINT = 'A call that fails changes only pointers. A node keeps its keys, even if it is the last one.'

/** Whether the step continues a call that was open when its node served the write. */
function spansWrite({ received, call }: Step, write: ClientRequest): boolean {
  const served = servedBy(write)
  return isReply(received) && call !== null && served !== undefined && call.startedMs < served.atMs
}

/** How many written keys these messages carry. */
function keysIn({ requests }: Evidence, messages: readonly Message[]): number {
  const keys = new Set(requests.flatMap(({ type, key }) => (type === 'write' ? key : [])))
  return [...keys].filter((key) => messages.some(({ body }) => mentions(body, key))).length
}

/** Whether the step continues a call that carried keys. */
const endsTransfer = (evidence: Evidence, { received, call }: Step): boolean =>
  isReply(received) && call !== null && keysIn(evidence, [call.message]) > 0

/** Whether the step removed just as many keys as it handed over. */
const isHandOver = (evidence: Evidence, step: Step): boolean =>
  -keysAdded(step) === keysIn(evidence, [step.call?.message ?? step.received, ...step.sent])

/** The step in which the owner removed the key or put its old value back, from `sinceMs` on; null if none shows it. */
export function droppedKey(
  evidence: Evidence,
  write: ClientRequest,
  read: ClientRequest,
  sinceMs: number
): KeyCause | null {
  const { owner } = read
  const steps = evidence
    .stepsOf(owner, sinceMs)
    .filter((one) => !isForKey(one.trace) && keysAdded(one) !== 0 && !isHandOver(evidence, one))
  const isAbsent = valueOf(read) === null
  const wasStored = !isAbsent || write.steps.some((one) => keysAdded(one) > 0)
  const deletion = steps.find((one) => isAbsent && keysAdded(one) < 0)
  const step = deletion ?? steps.find((one) => wasStored && spansWrite(one, write))
  if (step === undefined) return null
  const change = keysAdded(step) < 0 ? `deleted ${plural(-keysAdded(step), 'key')}` : 'changed its store'
  const found = { rule: 'key-dropped', step, text: `Its owner, ${owner}, ${change} ${trigger(step)}.` }
  const isAfterFailure = isReply(step.received) && step.call !== null && hasFailed(step.call)
  if (isAfterFailure && !endsTransfer(evidence, step)) {
    const isAlone = step.after?.successors[0] === owner && step.before.successors[0] !== owner
    const last = isAlone ? ' In that step, it became its own successor.' : ''
    return { ...found, text: found.text + last, hint: FAILURE_HINT }
  }
  if (spansWrite(step, write))
    return { ...found, text: `${found.text} The write came while that call was open.`, hint: AWAIT_HINT }
  return {
    ...found,
    hint: evidence.ring.nodes.size === 1 ? 'A node alone owns every key, and keeps them all.' : KEEP_HINT
  }
}

/** "it had no predecessor"; null if the node of the step had a live one. */
function missingPredecessor(evidence: Evidence, { before: { predecessor } }: Step): string | null {
  if (predecessor === null) return 'it had no predecessor'
  return evidence.isLive(predecessor) ? null : `its predecessor was still ${predecessor}`
}

/** A write or delete that the owner seems to have ignored for lack of a predecessor, or postponed for a hand-over. */
export function ignoredChange(evidence: Evidence, change: ClientRequest, read: ClientRequest): KeyCause | null {
  const step = servedBy(change)
  if (step?.node !== change.owner || change.steps.some((one) => keysAdded(one) !== 0)) return null
  // An overwrite never changes the count.
  const isOverwrite = change.type === 'write' && changeBefore(evidence, change)?.type === 'write'
  const count = step.before.keys === null || isOverwrite ? '' : ', and its count of keys did not change'
  const found = (state: string, hint: string): KeyCause => {
    const text = `Its owner, ${step.node}, acknowledged the ${change.type} while ${state}${count}.`
    return { rule: `ignored-${change.type}`, step, text, hint }
  }
  const state = change.wasIdeal ? null : missingPredecessor(evidence, step)
  if (state !== null) return found(state, UNSURE_HINT)
  const isOpen = ({ trace, startedMs, endedMs = Infinity }: Call): boolean =>
    !isForKey(trace) && startedMs <= step.atMs && step.atMs < endedMs
  const open = evidence.callsOf(step.node).find((one) => isOpen(one) && keysIn(evidence, [one.message]) > 0)
  // Without a count, only a read that missed the change during the same call shows that it was postponed.
  if (open === undefined || (count === '' && (open.endedMs ?? Infinity) < endOf(read))) return null
  return found(
    `its ${code(open.message.body.type)} to ${open.message.dest} was open`,
    `Acknowledge a ${change.type} only once a read would show it. A node that postpones one must postpone the reply too.`
  )
}

/** A key that its owner reported as absent while it lacked a predecessor, although it had stored the key. */
export function deniedKey(evidence: Evidence, read: ClientRequest, lastRight: ClientRequest): KeyCause | null {
  const step = servedBy(read)
  const wasStored = lastRight.type === 'read' || lastRight.steps.some((one) => keysAdded(one) > 0)
  if (step === undefined || !wasStored || lastRight.owner !== step.node || !step.before.keys) return null
  const state = missingPredecessor(evidence, step)
  if (state === null) return null
  return {
    step,
    text: `Its owner, ${step.node}, had stored it, but did not return it while ${state}.`,
    hint: UNSURE_HINT
  }
}
