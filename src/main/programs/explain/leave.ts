/** Explains the mistakes of a node that leaves. */
import { type Evidence, lastOf } from '../judge/evidence'
import { leaveOf } from '../judge/leave'
import type { ViolationOf } from '../judge/violation'
import type { Call, Step } from '../ring'
import { requestFailure } from './calls'
import { fate, type Finding } from './finding'
import { code, errorText } from './words'

export const LEAVE_HINT =
  'Before it answers `leave`, a node gives its keys and its predecessor to its successor, and its successor list to its predecessor.'

const lastStepAt = ({ trace }: Call, id: string): Step | undefined => lastOf(trace.steps, ({ node }) => node === id)

/** The last step that the leave of a node caused at its successor, or else at the node itself. */
export function stepOfLeave(evidence: Evidence, node: string, successor: string): Step | undefined {
  const leave = leaveOf(evidence, node)
  return leave === null ? undefined : (lastStepAt(leave, successor) ?? lastStepAt(leave, node))
}

export function failedLeave(evidence: Evidence, { leave }: ViolationOf<'failed-leave'>): Finding {
  const { dest } = leave.message
  const cause = requestFailure(evidence, leave)
  const text = `Asked to leave, node ${dest} ${errorText(leave)}. ${cause.text}`.trim()
  return { rule: 'failed-leave', hint: LEAVE_HINT, nodes: [dest], ...cause, text }
}

export function hiddenLeaveFailure(evidence: Evidence, violation: ViolationOf<'hidden-leave-failure'>): Finding {
  const { leave, failed, successor } = violation
  const { src, dest, body } = failed.message
  const leaver = leave.message.dest
  return {
    rule: 'hidden-failure',
    text: `${src} sent ${code(body.type)} to ${dest}, which ${fate(evidence, dest)}. After that call failed, ${leaver} answered \`leave_ok\`, although its keys never reached its next successor, ${successor}.`,
    hint: 'When a call fails, try the next successor or reply with an error.',
    step: lastStepAt(leave, leaver),
    nodes: [leaver, dest, successor]
  }
}

export function staleNeighbor({ leave, neighbor, pointer }: ViolationOf<'stale-neighbor'>): Finding {
  const { dest } = leave.message
  const role = pointer === 'successor' ? 'predecessor' : 'successor'
  const step = lastStepAt(leave, neighbor)
  const outcome =
    step === undefined
      ? `, but no message reached its ${role}, ${neighbor}`
      : `. Its ${role}, ${neighbor}, got ${code(step.received.body.type)}, but kept ${dest} as its ${pointer}`
  return {
    rule: 'stale-neighbor',
    text: `${dest} left${outcome}.`,
    hint: LEAVE_HINT,
    step: step ?? lastStepAt(leave, dest),
    nodes: step === undefined ? [dest, neighbor] : [neighbor, dest]
  }
}
