/** Separates a node's persistent violations from the transient ones of a ring that is still converging. */
import type { RuleViolation } from '../../../shared/model/types'

/** The number of consecutive checks in which a violation must appear. */
const MIN_CHECKS = 5

const nameOf = ({ method, field, says }: RuleViolation): string => JSON.stringify([method, field, says])

export class Repeated {
  #seen = new Map<string, number>()
  #around = ''

  /**
   * Takes the violations of one check and returns those that have persisted. `around` identifies the node's neighbours;
   * the counts restart when it changes.
   */
  take(violations: readonly RuleViolation[], around: string): RuleViolation[] {
    const before = around === this.#around ? this.#seen : new Map<string, number>()
    this.#around = around
    this.#seen = new Map(violations.map((violation) => [nameOf(violation), (before.get(nameOf(violation)) ?? 0) + 1]))
    return violations.filter((violation) => (this.#seen.get(nameOf(violation)) ?? 0) >= MIN_CHECKS)
  }
}
