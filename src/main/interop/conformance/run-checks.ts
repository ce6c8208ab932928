/** Runs the conformance checks in order. Identity and position come first, because the others depend on them. */
import type { Neighbours } from '../../chord/messages'
import { checkIdentity, checkPosition } from './identity-checks'
import type { ConformanceSession } from './session'
import { checkKeys } from './client-checks'
import { checkNeighbour } from './handoff-checks'
import { checkOwner } from './owner-checks'
import { checkRoutes } from './position-checks'
import { checkBadInput } from './refusal-checks'

/** These checks are independent of each other. */
const CHECKS: readonly (readonly [
  name: string,
  run: (session: ConformanceSession, position: Neighbours) => Promise<void>
])[] = [
  ['routes', checkRoutes],
  ['keys', checkKeys],
  ['owner', checkOwner],
  ['bad input', checkBadInput],
  ['neighbours and hand-off', checkNeighbour]
]

/** Collects violations in `session`. `onStart` gets the name of each check; `only` selects one of `CHECKS`. */
export async function runChecks(
  session: ConformanceSession,
  onStart: (name: string) => void = () => undefined,
  only?: string
): Promise<void> {
  const start = (name: string): void => {
    onStart(name)
    session.done.push(name)
  }
  start('identity')
  await checkIdentity(session)
  if (session.id === '') return
  start('place')
  const position = await checkPosition(session)
  if (position === null) return
  const isAlone = position.successors[0]?.id === session.id
  for (const [name, run] of CHECKS) {
    // No partner joins a larger ring: the node's membership there already shows that hand-off works.
    if ((only !== undefined && name !== only) || (run === checkNeighbour && !isAlone)) continue
    start(name)
    await run(session, position)
  }
}
