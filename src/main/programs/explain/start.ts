/** Explains a node that crashed over the state that its `start` had left. */
import type { ProgramState } from '../../../shared/programs/level-result'
import { type Evidence, hasFailed, lastOf } from '../judge/evidence'
import type { Step } from '../ring'
import { causeIn } from '../step-rules'
import type { Finding } from './finding'

export const CREATE_HINT =
  'A ring of one node is a node that is its own successor. The Python and JavaScript starters report the list `node.successors`.'

/** The errors of a list that is empty, and of a value that is missing. */
const MISSING_VALUE = /IndexError|index out of range|None|null|undefined|no attribute/

/** The fields that the starters set up before `start`, and how their reports show that it has replaced them. */
const REPLACED: readonly (readonly [field: string, isUnusable: (state: ProgramState) => boolean, hint: string])[] = [
  ['fingers', ({ fingers }) => fingers.length === 0, 'The starter gives `node.fingers` one entry per bit. Keep them.'],
  ['store', ({ keys }) => keys === null, 'The starter makes `node.store` an empty dictionary. Keep it.']
]

/** `crash` is the explanation of the step in which the node ended. Returns null unless `start` is the cause. */
export function unusableStart(evidence: Evidence, crash: { step: Step; text: string }): Finding | null {
  const { node, before, trace: crashed } = crash.step
  const { contact, process } = evidence.node(node)
  const trace = evidence.stepsOf(node)[0]?.trace
  const step = trace && lastOf(trace.steps, (one) => one.node === node)
  if (trace === undefined || trace === crashed || step?.after == null) return null
  if (!MISSING_VALUE.test(causeIn(process.stderr)) && !MISSING_VALUE.test(crash.text)) return null
  const found = (problem: string, hint: string): Finding => {
    return { rule: 'unusable-start', step, nodes: [node], handlers: [], hint, text: `${problem} ${crash.text}` }
  }
  if (before.successors.length === 0) {
    if (contact === null)
      return found(
        `\`start\` never sets \`node.successors\`: ${node} is the first node and has no contact, but has not created the ring.`,
        CREATE_HINT
      )
    // A node may also join on a tick, or try again there.
    const hasAnswers =
      trace.calls.length > 0 && trace.calls.every((one) => one.endedMs !== undefined && !hasFailed(one))
    if (!hasAnswers) return null
    return found(
      `\`start\` never sets \`node.successors\`, although the calls of ${node} to join were answered.`,
      'Put the owner of your own id into the list `node.successors`.'
    )
  }
  const { after } = step
  const lastLines = process.stderr.trimEnd().split('\n').slice(-4).join()
  const [field, , hint = ''] =
    REPLACED.find(
      ([name, isUnusable]) => isUnusable(after) && isUnusable(before) && lastLines.includes(`node.${name}`)
    ) ?? []
  return field === undefined ? null : found(`\`start\` leaves \`node.${field}\` unusable.`, hint)
}
