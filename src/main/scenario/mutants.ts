/** Plays a scenario's schedule against mutants of the ring protocol, and against the protocol itself, step by step. */
import { type Id, idSpace, parseId } from '../../shared/ids'
import type { Scenario, ScenarioStep } from '../../shared/formats/scenario'
import { messageOf } from '../../shared/util/errors'
import { CORRECT_RULES, type Rules } from '../model-check/rules'
import { RuleRing } from '../model-check/mutants/rule-ring'
import { MUTANTS } from '../model-check/mutants/ring'
import { brokenSafety, cycles, PREDICATE_NAMES, type SafetyPredicate } from '../invariants/predicates'
import { startIds } from './engine'
import { listOf, resolve, type NamedRing } from './names'
import { DEFAULT_BITS, DEFAULT_SUCCESSORS } from './driver'

/** What a schedule for mutants may hold: the acts of the ring protocol, and what is not for mutants to do. */
const KNOWN: ReadonlySet<string> = new Set([
  ...['at', 'after', 'when', 'withinMs', 'caption', 'expect'],
  ...['add', 'crash', 'restart', 'stabilize']
])

/** Rounds of everybody after which a ring that is not mended stays as it is. */
const ROUNDS = 20

/** What came of it: what is not as the file says, and what is. */
interface Verdicts {
  readonly failures: string[]
  readonly remarks: string[]
}

/** Why this step cannot be played against a mutant: the act that it has none for. */
export function unknownToMutants(step: ScenarioStep): string | null {
  if (typeof step.add === 'number') return 'add without ids'
  return Object.keys(step).find((field) => !KNOWN.has(field)) ?? null
}

/** Each mutant has to break its predicate, and the right protocol must not. */
export function playAgainstMutants(scenario: Scenario): Verdicts {
  const verdicts: Verdicts = { failures: [], remarks: [] }
  for (const [name, predicate] of Object.entries(scenario.mutants ?? {})) {
    const what = `${predicate} ${PREDICATE_NAMES[predicate]}`
    try {
      const right = play(scenario, CORRECT_RULES, predicate)
      if (right !== null) verdicts.failures.push(`the protocol breaks ${what} ${right}`)
      const found = play(scenario, MUTANTS.get(name)!.rules, predicate)
      if (found === null) verdicts.failures.push(`mutant ${name} expected to break ${what}: it does not`)
      else verdicts.remarks.push(`mutant ${name} breaks ${what} ${found}`)
    } catch (cause) {
      verdicts.failures.push(`mutant ${name}: ${messageOf(cause)}`)
    }
  }
  return verdicts
}

/** Where the predicate is first broken, and the rings that the schedule leads to; null when it always holds. */
function play(scenario: Scenario, rules: Rules, predicate: SafetyPredicate): string | null {
  const { settings, steps } = scenario
  const r = settings.successors ?? DEFAULT_SUCCESSORS
  const space = idSpace(settings.bits ?? DEFAULT_BITS)
  const started = startIds(scenario)
  const added: Id[] = []
  const ring = new RuleRing(space, r, rules, started)
  const live = (): Id[] => [...ring.view.keys()].sort()
  const names: NamedRing = { started, added, live, all: () => [...started, ...added], hash: () => '' }
  const isBroken = (): boolean => brokenSafety(ring.view, r).some((one) => one.predicate === predicate)
  let brokenAt = 0
  for (const [i, step] of steps.entries()) {
    const ids = (of: ScenarioStep['crash']): Id[] => listOf(of).map((name) => resolve(name, names))
    try {
      for (const id of Array.isArray(step.add) ? step.add.map((text) => parseId(space, text)) : []) {
        added.push(id)
        ring.join(id)
      }
      for (const id of ids(step.crash)) ring.crash(id)
      for (const id of ids(step.restart)) ring.join(id)
      for (const id of ids(step.stabilize)) ring.stabilize(id)
    } catch (cause) {
      throw new Error(`step ${i + 1}: ${messageOf(cause)}`, { cause })
    }
    if (brokenAt === 0 && isBroken()) brokenAt = i + 1
  }
  if (brokenAt === 0) return null
  for (let i = 0; i < ROUNDS; i++) for (const id of live()) ring.stabilize(id)
  const rings = cycles(ring.view).map((one) => one.join(' → '))
  return `from step ${brokenAt} on, ${isBroken() ? 'for good' : 'until it is mended'}; rings: ${rings.join(', ')}`
}
