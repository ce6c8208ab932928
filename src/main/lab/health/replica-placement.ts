/** Checks that a key's replicas are on different machines (M1), in a lab whose machines have several virtual nodes. */
import type { Id } from '../../../shared/ring/ids'
import type { NodeView } from '../../../shared/model/types'
import { sharesMachine } from '../../invariants/machine-predicate'

export class ReplicaPlacement {
  /** Cached until the node's view changes, since a node never moves to another machine. */
  readonly #cache = new WeakMap<NodeView, boolean>()

  /** Live nodes with a range whose replicas needlessly share a machine. */
  check(nodes: readonly NodeView[], live: readonly NodeView[]): Id[] {
    const machines = new Map<Id, string>()
    for (const { id, machine } of nodes) if (machine !== undefined) machines.set(id, machine)
    if (machines.size === 0) return []
    return live.filter((node) => this.#isCrowded(node, (id) => machines.get(id))).map(({ id }) => id)
  }

  #isCrowded(node: NodeView, machineOf: (id: Id) => string | undefined): boolean {
    const known = this.#cache.get(node)
    if (known !== undefined) return known
    const { views = [], successors } = node
    const isCrowded = views.some(({ members }) =>
      sharesMachine(
        members.map(({ id }) => id),
        successors,
        machineOf
      )
    )
    this.#cache.set(node, isCrowded)
    return isCrowded
  }
}
