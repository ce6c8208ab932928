/** Explains too many copies, and values that did not survive the end of their owner. */
import type { Id } from '../../../shared/ring/ids'
import { quoted } from '../../../shared/util/text'
import { arrivalsOf } from '../judge/replicas'
import { type ClientRequest, type Evidence, lastOf } from '../judge/evidence'
import type { ViolationOf } from '../judge/violation'
import type { Step } from '../ring'
import { ago, fate, type Finding, type KeyCause } from './finding'
import type { OwnerChange } from './key-history'
import { LEAVE_HINT, stepOfLeave } from './leave'
import { code } from './words'

const LIMIT_HINT = 'A node copies only the keys that it owns, and only to its next successors. It never copies a copy.'
const COPY_HINT =
  'Only a replica survives a crash. Copy each key to the next two successors, and again when they or your keys change.'

export function tooManyReplicas(
  evidence: Evidence,
  { write, replicas, limit }: ViolationOf<'too-many-copies'>
): Finding {
  const step = replicas[limit - 1] as Step
  const { src, body } = step.received
  return {
    rule: 'too-many-copies',
    text: `The value of ${quoted(write.key)} reached at least ${replicas.length + 1} of ${evidence.live().length} nodes, where ${limit} are allowed. It belongs to ${write.owner}, and ${src} sent it to ${step.node} in ${code(body.type)}.`,
    hint: LIMIT_HINT,
    step,
    nodes: [...new Set([src, step.node, write.owner])]
  }
}

/** The step in which the new owner received the value. A copy from before a leave or a join is no hand-over. */
function arrivalAfter(evidence: Evidence, write: ClientRequest, { from, to, isJoin }: OwnerChange): Step | undefined {
  const isCrash = !isJoin && evidence.node(from).state !== 'left'
  const steps = evidence
    .stepsOf(to)
    .filter(({ received, trace }) => isCrash || (received.src === from && trace !== write.call.trace))
  return arrivalsOf({ steps }, [write])[0]?.get(to)
}

/** The first change whose new owner was not seen to receive the value, or else the last change. */
export const failedChange = (
  evidence: Evidence,
  write: ClientRequest,
  changes: readonly OwnerChange[]
): OwnerChange | undefined =>
  changes.find((change) => arrivalAfter(evidence, write, change) === undefined) ?? changes.at(-1)

/** Why a value did not survive the crash or the leave of its owner. */
export function lostWithOwner(evidence: Evidence, write: ClientRequest, change: OwnerChange): KeyCause {
  const { from, to } = change
  const hasLeft = evidence.node(from).state === 'left'
  const arrival = arrivalAfter(evidence, write, change)
  if (arrival !== undefined)
    return {
      rule: 'copy-not-served',
      text: `${to} received the value in ${code(arrival.received.body.type)} ${ago(evidence, arrival.atMs)}, but did not return it.`,
      hint: hasLeft
        ? 'Store the keys of a node that leaves as your own, and take its predecessor in the same step.'
        : 'A copy replaces an older one. When its predecessor crashes, a node must serve the copies in its new interval.',
      step: arrival
    }
  const [arrivals = new Map<Id, Step>()] = arrivalsOf(evidence, [write])
  const others = [...arrivals.keys()].filter((id) => id !== from && id !== to && id !== write.owner)
  const holders = others.map((id) => (evidence.isLive(id) ? id : `${id} (which ${fate(evidence, id)})`))
  const lost = `No peer was seen to send the value to its new owner, ${to}${holders.length === 0 ? '' : `, only to ${holders.join(' and ')}`}.`
  if (hasLeft) return { rule: 'key-lost', text: lost, hint: LEAVE_HINT, step: stepOfLeave(evidence, from, to) }
  const sent = evidence.steps.filter(({ received }) => received.src === from)
  const isUncopied = from !== write.owner && arrivalsOf({ steps: sent }, [write])[0]?.size === 0
  const receipt = lastOf(evidence.stepsOf(from), (step) => arrivalsOf({ steps: [step] }, [write])[0]?.size === 1)
  if (!isUncopied || receipt === undefined) return { rule: 'key-lost', text: lost, hint: COPY_HINT }
  return {
    rule: 'key-lost',
    text: `${from} had received the value from ${receipt.received.src} in ${code(receipt.received.body.type)}, and never copied it. ${lost}`,
    hint: `The keys that a node takes over need copies too. ${COPY_HINT}`,
    step: receipt,
    nodes: [from, to]
  }
}
