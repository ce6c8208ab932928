/**
 * Tracks whether gets find the records that a restarted node brought in its folder. A record reaches its coordinator as
 * an orphan, or by anti-entropy if the node joins its view first.
 */
import { setTimeout as pause } from 'node:timers/promises'
import type { Id } from '../../../shared/ring/ids'
import type { ChordNode } from '../../chord/node'
import type { View } from '../../chord/replication/view'

export class FolderMerge {
  readonly #node: ChordNode
  /** The views that were last compared with their coordinators. A merge of two rings replaces them. */
  #views: readonly View[] = []
  /** The ids that have differed in every comparison of these views. Under steady writes, some ids differ each time. */
  #pending: ReadonlySet<Id> | null = null
  #isOver = false

  constructor(node: ChordNode) {
    this.#node = node
  }

  get isDone(): boolean {
    return this.#isOver || (this.#pending?.size === 0 && this.#areCompared(this.#settledViews))
  }

  /** Compares each new set of views, for at least `forMs`. Never rejects. */
  async watch(pollMs: number, forMs: number): Promise<void> {
    const untilMs = performance.now() + forMs
    while (!this.#isOver && this.#node.state !== 'stopped') {
      await pause(pollMs, null, { ref: false })
      if (this.isDone) this.#isOver = performance.now() >= untilMs
      else await this.#compare()
    }
  }

  /** Null while the node has orphans, or serves another range than its pointers give it. */
  get #settledViews(): readonly View[] | null {
    if (this.#node.state !== 'running') return null
    const { predecessor, successors, servedFrom } = this.#node.beliefs()
    const { id } = this.#node.self
    const isSettled = servedFrom === predecessor && (predecessor === id) === (successors[0] === id)
    return isSettled ? this.#node.heldViews : null
  }

  #areCompared(views: readonly View[] | null): boolean {
    return views?.length === this.#views.length && views.every((view) => this.#views.includes(view))
  }

  async #compare(): Promise<void> {
    const views = this.#settledViews
    const ids = views && (await this.#node.unmergedIds().catch(() => null))
    if (views === null || ids === null) return
    const earlier = this.#areCompared(views) ? this.#pending : null
    this.#pending = new Set(ids.filter((id) => earlier?.has(id) ?? true))
    this.#views = views
  }
}
