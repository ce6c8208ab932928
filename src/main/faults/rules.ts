/** Faults as rules: whom each concerns, whether it is on at a moment, and which of several holds. */
import { type Fault, type FaultEnd, isLinkFault, type LinkFault, namesOf, type NodeFault } from '../../shared/api/fault'
import type { Id } from '../../shared/ids'
import { SeededRandom } from './seeded-random'

/** A fault as a table is told of it. */
export interface ActiveFault {
  /** Its name: a rule that keeps its name keeps its draws and its place in its flapping. */
  readonly fault: string
  readonly what: Fault
  readonly flap: { readonly onMs: number; readonly offMs: number } | null
}

/** One end of a rule, quick to ask. */
class End {
  /** How closely it names whom it concerns: everybody, several, one. */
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

/** What both kinds of rules have: a name, and turns of on and off. */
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

  /** How long it has been there, ms. */
  agedMs(nowMs: number): number {
    return nowMs - this.#sinceMs
  }

  /** How long it stays on or off, ms; Infinity for one that does not flap. */
  turnsInMs(nowMs: number): number {
    if (this.#flap === null) return Infinity
    const { onMs, offMs } = this.#flap
    const phaseMs = (nowMs - this.#sinceMs) % (onMs + offMs)
    return (phaseMs < onMs ? onMs : onMs + offMs) - phaseMs
  }
}

/** What a rule keeps of the way between two nodes. */
export interface LinkState {
  /** A stream of draws of its own, so that one fault changes nothing about the chance in another. */
  readonly random: SeededRandom
  /** When the wire is free again, ms. */
  freeAtMs: number
}

/** A rule for messages. */
export class LinkRule extends Rule<LinkFault> {
  readonly #from: End
  readonly #to: End
  readonly #seed: number
  readonly #kept = new Map<Id, Map<Id, LinkState>>()
  /** Messages that a hold still takes. */
  left: number
  /** Messages that it did something to, and all that met it, since somebody asked last. */
  #touched = { messages: 0, of: 0 }

  constructor(active: ActiveFault, what: LinkFault, nowMs: number, seed: number) {
    super(active, what, nowMs)
    this.#seed = seed
    this.#from = new End(what.from)
    this.#to = new End(what.to)
    this.left = what.kind === 'hold' ? (what.count ?? Infinity) : 0
  }

  /** A message met the rule. Gives `isTouched` back. */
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

  /** What the rule keeps of one way, for as long as the rule is there. */
  stateOf(from: Id, to: Id): LinkState {
    let row = this.#kept.get(from)
    if (row === undefined) this.#kept.set(from, (row = new Map()))
    let kept = row.get(to)
    if (kept === undefined) {
      kept = { random: new SeededRandom(`${this.#seed}/${this.what.kind}/${from}>${to}`), freeAtMs: 0 }
      row.set(to, kept)
    }
    return kept
  }

  /** The sender counts before the receiver: a rule that names it is the more specific one. */
  get closeness(): number {
    return this.#from.closeness * 3 + this.#to.closeness
  }
}

/** A rule for nodes. */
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

/** The rule of a fault. */
export function ruleOf(active: ActiveFault, nowMs: number, seed: number): LinkRule | NodeRule {
  const { what } = active
  return isLinkFault(what) ? new LinkRule(active, what, nowMs, seed) : new NodeRule(active, what, nowMs)
}

/** The most specific first; among equals the newest. `rules` come oldest first. */
export function bySpecificity(rules: readonly LinkRule[]): LinkRule[] {
  return [...rules].reverse().sort((a, b) => b.closeness - a.closeness)
}
