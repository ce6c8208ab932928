/** A fork begins as a ring that has been running, so its own start never shows as the effect of a change. */
import { expect, onTestFinished, test } from 'vitest'
import type { ForkRun } from '../../../shared/api/fork'
import { foldBatch } from '../../../shared/model/lab-state'
import { isSettled } from '../../../shared/model/settled'
import { Listener, ok, virtualLab } from './testing'

const AFTER_MS = 1000
/** The state is known once per batch, so two runs of the same repair can differ by one. */
const BATCH_MS = 40

/** What became of the ring after the node stopped: the time until it had settled, or null, and the keys lost. */
function outcomeOf({ state, batches }: ForkRun, node: string) {
  let at = state
  let stoppedAtMs = state.atMs
  let tookMs: number | null = null
  for (const batch of batches) {
    at = foldBatch(at, batch)
    const stop = batch.events.find((one) => one.type === 'node-state' && one.node === node && one.before === 'running')
    if (stop !== undefined) stoppedAtMs = stop.atMs
    if (stop !== undefined || !isSettled(at, 'all')) tookMs = null
    if (isSettled(at, 'all')) tookMs ??= batch.atMs - stoppedAtMs
  }
  return { tookMs, lost: at.health.lostKeys, keys: at.keys }
}

async function ringOf(replicas: number, successors = 8) {
  const lab = virtualLab({ replicas, successors })
  onTestFinished(() => lab.close())
  const ids = [...'13579bdf'].map((digit) => digit.padEnd(40, '0'))
  await ok(lab, 'lab.start', { count: ids.length, ids, sampleKeys: 40 })
  await lab.time.pass(5000)
  return { lab, node: ids[3] as string }
}

/** Stops a node of a running ring. */
async function realRun(act: 'crash' | 'leave', replicas: number, successors?: number) {
  const { lab, node } = await ringOf(replicas, successors)
  const state = lab.model.state()
  const listener = new Listener(lab)
  await ok(lab, `node.${act}`, { node })
  await lab.time.pass(AFTER_MS)
  return { lab, node, atMs: state.atMs, outcome: outcomeOf({ state, batches: listener.batches }, node) }
}

function expectAlike(fork: ReturnType<typeof outcomeOf>, { tookMs, ...real }: typeof fork, what: string): void {
  expect(fork, what).toEqual({ ...real, tookMs: expect.any(Number) })
  expect(Math.abs((fork.tookMs ?? 0) - (tookMs ?? Infinity)), what).toBeLessThan(BATCH_MS)
}

test.each([
  ['crash', 3, 1],
  ['crash', 1, 3],
  ['leave', 3, 1],
  ['leave', 1, 3]
] as const)(
  'both runs of a %s, forked from %i copies to %i, agree with a running ring however early the fork begins',
  async (act, before, after) => {
    const other = await realRun(act, after)
    await other.lab.close()
    const { lab, node, atMs, outcome } = await realRun(act, before)
    for (const [seed, earlyMs] of [0, 100, 3000].entries()) {
      const request = { atMs: atMs - earlyMs, forMs: earlyMs + AFTER_MS, seed, settings: { replicas: after } }
      const { same, changed } = await ok(lab, 'fork.run', request)
      expectAlike(outcomeOf(same, node), outcome, `unchanged, ${earlyMs} ms early`)
      expectAlike(outcomeOf(changed, node), other.outcome, `changed, ${earlyMs} ms early`)
    }
  }
)

test.each([1, 3])('a fork between a crash and its repair takes the range over at once, with %i copies', async (n) => {
  const { lab, node } = await ringOf(n)
  await ok(lab, 'clock.slow', { messageMs: 1000, paused: true })
  await ok(lab, 'node.crash', { node })
  const { atMs, health } = lab.model.state()
  // The fork's messages would otherwise take as long as in slow motion.
  await ok(lab, 'clock.set', { paused: false })
  const { same } = await ok(lab, 'fork.run', { atMs, forMs: AFTER_MS, seed: 1 })
  expect(isSettled(same.state, 'owners')).toBe(false)
  expect(outcomeOf(same, node)).toMatchObject({ tookMs: expect.any(Number), lost: health.lostKeys })
})

test.each([{ replicas: 1 }, { replicas: 5 }, { successors: 2 }, { successors: 7 }])(
  'a fork with %o has nothing to repair at its start',
  async (settings) => {
    const { lab } = await ringOf(3, 4)
    const { changed } = await ok(lab, 'fork.run', { atMs: lab.model.state().atMs, forMs: 3000, seed: 1, settings })
    expect(isSettled(changed.state, 'all')).toBe(true)
    const types = changed.batches.flatMap(({ events }) => events.map(({ type }) => type))
    expect([...new Set(types)]).toEqual(['stabilized'])
  }
)
