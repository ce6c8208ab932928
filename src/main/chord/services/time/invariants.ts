/** T1: the clock of a node is off by no more than the node says. */
import type { Id } from '../../../../shared/ids'
import { aheadMs, type TimeView } from '../../../../shared/services/time'
import type { BrokenPredicate, GroundTruth, InvariantChecker } from '../service'
import { DRIFT, GRAIN_MS } from './samples'

/** Views are so old at most when somebody looks, ms. */
const STALE_MS = 2000

export class TimeInvariants implements InvariantChecker<TimeView> {
  onEvent(): readonly BrokenPredicate[] {
    return []
  }

  check(views: ReadonlyMap<Id, TimeView>, truth: GroundTruth): readonly BrokenPredicate[] {
    const slackMs = 2 * GRAIN_MS + STALE_MS * DRIFT
    const isOff = ([id, view]: [Id, TimeView]): boolean =>
      view.withinMs !== null && Math.abs(aheadMs(id, views, truth.clockErrorMs)) > view.withinMs + slackMs
    const nodes = [...views].filter(isOff).map(([id]) => id)
    // A clock that somebody turns is off until it is compared again.
    return nodes.length === 0 ? [] : [{ predicate: 'T1', nodes, heals: true }]
  }
}
