/**
 * One queue for each node: commands that take a while (come up, leave, restart, forget) have their turn one after the
 * other, so that none finds the node half way into another one. Commands that are done within one turn of the event loop
 * (crash, hang, resume) need no queue: nothing can come between, and whoever waits for the node looks again afterwards.
 */
import type { Id } from '../../shared/ids'
import { Lifetime } from './lifetime'

/** Ends a turn; more than once does no harm. */
export type EndTurn = () => void

/** The commands of one run of the ring, from a reset to the next: after its end none of them goes on. */
export class CommandQueues {
  readonly run = new Lifetime()
  readonly #last = new Map<Id, Promise<void>>()

  /** Waits for a turn with the node, which may not exist yet. Throws LabFailure when the run ends first. */
  async begin(node: Id): Promise<EndTurn> {
    const before = this.#last.get(node) ?? Promise.resolve()
    let end: EndTurn = () => {}
    const turn = new Promise<void>((resolve) => (end = resolve))
    const mine = before.then(() => turn)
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

  /** Does `work` in a turn with the node. */
  async during<T>(node: Id, work: () => Promise<T> | T): Promise<T> {
    const end = await this.begin(node)
    try {
      return await work()
    } finally {
      end()
    }
  }
}
