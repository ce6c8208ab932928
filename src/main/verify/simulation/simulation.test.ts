import { describe, expect, test } from 'vitest'
import { CLEAN_KINDS, DISK_KINDS, PLANNED_KINDS, type PlannedKind } from './planned-fault'
import { DEFAULT_CLIENTS, type Profile, profileOf } from './profile'
import { EXTRA_SEEDS } from '../test/seeds'
import { shrink } from './shrink'
import { type RunResult, simulate } from './simulation'

/** Seeds of this test. `npm test` searches those from 1 on through the command line. */
const SEEDS = Array.from({ length: 25 }, (_, i) => i + 100_001)

function failureOf({ seed, failure }: RunResult): string | null {
  return failure && `seed ${seed} event ${failure.event}: ${failure.predicate}: ${failure.detail}`
}

describe('a run', () => {
  test.each(['usual', 'busy'] as const)('is deterministic for a seed: %s clients', async (clients) => {
    const options = { events: 1000, replicas: clients === 'busy' ? 3 : 1, clients }
    const first = await simulate(1, options)
    expect(await simulate(1, options)).toEqual(first)
    expect((await simulate(2, options)).trace).not.toBe(first.trace)
  })

  test('is deterministic with rosters on simulated disks, whose ids decide which node restarts the ring', async () => {
    const hasBoth = ({ keepsRosters, faults }: Profile) =>
      keepsRosters && faults.some(({ kind }) => DISK_KINDS.some((one) => one === kind))
    const seeds = Array.from({ length: 500 }, (_, i) => i + 1).filter((seed) => hasBoth(profileOf(seed, 1000, 3)))
    expect(seeds.length).toBeGreaterThanOrEqual(4)
    for (const seed of seeds.slice(0, 4)) {
      const options = { events: 1000, replicas: 3 }
      expect(await simulate(seed, options)).toEqual(await simulate(seed, options))
    }
  })

  test('violates no predicate, whatever the faults', async () => {
    const runs: RunResult[] = []
    for (const seed of SEEDS) runs.push(await simulate(seed, { events: 2000, clients: 'usual' }))
    expect(runs.map(failureOf).filter((failure) => failure !== null)).toEqual([])
    // Runs in which nothing happens prove nothing.
    expect(runs.filter((run) => run.clean).length).toBeGreaterThan(SEEDS.length / 4)
    expect(runs.reduce((sum, run) => sum + run.faultsPlayed, 0)).toBeGreaterThan(SEEDS.length * 5)
    expect(runs.reduce((sum, run) => sum + run.acknowledged, 0)).toBeGreaterThan(SEEDS.length * 10)
    expect(runs.filter((run) => run.rounds > 0).length).toBeGreaterThan(2)
  })

  test('by default judges at least 90 % of the reads at three copies, and plays long partitions', async () => {
    const runs: RunResult[] = []
    for (const seed of SEEDS.slice(0, 15))
      runs.push(await simulate(seed, { events: 5000, replicas: 3, clients: DEFAULT_CLIENTS }))
    expect(runs.map(failureOf).filter((failure) => failure !== null)).toEqual([])
    const total = (field: 'reads' | 'judgedReads') => runs.reduce((sum, run) => sum + run[field], 0)
    expect(total('judgedReads')).toBeGreaterThan(Math.max(300, 0.9 * total('reads')))
    expect(runs.flatMap(({ log }) => log).join()).toContain('the links across the partition heal')
  })

  test.each(SEEDS.slice(0, 6))('violates no predicate without announcements: seed %i', async (seed) => {
    const options = { events: 2000, replicas: seed % 2 === 0 ? 3 : 1, periodicOnly: true }
    expect(failureOf(await simulate(seed, options))).toBeNull()
  })

  test('waits for a node whose only contact has vanished before it reads the keys', async () => {
    expect(failureOf(await simulate(343, { events: 2000, virtualNodes: 4, periodicOnly: true }))).toBeNull()
  })

  test('draws every kind of fault', () => {
    const clean: readonly PlannedKind[] = [...CLEAN_KINDS, 'crash-in-handoff', ...DISK_KINDS]
    const profiles = Array.from({ length: 100 }, (_, i) => i + 1).flatMap((seed) => [
      profileOf(seed, 2000),
      profileOf(seed, 2000, 3, 'busy'),
      profileOf(seed, 2000, 3, 'usual', 3)
    ])
    const kinds = new Set(profiles.flatMap(({ faults }) => faults.map(({ kind }) => kind)))
    expect(kinds.size).toBe(PLANNED_KINDS.length)
    for (const seed of SEEDS) {
      const { clean: isClean, faults } = profileOf(seed, 2000)
      if (isClean) expect(faults.every((fault) => clean.includes(fault.kind))).toBe(true)
    }
  })
})

describe('a violation caused by faults beyond the theorem’s assumptions', () => {
  test('is found, and shrunk to the faults that cause it', async () => {
    let found: RunResult | undefined
    for (let seed = 1; found === undefined && seed <= 60; seed++) {
      const result = await simulate(seed, { events: 2000, unguarded: true })
      if (result.clean && result.failure !== null) found = result
    }
    expect(found?.failure?.kind).toBe('safety')
    expect(['I1 OneLiveSuccessor', 'I2 SufficientPrincipals']).toContain(found?.failure?.predicate)
    const smallest = await shrink(found as RunResult, { events: 2000, unguarded: true })
    expect(smallest.failure?.predicate).toBe(found?.failure?.predicate)
    expect(smallest.log.length).toBeLessThanOrEqual(found?.log.length ?? 0)
  })
})

describe('a node pauses, and its successor, which knew that, crashes', () => {
  // These seeds once read a key of the paused node as not found.
  test.each([87, 299, 375])('seed %i reads correctly', async (seed) => {
    const faults = [0.1, 0.37, 0.64, 0.91].map((a, i) => {
      return { atEvent: 300 + 400 * i, kind: 'crash-behind-pause' as const, a, b: 0.5, c: 0.9, ms: 4000 }
    })
    expect(failureOf(await simulate(seed, { events: 2000, faults }))).toBeNull()
  })
})

test('with one copy, a leave and a later start across a partition are counted as a known limit', async () => {
  const run = await simulate(8_710_029, { events: 5000, clients: 'drawn' })
  expect(failureOf(run)).toBeNull()
  expect(run.knownLimits).toBeGreaterThan(0)
})

describe.each(EXTRA_SEEDS.map(({ seeds, ...options }) => ({ seeds, options })))(
  'with $options',
  ({ seeds, options }) => {
    test.each(seeds)('seed %i violates no predicate', async (seed) => {
      expect(failureOf(await simulate(seed, { blackouts: false, ...options }))).toBeNull()
    })
  }
)
