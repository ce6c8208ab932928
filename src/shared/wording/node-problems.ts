/** The wording of the problems for which a live node fails requests. Each text is a headline, a colon and details. */
import { isDiskProblem, isWaiting, nodeReasonCode, type Problem, reasonCodeOf } from '../model/reasons'

/** A problem without its details, which may name a path. */
export const headlineOf = (problem: string): string => problem.replace(/: .*/s, '')

/** The part of a reply to a ping in which a node reports its problem. */
interface Reported {
  unserved?: string | undefined
  unservedCode?: string | undefined
}

/** The problem in a node's reply to a ping, if it has one. */
export function reportedProblem({ unserved, unservedCode }: Reported): Problem | undefined {
  if (unserved === undefined) return undefined
  const coded = reasonCodeOf({ reasonCode: nodeReasonCode(unservedCode) })
  const hasHeadline = isDiskProblem(coded) || isWaiting(coded)
  return { reason: hasHeadline ? unserved : `not all ranges are served: ${unserved}`, ...coded }
}
