/** Stops a ring while a level probes it. Ticks, messages and timeouts wait, except those of clients' lookups, reads, writes and deletes. */
import type { Message } from './protocol'

/** Whether a client's request for a key or an id caused the trace. */
export const isForKey = ({ kind, root }: { kind: string; root: Message }): boolean =>
  kind === 'request' && root.body.type !== 'leave'

export class Hold {
  readonly #atMs: () => number
  readonly #waiting: (() => void)[] = []
  /** Probes can overlap. */
  #holders = 0
  #sinceMs = 0
  #earlierMs = 0

  constructor(atMs: () => number) {
    this.#atMs = atMs
  }

  get isOn(): boolean {
    return this.#holders > 0
  }

  /** How long the ring has been held in total. No deadline counts this time, and no node sees it. */
  heldMs(): number {
    return this.#earlierMs + (this.isOn ? this.#atMs() - this.#sinceMs : 0)
  }

  /** Holds the ring until `work` has settled. */
  async during(work: () => Promise<unknown>): Promise<void> {
    if (this.#holders++ === 0) this.#sinceMs = this.#atMs()
    try {
      await work()
    } finally {
      if (this.#holders === 1) this.#earlierMs = this.heldMs()
      this.#holders--
      for (const task of this.#waiting.splice(0)) this.afterwards(task)
    }
  }

  /** Runs `task` as soon as the ring is not held, which may be at once. */
  afterwards(task: () => void): void {
    if (this.isOn) this.#waiting.push(task)
    else task()
  }

  /** Resolves as soon as the ring is not held. */
  released(): Promise<void> {
    return new Promise((resolve) => this.afterwards(resolve))
  }
}
