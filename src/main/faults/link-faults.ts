/** The faults on the directed link from one node to another, and their effect on each message. */
import type { LinkFault } from '../../shared/model/fault'
import type { Id } from '../../shared/ring/ids'
import { traceKindOf } from '../../shared/model/trace'
import { bytesOf, keyOf, type FaultableMessage } from './message'
import { bySpecificity, type LinkRule } from './rules'
import type { SeededRandom } from './seeded-random'

/** The effect of the faults on one message. */
export interface Fate {
  readonly isLost: boolean
  /** The connection is reset or, for a connection attempt, refused. */
  readonly isBroken: boolean
  readonly delayMs: number
  readonly isDoubled: boolean
  /** The fault that holds the message, if any. */
  readonly hold: OfKind<'hold'> | null
}

/** A message that a watch matched and wants held. */
export interface Caught {
  readonly caughtBy: string
}

export const LOST: Fate = { isLost: true, isBroken: false, delayMs: 0, isDoubled: false, hold: null }
const BROKEN: Fate = { ...LOST, isLost: false, isBroken: true }

type Kind = LinkFault['kind']
type OfKind<K extends Kind> = Extract<LinkFault, { kind: K }>
type RuleOfKind<K extends Kind> = LinkRule & { what: OfKind<K> }

export class LinkFaults {
  readonly isClear: boolean
  /** Rules by kind, in order of precedence. */
  readonly #rules: ReadonlyMap<Kind, LinkRule[]>
  readonly #from: Id
  readonly #to: Id
  readonly #spent: (fault: string, message: FaultableMessage) => void

  /** `rules` is the whole table, oldest first. `spent` is called when a hold has reached its message count. */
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
    this.#rules = Map.groupBy(fitting, (rule) => rule.what.kind)
    this.isClear = fitting.length === 0
  }

  /** Decides the fate of a message that is sent now. */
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
    const state = wire.stateOf(this.#from, this.#to)
    state.freeAtMs = Math.max(nowMs, state.freeAtMs) + (bytesOf(message.fields) / wire.what.bytesPerSecond) * 1000
    return delayMs + state.freeAtMs - nowMs
  }

  #hold(message: FaultableMessage, nowMs: number): OfKind<'hold'> | null {
    // Connection attempts are never held.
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

/** Whether a message belongs to the given trace, or to a trace of the given kind. */
function isOf(trace: NonNullable<OfKind<'hold'>['trace']>, { call }: FaultableMessage): boolean {
  return call !== undefined && (typeof trace === 'number' ? call.trace : traceKindOf(call.kind)) === trace
}

/** Draws a non-negative delay from the distribution. */
function drawn({ ms, jitterMs, distribution }: OfKind<'delay'>, random: SeededRandom): number {
  const u = random.next()
  if (distribution === 'uniform') return Math.max(0, ms + (2 * u - 1) * jitterMs)
  if (distribution === 'exponential') return ms - Math.log(1 - u) * jitterMs
  // Box–Muller transform.
  return Math.max(0, ms + jitterMs * Math.sqrt(-2 * Math.log(1 - u)) * Math.cos(2 * Math.PI * random.next()))
}
