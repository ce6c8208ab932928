import { Semaphore } from '../../../shared/util/semaphore'
import { type Rate, TokenBucket } from '../token-bucket'

/** A longer wait means that the computer slept. */
const MAX_ELAPSED_MS = 10_000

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
  /** One at a time, so that the nodes' thread never has several queries ahead of the presenter's next request. */
  readonly #turn = new Semaphore(1)

  constructor(rate: Rate) {
    this.#total = new TokenBucket(rate)
  }

  /** Runs `work` and charges its time to `own` and to the total. Throws Overloaded if either is used up. */
  async run<T>(own: TokenBucket, work: () => Promise<T>): Promise<T> {
    const release = await this.#turn.take()
    const waitMs = Math.max(own.waitMs, this.#total.waitMs)
    if (waitMs > 0) {
      release()
      throw new Overloaded(waitMs)
    }
    const [startMs, startCpu] = [performance.now(), process.cpuUsage()]
    try {
      return await work()
    } finally {
      // The CPU time covers threads that work in parallel, and the elapsed time covers nodes in other processes. Both
      // include what the ring does meanwhile, so viewers get less while it is busy.
      const { user, system } = process.cpuUsage(startCpu)
      const costMs = Math.max(Math.min(MAX_ELAPSED_MS, performance.now() - startMs), (user + system) / 1000)
      own.charge(costMs)
      this.#total.charge(costMs)
      release()
    }
  }
}
