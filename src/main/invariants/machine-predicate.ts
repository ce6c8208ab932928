/**
 * M1: copies of a key lie on different machines as long as there are enough, as far as the list of their coordinator reaches.
 * The simulator and the lab's monitor judge by this; it shares no code with what nodes plan.
 */
import type { Id } from '../../shared/ids'

/** Whether fewer machines hold an arc than its coordinator could choose: itself, and those that its list `names`. */
export function sharesMachine(
  members: readonly Id[],
  names: readonly Id[],
  machineOf: (id: Id) => string | undefined
): boolean {
  const machines = (ids: readonly Id[]): number => new Set(ids.map((id) => machineOf(id) ?? id)).size
  return machines(members) < Math.min(members.length, machines([...members.slice(0, 1), ...names]))
}
