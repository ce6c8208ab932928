/** The rules for a node that leaves. They read only what its `leave` may have caused, because timeouts would repair the ring too. */
import type { Id } from '../../../shared/ring/ids'
import type { Call, Step } from '../ring'
import { type Evidence, hasFailed, lastOf } from './evidence'
import type { Violation } from './violation'

/** The client's `leave` that a node received last. */
export const leaveOf = ({ steps }: Evidence, node: Id): Call | null =>
  lastOf(
    steps,
    ({ trace, received }) => received === trace.root && received.dest === node && received.body.type === 'leave'
  )?.call ?? null

/** Requires that a node whose call to a crashed successor fails turns to the next one, or does not confirm its leave. */
export function judgeHiddenLeave(evidence: Evidence, leave: Call): Violation | null {
  const { trace, reply, message } = leave
  const failed = trace.calls.find(
    (call) => hasFailed(call) && call.reply === null && !evidence.isLive(call.message.dest)
  )
  if (reply?.type !== 'leave_ok' || failed === undefined) return null
  const successor = evidence.ownerOf(message.dest)
  return evidence.stepsAfter(leave).some(({ node }) => node === successor)
    ? null
    : { kind: 'hidden-leave-failure', leave, failed, successor }
}

/** Requires that both neighbors dropped the node. */
export function judgeLeave(evidence: Evidence, leave: Call): Violation | null {
  const node = leave.message.dest
  if (evidence.liveIds().length === 0) return null
  const { predecessor, successors } = evidence.ideal(node)
  const neighbors = [
    { pointer: 'predecessor', neighbor: successors[0] as Id },
    { pointer: 'successor', neighbor: predecessor }
  ] as const
  for (const { pointer, neighbor } of neighbors) {
    const hasDropped = ({ node: at, after }: Step): boolean =>
      at === neighbor && (pointer === 'successor' ? after?.successors[0] : after?.predecessor) !== node
    if (!evidence.stepsAfter(leave).some(hasDropped)) return { kind: 'stale-neighbor', leave, neighbor, pointer }
  }
  return null
}
