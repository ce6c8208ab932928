/** Faults as rules: which nodes each matches, when it is active, and which of several takes precedence. */
import {
  type Fault,
  type FaultEnd,
  isLinkFault,
  type LinkFault,
  namesOf,
  type NodeFault
} from '../../shared/model/fault'
import type { Id } from '../../shared/ring/ids'
import { SeededRandom } from './seeded-random'

/** A fault as passed to the fault table. */
export interface ActiveFault {
  /** The fault's id. A rule that keeps its id keeps its random streams and its flap phase. */
  readonly fault: string
  readonly what: Fault
  readonly flap: { readonly onMs: number; readonly offMs: number } | null
}

/** Matches the sender or the receiver of a rule. */
class End {
  /** Specificity: 0 for all nodes, 1 for several, 2 for one. */
  readonly closeness: number
  readonly #ids: ReadonlySet<Id> | null

  constructor(names: FaultEnd) {
    this.#ids = names === null ? null : new Set(namesOf(names))
    this.closeness = this.#ids === null ? 0 : this.#ids.size === 1 ? 2 : 1
  }

  has(id: Id): boolean {
    return this.#ids === null || this.#ids.has(id)
  }
}

/** What link and node rules share: an id, and an optional on/off cycle. */
abstract class Rule<F extends Fault> {
  readonly fault: string
  readonly what: F
  readonly #flap: ActiveFault['flap']
  readonly #sinceMs: number

  constructor({ fault, flap }: ActiveFault, what: F, nowMs: number) {
    this.fault = fault
    this.what = what
    this.#flap = flap
    this.#sinceMs = nowMs
  }

  isOn(nowMs: number): boolean {
    if (this.#flap === null) return true
    const { onMs, offMs } = this.#flap
    return (nowMs - this.#sinceMs) % (onMs + offMs) < onMs
  }

  /** Time since the rule was added. */
  agedMs(nowMs: number): number {
    return nowMs - this.#sinceMs
  }

  /** Time until it next switches on or off; Infinity if it does not flap. */
  turnsInMs(nowMs: number): number {
    if (this.#flap === null) return Infinity
    const { onMs, offMs } = this.#flap
    const phaseMs = (nowMs - this.#sinceMs) % (onMs + offMs)
    return (phaseMs < onMs ? onMs : onMs + offMs) - phaseMs
  }
}

/** A rule's state for one directed link. */
export interface LinkState {
  /** A separate random stream, so that one fault does not affect the draws of another. */
  readonly random: SeededRandom
  /** When the link has finished transmitting, for bandwidth limits. */
  freeAtMs: number
}

/** A rule that applies to messages. */
export class LinkRule extends Rule<LinkFault> {
  readonly #from: End
  readonly #to: End
  readonly #seed: number
  readonly #states = new Map<Id, Map<Id, LinkState>>()
  /** How many more messages a hold may take. */
  left: number
  /** Messages affected, and messages checked, since the last `takeTouched`. */
  #touched = { messages: 0, of: 0 }

  constructor(active: ActiveFault, what: LinkFault, nowMs: number, seed: number) {
    super(active, what, nowMs)
    this.#seed = seed
    this.#from = new End(what.from)
    this.#to = new End(what.to)
    this.left = what.kind === 'hold' ? (what.count ?? Infinity) : 0
  }

  /** Counts a message that was checked against the rule. Returns `isTouched`. */
  met(isTouched: boolean): boolean {
    this.#touched.of++
    if (isTouched) this.#touched.messages++
    return isTouched
  }

  takeTouched(): { messages: number; of: number } {
    const touched = this.#touched
    if (touched.of > 0) this.#touched = { messages: 0, of: 0 }
    return touched
  }

  fits(from: Id, to: Id): boolean {
    return this.#from.has(from) && this.#to.has(to)
  }

  /** The state for one directed link, which lives as long as the rule. */
  stateOf(from: Id, to: Id): LinkState {
    let row = this.#states.get(from)
    if (row === undefined) this.#states.set(from, (row = new Map()))
    let state = row.get(to)
    if (state === undefined) {
      state = { random: new SeededRandom(`${this.#seed}/${this.what.kind}/${from}>${to}`), freeAtMs: 0 }
      row.set(to, state)
    }
    return state
  }

  /** The sender outweighs the receiver: a rule that names the sender is more specific. */
  get closeness(): number {
    return this.#from.closeness * 3 + this.#to.closeness
  }
}

/** A rule that applies to nodes. */
export class NodeRule extends Rule<NodeFault> {
  readonly #ids: ReadonlySet<Id>

  constructor(active: ActiveFault, what: NodeFault, nowMs: number) {
    super(active, what, nowMs)
    this.#ids = new Set(namesOf(what.nodes))
  }

  has(id: Id): boolean {
    return this.#ids.has(id)
  }
}

export function ruleOf(active: ActiveFault, nowMs: number, seed: number): LinkRule | NodeRule {
  const { what } = active
  return isLinkFault(what) ? new LinkRule(active, what, nowMs, seed) : new NodeRule(active, what, nowMs)
}

/** Sorts the most specific rule first, and the newest among equals. `rules` must be oldest first. */
export function bySpecificity(rules: readonly LinkRule[]): LinkRule[] {
  return [...rules].reverse().sort((a, b) => b.closeness - a.closeness)
}
