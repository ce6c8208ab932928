/** Descriptions of the ring predicates. */
import { GLOSSARY } from './glossary'
import type { HealthView, PredicateName, PredicateView } from '../model/types'

/** What is wrong while each predicate does not hold. The glossary says what each one requires. */
export const VIOLATIONS: Readonly<Record<PredicateName, string>> = {
  I1: 'Some successor lists name no live node',
  I2: 'Successor lists skip too many nodes',
  D1: 'Some successor lists repeat a node or are too short',
  D2: 'Some successor lists are out of order',
  D3: 'The successors form no ring',
  D4: 'The successors form several rings',
  D5: 'The ring is not ordered by id',
  D6: 'Some nodes do not lead to the ring',
  D7: 'A node that no list skips is outside the ring',
  L0: 'Some successor lists or predecessors are out of date',
  M1: 'Some copies of a key share a machine'
}

/** What a predicate requires, as a clause. */
export const requirement = (name: PredicateName): string => GLOSSARY[name].meaning.slice(0, -1)

export const LEVEL_TONES = { holds: 'ok', healing: 'warn', broken: 'bad' } as const

/** A summary: "9 of 10 predicates hold, 1 healing". */
export function verdict(predicates: readonly PredicateView[]): string {
  const count = (level: PredicateView['level']) => predicates.filter((one) => one.level === level).length
  const rest = (['healing', 'broken'] as const).filter((level) => count(level) > 0)
  const parts = rest.map((level) => `, ${count(level)} ${level}`)
  return `${count('holds')} of ${predicates.length} predicates hold${parts.join('')}`
}

/** The goals of repair. The other predicates are the invariant and its consequences. */
const GOALS: readonly PredicateName[] = ['L0', 'M1']

/** What the protocol guarantees for a ring with live nodes. Zave's proof starts from a state that has the invariant. */
export function guarantee({ regime, predicates }: Pick<HealthView, 'regime' | 'predicates'>): string {
  if (regime !== 'full') return 'Bootstrap: not yet ideal with r + 1 nodes, so none is guaranteed'
  if (predicates.some(({ name, level }) => level !== 'holds' && !GOALS.includes(name)))
    return 'The invariant is violated, so repair is not guaranteed'
  return 'I1 to D7 are guaranteed, unless too many nodes fail or are cut off at once'
}
