/** The leader's count of how long services stay: it ends them by entries. A new leader counts anew, so none goes too early. */
import type { Cancel } from '../../ports'
import type { Driver } from './driver'
import { propose } from './log-steps'
import type { Item } from './state-machine'

export class Expiry {
  readonly #driver: Driver
  /** What is counted, by the entry that set it. */
  readonly #ends = new Map<number, Cancel>()

  constructor(driver: Driver) {
    this.#driver = driver
  }

  /** Counts what the registry has, and nothing else. */
  follow(): void {
    const isLeader = this.#driver.raft?.role === 'leader'
    const items = isLeader ? this.#driver.registry().filter((one) => one.ttlMs > 0) : []
    for (const [setAt, cancel] of this.#ends) {
      if (items.some((one) => one.setAt === setAt)) continue
      cancel()
      this.#ends.delete(setAt)
    }
    for (const item of items) {
      if (this.#ends.has(item.setAt)) continue
      this.#ends.set(
        item.setAt,
        this.#driver.context.clock.schedule(item.ttlMs, () => this.#end(item))
      )
    }
  }

  halt(): void {
    for (const cancel of this.#ends.values()) cancel()
  }

  #end({ name, setAt }: Item): void {
    const { raft } = this.#driver
    if (raft?.role === 'leader') this.#driver.take(propose(raft, { kind: 'delete', name, setAt }))
  }
}
