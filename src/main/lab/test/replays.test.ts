/** *What if* and a recorded scenario do what the user did, in that order and at that pace. `FUZZ_SEED` runs more seeds. */
import { describe, expect, onTestFinished, test } from 'vitest'
import type { Request } from '../../../shared/api/contract'
import type { ForkRun } from '../../../shared/api/fork'
import type { ScenarioStep } from '../../../shared/formats/scenario'
import { steadyDelay } from '../../../shared/model/fault'
import { foldBatch } from '../../../shared/model/lab-state'
import type { LabState, NodeState } from '../../../shared/model/types'
import { readScenario } from '../../scenario/read'
import { SimRandom } from '../../sim/random'
import { inMemorySettings, withReplicas } from '../settings/settings-store'
import { VirtualLab } from '../virtual-lab'
import { ok, refusal, send, settled } from './testing'

const FIRST_SEED = Number(process.env['FUZZ_SEED'] ?? 1)
const SEEDS = Array.from({ length: process.env['FUZZ_SEED'] === undefined ? 6 : 60 }, (_, i) => FIRST_SEED + i)
/** Long enough for a ring to repair itself, on the nodes' clock. */
const REST_MS = 8000
const VALUE = { encoding: 'utf8', data: 'x' } as const

function labOf(seed = 1, replicas = 3): VirtualLab {
  const settingsFile = withReplicas(inMemorySettings(), replicas)
  const lab = new VirtualLab({ seed, settings: { stabilizeIntervalMs: 1000 }, settingsFile })
  onTestFinished(() => lab.close())
  return lab
}

/** A user at a settled ring of ten nodes. */
class User {
  readonly lab: VirtualLab

  constructor(lab: VirtualLab) {
    this.lab = lab
  }

  static async start(seed = 1, replicas = 3): Promise<User> {
    const user = new User(labOf(seed, replicas))
    await ok(user.lab, 'lab.start', { count: 10, sampleKeys: 100 })
    await settled(user.lab, 10)
    await user.wait(REST_MS)
    return user
  }

  ids(state: NodeState = 'running'): string[] {
    return idsIn(this.lab.model.state(), state)
  }

  /** Waits on the nodes' clock. */
  async wait(ms: number): Promise<void> {
    const { nodeTime } = this.lab.model
    const endMs = nodeTime.now() + ms
    while (nodeTime.now() < endMs) await this.lab.time.pass(Math.max(1, endMs - nodeTime.now()))
  }

  async slowDown(): Promise<void> {
    await ok(this.lab, 'clock.slow', { messageMs: 800 })
  }

  async rest(): Promise<void> {
    await this.wait(1000)
    await ok(this.lab, 'clock.set', { paused: false })
    await this.wait(REST_MS)
  }

  async record(): Promise<void> {
    await ok(this.lab, 'scenario.record', { on: true })
  }

  /** Crashes three neighbours, the first of which is the `first` running node. */
  async crashThree(first: number, apartMs: number): Promise<void> {
    const ids = this.ids()
    for (const at of [0, 1, 2]) {
      if (at > 0) await this.wait(apartMs)
      await ok(this.lab, 'node.crash', { node: ids[(first + at) % ids.length]! })
    }
  }

  /** Clicks *Add node* without waiting for the join. Resolves to the new node. */
  async beginJoin(): Promise<string> {
    const known = new Set(this.lab.model.nodes.keys())
    const fresh = (): string | undefined => [...this.lab.model.nodes.keys()].find((id) => !known.has(id))
    void send(this.lab, 'node.add', { mostKeys: true })
    await this.lab.time.until(() => fresh() !== undefined, 1000)
    return fresh()!
  }

  async partition(): Promise<void> {
    await ok(this.lab, 'fault.preset', { preset: 'split-brain', nodes: this.ids().slice(0, 3) })
  }

  /** Stops recording, and runs the scenario in another lab. */
  async replay(): Promise<Played & { warning: string | undefined }> {
    const { text, warning } = await ok(this.lab, 'scenario.record', { on: false })
    return { ...(await play(text ?? '')), warning }
  }

  fork(atMs: number, more: Partial<Request<'fork.run'>> = {}) {
    return ok(this.lab, 'fork.run', { atMs, forMs: 2 * REST_MS, seed: 1, ...more })
  }
}

interface Played {
  lab: VirtualLab
  steps: ScenarioStep[]
  failures: string[]
}

async function play(text: string): Promise<Played> {
  const lab = labOf(99)
  await ok(lab, 'scenario.run', { text, confirm: true })
  while (lab.model.scenario?.state === 'running') await lab.time.pass(500)
  await lab.time.pass(REST_MS)
  return { lab, steps: readScenario(text).steps, failures: lab.model.scenario?.failures ?? [] }
}

const idsIn = ({ nodes }: LabState, state: NodeState): string[] =>
  nodes.flatMap((one) => (one.state === state ? one.id : []))
const outcomeOf = (state: LabState) => ({ live: idsIn(state, 'running'), lostKeys: state.health.lostKeys })
const endOf = ({ state, batches }: ForkRun): LabState => batches.reduce(foldBatch, state)
const sidesOf = (run: ForkRun): number[] | undefined => endOf(run).health.sides?.map(({ nodes }) => nodes.length)
const scenarioOf = (...steps: object[]): string =>
  JSON.stringify({ name: 'test', nodes: 6, keys: 30, settings: { replicas: 3 }, steps })

describe('a recorded scenario', () => {
  test('loses the keys that three crashes in slow motion lost, and expects that', async () => {
    const user = await User.start()
    await user.record()
    await user.slowDown()
    await user.crashThree(2, 60)
    await user.rest()
    const { lab, steps, failures } = await user.replay()
    expect(user.lab.model.health.lostKeys).toBeGreaterThan(0)
    expect([outcomeOf(lab.model.state()), failures]).toEqual([outcomeOf(user.lab.model.state()), []])
    expect(steps.at(-1)?.expect?.holds).toEqual({ lostKeys: 1 })
    expect(lab.model.clock).toEqual({ rate: 1, paused: false })
  })

  test('has no slow messages if the ring had settled before each action', async () => {
    const user = await User.start()
    await user.record()
    for (const node of user.ids().slice(0, 2)) {
      await user.slowDown()
      await ok(user.lab, 'node.crash', { node })
      await user.rest()
    }
    const fields = (await user.replay()).steps.map((step) => Object.keys(step))
    expect(fields).toEqual([['at', 'crash'], ['at', 'crash'], ['expect']])
  })

  test('turns slow messages on after the step that ends a pause of maintenance, which would end them', async () => {
    const user = await User.start()
    await user.record()
    await ok(user.lab, 'clock.set', { paused: true })
    await ok(user.lab, 'node.crash', { node: user.ids()[7]! })
    await user.slowDown()
    await user.crashThree(2, 60)
    await user.rest()
    const { steps } = await user.replay()
    const changes = steps.flatMap(({ clock, slowMessages }) => clock ?? slowMessages ?? [])
    expect(changes.slice(-2)).toEqual([1, true])
  })

  test.each<[string, (user: User) => Promise<unknown>]>([
    ['only hung', (user) => ok(user.lab, 'node.hang', { node: user.ids()[0]! }).then(() => user.rest())],
    ['lost on a ring that has not settled', (user) => user.slowDown().then(() => user.crashThree(0, 0))],
    [
      'lost, but it omits an action',
      async (user) => {
        await user.crashThree(0, 0)
        await ok(user.lab, 'node.forgetAll', {})
        await user.rest()
      }
    ]
  ])('expects no loss if keys are %s', async (_, act) => {
    const user = await User.start(1, 1)
    await user.record()
    await act(user)
    expect(user.lab.model.state().health.lostKeys).toBeGreaterThan(0)
    expect((await user.replay()).steps.at(-1)?.expect?.holds).toBeUndefined()
  })

  test('expects no loss that a race with the repair has decided', async () => {
    const user = await User.start()
    await user.record()
    await user.crashThree(2, 0)
    await user.rest()
    expect(user.lab.model.health.lostKeys).toBeGreaterThan(0)
    expect((await user.replay()).steps.at(-1)?.expect?.holds).toBeUndefined()
  })

  test('names a put that was refused, and still expects the loss', async () => {
    const user = await User.start(1, 1)
    await user.record()
    const [node = ''] = user.ids()
    await ok(user.lab, 'node.crash', { node, confirm: true })
    await refusal(user.lab, 'key.put', { key: 'refused', value: VALUE, from: node })
    await user.rest()
    const { warning, steps } = await user.replay()
    expect(warning).toBe('The scenario omits the failed writes of 1 key ("refused").')
    expect(steps.at(-1)?.expect?.holds).toEqual({ lostKeys: 1 })
  })

  test('says that it omits a put which is still waiting when the recording stops', async () => {
    const user = await User.start()
    await user.record()
    await ok(user.lab, 'fault.set', { faults: [{ kind: 'hold', from: null, to: null, trace: 'request' }] })
    void send(user.lab, 'key.put', { key: 'held', value: VALUE })
    await user.lab.time.pass(10)
    expect((await user.replay()).warning).toContain('an action that had not finished')
  })

  test.each(['another node', 'the joining node'])('has a join before the crash of %s during it', async (victim) => {
    const user = await User.start()
    const [other = ''] = user.ids()
    await user.record()
    await user.slowDown()
    const joiner = await user.beginJoin()
    await user.wait(60)
    const crash = victim === 'another node' ? other : joiner
    await ok(user.lab, 'node.crash', { node: crash })
    await user.rest()
    const { lab, steps, failures, warning } = await user.replay()
    expect(steps.slice(0, 3)).toMatchObject([{ slowMessages: true }, { add: [joiner], wait: false }, { crash }])
    expect([failures, warning]).toEqual([[], undefined])
    expect(outcomeOf(lab.model.state())).toEqual(outcomeOf(user.lab.model.state()))
    const { events } = await ok(lab, 'record.tape', { events: 5000 })
    const states = events.flatMap((one) => (one.type === 'node-state' && one.node === joiner ? one.after : []))
    expect(states.includes('running')).toBe(crash !== joiner)
  })

  test('has a join that is still going on when the recording stops', async () => {
    const user = await User.start()
    await user.record()
    await user.slowDown()
    const joiner = await user.beginJoin()
    const { steps, warning } = await user.replay()
    expect([steps[0], warning]).toEqual([{ at: expect.any(Number), add: [joiner] }, undefined])
  })

  test('does not wait for a put that only the heal of a partition lets finish', async () => {
    const user = await User.start()
    const [owner = '', from = ''] = [user.ids()[5], user.ids()[0]]
    const { key } = (await ok(user.lab, 'key.list', {})).rows.find((row) => row.owner === owner)!
    await user.record()
    await user.partition()
    const put = ok(user.lab, 'key.put', { key, value: VALUE, from })
    await user.wait(300)
    await ok(user.lab, 'fault.clear', {})
    await put
    await user.rest()
    const { steps, failures } = await user.replay()
    expect([steps[1]?.wait, steps[2]?.clear, failures]).toEqual([false, true, []])
  })

  test('puts and deletes at the consistency level of each request', async () => {
    const user = await User.start()
    const from = user.ids()[3]!
    const { key } = (await ok(user.lab, 'key.list', {})).rows.find(({ owner }) => owner === from)!
    await user.record()
    await ok(user.lab, 'fault.preset', { preset: 'isolated', nodes: [from] })
    await user.wait(REST_MS)
    await ok(user.lab, 'key.put', { key, value: VALUE, from, consistency: 'one' })
    await ok(user.lab, 'key.delete', { key, from, consistency: 'one' })
    const { steps, failures, warning } = await user.replay()
    expect(steps.slice(1, 3).map(({ consistency }) => consistency)).toEqual(['one', 'one'])
    expect([failures, warning]).toEqual([[], undefined])
  })

  test('ends when a lesson sets the ring aside, and is kept until it is fetched', async () => {
    const user = await User.start()
    const { lab } = user
    await user.record()
    await ok(lab, 'key.put', { key: 'before', value: VALUE })
    await ok(lab, 'lab.reset', { confirm: true, aside: true })
    expect(lab.model.state()).toMatchObject({ recordsActions: false, hasEndedRecording: true })
    expect((await refusal(lab, 'scenario.record', { on: true })).message).toContain('has not been fetched')
    expect((await user.replay()).steps[0]?.put).toEqual({ before: 'x' })
    expect(lab.model.state()).toMatchObject({ recordsActions: false, hasEndedRecording: false })
  })
})

describe('a scenario', () => {
  test('keeps its messages slow when it clears its faults, and so does a fork of its run', async () => {
    const crashes = ['n1', 'n2', 'n3'].map((crash) => ({ after: 60, crash }))
    const steps = [{ after: 1000, slowMessages: true }, { clear: true }, ...crashes, { after: 2000 }]
    const [slow, fast] = [await play(scenarioOf(...steps)), await play(scenarioOf(...steps.slice(1)))]
    const { lostKeys } = slow.lab.model.health
    expect([lostKeys > 0, fast.lab.model.health.lostKeys]).toEqual([true, 0])
    const { events } = await ok(slow.lab, 'record.tape', { events: 5000 })
    const crash = events.find((one) => one.type === 'user' && one.action === 'node.crash')!
    expect(endOf((await new User(slow.lab).fork(crash.atMs - 500)).same).health.lostKeys).toBe(lostKeys)
  })

  test('lets a node finish its leave before it restarts', async () => {
    const steps = [{ slowMessages: true }, { leave: 'n1', wait: false }, { restart: 'n1' }, { expect: { live: 6 } }]
    expect((await play(scenarioOf(...steps))).failures).toEqual([])
  })

  test('writes from a node that is still leaving', async () => {
    const steps = [{ slowMessages: true }, { leave: 'n1', wait: false }, { put: { k: 'v' }, from: 'n1' }]
    expect((await play(scenarioOf(...steps))).failures).toEqual([])
  })

  test('fails if an action fails that its step did not wait for', async () => {
    const cut = { preset: { preset: 'isolated', nodes: 'n0' } }
    const { failures } = await play(scenarioOf(cut, { put: { a: '1' }, from: 'n0', wait: false }, { after: 1 }))
    expect(failures).toEqual([expect.stringMatching(/^step 2: key\.put: /)])
  })

  test.each([
    [{ crash: 'n0', wait: false }, 'nothing to wait for'],
    [{ add: 1, places: 2, wait: false }, 'adding machines always waits'],
    [{ crash: 'n0', consistency: 'one' }, 'nothing is written']
  ])('refuses the step %j', (step, message) => {
    expect(() => readScenario(scenarioOf(step))).toThrow(message)
  })
})

describe('What if', () => {
  test('replays a partition and its heal, but only with the original events', async () => {
    const user = await User.start()
    const beforeCut = user.lab.model.state().atMs
    await user.partition()
    await user.wait(3 * REST_MS)
    const beforeHeal = user.lab.model.state().atMs
    await ok(user.lab, 'fault.clear', {})
    await user.wait(2 * REST_MS)
    const [cut, healed] = [await user.fork(beforeCut), await user.fork(beforeHeal)]
    expect([cut.real, cut.same, cut.changed].map(sidesOf)).toEqual(Array(3).fill([7, 3]))
    expect([healed.real, healed.same, healed.changed].map((run) => endOf(run).health.level)).toEqual(
      Array(3).fill('ideal')
    )
    expect([cut.faultsAgain, healed.faultsAgain, healed.omitted]).toEqual([2, 2, undefined])
    expect(sidesOf((await user.fork(beforeCut, { again: false })).same)).toBeUndefined()
    expect(sidesOf((await user.fork(beforeHeal, { again: false })).same)).toEqual([7, 3])
  })

  test('keeps the faults of the change through a replayed heal, even of the same target', async () => {
    const user = await User.start()
    const { atMs } = user.lab.model.state()
    await ok(user.lab, 'fault.set', { faults: [steadyDelay(null, null, 5)] })
    await user.partition()
    await user.wait(1000)
    await ok(user.lab, 'fault.clear', {})
    await user.wait(1000)
    const faults = [steadyDelay(null, null, 20)]
    const { same, changed } = await user.fork(atMs, { faults })
    expect([same, changed].map((run) => endOf(run).faults.map(({ what }) => what))).toEqual([[], faults])
  })

  test('replays a crash that refuses no connection', async () => {
    const user = await User.start()
    const { atMs } = user.lab.model.state()
    await ok(user.lab, 'fault.set', { faults: [{ kind: 'crash', nodes: user.ids()[0]!, silent: true }] })
    await user.wait(REST_MS)
    const { real, same } = await user.fork(atMs)
    const evidenceOf = ({ batches }: ForkRun) =>
      batches.flatMap(({ events }) => events).find((one) => one.type === 'peer-dead')
    expect([real, same].map(evidenceOf)).toMatchObject(Array(2).fill({ evidence: 'timeout' }))
  })

  test('names what it cannot replay', async () => {
    const user = await User.start()
    const { atMs } = user.lab.model.state()
    await ok(user.lab, 'fault.set', { faults: [{ kind: 'hold', from: null, to: null, method: 'notify' }] })
    await ok(user.lab, 'clock.set', { paused: true })
    await user.wait(1000)
    expect((await user.fork(atMs)).omitted).toEqual(['held messages', 'paused or slowed maintenance'])
  })
})

/**
 * Overlapping actions whose outcome does not depend on when a node stabilizes: crashes come before any repair can have
 * copied a key, and the other actions lose none.
 */
const EPISODES: ((user: User, random: SimRandom) => Promise<unknown>)[] = [
  async (user, random) => {
    const [other, joiner] = [random.pick(user.ids()), await user.beginJoin()]
    await user.wait(random.int(150))
    await ok(user.lab, 'node.crash', { node: random.pick([other, joiner]) })
  },
  async (user, random) => {
    const node = random.pick(user.ids())
    void send(user.lab, 'node.leave', { node })
    await user.wait(10 + random.int(50))
    await (random.chance(0.5) ? ok(user.lab, 'node.crash', { node }) : user.beginJoin())
  },
  async (user, random) => {
    await user.partition()
    await user.wait(100 + random.int(1500))
    await ok(user.lab, 'fault.clear', {})
  },
  async (user, random) => {
    await ok(user.lab, 'fault.set', { faults: [steadyDelay(null, null, 10)], forMs: 500 + random.int(500) })
    await user.beginJoin()
    await user.beginJoin()
  },
  (user, random) => user.crashThree(random.int(10), 20 + random.int(40))
]

test.each(SEEDS)('both replays end with the live nodes and the lost keys of the original, seed %i', async (seed) => {
  const random = new SimRandom(`${seed}/replays`)
  const user = await User.start(seed)
  const { atMs } = user.lab.model.state()
  await user.record()
  for (const episode of [random.pick(EPISODES), random.pick(EPISODES), EPISODES[seed % EPISODES.length]!]) {
    await user.slowDown()
    await episode(user, random)
    await user.rest()
  }
  // Only a replayed fault can leave these sides.
  await user.partition()
  await user.rest()
  const original = user.lab.model.state()
  const { same } = await user.fork(atMs, { forMs: 6 * REST_MS, seed })
  expect(outcomeOf(endOf(same))).toEqual(outcomeOf(original))
  expect(sidesOf(same)).toEqual(original.health.sides?.map(({ nodes }) => nodes.length))
  const { lab, steps, failures, warning } = await user.replay()
  expect([failures, warning], JSON.stringify(steps)).toEqual([[], undefined])
  expect(outcomeOf(lab.model.state()), JSON.stringify(steps)).toEqual(outcomeOf(original))
})
