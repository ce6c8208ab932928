/** T1: the clock of a node is off by no more than the node says. */
import type { Id } from '../../../../shared/ids'
import { aheadMs, type TimeView } from '../../../../shared/services/time'
import type { BrokenPredicate, Truth, Watch } from '../service'
import { DRIFT, GRAIN_MS } from './samples'

/** Views are so old at most when somebody looks, ms. */
const STALE_MS = 2000

export class TimeWatch implements Watch<TimeView> {
  heard(): readonly BrokenPredicate[] {
    return []
  }

  look(views: ReadonlyMap<Id, TimeView>, truth: Truth): readonly BrokenPredicate[] {
    const slackMs = 2 * GRAIN_MS + STALE_MS * DRIFT
    const isOff = ([id, view]: [Id, TimeView]): boolean =>
      view.withinMs !== null && Math.abs(aheadMs(id, views, truth.clockErrorMs)) > view.withinMs + slackMs
    const nodes = [...views].filter(isOff).map(([id]) => id)
    // A clock that somebody turns is off until it is compared again.
    return nodes.length === 0 ? [] : [{ predicate: 'T1', nodes, heals: true }]
  }
}
