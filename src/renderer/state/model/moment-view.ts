/** Builds a `LabView` for a past moment of the recording. Pure. */
import type { Responses } from '../../../shared/api/contract'
import { applyUpdate, backfilled, EMPTY_LAB, type LabView } from './lab-view'

/** The lab as it was. `live` supplies the rates and load up to then. `nowMs` is the caller's monotonic clock. */
export function momentView(moment: Responses['record.moment'], live: LabView, nowMs: number): LabView {
  const { view } = applyUpdate(EMPTY_LAB, { kind: 'state', state: moment.state }, nowMs)
  const { atMs, seq } = moment.state
  const isThen = (one: { atMs: number }): boolean => one.atMs <= atMs
  const isEarlier = (one: { seq: number }): boolean => one.seq <= seq
  // A busy ring logs hundreds of calls a second, so the live log goes further back than the moment's events.
  const history = {
    events: live.events.filter(isEarlier),
    marks: live.marks.filter(isEarlier),
    lookups: live.lookups.filter(isEarlier)
  }
  return {
    ...backfilled({ ...view, ...history }, moment.events),
    rates: live.rates.filter(isThen),
    seconds: live.seconds.filter(isThen),
    lags: live.lags.filter(isThen)
  }
}
