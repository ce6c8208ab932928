/** The rules for single steps. A ring can converge although its nodes break them. */
import { between, type Id } from '../../../shared/ids'
import type { Step } from '../ring'
import { callError } from '../views'
import type { Evidence, Finding } from './evidence'
import { capitalized, trigger } from './words'

/** For how many rounds a failed call justifies dropping its node. */
const SUSPICION_ROUNDS = 10

export function wrongStep(evidence: Evidence, step: Step): Finding | null {
  const { node, before, after } = step
  if (after === null || evidence.node(node).state === 'leaving') return null
  const opening = (): string => `${capitalized(trigger(step))}, node ${node}`
  const [was = node, is = node] = [before.successors[0], after.successors[0]]
  if (before.successors.length > 0 && after.successors.length === 0)
    return {
      rule: 'empty-list',
      text: `${opening()} emptied its successor list, and so left the ring.`,
      hint: 'A node that has joined always has a successor, if only itself.',
      step,
      nodes: [node]
    }
  const dropped = (kind: 'successor' | 'predecessor', old: Id, next: Id | null): Finding | null => {
    if (old === node || isExcused(evidence, step, old)) return null
    const replacement = next === null ? 'none' : next === node ? 'itself' : next
    return {
      rule: `dropped-${kind}`,
      text: `${opening()} replaced its ${kind} ${old} with ${replacement}, although ${old} is alive${next === null ? '' : ' and closer'}, and no call to it had failed.`,
      hint: `Take a new ${kind} only if it lies between the node and the current one. Give up the current one only when a call to it fails.`,
      step,
      nodes: [node, old, ...(next === null || next === node ? [] : [next])],
      pointer: { kind, actual: next, expected: old }
    }
  }
  if (was !== is && !between(node, is, was)) {
    const finding = dropped('successor', was, is)
    if (finding !== null) return finding
  }
  const [old, next] = [before.predecessor ?? node, after.predecessor ?? node]
  return old !== next && !between(old, next, node) ? dropped('predecessor', old, after.predecessor) : null
}

function isExcused(evidence: Evidence, { node, atMs }: Step, peer: Id): boolean {
  const sinceMs = atMs - SUSPICION_ROUNDS * evidence.roundMs
  if (!evidence.isLive(peer) || evidence.node(peer).state === 'leaving' || !evidence.ring.faults.quiet) return true
  const { steps } = evidence
  for (let i = steps.length - 1; i >= 0 && (steps[i] as Step).atMs >= sinceMs; i--) {
    const { call } = steps[i] as Step
    if (call?.message.src === node && call.message.dest === peer && callError(call) !== null) return true
  }
  return false
}
