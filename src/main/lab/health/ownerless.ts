/** Finds the ranges that no node serves yet, although every pointer is right. A takeover follows the repair of the pointers. */
import { majorityOf } from '../../../shared/ring/consistency'
import { between, type Id } from '../../../shared/ring/ids'
import type { NodeView } from '../../../shared/model/types'

/** How many contiguous parts of the ring lack an owner that can reach a majority of its holders. */
export function countOwnerless(live: readonly NodeView[], epochs?: ReadonlyMap<Id, number>): number {
  // The lab does not know what these nodes serve.
  const isOpaque = ({ required, outside, strangers }: NodeView): boolean =>
    required !== undefined || outside === true || strangers !== undefined
  if (live.length === 0 || live.some(isOpaque)) return 0
  const ids = new Set(live.map(({ id }) => id))
  const served = live.flatMap(({ id, servedFrom, views }): { start: Id; end: Id }[] => {
    if (views === undefined) return servedFrom === null ? [] : [{ start: servedFrom, end: id }]
    return views.filter(({ members, end, epoch }) => {
      const present = members.filter((one) => ids.has(one.id)).length
      // A node that returns from a hang may hold a view that a member replaced before it crashed.
      return present === members.length || (present >= majorityOf(members.length) && epoch >= (epochs?.get(end) ?? 0))
    })
  })
  if (served.length === 0) return 1
  const ends = new Set(served.map(({ end }) => end))
  const followsGap = ({ start }: { start: Id }): boolean =>
    !ends.has(start) && !served.some((other) => between(other.start, start, other.end))
  return served.filter(followsGap).length
}
