/** One node of a fork: its view as a lab shows it and, while it is up, its running incarnation. */
import type { Id } from '../../../shared/ids'
import type { NodeState, NodeView } from '../../../shared/model'
import type { ChordNode } from '../../chord/node'
import type { KeyIndex } from '../../host/keys/key-index'
import type { StoreListener } from '../../host/keys/store-listener'
import type { Endpoint } from '../../sim/network'

/** A node's running incarnation. */
export interface Life {
  node: ChordNode
  endpoint: Endpoint
  records: StoreListener
}

export class ForkNode {
  readonly id: Id
  readonly address: string
  readonly machine: string | undefined
  readonly incarnations: { count: number } = { count: 0 }
  life: Life | null = null
  #view: NodeView

  constructor(view: NodeView) {
    this.id = view.id
    this.address = view.address
    this.machine = view.machine
    this.#view = { ...view, rpcPerSecond: 0 }
  }

  get state(): NodeState {
    return this.#view.state
  }

  /** Enters a state and returns the previous one. The caller keeps a hung node hung, whatever it does internally. */
  enter(state: NodeState, atMs: number, reason?: string): NodeState {
    const { state: before, reason: _, ...rest } = this.#view
    const startedAtMs = state === 'starting' ? atMs : rest.startedAtMs
    this.#view = { ...rest, state, sinceMs: atMs, startedAtMs, ...(reason === undefined ? {} : { reason }) }
    return before
  }

  /** The view with the node's current pointers. A dead node keeps its last ones. */
  snapshot(index: KeyIndex): NodeView {
    const beliefs = this.life?.node.beliefs() ?? { servedFrom: null }
    const node = this.life?.node
    const views = node !== undefined && node.copies > 1 ? node.views() : null
    const [keys, held] = [index.ownedBy(this.id), index.heldBy(this.id)]
    const { views: _, copies: __, ...view } = this.#view
    this.#view = { ...view, ...beliefs, keys, ...(views === null ? {} : { views, copies: held - keys }) }
    return this.#view
  }
}
