/** A moment of the record as the window shows a lab: the same view, put together from what was then. Pure. */
import type { Responses } from '../../shared/api/contract'
import { applyUpdate, backfilled, EMPTY_LAB, type LabView } from './lab-view'

/**
 * The lab as it was. `live` lends what runs over the whole session: rates and loads until that moment. `nowMs` is the
 * reader's monotonic clock.
 */
export function momentView(moment: Responses['record.moment'], live: LabView, nowMs: number): LabView {
  const { view } = applyUpdate(EMPTY_LAB, { kind: 'state', state: moment.state }, nowMs)
  const { atMs, seq } = moment.state
  const isThen = (one: { atMs: number }): boolean => one.atMs <= atMs
  return {
    // A busy ring tells hundreds of calls a second: the log reaches further back than what comes with a moment.
    ...backfilled({ ...view, events: live.events.filter((event) => event.seq <= seq) }, moment.events),
    rates: live.rates.filter(isThen),
    seconds: live.seconds.filter(isThen),
    lags: live.lags.filter(isThen)
  }
}
