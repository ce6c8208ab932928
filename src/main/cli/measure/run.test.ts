/** Each measured run is checked exactly, against the ids of its nodes and keys. */
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import type { Scenario } from '../../../shared/formats/scenario'
import { inArc, ownerOf, SPACE_160 } from '../../../shared/ring/ids'
import { VirtualLab } from '../../lab/virtual-lab'
import { hashId } from '../../rpc/wire/hash'
import { startIds } from '../../scenario/ids'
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
      const ring = startIds(scenario)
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
      // No message can travel between the first crash and the last.
      expect(Math.max(...crashes.values()) - Math.min(...crashes.values())).toBeLessThan(1)
      expect(figures.pointersMs).toBeGreaterThan(100)
      lostInAll += keysLost
    }
    expect(lostInAll).toBeGreaterThan(0)
  }
)

test.each([1, 3])('a join moves the keys of its arc, with %i copies', async (replicas) => {
  const id = '58'.padEnd(40, '0')
  const scenario = small({ settings: { replicas }, steps: [DELAY, { add: [id] }] })
  const previous = startIds(scenario)
    .filter((node) => node < id)
    .at(-1)!
  const keysMoved = keyIds(100).filter((key) => inArc(previous, key, id)).length
  expect(keysMoved).toBeGreaterThan(0)
  expect((await measureRun(scenario)).figures).toMatchObject({ keysLost: 0, keysMoved })
})

test('a failed step is followed by the wait, and times count from when the first step is due', async () => {
  const steps = [{ ...DELAY, after: 20_000 }, { crash: 'n1', expect: { live: 8, withinMs: 0 } }, { crash: 'n2' }]
  const { failures, figures, crashes } = await measured(small({ steps }))
  expect([failures, crashes.size]).toEqual([[expect.stringMatching(/^step 2: /)], 1])
  for (const ms of [figures.pointersMs, figures.copiesMs]) expect(ms).toSatisfy((ms) => ms > 100 && ms < 3000)
})

test('the figures are taken before the faults are cleared, and one that is never reached is blank', async () => {
  const steps = [{ preset: { preset: 'split-brain', nodes: ['n0', 'n1', 'n2'] } }]
  expect((await measureRun(small({ steps }))).figures).toMatchObject({ keysLost: 0, pointersMs: null, calls: null })
})

test('expectations see the initial keys, and p99Ms the time of their puts', async () => {
  const failuresOf = async (expected: object) => (await measureRun(small({ steps: [{ expect: expected }] }))).failures
  expect(await failuresOf({ writes: 'kept', value: { 'key:100': 'value 100' } })).toEqual([])
  expect(await failuresOf({ p99Ms: 100 })).toEqual([])
  expect(await failuresOf({ p99Ms: 0.01, withinMs: 0 })).toHaveLength(1)
})

test('the manual shows the example', () => {
  const [, shown] = /```jsonc\n([^`]+)```/.exec(textOf('docs/learn/measure.md'))!
  const essentials = (text: string) => {
    const { nodes, keys, settings, steps } = readScenario(text)
    return { nodes, keys, settings, steps: steps.map((step) => ({ ...step, caption: '' })) }
  }
  expect(essentials(shown!)).toEqual(essentials(EXAMPLE))
})
