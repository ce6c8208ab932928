/** The rules for single steps. A ring can converge although its nodes break them. */
import { between, type Id } from '../../../shared/ring/ids'
import type { Step } from '../ring'
import { type Evidence, senderOf } from './evidence'
import type { Violation } from './violation'

export function judgeStep(evidence: Evidence, step: Step): Violation | null {
  const { node, before, after } = step
  if (after === null || evidence.node(node).state === 'leaving') return null
  if (before.successors.length > 0 && after.successors.length === 0) return { kind: 'empty-list', step }
  const [was = node, is = node] = [before.successors[0], after.successors[0]]
  if (was !== is && !between(node, is, was) && !mayDrop(evidence, node, was))
    return { kind: 'dropped-neighbor', step, pointer: 'successor', old: was, next: is }
  const [old, next] = [before.predecessor ?? node, after.predecessor ?? node]
  if (old !== next && !between(old, next, node) && !mayDrop(evidence, node, old) && !isLateCheck(step))
    return { kind: 'dropped-neighbor', step, pointer: 'predecessor', old, next: after.predecessor }
  return null
}

/** Chord as published forgets its predecessor when a check fails, even if a closer node has replaced it meanwhile. */
function isLateCheck({ call, after }: Step): boolean {
  if (call?.reply !== null || after?.predecessor !== null) return false
  return senderOf(call)?.before.predecessor === call.message.dest
}

const mayDrop = (evidence: Evidence, node: Id, peer: Id): boolean =>
  peer === node ||
  !evidence.isLive(peer) ||
  evidence.node(peer).state === 'leaving' ||
  !evidence.ring.faults.quiet ||
  evidence.suspects(node, peer)
