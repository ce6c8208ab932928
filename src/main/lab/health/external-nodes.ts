/** Finds the ring's members that the lab does not run, such as one that `torus-lab node --join` started. */
import type { Recorded } from '../../../shared/model/events'
import { paddingAmong } from '../../../shared/model/padding'
import type { NodeView } from '../../../shared/model/types'
import type { Id } from '../../../shared/ring/ids'

/** Such nodes report nothing, so they are inferred from the pointers of the lab's nodes. */
export class ExternalNodes {
  /**
   * The ids that became a predecessor while the lab did not list them. That tells a node that has returned with a
   * forgotten folder from a pointer that has been stale since the node was forgotten.
   */
  readonly #announced = new Set<Id>()

  note(events: readonly Recorded[]): void {
    for (const event of events)
      if (event.type === 'predecessor-changed' && event.cause !== 'program') this.#announced.add(event.after)
  }

  /** `listed` are the nodes that the lab lists now, and `seen` all that it has ever listed. */
  find(live: readonly NodeView[], listed: readonly { id: Id }[], seen: ReadonlySet<Id>): Id[] {
    for (const { id } of listed) this.#announced.delete(id)
    const found = new Set(live.map(({ predecessor }) => predecessor).filter((id) => this.#announced.has(id)))
    if (found.size === 0) return []
    // Of several adjacent ones, only the last is the predecessor of a lab node.
    const isPadding = paddingAmong(new Set([...seen, ...found]))
    for (const { successors } of live)
      for (const id of successors) if (!seen.has(id) && (id === successors[0] || !isPadding(id))) found.add(id)
    return [...found]
  }
}
