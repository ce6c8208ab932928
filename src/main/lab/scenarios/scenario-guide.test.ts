import { afterEach, expect, test } from 'vitest'
import { nodeLabel } from '../../../shared/ring/ids'
import { shippedScenarios } from './shipped-scenarios'
import { ok, refusal } from '../test/testing'
import { VirtualLab } from '../virtual-lab'

/** Longer than any timeout of a request. */
const READING_MS = 12_000
const LIMIT_MS = 120_000

let lab: VirtualLab
afterEach(() => lab.close())

const isOver = (): boolean => lab.model.scenario?.state !== 'running'
const waits = () => lab.time.until(() => isOver() || lab.model.scenario?.guide?.waiting === true, LIMIT_MS)

async function begin(text: string): Promise<void> {
  lab = new VirtualLab()
  await ok(lab, 'scenario.run', { text, confirm: true, guided: true })
  await waits()
}

const steps = [
  { caption: 'n1 crashes.', crash: 'n1' },
  { expect: { ring: 'ideal' } },
  { caption: 'A node joins.', add: 1 }
]
const TWO_CAPTIONS = JSON.stringify({ name: 'Mine', nodes: 4, steps })

test('a guided scenario does nothing before Next, and names nodes as the ring does', async () => {
  await begin(TWO_CAPTIONS)
  await lab.time.pass(READING_MS)
  const { nodes, scenario, health } = lab.model.state()
  expect([health.live, scenario?.guide]).toEqual([4, { about: '', shown: [], captions: 2, waiting: true }])
  await ok(lab, 'scenario.next', {})
  await waits()
  await lab.time.pass(READING_MS)
  expect([lab.model.health.live, lab.model.scenario?.guide?.shown]).toEqual([
    3,
    [`${nodeLabel(nodes[1]?.id ?? '')} crashes.`]
  ])
  await ok(lab, 'scenario.next', {})
  await waits()
  expect(lab.model.scenario?.state).toBe('passed')
  expect(await refusal(lab, 'scenario.next', {})).toMatchObject({ code: 'conflict' })
})

test.each([
  ['scenario.stop', {}, 'cancelled'],
  ['lab.reset', { confirm: true }, 'failed']
] as const)('a scenario that waits ends on %s', async (command, request, state) => {
  await begin(TWO_CAPTIONS)
  await ok(lab, command, request)
  await lab.time.until(isOver, LIMIT_MS)
  expect(lab.model.scenario).toMatchObject({ state, guide: { waiting: false } })
})

test.each(['clock.slow', 'clock.set'] as const)(
  'time limits do not run while the reader pauses with %s',
  async (pause) => {
    const slow = [{ faults: [{ kind: 'delay', from: null, to: null, ms: 50 }] }, ...steps.slice(0, 1)]
    await begin(
      JSON.stringify({ name: 'Mine', nodes: 4, steps: [...slow, { after: 40 }, { expect: { ring: 'ideal' } }] })
    )
    await ok(lab, 'scenario.next', {})
    await lab.time.until(() => lab.model.health.live === 3, LIMIT_MS)
    await ok(lab, pause, { paused: true })
    await lab.time.pass(60_000)
    expect(lab.model.scenario).toMatchObject({ state: 'running', guide: { waiting: false } })
    await ok(lab, pause, { paused: false })
    await waits()
    await ok(lab, 'scenario.next', {})
    await waits()
    expect(lab.model.scenario).toMatchObject({ state: 'passed', failures: [] })
    expect(lab.model.scenario?.tookMs).toBeLessThan(10_000)
  }
)

test('time limits run during a pause that the scenario itself began', async () => {
  await begin(JSON.stringify({ name: 'Mine', nodes: 4, steps: [{ clock: 'pause' }, { expect: { live: 5 } }] }))
  expect(lab.model.scenario?.state).toBe('failed')
})

/** The scenarios with held messages, timed faults or expiring keys, which a pause could upset. */
const TIMED = shippedScenarios().filter(({ text }) => /"(held|flap|ttlSeconds)"/.test(text) && !text.includes('"load"'))

test.each(TIMED)('$file passes at the pace of a reader', async ({ text }) => {
  await begin(text)
  while (!isOver()) {
    await lab.time.pass(READING_MS)
    await ok(lab, 'scenario.next', {})
    await waits()
  }
  expect(lab.model.scenario).toMatchObject({ state: 'passed', failures: [] })
})
