/** Plays seeded runs on virtual time, and checks every caption and header against the ring, batch by batch. */
import { afterEach, expect, test } from 'vitest'
import type { Batch } from '../../../shared/model/schemas/stream'
import { summaryCaption } from '../../../shared/summary/caption'
import { type Id, ownerOf, SPACE_160 } from '../../../shared/ring/ids'
import { idealNeighbours } from '../../../shared/model/ideal-ring'
import { foldBatch } from '../../../shared/model/lab-state'
import type { LabState } from '../../../shared/model/types'
import { NO_SUMMARIES, summariesAfter } from '../../../shared/summary/fold'
import { SeededRandom } from '../../faults/seeded-random'
import { hashId } from '../../rpc/wire/hash'
import { VirtualLab } from '../virtual-lab'
import { falseClauses, falseInHeader, liveIds, type Scene } from './caption-oracle'
import { ok, send } from './testing'

const SEEDS = Number(process.env['CAPTION_SEEDS'] ?? 4)
/** Longer than the time within which captions merge. */
const REST_MS = 2500
const POLL_MS = 200
const LIMIT_MS = 120_000

let lab: VirtualLab
afterEach(() => lab.close())

/** One ring, the test's own account of its keys, and the false sentences so far. */
class Run {
  readonly errors = new Set<string>()
  readonly captions = new Set<string>()
  readonly keys = new Set<string>()
  readonly #random: SeededRandom
  #summaries = NO_SUMMARIES
  #scene: Scene | null = null
  #state!: LabState

  constructor(seed: number) {
    this.#random = new SeededRandom(`captions ${seed}`)
    lab.subscribe((update) => {
      if (update.kind === 'state') this.#state = update.state
      else this.#check(update)
    })
  }

  #check(batch: Batch): void {
    this.#state = foldBatch(this.#state, batch)
    this.#summaries = summariesAfter(this.#summaries, batch.events)
    const scene = this.#scene
    const summary = this.#summaries.all.at(-1)
    if (scene === null) return
    scene.now = this.#state
    for (const event of batch.events) if (event.type === 'lookup') scene.lookup = event.lookup
    if (batch.health !== undefined) for (const part of falseInHeader(scene)) this.errors.add(`header: ${part}`)
    if (summary === undefined || summary.seq <= scene.before.seq) return
    const { what, why, follows } = summaryCaption(summary)
    const caption = [what, why, follows].filter((part) => part !== '').join(' ')
    this.captions.add(caption)
    for (const clause of falseClauses(caption, scene)) this.errors.add(`“${clause}” in: ${caption}`)
  }

  /** Some of the items, drawn at random. */
  some<T>(items: Iterable<T>, count: number): T[] {
    const left = [...items]
    return Array.from({ length: count }, () => left.splice(Math.floor(this.#random.next() * left.length), 1)).flat()
  }

  nodes(count: number): Id[] {
    return this.some(liveIds(lab.model.state()), count)
  }

  /** Checks the captions of one action. `facts` are what the test knows besides the ring. */
  async act(work: () => Promise<unknown>, facts: Partial<Scene> = {}): Promise<void> {
    const before = lab.model.state()
    const live = liveIds(before)
    const holdersOf = (key: string): Id[] => {
      const owner = ownerOf(live, hashId(SPACE_160, key)) ?? ''
      return [owner, ...idealNeighbours(live, owner, (before.settings.replicas ?? 1) - 1).successors]
    }
    const holders = new Map([...this.keys].map((key) => [key, holdersOf(key)]))
    const keys = new Set(this.keys)
    this.#scene = { before, now: before, keys, holders, lastedMs: 0, endedAtMs: 0, lookup: null, ...facts }
    await work()
    await lab.time.pass(REST_MS)
    this.#scene = null
  }

  /** Waits until the ring is at rest, and drops the keys that it lost. */
  async rest(): Promise<void> {
    const isAtRest = (): boolean => {
      const { health, copies, nodes } = lab.model.state()
      const serving = nodes.every((node) => node.state !== 'running' || node.servedFrom === node.predecessor)
      return health.behind.length === 0 && health.joining === 0 && (copies?.short ?? 0) === 0 && serving
    }
    for (let waitedMs = 0; !isAtRest(); waitedMs += POLL_MS) {
      if (waitedMs > LIMIT_MS) throw new Error(`ring is not at rest: ${lab.model.health.sentence}`)
      await lab.time.pass(POLL_MS)
    }
    await lab.time.pass(REST_MS)
    for (const { key } of (await ok(lab, 'losses.list', {})).rows) this.keys.delete(key)
  }
}

const value = { encoding: 'utf8', data: 'value' } as const
const change = (run: Run, work: () => Promise<unknown>) => run.act(() => work().then(() => run.rest()))

const ACTIONS: Readonly<Record<string, (run: Run) => Promise<void>>> = {
  add: (run) => change(run, () => ok(lab, 'node.add', {})),
  addMany: (run) => change(run, () => ok(lab, 'node.addMany', { count: 5 })),
  crash: (run) => change(run, () => ok(lab, 'node.crash', { node: run.nodes(1)[0] ?? '' })),
  crashMany: (run) => change(run, () => ok(lab, 'node.bulk', { act: 'crash', nodes: run.nodes(4), confirm: true })),
  leave: (run) => change(run, () => ok(lab, 'node.leave', { node: run.nodes(1)[0] ?? '' })),
  leaveMany: (run) => change(run, () => ok(lab, 'node.bulk', { act: 'leave', nodes: run.nodes(2), confirm: true })),
  crashWhilePaused: async (run) => {
    await ok(lab, 'clock.set', { paused: true })
    await change(run, async () => {
      await ok(lab, 'node.crash', { node: run.nodes(1)[0] ?? '' })
      await lab.time.pass(REST_MS)
      await ok(lab, 'clock.set', { paused: false })
    })
  },
  hang: async (run) => {
    const [node = ''] = run.nodes(1)
    const sinceMs = lab.model.atMs()
    await run.act(() => ok(lab, 'node.hang', { node }).then(() => lab.time.pass(10_000)))
    await run.act(() => ok(lab, 'node.resume', { node }), { lastedMs: lab.model.atMs() - sinceMs })
    await run.rest()
  },
  partition: async (run) => {
    const nodes = run.nodes(3)
    const sinceMs = lab.model.atMs()
    await run.act(() => ok(lab, 'fault.preset', { preset: 'split-brain', nodes }))
    const [key = ''] = run.some(run.keys, 1)
    await run.act(() => send(lab, 'key.get', { key, from: nodes[0] ?? '' }))
    const endedAtMs = lab.model.atMs()
    await run.act(() => ok(lab, 'fault.clear', {}).then(() => run.rest()), { lastedMs: endedAtMs - sinceMs, endedAtMs })
  },
  requests: async (run) => {
    for (const key of run.some(run.keys, 2)) {
      await run.act(() => ok(lab, 'key.lookup', { key }))
      await run.act(() => ok(lab, 'key.put', { key, value }))
      await run.act(() => ok(lab, 'key.get', { key }))
      await run.act(() => ok(lab, 'key.delete', { key }))
      run.keys.delete(key)
      await run.act(() => ok(lab, 'key.get', { key }))
    }
  }
}

const CASES = Array.from({ length: SEEDS }, (_, i) => ({ seed: i + 1, replicas: i % 2 === 0 ? 3 : 1 }))

test.each(CASES)(
  'every caption agrees with the ring’s state, with seed $seed and $replicas copies',
  async ({ seed, replicas }) => {
    lab = new VirtualLab({ seed, settings: { replicas } })
    const run = new Run(seed)
    await ok(lab, 'lab.start', { count: 14 })
    for (let i = 0; i < 60; i++) {
      run.keys.add(`key:${i}`)
      await ok(lab, 'key.put', { key: `key:${i}`, value })
    }
    await run.rest()
    for (const action of run.some(Object.values(ACTIONS), Object.keys(ACTIONS).length)) await action(run)
    expect([...run.errors]).toEqual([])
    const captions = [...run.captions].join('\n')
    for (const words of [
      '5 nodes joined',
      '4 nodes crashed',
      'taken over its range yet',
      'one ring again',
      'answers again'
    ])
      expect(captions).toContain(words)
  }
)
