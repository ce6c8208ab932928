/** Each measured run is checked exactly, against the ids of its nodes and keys. */
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import type { Scenario } from '../../../shared/formats/scenario'
import { inArc, ownerOf, SPACE_160 } from '../../../shared/ring/ids'
import { VirtualLab } from '../../lab/virtual-lab'
import { hashId } from '../../rpc/wire/hash'
import { measuredIds } from '../../scenario/ids'
import { readScenario } from '../../scenario/read'
import { combinationsOf, variedIn } from './combinations'
import { measureRun } from './run'

const textOf = (path: string): string => readFileSync(new URL(`../../../../${path}`, import.meta.url), 'utf8')
const EXAMPLE = textOf('resources/scenarios/crashes.jsonc')
const DELAY = { faults: [{ kind: 'delay', from: null, to: null, ms: 50 }] }

const keyIds = (count: number) => Array.from({ length: count }, (_, i) => hashId(SPACE_160, `key:${i + 1}`))
const small = (fields: object): Scenario =>
  readScenario(JSON.stringify({ name: 'x', nodes: 8, keys: 100, settings: { replicas: 2 }, ...fields }))

async function measured(scenario: Scenario) {
  const lab = new VirtualLab({ seed: scenario.seed })
  const crashes = new Map<string, number>()
  lab.subscribe((update) => {
    for (const event of update.kind === 'batch' ? update.events : [])
      if (event.type === 'node-state' && event.after === 'crashed') crashes.set(event.node, event.atMs)
  })
  return { ...(await measureRun(scenario, lab)), crashes }
}

test.each([
  { replicas: 1, k: 2, nodes: 8, keys: 100 },
  { replicas: 2, k: 5, nodes: 8, keys: 100 },
  { replicas: 3, k: 6, nodes: 8, keys: 100 },
  { replicas: 2, k: 8, nodes: 32, keys: 2000 }
])(
  '$k crashes among $nodes nodes lose the keys whose $replicas holders all crashed',
  async ({ replicas, k, nodes, keys }) => {
    const example = readScenario(EXAMPLE)
    const vary = [`nodes=${nodes}`, `keys=${keys}`, `settings.replicas=${replicas}`, `steps.1.crash.random=${k}`]
    let lostInAll = 0
    for (const { scenario } of combinationsOf(example, variedIn(example, [...vary, 'seed=1,2']))) {
      const { figures, failures, crashes } = await measured(scenario)
      const ring = measuredIds(scenario)
      const holders = keyIds(keys).map((id) =>
        [...ring, ...ring].slice(ring.indexOf(ownerOf(ring, id)!)).slice(0, replicas)
      )
      const keysLost = holders.filter((all) => all.every((id) => crashes.has(id))).length
      const keysMoved = holders.filter(([owner]) => crashes.has(owner!)).length - keysLost
      expect({ failures, crashed: crashes.size, ...figures }).toMatchObject({
        failures: [],
        crashed: k,
        keysLost,
        keysMoved
      })
      // The crashes are simultaneous: one after another, each would take half a millisecond.
      expect(Math.max(...crashes.values()) - Math.min(...crashes.values())).toBeLessThan(k / 4)
      expect(figures.pointersMs).toBeGreaterThan(100)
      lostInAll += keysLost
    }
    expect(lostInAll).toBeGreaterThan(0)
  }
)

test.each([1, 3])('a join moves the keys of its arc, with %i copies', async (replicas) => {
  const id = '58'.padEnd(40, '0')
  const scenario = small({ settings: { replicas }, steps: [DELAY, { add: [id] }] })
  const ring = measuredIds(scenario)
  const previous = ring.findLast((node) => node < id) ?? ring.at(-1)!
  const keysMoved = keyIds(100).filter((key) => inArc(previous, key, id)).length
  expect(keysMoved).toBeGreaterThan(0)
  expect((await measureRun(scenario)).figures).toMatchObject({ keysLost: 0, keysMoved })
})

test('a failed step is followed by the wait, and times count from when the first step is due', async () => {
  const steps = [{ ...DELAY, after: 20_000 }, { crash: 'n1', expect: { live: 8, withinMs: 0 } }, { after: 1 }]
  const { failures, figures, crashes } = await measured(small({ steps }))
  expect([failures, crashes.size]).toEqual([[expect.stringMatching(/^step 2: /)], 1])
  for (const ms of [figures.pointersMs, figures.copiesMs]) expect(ms).toSatisfy((ms) => ms > 100 && ms < 3000)
})

test('a join into 4 nodes moves a fifth of the keys on average', async () => {
  let moved = 0
  for (let seed = 1; seed <= 100; seed++)
    moved += (await measureRun(small({ seed, nodes: 4, settings: {}, steps: [{ add: 1 }] }))).figures.keysMoved!
  // The standard error is 1.7, and evenly spread ids give 13.
  expect(Math.abs(moved / 100 - 20)).toBeLessThan(4)
})

test('ids are distinct, leave room for those that a step adds, and stay as a file lists them', () => {
  const ids = (fields: object) =>
    measuredIds(small({ settings: { bits: 3 }, steps: [{ after: 1 }], ...fields })).join('')
  expect([ids({}), ids({ nodes: 7, steps: [{ add: ['3'] }] }), ids({ nodes: ['5', '2'] })]).toEqual([
    '01234567',
    '0124567',
    '25'
  ])
})

test.each([
  ['an expectation', [{ expect: { live: 9, withinMs: 0 } }, { crash: 'n2' }]],
  ['a wait', [{ when: { live: 9 }, withinMs: 0, crash: 'n2' }]],
  ['an action', [{ resume: 'n1' }]],
  ['an action that is not awaited', [{ restart: 'n1', wait: false }]]
])('a run that %s stops before it has played all its actions has no figures', async (_, steps) => {
  const { failures, figures, hops } = await measureRun(small({ steps }))
  expect([failures.length, new Set(Object.values(figures)), hops]).toEqual([1, new Set([null]), []])
})

test.each([1, 3])(
  'without keys, a load alone needs no repair, and a crash has its calls: %i copies',
  async (replicas) => {
    const figuresOf = async (...steps: object[]) =>
      (await measureRun(small({ keys: undefined, settings: { replicas }, steps }))).figures
    expect(await figuresOf(DELAY, { load: { forMs: 1000 } })).toMatchObject({ pointersMs: 0, copiesMs: 0, calls: 0 })
    const crashed = await figuresOf(DELAY, { crash: 'n1' })
    expect(crashed).toMatchObject({ calls: expect.toSatisfy((calls) => calls > 0), imbalance: null, failed: null })
  }
)

test('a load is measured to its end, and only its answered requests count towards its rate', async () => {
  const lab = new VirtualLab()
  const steps = [DELAY, { load: { forMs: 20_000, ratePerSecond: 20 } }, { after: 1000, hang: 'n1' }]
  const { figures } = await measureRun(small({ settings: { replicas: 1 }, steps }), lab)
  const { state, answered, failed, tookMs, p50Ms, p99Ms } = lab.model.workload!
  expect([state, failed > 0]).toEqual(['done', true])
  expect(figures).toMatchObject({ requestsPerSecond: (1000 * answered) / tookMs, failed, p50Ms, p99Ms })
})

test('a load whose requests never end has no figures, and a ring that never settles has no hops', async () => {
  const hold = { kind: 'hold', from: null, to: null, freeze: true }
  const { figures } = await measureRun(small({ steps: [{ faults: [hold], load: { forMs: 100 } }, { crash: 'n1' }] }))
  expect(figures).toMatchObject({ pointersMs: null, hops: null, requestsPerSecond: null })
})

test('a step can name a machine that has one node', async () => {
  const scenario = small({ places: 2, steps: [{ crash: 'm1' }] })
  for (const { scenario: one } of combinationsOf(scenario, variedIn(scenario, ['places=1,2']))) {
    const { failures, crashes } = await measured(one)
    expect([failures, crashes.size]).toEqual([[], one.places])
  }
})

test('the figures are taken before the faults are cleared, and one that is never reached is blank', async () => {
  const steps = [{ preset: { preset: 'split-brain', nodes: ['n0', 'n1', 'n2'] } }]
  expect((await measureRun(small({ steps }))).figures).toMatchObject({
    keysLost: 0,
    pointersMs: null,
    calls: null,
    hops: null
  })
})

test('expectations see the initial keys, and p99Ms the time of their puts', async () => {
  const failuresOf = async (expected: object) => (await measureRun(small({ steps: [{ expect: expected }] }))).failures
  expect(await failuresOf({ writes: 'kept', value: { 'key:100': 'value 100' } })).toEqual([])
  expect(await failuresOf({ p99Ms: 100 })).toEqual([])
  expect(await failuresOf({ p99Ms: 0.01, withinMs: 0 })).toHaveLength(1)
})
