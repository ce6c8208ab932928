/** Fetches the events that the lab recorded before this window subscribed, in pages, newest first. */
import type { LabConnection } from '../../../shared/api/contract'
import type { Recorded } from '../../../shared/model/events'

const PAGE = 2_000
const MOST_PAGES = 10

/** Pages the events in `range` to `onPage`, until the oldest event, the page limit, or `wanted` returns false. */
export async function readBack(
  connection: LabConnection,
  range: { afterSeq: number; beforeSeq: number },
  onPage: (events: readonly Recorded[]) => void,
  wanted: () => boolean
): Promise<void> {
  let beforeSeq = range.beforeSeq
  for (let page = 0; page < MOST_PAGES && wanted(); page++) {
    const answer = await connection.call('events.page', { beforeSeq, limit: PAGE })
    if (!answer.ok || !wanted()) return
    const events = answer.value.events.filter((event) => event.seq > range.afterSeq)
    const first = events[0]
    if (first === undefined) return
    onPage(events)
    if (first.seq <= Math.max(answer.value.oldestSeq, range.afterSeq + 1)) return
    beforeSeq = first.seq
  }
}
