/** Explains a key that its owner acknowledged and then did not have, although no other node took it. */
import { plural } from '../../../shared/util/words'
import { isForKey } from '../hold'
import { type ClientRequest, type Evidence, hasFailed } from '../judge/evidence'
import { mentions, servedBy, stepsOf } from '../judge/requests'
import { isReply } from '../protocol'
import type { Step } from '../ring'
import { type KeyCause, keysAdded } from './finding'
import { code, trigger } from './words'

export const KEEP_HINT = 'A node keeps the keys in (its predecessor, itself], and hands over only the others.'
const AWAIT_HINT =
  'Other handlers change the store during a call. Afterwards, change only the keys concerned, and do not assign an earlier copy of the store.'
const FAILURE_HINT = 'A call that fails changes only pointers. A node keeps its keys, even if it is the last one.'

/** Whether the step continues a call that was open when its node served the write. */
function spansWrite({ received, call }: Step, write: ClientRequest): boolean {
  const served = servedBy(write)
  return isReply(received) && call !== null && served !== undefined && call.startedMs < served.atMs
}

/** Whether the step continues a call that carried keys. */
const endsTransfer = ({ requests }: Evidence, { received, call }: Step): boolean =>
  isReply(received) &&
  call !== null &&
  requests.some(({ type, key }) => type === 'write' && mentions(call.message.body, key))

/** The step in which the owner removed the key, from `sinceMs` on; null if none shows it. */
export function droppedKey(
  evidence: Evidence,
  write: ClientRequest,
  read: ClientRequest,
  sinceMs: number
): KeyCause | null {
  const { owner } = read
  const steps = evidence.stepsOf(owner, sinceMs).filter(({ trace }) => !isForKey(trace))
  const wasStored = stepsOf(write).some((one) => keysAdded(one) > 0)
  const step =
    steps.find((one) => keysAdded(one) < 0) ??
    steps.find((one) => wasStored && keysAdded(one) !== 0 && spansWrite(one, write))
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

/** A write or delete that the owner seems to have ignored because of its predecessor; null if that was a live node. */
export function ignoredChange(evidence: Evidence, change: ClientRequest): KeyCause | null {
  const step = servedBy(change)
  if (step?.node !== change.owner || change.wasIdeal || stepsOf(change).some((one) => keysAdded(one) !== 0)) return null
  const { predecessor, keys } = step.before
  if (predecessor !== null && evidence.isLive(predecessor)) return null
  const state = predecessor === null ? 'it had no predecessor' : `its predecessor was still ${predecessor}`
  const count = keys === null ? '' : ', and its count of keys did not change'
  return {
    rule: `ignored-${change.type}`,
    step,
    text: `Its owner, ${step.node}, acknowledged the ${change.type} while ${state}${count}.`,
    hint: `A node that is unsure whether it owns a key must either carry out ${code(step.received.body.type)} or reply with an error.`
  }
}
