/** Explains a key that did not reach the node that joined. */
import type { Id } from '../../../shared/ring/ids'
import { plural } from '../../../shared/util/words'
import { isForKey } from '../hold'
import { type ClientRequest, type Evidence, hasFailed, lastOf, receiverOf, senderOf } from '../judge/evidence'
import { mentions, servedBy } from '../judge/requests'
import type { Call, Step } from '../ring'
import { ago, fate, type KeyCause, keysAdded } from './finding'
import { code, fieldsText } from './words'

export const MOVE_HINT =
  'A node that joins takes over the keys in (its predecessor, itself] from its successor, which keeps the others.'
export const CLEAN_UP_HINT =
  'An operation that fails must not block later ones. Release its locks and flags on every path.'

export const moved = (step: Step): string =>
  `${step.received.src} sent it to ${step.node} in ${code(step.received.body.type)}`

/** The steps in which a node received the key. A message that returns it to its sender, who stores nothing, is an acknowledgement. */
export function movesOf(steps: readonly Step[], key: string): Step[] {
  const mentioning = steps.filter(({ received }) => mentions(received.body, key))
  const answers = (step: Step, { trace, number, node, received }: Step): boolean =>
    trace === step.trace && number < step.number && node === step.received.src && received.src === step.node
  return mentioning.filter((step) => keysAdded(step) > 0 || !mentioning.some((earlier) => answers(step, earlier)))
}

/** The last call in which a node sent keys outside a client's request, if that call met a crashed node. */
function failedHandOver(evidence: Evidence, node: Id): Call | undefined {
  const keys = [...new Set(evidence.requests.flatMap(({ type, key }) => (type === 'write' ? key : [])))]
  const last = lastOf(
    evidence.callsOf(node).sort((a, b) => a.startedMs - b.startedMs),
    ({ trace, message }) => trace.kind !== 'request' && keys.some((key) => mentions(message.body, key))
  )
  return last !== undefined && hasFailed(last) && !evidence.isLive(last.message.dest) ? last : undefined
}

/** The call in which a new owner seems to have asked for its keys: it was refused, or got only empty collections. */
function emptyPull(evidence: Evidence, owner: Id, holder: Id): Call | undefined {
  const isEmpty = (value: unknown): boolean =>
    typeof value === 'object' && value !== null && Object.keys(value).length === 0
  const calls = evidence.callsOf(owner).filter(({ message, trace }) => message.dest === holder && !isForKey(trace))
  return calls.find((call) => {
    if (call.reply == null || call.message.body.type === 'lookup') return false
    const { type: _type, in_reply_to: _to, ...fields } = call.reply
    return hasFailed(call) || (Object.keys(fields).length > 0 && Object.values(fields).every(isEmpty))
  })
}

/** `holder` should have handed the key over. `between` are the steps of maintenance since the key was last right. */
export function notHandedOver(
  evidence: Evidence,
  read: ClientRequest,
  write: ClientRequest,
  holder: Id,
  between: readonly Step[]
): KeyCause {
  const { owner, key } = read
  const { startedAtMs } = evidence.node(owner)
  // An earlier move took the key to a previous owner.
  const since = between.filter(({ atMs }) => atMs >= startedAtMs)
  const [move] = movesOf(since, key)
  const handOff = between.find((step) => step.node === owner && keysAdded(step) > 0)
  const loss = since.find((step) => step.node === holder && keysAdded(step) < 0)
  const edge = read.id === owner ? " Its id equals the new owner's." : ''
  const first = servedBy(write)?.node ?? write.owner
  const route = first === holder ? first : `${first}, moved to ${holder},`
  const outcome =
    move !== undefined
      ? `${moved(move)} instead`
      : handOff === undefined
        ? 'it was not handed over'
        : `it was not among the ${plural(keysAdded(handOff), 'key')} handed over`
  const step =
    move ?? handOff ?? loss ?? between.find(({ node, before }) => node === owner && before.successors.length === 0)
  const text = `It was written at ${route} and belongs to ${owner}, which joined ${ago(evidence, startedAtMs)}, but ${outcome}.${edge}`
  const found = { rule: 'key-not-moved', step, nodes: [...new Set([holder, owner])], hint: MOVE_HINT, text }
  if (move !== undefined || handOff !== undefined) return found
  const pull = emptyPull(evidence, owner, holder)
  const served = pull && receiverOf(pull)
  if (pull?.reply != null && served !== undefined) {
    const { predecessor } = served.before
    const state =
      predecessor === null
        ? `, while ${holder} had no predecessor`
        : evidence.isLive(predecessor)
          ? ''
          : `, while ${holder} still named ${predecessor} as its predecessor`
    const when = senderOf(pull)?.before.successors.length === 0 ? 'In its join, ' : ''
    return {
      ...found,
      step: served,
      text: `${text} ${when}${owner} sent ${code(pull.message.body.type)} to ${holder}, and got ${fieldsText(pull.reply)}${state}.`,
      hint:
        state === ''
          ? MOVE_HINT
          : `A node needs no predecessor to tell which keys it keeps: those in (the new node, itself].`
    }
  }
  const failed = failedHandOver(evidence, holder)
  if (failed === undefined) return found
  const { dest, body } = failed.message
  return {
    ...found,
    step: failed.trace.steps.find(({ call }) => call === failed) ?? step,
    hint: CLEAN_UP_HINT,
    text: `${text} ${holder} has sent no keys since its ${code(body.type)} to ${dest} failed. That node ${fate(evidence, dest)}.`
  }
}
