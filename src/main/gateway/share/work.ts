import { performance } from 'node:perf_hooks'
import { Semaphore } from '../../../shared/util/semaphore'
import { type Rate, TokenBucket } from '../token-bucket'

const AT_ONCE = 4
/** Waiting is usually another thread's work, but a long wait is for a hung node and costs nothing. */
const MAX_WAIT_CHARGE_MS = 20

/** Thrown for work over a limit. */
export class Overloaded extends Error {
  override name = 'Overloaded'
  readonly retryAfterMs: number

  constructor(retryAfterMs: number) {
    super('the lab is busy')
    this.retryAfterMs = retryAfterMs
  }
}

/** Bounds the time that the lab spends for viewers. Counting requests cannot, because their costs vary a thousandfold. */
export class WorkBudget {
  readonly #total: TokenBucket
  readonly #slots = new Semaphore(AT_ONCE)
  #running = 0

  constructor(rate: Rate) {
    this.#total = new TokenBucket(rate)
  }

  /** Runs `work` and charges its time to `own` and to the total. Throws Overloaded if either is used up. */
  async run<T>(own: TokenBucket, work: () => Promise<T>): Promise<T> {
    const release = await this.#slots.take()
    const waitMs = Math.max(own.waitMs, this.#total.waitMs)
    if (waitMs > 0) {
      release()
      throw new Overloaded(waitMs)
    }
    const before = performance.eventLoopUtilization()
    const concurrent = ++this.#running
    try {
      return await work()
    } finally {
      const { active, idle } = performance.eventLoopUtilization(before)
      const tookMs = (active + Math.min(idle, MAX_WAIT_CHARGE_MS)) / Math.max(concurrent, this.#running--)
      own.charge(tookMs)
      this.#total.charge(tookMs)
      release()
    }
  }
}
