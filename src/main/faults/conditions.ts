/** Whether a condition holds, by what an observer knows of a ring. */
import { type Condition, isMessage } from '../../shared/formats/condition'
import { type HealthView, LIVE_STATES, type NodeState, type PredicateView } from '../../shared/model'
import type { ServicesView } from '../../shared/services/views'

/** What an observer knows of a ring at a moment, of real nodes and of simulated ones alike. */
export interface RingFacts {
  readonly level: HealthView['level']
  /** Live nodes, and those of them that are still on their way in. */
  readonly live: number
  readonly joining: number
  readonly keys: number
  readonly lostKeys: number
  readonly movingTransfers: number
  /** Keys that have fewer copies than they should. */
  readonly shortKeys: number
  readonly predicates: readonly Pick<PredicateView, 'name' | 'level'>[]
  stateOf(node: string): NodeState | null
  /** What the protocols show that a node runs beside the ring, or last showed. */
  servicesOf(node: string): ServicesView | undefined
}

/** Of a ring that nobody looked at. */
export const NO_FACTS: RingFacts = {
  level: 'none',
  live: 0,
  joining: 0,
  keys: 0,
  lostKeys: 0,
  movingTransfers: 0,
  shortKeys: 0,
  predicates: [],
  stateOf: () => null,
  servicesOf: () => undefined
}

/** Whether the ring is as expected. Lost keys are told for a while over a ring that is ideal: it is so all the same. */
export const isRing = (level: HealthView['level'], expected: HealthView['level']): boolean =>
  level === expected || (level === 'lost' && expected === 'ideal')

/** Whether the condition holds now. One that waits for a message never does by facts alone. */
export function holds(condition: Condition, facts: RingFacts): boolean {
  if (isMessage(condition)) return false
  if ('not' in condition) return !holds(condition.not, facts)
  if ('all' in condition) return condition.all.every((one) => holds(one, facts))
  if ('any' in condition) return condition.any.some((one) => holds(one, facts))
  if ('ring' in condition) return isRing(facts.level, condition.ring)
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
  // All of them hold, or any of them does not.
  return level === 'holds' && predicate === 'any'
    ? named.every((one) => one.level === 'holds')
    : named.some((one) => one.level === level)
}

type Shown = Extract<Condition, { shows: unknown }>['shows']

/** Whether each field that is named is what the node shows. */
function shows(views: ServicesView | undefined, expected: Shown): boolean {
  return Object.entries(expected).every(([service, fields]) => {
    const view: Record<string, unknown> | undefined = views?.[service as keyof ServicesView]
    return view !== undefined && Object.entries(fields).every(([name, value]) => view[name] === value)
  })
}
