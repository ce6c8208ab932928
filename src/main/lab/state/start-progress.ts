import type { HostBatch } from '../../host/protocol/batch'

/**
 * How far a start of nodes has got. It lasts until the host has answered, and not only until its last batch. Otherwise a
 * window would see a ring at rest before the task that inserts its keys.
 */
export class StartProgress {
  value: HostBatch['starting'] = null
  #unanswered: { total: number; liveBefore: number } | null = null
  readonly #ring: { live(): readonly unknown[] }
  readonly #onEnd: () => void

  constructor(ring: { live(): readonly unknown[] }, onEnd: () => void) {
    this.#ring = ring
    this.#onEnd = onEnd
  }

  /** Takes the progress from a host's batch. Returns whether it has changed. */
  take(reported: HostBatch['starting']): boolean {
    const [before, start] = [this.value, this.#unanswered]
    const counted = start && { total: start.total, up: Math.max(0, this.#ring.live().length - start.liveBefore) }
    this.value = reported ?? counted
    return this.value !== before
  }

  /** Waits for the host's answer to a start of `total` nodes. */
  async until<T>(total: number, answer: Promise<T>): Promise<T> {
    const start = (this.#unanswered = { total, liveBefore: this.#ring.live().length })
    try {
      return await answer
    } finally {
      if (this.#unanswered === start) this.#unanswered = null
      if (this.take(null)) this.#onEnd()
    }
  }
}
