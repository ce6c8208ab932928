/**
 * Mutants of replica placement across machines. In each run, machines with three virtual nodes crash and leave, and the
 * simulator must detect the bug.
 */
import { afterEach, expect, test, vi } from 'vitest'
import type * as PlanSteps from '../../../chord/replication/plan-steps'
import type { Decommission } from '../../../chord/replication/decommission'
import type { PlannedFault } from '../../../verify/simulation/planned-fault'

type Exports = Record<string, unknown>

interface Mutant {
  readonly file: string
  readonly change: (original: Exports) => Exports
  readonly breaks: string
}

const MUTANTS: Readonly<Record<string, Mutant>> = {
  'two copies on one machine though the list names another': {
    file: 'replication/plan-steps',
    change: (original) => {
      const planOf = original.planOf as typeof PlanSteps.planOf
      const blind: typeof planOf = (view, facts) => planOf(view, { ...facts, machineOf: () => null })
      return { ...original, planOf: blind }
    },
    breaks: 'M1 copies on different machines'
  },
  'a leaving machine hands ranges to its own virtual nodes': {
    file: 'replication/decommission',
    change: (original) => {
      const { prototype } = original.Decommission as typeof Decommission
      prototype.leavesWith = () => false
      return original
    },
    breaks: 'M2 a leaving machine gives to others'
  },
  'an unknown incarnation counts as the same machine': {
    file: 'replication/plan-steps',
    change: (original) => {
      const planOf = original.planOf as typeof PlanSteps.planOf
      const narrow: typeof planOf = (view, facts) => {
        const { self, machineOf } = facts
        return planOf(view, { ...facts, machineOf: (id) => machineOf(id) ?? machineOf(self.id) })
      }
      return { ...original, planOf: narrow }
    },
    breaks: 'M1 copies on different machines'
  }
}

afterEach(() => {
  vi.resetModules()
})

const faults = [0.1, 0.6].flatMap((a, i): PlannedFault[] => [
  { atEvent: 400 + 600 * i, kind: 'machine-leave', a, b: 0.5, c: 0.5, ms: 1 },
  { atEvent: 700 + 600 * i, kind: 'machine-crash', a, b: 0.5, c: 0.5, ms: 1 }
])

/** The first violation that the simulator finds in some seeds; null if all pass. */
async function found(mutant: Mutant | null): Promise<string | null> {
  vi.resetModules()
  const path = `../../../chord/${mutant?.file}`
  if (mutant !== null) vi.doMock(path, async (importOriginal) => mutant.change({ ...(await importOriginal<object>()) }))
  try {
    const { simulate } = await import('../../../verify/simulation/simulation')
    for (const seed of [2, 4, 7, 8]) {
      const { failure } = await simulate(seed, { events: 1500, replicas: 3, virtualNodes: 3, faults })
      if (failure !== null) return failure.predicate
    }
    return null
  } finally {
    if (mutant !== null) vi.doUnmock(path)
  }
}

test('without a mutant, machine crashes and leaves violate no invariant', async () => {
  expect(await found(null)).toBeNull()
})

test.each(Object.entries(MUTANTS))('the mutant is detected: %s', async (_fault, mutant) => {
  expect(await found(mutant)).toBe(mutant.breaks)
})
