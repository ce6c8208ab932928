/** The lock for commands that must not overlap, such as starting or replacing the ring. It fails instead of waiting. */
import { LabFailure } from '../../host/protocol/failure'

/** A `reset` may preempt work that `yields`: the host aborts that work, which then fails. Nothing preempts `whole`. */
type Role = 'whole' | 'yields' | 'reset'

export class Exclusive {
  #holder: { what: string; role: Role } | null = null

  /** Runs `work` under the lock. `what` describes it in the error that competing commands get. */
  async run<T>(what: string, work: () => Promise<T>, role: Role = 'whole'): Promise<T> {
    const other = this.#holder
    if (other !== null && !(role === 'reset' && other.role === 'yields'))
      throw new LabFailure('conflict', `lab is busy: ${other.what}`)
    const holder = { what, role }
    this.#holder = holder
    try {
      return await work()
    } finally {
      if (this.#holder === holder) this.#holder = null
    }
  }
}
