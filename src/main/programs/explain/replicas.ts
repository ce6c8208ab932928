/** Explains too many copies, and values that did not survive the end of their owner. */
import { quoted } from '../../../shared/util/text'
import { plural } from '../../../shared/util/words'
import { arrivalsOf } from '../judge/replicas'
import { type ClientRequest, type Evidence, lastOf } from '../judge/evidence'
import { keysAdded } from '../judge/requests'
import type { ViolationOf } from '../judge/violation'
import type { Step } from '../ring'
import { ago, fate, type Finding } from './finding'
import { LEAVE_HINT } from './leave'
import { code, listText } from './words'

const LIMIT_HINT = 'A node copies only the keys that it owns, and only to its next successors. It never copies a copy.'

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

export function tooManyKeys({ steps }: Evidence, { stored, written, limit }: ViolationOf<'too-many-keys'>): Finding {
  const step = lastOf(steps, (one) => keysAdded(one) > 0)
  return {
    rule: 'too-many-copies',
    text: `The nodes report that they store ${plural(stored, 'key')}, which is more than ${limit} for each of the ${written} that were written.`,
    hint: LIMIT_HINT,
    step,
    nodes: step === undefined ? [] : [step.node]
  }
}

/** Why a read missed a write whose owner has crashed or left. */
export function lostWithOwner(
  evidence: Evidence,
  { owner }: ClientRequest,
  write: ClientRequest
): Pick<Finding, 'text' | 'hint'> & Partial<Finding> {
  const opening = `It belonged to ${write.owner}, which ${fate(evidence, write.owner)}.`
  const hasLeft = evidence.node(write.owner).state === 'left'
  const [arrivals = new Map<string, Step>()] = arrivalsOf(evidence, [write])
  const arrival = arrivals.get(owner)
  if (arrival !== undefined)
    return {
      rule: 'copy-not-served',
      text: `${opening} Its new owner, ${owner}, received the value in ${code(arrival.received.body.type)} ${ago(evidence, arrival.atMs)}, but did not return it.`,
      hint: hasLeft
        ? 'Store the keys of a node that leaves as your own, and take its predecessor in the same step.'
        : 'A copy replaces an older one. When its predecessor crashes, a node must serve the copies in its new interval.',
      step: arrival
    }
  const others = [...arrivals.keys()].filter((id) => id !== write.owner)
  return {
    rule: 'key-lost',
    text: `${opening} No peer was seen to send the value to its new owner, ${owner}${others.length === 0 ? '' : `, only to ${listText(others)}`}.`,
    hint: hasLeft
      ? LEAVE_HINT
      : 'Only a replica survives a crash. Copy each key to the next two successors, and again when they or your keys change.'
  }
}
