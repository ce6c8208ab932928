/** Explains the failures that a single step shows. */
import type { Evidence } from '../judge/evidence'
import type { ViolationOf } from '../judge/violation'
import { cycleIn, SEARCH_HINT } from './calls'
import { explainFault } from './faults'
import type { Finding } from './finding'
import { unusableStart } from './start'
import { capitalized, trigger } from './words'

export const emptyList = ({ step }: ViolationOf<'empty-list'>): Finding => ({
  rule: 'empty-list',
  text: `${capitalized(trigger(step))}, node ${step.node} emptied its successor list, and so left the ring.`,
  hint: 'A node that has joined always has a successor, if only itself.',
  step,
  nodes: [step.node]
})

export function droppedNeighbor({ step, pointer: kind, old, next }: ViolationOf<'dropped-neighbor'>): Finding {
  const { node } = step
  const replacement = next === null ? 'none' : next === node ? 'itself' : next
  return {
    rule: `dropped-${kind}`,
    text: `${capitalized(trigger(step))}, node ${node} replaced its ${kind} ${old} with ${replacement}, although ${old} is alive${next === null ? '' : ' and closer'}, and no call to it had failed.`,
    hint: `Take a new ${kind} only if it lies between the node and the current one. Give up the current one only when a call to it fails.`,
    step,
    nodes: [node, old, ...(next === null || next === node ? [] : [next])],
    pointer: { kind, actual: next, expected: old }
  }
}

export function processFault(evidence: Evidence, { step, fault }: ViolationOf<'fault'>): Finding {
  const { text, where, hint } = explainFault(evidence, step, fault)
  const found = { rule: fault.rule, step, nodes: [step.node], text: `${text} ${where}`.trimEnd(), hint }
  // If `start` is the cause, the place of the crash is only a consequence.
  const ofStart = fault.rule === 'exit' || fault.rule === 'message' ? unusableStart(evidence, { step, text }) : null
  if (ofStart !== null) return ofStart
  if (step.before.successors.length === 0 && step.call === null && evidence.node(step.node).contact === null)
    found.text += ' It is the first node and has no contact, but has not created the ring.'
  const cycle = fault.rule === 'flood' ? cycleIn(evidence, step.trace) : null
  if (cycle === null) return found
  const { dest, body } = step.trace.root
  const work = step.trace.kind === 'join' ? `the join of ${dest}` : `a ${body.type} at ${dest}`
  const isLookup = body.type !== 'lookup' && cycle.hint?.startsWith(SEARCH_HINT) === true
  const origin = isLookup ? `In ${work}, a lookup` : capitalized(work)
  return { ...found, ...cycle, rule: 'endless-search', text: `${origin} never ends: ${cycle.text}` }
}
