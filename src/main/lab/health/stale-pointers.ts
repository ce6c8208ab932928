/** Compares one node's pointers with the ideal ring. */
import { requiredPointers } from '../../../shared/model/ideal-ring'
import type { Id } from '../../../shared/ring/ids'
import type { BehindView, FingerSpan, NodeView } from '../../../shared/model/types'
import type { IdealRing } from '../../invariants/ideal-ring'

/** A live node's wrong pointers, or null if all are right. */
export function behindOf(view: NodeView, truth: IdealRing): BehindView | null {
  // The fingers of a node that is only seen from outside are unknown.
  const fingers = view.outside === true ? [] : truth.fingersOf(view.id)
  const wanted = requiredPointers(view, { successors: truth.successorsOf(view.id), fingers })
  const { stale, missing } = compareLists(view.successors, wanted.successors)
  const predecessorWrong = view.predecessor !== truth.predecessorOf(view.id)
  const fingersWrong = countWrongFingers(view.fingers, wanted.fingers)
  if (stale.length === 0 && missing.length === 0 && !predecessorWrong && fingersWrong === 0) return null
  return { node: view.id, stale, missing, predecessorWrong, fingersWrong }
}

/** Compares lists by id, not by position. If both have the same ids, those in the wrong position are stale. */
function compareLists(held: readonly Id[], wanted: readonly Id[]): { stale: Id[]; missing: Id[] } {
  const stale = held.filter((id) => !wanted.includes(id))
  const missing = wanted.filter((id) => !held.includes(id))
  if (stale.length > 0 || missing.length > 0) return { stale, missing }
  return { stale: held.filter((id, i) => id !== wanted[i]), missing }
}

/** Counts the exponents whose finger is wrong. Both tables must be folded and sorted. */
export function countWrongFingers(held: readonly FingerSpan[], wanted: readonly FingerSpan[]): number {
  let wrong = 0
  let at = 0
  for (const span of wanted) {
    let right = 0
    while (at < held.length && (held[at] as FingerSpan).to < span.from) at++
    for (let i = at; i < held.length && (held[i] as FingerSpan).from <= span.to; i++) {
      const other = held[i] as FingerSpan
      if (other.node === span.node) right += Math.min(span.to, other.to) - Math.max(span.from, other.from) + 1
    }
    wrong += span.to - span.from + 1 - right
  }
  return wrong
}
