import { expect, test } from 'vitest'
import { readScenario } from '../../scenario/read'
import { measureRun } from './run'

async function figuresOf(settings: object, steps: object[], nodes: number | string[] = 8) {
  const { figures, failures } = await measureRun(readScenario(JSON.stringify({ name: 'x', nodes, settings, steps })))
  expect(failures).toEqual([])
  return figures
}

test("an idle ring's calls go as 1/T, and nothing is wrong", async () => {
  for (const periodMs of [500, 4000]) {
    const settings = { fixedPeriod: true, stabilizeIntervalMs: periodMs }
    const figures = await figuresOf(settings, [{ sample: { forMs: 20 * periodMs, lookupsPerSecond: 1 } }])
    expect(figures).toMatchObject({
      meanNodes: expect.closeTo(8),
      successorsWrong: 0,
      lookupsWrong: 0,
      lookupsFailed: 0,
      calls: 0
    })
    // The successor list covers this ring, so a round is one call.
    expect((figures.ringCalls! * periodMs) / 1000).toBeCloseTo(1, 1)
  }
})

test('requests and their copies are no upkeep', async () => {
  const load = { ratePerSecond: 200, forMs: 3000 }
  const { upkeepCalls, ringCalls } = await figuresOf({ replicas: 3 }, [{ load, sample: { forMs: 3000 }, after: 5000 }])
  // The load makes over 100 calls per node and second.
  expect(upkeepCalls).toSatisfy((calls) => calls > ringCalls! && calls < 5)
})

test('a lookup that misses a new node is wrong, and one without an answer has also failed', async () => {
  const settings = { fixedPeriod: true, stabilizeIntervalMs: 60_000 }
  const sample = { forMs: 1000, lookupsPerSecond: 200 }
  const stale = await figuresOf({ ...settings, bits: 4 }, [{ add: ['4'], sample }], ['0', '8', 'a', 'c'])
  expect(stale).toMatchObject({ meanNodes: expect.closeTo(5), successorsWrong: expect.closeTo(20), lookupsFailed: 0 })
  // The new node owns a quarter of the ids, and four of five origins do not know that.
  expect(Math.abs(stale.lookupsWrong! - 20)).toBeLessThan(8)
  // With one successor, a lookup needs other nodes.
  const cut = await figuresOf({ ...settings, successors: 1 }, [
    { faults: [{ kind: 'cut', from: null, to: null }], sample }
  ])
  expect(cut.lookupsFailed).toSatisfy((failed) => failed > 5 && failed <= cut.lookupsWrong!)
})

test('a ring that collapses under churn has figures, but none of a repair', async () => {
  const settings = { fixedPeriod: true, stabilizeIntervalMs: 2000, successors: 1 }
  const figures = await figuresOf(settings, [{ churn: { meanLifetimeMs: 2000 }, sample: { forMs: 5000 } }], 6)
  expect(figures).toMatchObject({ pointersMs: null, copiesMs: null, calls: null, keysLost: 0 })
  expect(Math.min(figures.successorsWrong!, figures.lookupsWrong!)).toBeGreaterThan(25)
})
