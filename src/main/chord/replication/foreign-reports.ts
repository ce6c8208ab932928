/**
 * Foreign nodes pass ranges among themselves, which no decided view reflects. So a known view of a foreign node may be
 * out of date, and only that node's own report shows what it serves now.
 */
import type { Id } from '../../../shared/ring/ids'
import { type Arc, common, overlaps } from '../arcs'
import type { Known } from './acceptor-steps'
import { coordinatorOf, type View } from './view'

/**
 * The range that a foreign node reports as its own, among the views in its reply. Lab nodes relay such views too, but
 * may do so long after the foreign node has died.
 */
export function reportOf(id: Id, views: readonly View[]): View | undefined {
  return views.find((view) => view.epoch === 0 && coordinatorOf(view).id === id)
}

/** Whether a report covers an id in one of the arcs. */
export function servesPartOf(report: Arc | undefined, arcs: readonly Arc[]): boolean {
  return report !== undefined && arcs.some((arc) => overlaps(report, arc))
}

/** The known views whose foreign member is alive, but serves none of their ids in this node's range. */
export class OutdatedViews {
  readonly #outdated = new WeakSet<Known>()

  has(one: Known): boolean {
    return this.#outdated.has(one)
  }

  /** Checks a foreign node's known views against its report. `own` is this node's range. */
  update(report: View, known: readonly Known[], own: Arc): void {
    for (const one of known) {
      if (coordinatorOf(one.view).id !== coordinatorOf(report).id || !overlaps(one, own)) continue
      if (servesPartOf(report, common(one, own))) this.#outdated.delete(one)
      else this.#outdated.add(one)
    }
  }
}
