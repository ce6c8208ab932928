/** Tells the observer's key index what goes in and out of a node's store. The node sees an ordinary Store. */
import type { Id } from '../../../shared/ids'
import type { StoredRecord } from '../../chord/messages'
import type { ManagedStore } from '../../store/managed-store'
import type { LossCause, RangeView } from '../../../shared/model'
import type { KeyIndex } from './key-index'
import { STORED, type StoreBudget } from './store-budget'

export class StoreListener {
  readonly store: ManagedStore
  readonly #node: Id
  readonly #index: KeyIndex
  readonly #budget: StoreBudget
  readonly #onSentToRemote: (keyId: Id) => string | null
  /** Resolves when what was destroyed has let go of its disk. */
  ended: Promise<void> = Promise.resolve()

  /**
   * What the store holds already, from a disk, is told at once. `onSentToRemote`: address of the node that got the
   * key, where it is none of ours and the observer cannot follow it.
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
    store.budget = budget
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

  /** With copies a node holds keys of others as well; its own are those of `views`, which it coordinates. */
  countOwned(views: readonly RangeView[]): void {
    this.#index.owned(this.#node, views, this.store)
  }

  /** This node hangs: nobody reaches what it holds, unless a node that the index does not hear of has a copy. */
  hide(): void {
    this.#index.hide(
      this.#node,
      [...this.#all()].filter(({ keyId }) => this.#onSentToRemote(keyId) === null)
    )
  }

  /** The node answers again, with what it holds. */
  show(): void {
    this.#index.show(this.#node, this.#all())
  }

  /**
   * The node is gone and its memory with it; what its disk holds is out of reach until it is back. Returns how many keys
   * lost their newest write by that.
   */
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
