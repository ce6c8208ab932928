/** The leader's TTL timers, which append delete entries. A new leader restarts them, so nothing expires early. */
import type { Cancel } from '../../ports'
import type { Driver } from './driver'
import { propose } from './log-steps'
import type { Item } from './state-machine'

export class Expiry {
  readonly #driver: Driver
  /** The running timers, by the index of the entry that set the item. */
  readonly #ends = new Map<number, Cancel>()

  constructor(driver: Driver) {
    this.#driver = driver
  }

  /** Starts and cancels timers to match the registry. */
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
