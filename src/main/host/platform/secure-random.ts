/** Unpredictable random numbers, used for incarnation ids and transfer ids. */
import { randomFillSync } from 'node:crypto'
import type { Random } from '../../chord/ports'

/** How many bytes to fetch at once. Calling the system for every number would cost too much. */
const POOL_BYTES = 4096
const NUMBER_BYTES = 6

export class SecureRandom implements Random {
  readonly #pool = Buffer.alloc(POOL_BYTES)
  #used = POOL_BYTES

  next(): number {
    if (this.#used + NUMBER_BYTES > POOL_BYTES) {
      randomFillSync(this.#pool)
      this.#used = 0
    }
    const number = this.#pool.readUIntBE(this.#used, NUMBER_BYTES)
    this.#used += NUMBER_BYTES
    return number / 2 ** 48
  }
}
