/** Which flaws of a node are its own, and no passing state of a ring that is settling. */
import type { RuleViolation } from '../../../shared/model'

/** Looks in a row at which a flaw must be there. */
const LOOKS = 5

const nameOf = ({ method, field, says }: RuleViolation): string => JSON.stringify([method, field, says])

export class Repeated {
  #seen = new Map<string, number>()
  #around = ''

  /**
   * Takes what one look found, while `around` were its neighbours: when one came or went the node has its time again.
   * Returns the flaws that the looks before found as well.
   */
  take(flaws: readonly RuleViolation[], around: string): RuleViolation[] {
    const before = around === this.#around ? this.#seen : new Map<string, number>()
    this.#around = around
    this.#seen = new Map(flaws.map((flaw) => [nameOf(flaw), (before.get(nameOf(flaw)) ?? 0) + 1]))
    return flaws.filter((flaw) => (this.#seen.get(nameOf(flaw)) ?? 0) >= LOOKS)
  }
}
