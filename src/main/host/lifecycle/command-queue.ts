/**
 * One queue per node serializes its slow commands (start, leave, restart, forget), so that none finds the node halfway
 * through another. Commands that finish in one tick of the event loop (crash, hang, resume) need no queue: nothing can
 * interleave with them, and a waiting command checks the node's state again.
 */
import type { Id } from '../../../shared/ring/ids'
import { Lifetime } from '../time/lifetime'

/** Lets the next command in the queue run. Idempotent. */
export type Unlock = () => void

/** The queues of one run of the ring, from one reset to the next. No command continues after the run ends. */
export class CommandQueues {
  readonly run = new Lifetime()
  readonly #last = new Map<Id, Promise<void>>()

  /** Waits for exclusive access to the node, which may not exist yet. Throws LabFailure if the run ends first. */
  async begin(node: Id): Promise<Unlock> {
    const before = this.#last.get(node) ?? Promise.resolve()
    const { promise: released, resolve: end } = Promise.withResolvers<void>()
    const mine = before.then(() => released)
    this.#last.set(node, mine)
    void mine.then(() => this.#last.get(node) === mine && this.#last.delete(node))
    try {
      await this.run.unlessOver(before)
    } catch (cause) {
      end()
      throw cause
    }
    return end
  }

  /** Whether a command on this id is running or waiting. */
  isBusy(node: Id): boolean {
    return this.#last.has(node)
  }

  /** Runs `work` with exclusive access to the node. */
  async during<T>(node: Id, work: () => Promise<T> | T): Promise<T> {
    const end = await this.begin(node)
    try {
      return await work()
    } finally {
      end()
    }
  }
}
