/** The narration of an action in slow motion, on virtual time. `FUZZ_SEED` runs many more seeds. */
import { expect, test } from 'vitest'
import type { Recorded } from '../../../shared/model/events'
import { type Id, nodeLabel } from '../../../shared/ring/ids'
import { SimRandom } from '../../sim/random'
import { Watcher } from './oracle/watcher'
import { ok, send } from './testing'

const FIRST_SEED = Number(process.env['FUZZ_SEED'] ?? 4)
const SEEDS = Array.from({ length: process.env['FUZZ_SEED'] === undefined ? 6 : 25 }, (_, i) => FIRST_SEED + i)

/** A pattern for captions that begin with these phrases, in this order. */
const inOrder = (...phrases: string[]): RegExp => new RegExp(phrases.map((one) => `^${one}`).join('[^]*'), 'm')
const rolesOf = ({ frames }: Watcher): string[] => [...new Set(frames.map(({ roles }) => roles))]
const labelsOf = ({ frames }: Watcher): string[] =>
  frames.flatMap(({ closeUp }) => closeUp.arrows.map(({ label }) => label))
const agreementsOf = ({ frames }: Watcher) =>
  frames.filter(({ narration }) => narration.beat.kind === 'owner').map(({ closeUp }) => closeUp.range?.agreement)

async function expectBrisk(watcher: Watcher, limitSeconds: number, act: () => unknown): Promise<void> {
  const { seconds, stillSeconds } = await watcher.play(act)
  expect(seconds).toBeLessThan(limitSeconds)
  expect(stillSeconds).toBeLessThan(4)
  expect(watcher.frames.at(-1)?.narration.beat.kind).toBe('done')
}

test('on the default ring, a join, a crash, a leave and a hang each show their keys within 25 s', async () => {
  const watcher = await Watcher.start(16, 200)
  const { lab, ids } = watcher
  await expectBrisk(watcher, 25, () => void send(lab, 'node.add', { mostKeys: true }))
  expect(rolesOf(watcher)).toEqual([
    '|no copy|owner|replica|replica',
    '|receiving|owner|replica|replica',
    '|new copy|owner|replica|replica',
    '|new owner|replica|replica|spare copy'
  ])
  expect(agreementsOf(watcher)).toContain('3 of 3 agree')
  expect(watcher.events.filter(({ type }) => type === 'peer-dead')).toEqual([])

  await lab.time.pass(3000)
  const node = watcher.frames[0]!.narration.subject
  await expectBrisk(watcher, 25, () => ok(lab, 'node.crash', { node }))
  expect(watcher.transcript).toMatch(
    inOrder(
      '.{4} has crashed',
      '.{4} refuses',
      '.{4} copies the',
      'The holders vote',
      '.{4} now owns',
      'The .* None was lost'
    )
  )
  expect(rolesOf(watcher).at(-1)).toBe('|crashed|new owner|replica|new replica')
  expect(agreementsOf(watcher)).toContain('2 of 3 agree')
  expect(labelsOf(watcher)).toContain('refused')
  expect(watcher.frames.some(({ closeUp }) => closeUp.list?.entries[0]?.node === node)).toBe(true)

  await lab.time.pass(3000)
  await expectBrisk(watcher, 25, () => void send(lab, 'node.leave', { node: ids[8]! }))
  expect(rolesOf(watcher)).toContain('|owner|replica|replica|receiving')
  expect(rolesOf(watcher).at(-1)).toBe('|left|new owner|replica|new replica')

  await lab.time.pass(3000)
  await expectBrisk(watcher, 25, () => ok(lab, 'node.hang', { node: ids[12]! }))
  expect(labelsOf(watcher)).toContain('1 timeout')
  expect(watcher.transcript).toMatch(inOrder('.{4} hangs', 'The calls .* time out', '.{4} gives up', '.{4} now owns'))
})

test('a partition and its healing show the cut and the side that can serve, each within 40 s', async () => {
  const watcher = await Watcher.start(16, 200)
  const { lab, ids } = watcher
  await expectBrisk(watcher, 40, () => ok(lab, 'fault.preset', { preset: 'split-brain', nodes: ids.slice(4, 11) }))
  expect(watcher.frames.at(-1)?.closeUp.range).toMatchObject({
    cuts: [2],
    keys: { serving: [false, false, true, true, true] }
  })
  expect(rolesOf(watcher).at(-1)).toBe('|cut off|new owner|replica|new replica')
  expect(watcher.transcript).toContain('the message is lost at the cut')
  await lab.time.pass(5000)
  await expectBrisk(watcher, 40, () => ok(lab, 'fault.clear', {}))
  expect(watcher.frames.at(-1)?.closeUp.range?.cuts).toEqual([])
  expect(rolesOf(watcher).at(-1)).toMatch(/^\|new owner\|replica\|replica/)
})

test.each([
  [1, 'crash', 1, /keys are lost\. The only copy was on \w+\./],
  [3, 'crash', 2, /None was lost, because every write had reached a node that survived/],
  [3, 'crash', 3, /keys are lost\. All 3 copies were on nodes that crashed\./],
  [2, 'hang', 1, /No node can serve .* a majority of the 2 holders/]
] as const)(
  'with %i copies, the %s of %i neighbours ends with what is lost and why',
  async (replicas, act, count, last) => {
    const watcher = await Watcher.start(8, 60, { replicas })
    const nodes = watcher.ids.slice(3, 3 + count)
    await watcher.play(() => ok(watcher.lab, 'node.bulk', { act, nodes, confirm: true }))
    expect(watcher.frames.at(-1)?.caption).toMatch(last)
  }
)

test.each([
  ['a partition', (nodes: Id[]) => ['fault.preset', { preset: 'split-brain', nodes }] as const],
  ['three crashes', (nodes: Id[]) => ['node.bulk', { act: 'crash', nodes, confirm: true }] as const],
  ['three hangs', (nodes: Id[]) => ['node.bulk', { act: 'hang', nodes, confirm: true }] as const]
])('when a successor list runs out after %s, its padding is not shown as a node', async (_, commandFor) => {
  const watcher = await Watcher.start(8, 60, { successors: 3 })
  const [command, request] = commandFor(watcher.ids.slice(3, 6))
  await watcher.play(() => ok(watcher.lab, command, request as never))
  const isPadded = (event: Recorded) => event.type === 'successors-changed' && !watcher.ids.includes(event.after[0]!)
  expect(watcher.events.some(isPadded)).toBe(true)
})

test('a dropped notify is followed by its timeout and its retry', async () => {
  const watcher = await Watcher.start(8, 60)
  await watcher.play(async () => {
    void send(watcher.lab, 'node.add', { mostKeys: true })
    await ok(watcher.lab, 'clock.decide', { flight: (await watcher.drawn('notify')).flight, decision: 'drop' })
  })
  expect(watcher.transcript).toMatch(
    inOrder('The call “notify” .* is lost', 'The call “notify” .* times out', '.{4} tries again')
  )
})

test('of two distant actions, the narration follows the later one', async () => {
  const watcher = await Watcher.start(12, 60)
  const [first, second] = [watcher.ids[1]!, watcher.ids[7]!]
  await watcher.play(async () => {
    for (const node of [first, second]) await ok(watcher.lab, 'node.crash', { node })
  })
  expect(watcher.frames.at(-1)?.narration.subject).toBe(second)
})

test('pausing the ring half-way through a repair picks up its narration', async () => {
  const watcher = await Watcher.start(8, 60)
  const { lab, ids } = watcher
  await ok(lab, 'node.hang', { node: ids[3]! })
  await ok(lab, 'clock.slow', { paused: true })
  await lab.time.pass(200)
  expect(watcher.frames.at(-1)?.caption).toMatch(
    `${nodeLabel(ids[3]!)} hangs. The 3 keys are on ${nodeLabel(ids[4]!)} and ${nodeLabel(ids[5]!)}.`
  )
})

test.each(SEEDS)('with overlapping actions and dropped messages, every caption is true, seed %i', async (seed) => {
  const random = new SimRandom(`${seed}/narration`)
  const watcher = await Watcher.start(8, 60, { replicas: random.pick([1, 2, 3, 3, 5]) }, seed)
  const { lab } = watcher
  if (seed % 2 === 0) await ok(lab, 'key.follow', { keys: ['user:0007'] })
  const near = (): Id => {
    const columns = lab.model.clock.slow?.narration?.nodes.map(({ id }) => id) ?? watcher.ids
    const running = lab.model.live().filter(({ state }) => state === 'running')
    return random.pick([...running.filter(({ id }) => columns.includes(id)), ...running.slice(0, 1)]).id
  }
  const drop = (): unknown => {
    const { flights, clock } = lab.model
    const flight = clock.slow?.narration?.drawn[0] ?? flights[0]?.flight
    return flight && send(lab, 'clock.decide', { flight, decision: 'drop' })
  }
  const actions = [
    () => send(lab, 'node.add', { mostKeys: true }),
    () => send(lab, 'node.crash', { node: near() }),
    () => send(lab, 'node.leave', { node: near() }),
    () => send(lab, 'node.hang', { node: near() })
  ]
  await watcher.play(async () => {
    for (let step = 0; step < 6 && lab.model.clock.slow !== undefined; step++) {
      void (step % 2 === 0 ? random.pick(actions)() : drop())
      await lab.time.pass(random.magnitude(500, 9000))
    }
  })
  expect(watcher.frames.length).toBeGreaterThan(5)
})
