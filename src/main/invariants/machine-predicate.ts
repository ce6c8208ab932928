/**
 * M1: the replicas of a key are on different machines, as long as their coordinator's successor list names enough. The
 * simulator and the lab's monitor use this check; it shares no code with the nodes' placement logic.
 */
import type { Id } from '../../shared/ring/ids'

/**
 * Whether a range is on fewer machines than its coordinator could choose from: its own, and those in its list `names`.
 */
export function sharesMachine(
  members: readonly Id[],
  names: readonly Id[],
  machineOf: (id: Id) => string | undefined
): boolean {
  const machines = (ids: readonly Id[]): number => new Set(ids.map((id) => machineOf(id) ?? id)).size
  return machines(members) < Math.min(members.length, machines([...members.slice(0, 1), ...names]))
}
