/** The bundled scenarios, on real nodes and in the simulator. Both must reach the same verdict. */
import { readdirSync, readFileSync } from 'node:fs'
import { afterEach, describe, expect, test } from 'vitest'
import type { Scenario } from '../../../shared/formats/scenario'
import { readScenario } from '../../scenario/read'
import { playOnLab, playSimulated } from '../../cli/commands/scenario-run'
import type { Lab } from '../lab'
import { labClient } from '../lab-client'
import { inlineLab } from './testing'
import type { RunReport } from '../../scenario/report'

const FOLDER = new URL('../../../../resources/scenarios/', import.meta.url)
const FILES = readdirSync(FOLDER).filter((file) => file.endsWith('.jsonc'))
const textOf = (file: string): string => readFileSync(new URL(file, FOLDER), 'utf8')

/** Churn lasts for minutes, so its scenarios are played with a smaller ring, and ten times as fast. */
function playable(file: string): Scenario {
  const scenario = readScenario(textOf(file))
  if (scenario.steps.every(({ churn }) => churn === undefined)) return scenario
  const TIMES = ['stabilizeIntervalMs', 'meanLifetimeMs', 'forMs', 'after']
  const shortened = (name: string, value: unknown): unknown =>
    name === 'nodes' ? Math.min(16, value as number) : TIMES.includes(name) ? (value as number) / 10 : value
  return readScenario(JSON.stringify(scenario, shortened))
}

const HOLD_ALL = { kind: 'hold', from: null, to: null, freeze: true }

let lab: Lab | null = null
afterEach(async () => {
  await lab?.close()
  lab = null
})

const simulated = async (fields: object): Promise<RunReport> =>
  playSimulated(readScenario(JSON.stringify({ name: 'x', nodes: 5, keys: { apple: 'red' }, ...fields })), 'x')

test('a simulated ring heals within a second of a crash, and counts the lost key', async () => {
  const expected = { ring: 'ideal', live: 4, holds: { lostKeys: 1 }, withinMs: 1000 }
  expect((await simulated({ steps: [{ crash: 'owner:apple', expect: expected }] })).failures).toEqual([])
})

test('a simulated run follows the maintenance period and the RPC timeout of its file', async () => {
  const tookMs = async (settings: object, steps: object[]): Promise<number> => {
    const run = await simulated({ settings, steps })
    expect(run.failures).toEqual([])
    return run.tookMs
  }
  const rounds = [{ after: 10_000 }, { stabilize: Array(10).fill('n0') }]
  const roundsMs = async (stabilizeIntervalMs: number) => (await tookMs({ stabilizeIntervalMs }, rounds)) - 10_000
  expect(await roundsMs(4000)).toBeGreaterThan(3 * (await roundsMs(500)))
  const withTimeoutMs = (await tookMs({ stabilizeIntervalMs: 500, rpcTimeoutMs: 400 }, rounds)) - 10_000
  expect(await roundsMs(4000)).toBeGreaterThan(3 * withTimeoutMs)
  const hang = [{ hang: 'n1', expect: { ring: 'ideal', live: 4, withinMs: 60_000 } }]
  expect(await tookMs({ rpcTimeoutMs: 5000 }, hang)).toBeGreaterThan(await tookMs({ rpcTimeoutMs: 200 }, hang))
})

test('a simulated command that can never finish fails its step', async () => {
  const { failures } = await simulated({
    steps: [{ faults: [HOLD_ALL] }, { put: { pear: 'green' } }],
    settings: { replicas: 3 }
  })
  expect(failures).toEqual(['step 2: key.put: no answer within 120000 ms'])
})

describe.each(FILES)('%s', (file) => {
  test('passes in the simulator, with three seeds', async () => {
    const scenario = playable(file)
    for (const seed of [1, 2, 3]) {
      const { failures } = await playSimulated({ ...scenario, seed }, file)
      expect({ seed, failures }).toEqual({ seed, failures: [] })
    }
  })

  test('passes on real nodes', async () => {
    lab = inlineLab()
    const { failures, outcome } = await playOnLab(labClient(lab), playable(file), file)
    expect({ failures, outcome }).toEqual({ failures: [], outcome: 'passed' })
    expect(lab.model.faults).toEqual([])
  })
})
