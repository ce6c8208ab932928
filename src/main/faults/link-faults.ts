/** The way from one node to another: which faults lie on it, and what they do to the next message. */
import type { LinkFault } from '../../shared/api/fault'
import type { Id } from '../../shared/ids'
import { traceKindOf } from '../../shared/recording/trace'
import { bytesOf, keyOf, type FaultableMessage } from './message'
import { bySpecificity, type LinkRule } from './rules'
import type { SeededRandom } from './seeded-random'

/** What becomes of one message. */
export interface Fate {
  readonly isLost: boolean
  /** The connection ends under it; one that is only tried is refused. */
  readonly isBroken: boolean
  readonly delayMs: number
  readonly isDoubled: boolean
  /** Why it is held, if it is. */
  readonly hold: OfKind<'hold'> | null
}

/** The fate of a message that somebody waited for, and wants to have in hand. */
export interface Caught {
  readonly caughtBy: string
}

/** The fate of what does not arrive. */
export const LOST: Fate = { isLost: true, isBroken: false, delayMs: 0, isDoubled: false, hold: null }
const BROKEN: Fate = { ...LOST, isLost: false, isBroken: true }

type Kind = LinkFault['kind']
type OfKind<K extends Kind> = Extract<LinkFault, { kind: K }>
type RuleOfKind<K extends Kind> = LinkRule & { what: OfKind<K> }

export class LinkFaults {
  readonly isClear: boolean
  /** Rules by kind, the one that holds first. */
  readonly #rules = new Map<Kind, LinkRule[]>()
  readonly #from: Id
  readonly #to: Id
  readonly #spent: (fault: string, message: FaultableMessage) => void

  /** `rules` are those of the whole table, oldest first; `spent` is told of a hold that takes no message any more. */
  constructor(
    from: Id,
    to: Id,
    rules: readonly LinkRule[],
    spent: (fault: string, message: FaultableMessage) => void = () => undefined
  ) {
    this.#from = from
    this.#to = to
    this.#spent = spent
    const fitting = bySpecificity(rules.filter((rule) => rule.fits(from, to)))
    for (const rule of fitting) {
      const same = this.#rules.get(rule.what.kind)
      if (same === undefined) this.#rules.set(rule.what.kind, [rule])
      else same.push(rule)
    }
    this.isClear = fitting.length === 0
  }

  /** What becomes of a message that is sent now. */
  fate(message: FaultableMessage, nowMs: number): Fate {
    if (this.#one('cut', nowMs)?.met(true)) return LOST
    const { isAnswer, method } = message
    const spared = isAnswer ? 'requests' : 'answers'
    const drop = this.#one('drop', nowMs, ({ what }) => what !== spared)
    if (drop !== null && this.#chance(drop, drop.what.percent)) return LOST
    const end = method !== 'probe' ? this.#one('reset', nowMs) : isAnswer ? null : this.#one('refuse', nowMs)
    if (end !== null && this.#chance(end, end.what.percent)) return BROKEN
    const duplicate = this.#one('duplicate', nowMs)
    return {
      isLost: false,
      isBroken: false,
      delayMs: this.#delayMs(message, nowMs),
      isDoubled: duplicate !== null && this.#chance(duplicate, duplicate.what.percent),
      hold: this.#hold(message, nowMs)
    }
  }

  #delayMs(message: FaultableMessage, nowMs: number): number {
    let delayMs = 0
    const delay = this.#one('delay', nowMs)
    if (delay?.met(true)) delayMs += delay.what.jitterMs === 0 ? delay.what.ms : drawn(delay.what, this.#random(delay))
    const reorder = this.#one('reorder', nowMs)
    if (reorder !== null && this.#chance(reorder, reorder.what.percent))
      delayMs += reorder.what.ms * this.#random(reorder).next()
    const wire = this.#one('bandwidth', nowMs)
    if (wire === null) return delayMs
    wire.met(true)
    const kept = wire.stateOf(this.#from, this.#to)
    kept.freeAtMs = Math.max(nowMs, kept.freeAtMs) + (bytesOf(message.fields) / wire.what.bytesPerSecond) * 1000
    return delayMs + kept.freeAtMs - nowMs
  }

  #hold(message: FaultableMessage, nowMs: number): OfKind<'hold'> | null {
    // A connection that is tried is nobody's message.
    if (message.method === 'probe') return null
    for (const rule of this.#rules.get('hold') ?? []) {
      const what = rule.what as OfKind<'hold'>
      if (rule.left <= 0 || !rule.isOn(nowMs) || !rule.met(wants(what, message))) continue
      rule.left--
      if (rule.left === 0) this.#spent(rule.fault, message)
      return what
    }
    return null
  }

  #one<K extends Kind>(kind: K, nowMs: number, suits: (what: OfKind<K>) => boolean = () => true): RuleOfKind<K> | null {
    const rules = this.#rules.get(kind) as RuleOfKind<K>[] | undefined
    return rules?.find((rule) => rule.isOn(nowMs) && suits(rule.what)) ?? null
  }

  #chance(rule: LinkRule, percent: number): boolean {
    return rule.met(this.#random(rule).chance(percent / 100))
  }

  #random(rule: LinkRule): SeededRandom {
    return rule.stateOf(this.#from, this.#to).random
  }
}

function wants({ method, key, trace, what }: OfKind<'hold'>, message: FaultableMessage): boolean {
  if (what !== 'both' && (what === 'answers') !== message.isAnswer) return false
  if (method !== undefined && method !== message.method) return false
  if (trace !== undefined && !isOf(trace, message)) return false
  return key === undefined || key === keyOf(message.fields)
}

/** Whether a message belongs to a trace, or to one of a kind. */
function isOf(trace: NonNullable<OfKind<'hold'>['trace']>, { call }: FaultableMessage): boolean {
  return call !== undefined && (typeof trace === 'number' ? call.trace : traceKindOf(call.kind)) === trace
}

/** A delay of the distribution, never below 0. */
function drawn({ ms, jitterMs, distribution }: OfKind<'delay'>, random: SeededRandom): number {
  const u = random.next()
  if (distribution === 'uniform') return Math.max(0, ms + (2 * u - 1) * jitterMs)
  if (distribution === 'exponential') return ms - Math.log(1 - u) * jitterMs
  // Box and Muller.
  return Math.max(0, ms + jitterMs * Math.sqrt(-2 * Math.log(1 - u)) * Math.cos(2 * Math.PI * random.next()))
}
