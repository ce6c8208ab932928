/** The peers that an operator declared gone. Their silence counts as proof of death, until they answer again. */
import type { Id } from '../../shared/ring/ids'
import type { Clock } from './ports'

export class GonePeers {
  readonly #clock: Pick<Clock, 'now'>
  readonly #declaredAtMs = new Map<Id, number>()

  constructor(clock: Pick<Clock, 'now'>) {
    this.#clock = clock
  }

  add(id: Id): void {
    this.#declaredAtMs.set(id, this.#clock.now())
  }

  has(id: Id): boolean {
    return this.#declaredAtMs.has(id)
  }

  /** The peer answered a call. A call from before the declaration proves nothing: its reply was still in flight. */
  answered(id: Id, calledAtMs: number): void {
    if (this.#declaredAtMs.size === 0) return
    if (calledAtMs >= (this.#declaredAtMs.get(id) ?? Number.POSITIVE_INFINITY)) this.#declaredAtMs.delete(id)
  }
}
