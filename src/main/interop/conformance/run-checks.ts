/** All that is asked of a node, in order: who and where it is first, for the rest builds on it. */
import type { Neighbours } from '../../chord/messages'
import { checkIdentity, checkPosition } from './identity-checks'
import type { ConformanceSession } from './session'
import { checkKeys } from './client-checks'
import { checkNeighbour } from './handoff-checks'
import { checkOwner } from './owner-checks'
import { checkRoutes } from './position-checks'
import { checkBadInput } from './refusal-checks'

/** Each stands by itself. */
const CHECKS: readonly (readonly [
  name: string,
  run: (session: ConformanceSession, place: Neighbours) => Promise<void>
])[] = [
  ['routes', checkRoutes],
  ['keys', checkKeys],
  ['owner', checkOwner],
  ['bad input', checkBadInput],
  ['neighbours and hand-off', checkNeighbour]
]

/** Leaves what it finds with the session; `tell` hears what is looked at, and `only` is one of the later checks. */
export async function runChecks(
  session: ConformanceSession,
  tell: (name: string) => void = () => undefined,
  only?: string
): Promise<void> {
  const start = (name: string): void => {
    tell(name)
    session.done.push(name)
  }
  start('identity')
  await checkIdentity(session)
  if (session.id === '') return
  start('place')
  const place = await checkPosition(session)
  if (place === null) return
  const isAlone = place.successors[0]?.id === session.id
  for (const [name, run] of CHECKS) {
    // In a ring of others nobody plays the neighbour: what hand-off needs is seen by its being a member.
    if ((only !== undefined && name !== only) || (run === checkNeighbour && !isAlone)) continue
    start(name)
    await run(session, place)
  }
}
