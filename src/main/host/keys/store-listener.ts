/** Reports the changes in a node's store to the observer's key index. The node sees an ordinary Store. */
import type { Id } from '../../../shared/ring/ids'
import type { StoredRecord } from '../../chord/messages'
import type { ManagedStore } from '../../store/managed-store'
import type { LossCause, RangeView } from '../../../shared/model/types'
import type { KeyIndex } from './key-index'
import { STORED, type StoreBudget } from './store-budget'

export class StoreListener {
  readonly store: ManagedStore
  readonly #node: Id
  readonly #index: KeyIndex
  readonly #budget: StoreBudget
  readonly #onSentToRemote: (keyId: Id) => string | null
  /** Resolves when the destroyed store has released its disk. */
  ended: Promise<void> = Promise.resolve()

  /**
   * Reports the records that the store loaded from disk at once. `onSentToRemote` returns the address of the node that
   * received a key, if the observer does not track that node.
   */
  constructor(
    store: ManagedStore,
    node: Id,
    index: KeyIndex,
    budget = STORED,
    onSentToRemote: (keyId: Id) => string | null = () => null
  ) {
    this.store = store
    this.#node = node
    this.#index = index
    this.#budget = budget
    this.#onSentToRemote = onSentToRemote
    for (const record of this.#all()) this.#changed(undefined, record)
    store.budget = {
      check: (bytes) => budget.check(bytes, index.size),
      get isHalfFull() {
        return budget.isHalfFull(index.size)
      }
    }
    store.onChange = (before, record) => this.#changed(before, record)
  }

  #changed(before: StoredRecord | undefined, record: StoredRecord | undefined): void {
    this.#budget.changed(before, record)
    if (record !== undefined) return this.#index.written(this.#node, record)
    if (before === undefined) return
    const to = this.#onSentToRemote(before.keyId)
    if (to === null) this.#index.dropped(this.#node, before.key)
    else this.#index.onSentToRemote(this.#node, before.key, to)
  }

  /** With replication, a node also holds other nodes' keys. It owns those in the `views` that it coordinates. */
  countOwned(views: readonly RangeView[]): void {
    this.#index.owned(this.#node, views, this.store)
  }

  /** The node hangs: its records are unreachable, unless an untracked node has a replica. */
  hide(): void {
    this.#index.hide(
      this.#node,
      [...this.#all()].filter(({ keyId }) => this.#onSentToRemote(keyId) === null)
    )
  }

  /** The node has resumed, with its records. */
  show(): void {
    this.#index.show(this.#node, this.#all())
  }

  /** The node is gone; its disk is unreachable until a restart. Returns how many keys lost their newest write. */
  destroy(cause: LossCause): number {
    const records = [...this.#all()]
    this.store.close()
    for (const record of records) this.#budget.changed(record, undefined)
    this.ended = this.store.end()
    return this.#index.nodeGone(this.#node, records, cause, (keyId) => this.#onSentToRemote(keyId) !== null)
  }

  #all(): Iterable<StoredRecord> {
    return this.store.range(this.#node, this.#node)
  }
}
