/** How a request in slow motion relates to the narration that runs at the same time. Pure. */
import type { Narration } from '../model/schemas/narration'
import type { Route } from '../model/schemas/request-path'
import { between, inArc } from '../ring/ids'
import { servingOwner } from './frame'

/** Whether the request is for the narration's range, and that has no working owner. A node that has joined inside it owns its part. */
export const awaitsTakeover = (narration: Narration, { target }: Route): boolean =>
  inArc(narration.start, target, narration.subject) &&
  servingOwner(narration) === null &&
  !narration.nodes.some(
    ({ id, state }) =>
      state === 'running' && between(narration.start, id, narration.subject) && inArc(narration.start, target, id)
  )

/** Whether the request's messages are drawn and described. The retries of one that met a failure would hide the repair. */
export function isRequestShown(narration: Narration | null, request: Route): boolean {
  if (narration === null) return true
  const hasLostOwner = [narration.firstMembers, narration.members].some((members) =>
    awaitsTakeover({ ...narration, members }, request)
  )
  return !hasLostOwner && request.path.every(({ ok }) => ok)
}
