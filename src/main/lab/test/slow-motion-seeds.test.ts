/** Random speeds and pauses on virtual time, with clients, TTLs, Raft and faults. `FUZZ_SEED` runs many more seeds. */
import { expect, onTestFinished, test } from 'vitest'
import type { RaftAnswer } from '../../../shared/model/services/raft'
import { MAX_MESSAGE_MS, MIN_MESSAGE_MS } from '../../../shared/ring/limits'
import { isLinearizable } from '../../invariants/linearizability'
import { History } from '../../scenario/load/history'
import { SimRandom } from '../../sim/random'
import { VirtualLab } from '../virtual-lab'
import { ok, send, settled } from './testing'

const FIRST_SEED = Number(process.env['FUZZ_SEED'] ?? 1)
const RUNS = process.env['FUZZ_SEED'] === undefined ? 1 : 30
const SEEDS = Array.from({ length: RUNS }, (_, i) => FIRST_SEED + i)
const NODES = 7
const CHANGES = 30
const KEYS = ['a', 'b', 'c']
const SETTING = 'config/x'

/** A ring with a Raft group, and clients that note what they observe. */
class Run {
  readonly lab: VirtualLab
  readonly random: SimRandom
  readonly history = new History()
  /** Requests that failed, and events that only a fault can explain. */
  readonly failures: string[] = []
  /** What no fault may cause. */
  readonly violations: string[] = []
  group: string[] = []
  isOver = false
  #writes = 0

  constructor(seed: number) {
    this.random = new SimRandom(`${seed}/slow`)
    this.lab = new VirtualLab({ seed, settings: { replicas: 3, rpcTimeoutMs: this.random.pick([50, 300]) } })
    onTestFinished(() => this.lab.close())
  }

  /** Changes the clock at random while the clients and `disturb` run, and then checks the ring at rest. */
  async play(disturb: () => Promise<unknown>): Promise<void> {
    const { lab } = this
    await this.#start()
    const tasks = [() => this.#key(), () => this.#key(), () => this.#expiring(), () => this.#setting(), disturb]
    const running = Promise.all(tasks.map((task) => this.#repeat(task)))
    // A run that is mostly paused needs more changes before its histories are worth checking.
    const isShort = () => [...KEYS, SETTING].some((key) => this.history.of(key).length <= 2)
    for (let change = 0; change < (isShort() ? 2 * CHANGES : CHANGES); change++) await this.#changeClock()
    this.isOver = true
    await ok(lab, 'clock.set', { rate: 1, paused: false })
    await running
    await settled(lab, lab.model.live().length)
    for (const key of KEYS) expect(await this.#read(key)).toBe(true)
    for (const key of [...KEYS, SETTING]) {
      expect(this.history.of(key).length).toBeGreaterThan(2)
      expect(isLinearizable(this.history.of(key)), key).toBe(true)
    }
    expect(lab.model.state().health).toMatchObject({ broken: [], lostKeys: 0 })
  }

  /** Waits on the nodes' clock, so that faults are as far apart for the ring as in real time. */
  wait(ms: number): Promise<void> {
    return this.lab.time.run(new Promise((resolve) => this.lab.model.nodeTime.deadline(ms, resolve)))
  }

  anyNode(): string {
    return this.random.pick(this.lab.model.live().filter(({ state }) => state === 'running')).id
  }

  async #start(): Promise<void> {
    const { lab } = this
    await ok(lab, 'lab.start', { count: NODES, sampleKeys: 10 })
    const ids = (await settled(lab, NODES)).nodes.map(({ id }) => id)
    this.group = ids.slice(0, 3)
    await ok(lab, 'node.order', { node: ids[0]!, order: { raft: { do: 'form', nodes: ids.slice(1, 3) } } })
    lab.subscribe((update) => {
      if (update.kind !== 'batch') return
      const { predicates = [], services = [] } = update.health ?? {}
      for (const one of predicates) if (one.level === 'broken') this.violations.push(one.name)
      for (const one of services) if (one.level === 'broken') this.violations.push(one.predicate)
      for (const event of update.events) {
        if (event.type === 'node-error') this.violations.push(event.text)
        if (event.type === 'peer-dead') this.failures.push(`${event.peer} suspected: ${event.evidence}`)
        if (event.type === 'service' && event.what === 'timeout') this.failures.push('election')
      }
    })
  }

  async #changeClock(): Promise<void> {
    const { lab, random } = this
    const kind = random.pick(['slow', 'slow', 'slow', 'pause', 'step', 'real'] as const)
    const messageMs = random.magnitude(MIN_MESSAGE_MS, MAX_MESSAGE_MS)
    if (kind === 'real') await ok(lab, 'clock.set', { rate: 1, paused: false })
    else await ok(lab, 'clock.slow', { messageMs, paused: kind !== 'slow' })
    if (kind === 'step') await ok(lab, 'clock.next', {})
    // Some pauses outlast the ten minutes for which tombstones are retained.
    const limitMs = { slow: 40 * messageMs, pause: 1_000_000, step: 1000, real: 2000 }[kind]
    await lab.time.pass(random.magnitude(limitMs / 100, limitMs))
  }

  async #repeat(task: () => Promise<unknown>): Promise<void> {
    while (!this.isOver) {
      await task()
      await this.wait(100 * this.random.next())
    }
  }

  #noted<R extends { ok: true } | { ok: false; error: { message: string } }>(reply: R): R {
    if (!reply.ok) this.failures.push(reply.error.message)
    return reply
  }

  async #read(key: string): Promise<boolean> {
    const end = this.history.begin(key, this.lab.time.now())
    const reply = this.#noted(await send(this.lab, 'key.get', { key, from: this.anyNode() }))
    if (reply.ok) end('read', reply.value.value?.data ?? null, this.lab.time.now())
    return reply.ok
  }

  async #key(): Promise<unknown> {
    const { lab, random } = this
    const at = { key: random.pick(KEYS), from: this.anyNode() }
    if (random.chance(0.5)) return this.#read(at.key)
    const data = random.chance(0.2) ? null : String(++this.#writes)
    const end = this.history.begin(at.key, lab.time.now())
    const put = (text: string) => send(lab, 'key.put', { ...at, value: { encoding: 'utf8', data: text } })
    const reply = this.#noted(await (data === null ? send(lab, 'key.delete', at) : put(data)))
    return end('write', data, reply.ok ? lab.time.now() : null)
  }

  /** A key must be there until its TTL has passed in real time. */
  async #expiring(): Promise<void> {
    const { lab, random } = this
    const [key, ttlSeconds, startMs] = [`ttl${++this.#writes}`, random.magnitude(1, 2000), lab.time.now()]
    const value = { encoding: 'utf8', data: key } as const
    if (!this.#noted(await send(lab, 'key.put', { key, value, ttlSeconds, from: this.anyNode() })).ok) return
    await this.wait(1000 * random.next())
    const reply = this.#noted(await send(lab, 'key.get', { key, from: this.anyNode() }))
    if (reply.ok && reply.value.value === null && lab.time.now() < startMs + ttlSeconds * 1000 - 5)
      this.violations.push(`${key} expired early`)
  }

  async #setting(): Promise<void> {
    const { lab, random } = this
    const value = random.chance(0.5) ? null : String(++this.#writes)
    const raft =
      value === null ? ({ do: 'get', name: SETTING } as const) : ({ do: 'set', name: SETTING, value } as const)
    const end = this.history.begin(SETTING, lab.time.now())
    const reply = this.#noted(await send(lab, 'node.order', { node: random.pick(this.group), order: { raft } }))
    if (value !== null) end('write', value, reply.ok ? lab.time.now() : null)
    else if (reply.ok) end('read', (reply.value.answer as RaftAnswer).found[0]?.value ?? null, lab.time.now())
  }
}

test.each(SEEDS)('without faults, no node is suspected and no request or join fails, seed %i', async (seed) => {
  const run = new Run(seed)
  await run.play(async () => {
    await run.wait(2000)
    if (run.lab.model.nodes.size < 2 * NODES) await ok(run.lab, 'node.add', {})
  })
  expect([...run.violations, ...run.failures]).toEqual([])
})

test.each(SEEDS)('with faults, the invariants hold and all histories are linearizable, seed %i', async (seed) => {
  const run = new Run(seed)
  const { lab, random } = run
  await run.play(async () => {
    const node = run.anyNode()
    const forMs = random.magnitude(200, 3000)
    const faults = random.pick([
      [{ kind: 'crash', nodes: node }],
      [{ kind: 'hang', nodes: node }],
      [{ kind: 'pause', nodes: node }],
      [{ kind: 'drop', from: null, to: null, percent: 5 }],
      [
        { kind: 'cut', from: node, to: null },
        { kind: 'cut', from: null, to: node }
      ]
    ] as const)
    await ok(lab, 'fault.set', { faults: [...faults], forMs })
    await run.wait(forMs)
    // One fault at a time: the next crash must not take a second copy of a key.
    do await run.wait(500)
    while (
      lab.model.health.level !== 'ideal' ||
      lab.model.live().length < NODES ||
      lab.model.replicaCounts?.short !== 0
    )
  })
  expect(run.violations).toEqual([])
})
