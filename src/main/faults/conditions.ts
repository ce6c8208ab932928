/** Evaluates the conditions that trigger faults against the observed state of a ring. */
import { type Condition, isMessage } from '../../shared/model/condition'
import { isIdealLevel } from '../../shared/model/settled'
import { type HealthView, LIVE_STATES, type NodeState, type PredicateView } from '../../shared/model/types'
import type { ServicesView } from '../../shared/model/services/views'

/** A snapshot of a ring, real or simulated. */
export interface RingFacts {
  readonly level: HealthView['level']
  /** Live nodes, and how many of them are still joining. */
  readonly live: number
  readonly joining: number
  readonly keys: number
  readonly lostKeys: number
  readonly movingTransfers: number
  /** Under-replicated keys. */
  readonly shortKeys: number
  readonly predicates: readonly Pick<PredicateView, 'name' | 'level'>[]
  stateOf(node: string): NodeState | null
  /** The last known status of a node's services. */
  servicesOf(node: string): ServicesView | undefined
}

/** Whether the condition holds now. A message condition never holds on facts alone. */
export function holds(condition: Condition, facts: RingFacts): boolean {
  if (isMessage(condition)) return false
  if ('not' in condition) return !holds(condition.not, facts)
  if ('all' in condition) return condition.all.every((one) => holds(one, facts))
  if ('any' in condition) return condition.any.some((one) => holds(one, facts))
  if ('ring' in condition)
    return condition.ring === 'ideal' ? isIdealLevel(facts.level) : facts.level === condition.ring
  if ('live' in condition) return facts.live >= condition.live && facts.joining === 0
  if ('keys' in condition) return facts.keys >= condition.keys
  if ('lostKeys' in condition) return facts.lostKeys >= condition.lostKeys
  if ('shows' in condition) {
    const state = facts.stateOf(condition.node)
    return state !== null && LIVE_STATES.includes(state) && shows(facts.servicesOf(condition.node), condition.shows)
  }
  if ('node' in condition) return facts.stateOf(condition.node) === condition.state
  if ('transfers' in condition) return facts.movingTransfers > 0 === (condition.transfers === 'moving')
  if ('copies' in condition) return facts.shortKeys > 0 === (condition.copies === 'short')
  const { predicate, level } = condition
  const named = facts.predicates.filter(({ name }) => predicate === 'any' || name === predicate)
  // For `any`, "holds" means that all hold; any other level needs only one predicate.
  return level === 'holds' && predicate === 'any'
    ? named.every((one) => one.level === 'holds')
    : named.some((one) => one.level === level)
}

type Shown = Extract<Condition, { shows: unknown }>['shows']

/** Whether every expected field matches the status of the node's services. */
function shows(views: ServicesView | undefined, expected: Shown): boolean {
  return Object.entries(expected).every(([service, fields]) => {
    const view: Record<string, unknown> | undefined = views?.[service as keyof ServicesView]
    return view !== undefined && Object.entries(fields).every(([name, value]) => view[name] === value)
  })
}
