/**
 * In every step of random runs, the caption, the arrows, the listed calls and the pseudocode must agree (`stepErrors`).
 * Set TORUS_LAB_WALKTHROUGH_SEEDS for more runs.
 */
import { expect, test } from 'vitest'
import { subjectAt } from '../../../shared/walkthrough/subjects'
import { SeededRandom } from '../../faults/seeded-random'
import { ok, send } from './testing'
import { eventsOf, latest, read, ringAtRest } from './walkthrough-oracle'

const SEEDS = Array.from({ length: Number(process.env['TORUS_LAB_WALKTHROUGH_SEEDS'] ?? 8) }, (_, i) => i + 1)
const VALUE = { encoding: 'utf8', data: 'value' } as const

async function randomRing(seed: number) {
  const random = new SeededRandom(`walkthrough ${seed}`)
  const pick = <T>(items: readonly T[]) => items[Math.floor(random.next() * items.length)]!
  const settings = {
    replicas: pick([1, 3, 3]),
    bits: pick([8, 160]),
    successors: pick([3, 8]),
    fingersOnly: pick([false, true]),
    periodicOnly: pick([false, true])
  }
  const { lab } = await ringAtRest(pick([5, 8, 12]), settings, seed)
  const latencyMs = pick([0, 0, 40])
  if (latencyMs > 0) await ok(lab, 'fault.set', { faults: [{ kind: 'delay', from: null, to: null, ms: latencyMs }] })
  const running = () => lab.model.state().nodes.flatMap(({ id, state }) => (state === 'running' ? [id] : []))
  /** Sends a random request, which may fail. */
  const request = async (from = pick(running())) => {
    const command = pick(['key.lookup', 'key.get', 'key.put', 'key.delete'] as const)
    const level = command === 'key.lookup' ? {} : { consistency: pick(['quorum', 'quorum', 'all', 'one', 'two']) }
    const key = `user:${String(Math.floor(random.next() * 100)).padStart(4, '0')}`
    await send(lab, command, { key, from, ...level, ...(command === 'key.put' ? { value: VALUE } : {}) } as never)
    await latest(lab, 'request')
  }
  return { lab, pick, running, request }
}

test.each(SEEDS)(
  'seed %i: membership changes, and requests before and during them, get valid walkthroughs',
  async (seed) => {
    const { lab, pick, running, request } = await randomRing(seed)
    for (let i = 0; i < 4; i++) await request()
    await ok(lab, 'node.add', {})
    await request()
    await latest(lab, 'join')
    for (const kind of ['leave', 'crash', 'hang'] as const) {
      const node = pick(running())
      await ok(lab, `node.${kind}`, { node })
      await request(pick(running().filter((id) => id !== node)))
      expect((await latest(lab, kind)).steps.length).toBeGreaterThan(1)
      if (kind === 'hang') await ok(lab, 'node.resume', { node })
    }
    await latest(lab, 'resume')
  }
)

test.each(SEEDS.filter((seed) => seed % 2 === 0))(
  'seed %i: a partition, its healing and a bulk action get valid walkthroughs',
  async (seed) => {
    const { lab, pick, running, request } = await randomRing(seed)
    const nodes = pick([running().slice(0, 1), running().slice(1, 3), running().filter((_, i) => i % 2 === 0)])
    await ok(lab, 'fault.preset', { preset: 'split-brain', nodes })
    await request()
    expect((await latest(lab, 'partition')).steps.length).toBeGreaterThan(3)
    await request()
    await ok(lab, 'fault.clear', {})
    await latest(lab, 'heal')
    const act = pick(['crash', 'leave', 'add'] as const)
    if (act === 'add') await ok(lab, 'node.addMany', { count: 3 })
    else await ok(lab, 'node.bulk', { act, nodes: running().slice(0, 3), confirm: true })
    await lab.time.pass(100)
    const events = eventsOf(lab)
    await read(lab, subjectAt(events, events.filter(({ type }) => type === 'user').at(-1)!.seq)!)
  }
)

test.each(SEEDS.filter((seed) => seed % 3 === 0))(
  'seed %i: Raft elections and commits get valid walkthroughs',
  async (seed) => {
    const { lab, pick, running } = await randomRing(seed)
    const [node, ...nodes] = running().slice(0, pick([3, 5]))
    const leader = () => running().find((id) => lab.model.nodes.get(id)!.services?.raft?.role === 'leader')
    await ok(lab, 'node.order', { node: node!, order: { raft: { do: 'form', nodes } } })
    for (let term = 0; term < 2; term++) {
      expect(await lab.time.until(() => leader() !== undefined, 30_000)).toBe(true)
      await latest(lab, 'election')
      await ok(lab, 'node.order', { node: leader()!, order: { raft: { do: 'set', name: 'config/a', value: 'b' } } })
      await latest(lab, 'commit')
      await ok(lab, 'node.crash', { node: leader()! })
    }
  }
)
