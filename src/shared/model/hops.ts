/**
 * How the window counts hops. As in the Chord paper, a hop is a node that the origin asks for the way to the key. The
 * call to the owner, a call without an answer and a second call to the same node are not hops.
 */
import type { Id } from '../ring/ids'
import type { Hop, LookupView } from './types'

type Path = Pick<LookupView, 'path'>

/** Whether a call asks for the way, instead of carrying the request itself. */
export const isRouting = ({ via }: Hop): boolean => via === 'finger' || via === 'successor'

/** The number of each call of a path, from 1; null for a call that is not a hop. */
export function hopNumbers({ path }: Path): (number | null)[] {
  const called = new Set<Id>()
  return path.map((hop) => (isRouting(hop) && hop.ok && !called.has(hop.to) ? called.add(hop.to).size : null))
}

/** The number of hops of a path. */
export const hopCount = (route: Path): number => hopNumbers(route).filter((number) => number !== null).length

/** Whether the origin found the owner in its own successor list, and called it without a lookup. */
export const isShortcut = ({ path }: Path): boolean => path.length === 1 && path[0]?.via === 'owner' && path[0].ok

/** Whether the origin served a request from its own copy. It then need not be the owner, and reports no range. */
export const isServedFromCopy = (
  route: Pick<LookupView, 'op' | 'origin' | 'owner' | 'predecessor' | 'path'>
): boolean =>
  route.op !== 'lookup' && route.path.length === 0 && route.owner === route.origin && route.predecessor === null

/** The start of a computed lookup's name. The lab numbers real ones. */
export const COMPUTED = 'route '

/** Whether a lookup was computed, and so has no timing. */
export const isComputed = ({ lookup }: LookupView): boolean => lookup.startsWith(COMPUTED)
