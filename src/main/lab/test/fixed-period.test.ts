/** With `fixedPeriod`, a node stabilizes once in each period, and nothing wakes it. */
import { expect, onTestFinished, test } from 'vitest'
import type { Id } from '../../../shared/ring/ids'
import { ok, refusal, settled, virtualLab, waitFor } from './testing'

const PERIOD_MS = 4000

async function fixedRing() {
  const lab = virtualLab({ fixedPeriod: true, stabilizeIntervalMs: PERIOD_MS, replicas: 3 })
  onTestFinished(() => lab.close())
  const { nodes } = await ok(lab, 'lab.start', { count: 6, sampleKeys: 30 })
  await settled(lab, 6)
  const rounds = new Map<Id, number[]>()
  lab.subscribe((update) => {
    for (const event of update.kind === 'batch' ? update.events : [])
      if (event.type === 'stabilized') rounds.set(event.node, [...(rounds.get(event.node) ?? []), event.atMs])
  })
  /** Lets some periods pass, and checks that no pause between two rounds was off by more than its jitter. */
  const expectPauses = async (periodMs: number): Promise<void> => {
    await lab.time.pass(5 * periodMs)
    const pauses = [...rounds.values()].flatMap((times) => times.slice(1).map((atMs, i) => atMs - times[i]!))
    expect(pauses.length).toBeGreaterThan(10)
    expect(pauses.filter((ms) => ms < 0.8 * periodMs || ms > 1.2 * periodMs + 20)).toEqual([])
  }
  return { lab, nodes: nodes as [Id, Id, ...Id[]], rounds, expectPauses }
}

test('neither a crash, a join, a leave nor a change of the routing starts a round', async () => {
  const { lab, nodes, expectPauses } = await fixedRing()
  await ok(lab, 'lab.routing', { fingersOnly: true })
  await ok(lab, 'node.crash', { node: nodes[0] })
  await ok(lab, 'node.add', {})
  await ok(lab, 'node.leave', { node: nodes[1] })
  await expectPauses(PERIOD_MS)
  expect(lab.model.settings).toMatchObject({ fingersOnly: true, periodicOnly: true, fixedPeriod: true })
  expect((await settled(lab, 5)).keys).toBe(30)
})

test('a new period applies from the next round on', async () => {
  const { lab, rounds, expectPauses } = await fixedRing()
  await ok(lab, 'settings.set', { stabilizeIntervalMs: 1000 })
  lab.model.flush()
  rounds.clear()
  await expectPauses(1000)
})

test('the copies of a crashed node are replaced without waiting for a round', async () => {
  const { lab, nodes } = await fixedRing()
  await ok(lab, 'settings.set', { stabilizeIntervalMs: 60_000 })
  await ok(lab, 'node.crash', { node: nodes[0] })
  await lab.time.pass(1000)
  expect(lab.model.state()).toMatchObject({ keys: 30, copies: { short: 0 }, health: { level: 'healing' } })
})

test('the countdown of slow motion runs to the next round of the pointers', async () => {
  const { lab, nodes } = await fixedRing()
  await ok(lab, 'settings.set', { stabilizeIntervalMs: 60_000 })
  await ok(lab, 'clock.slow', {})
  await ok(lab, 'node.crash', { node: nodes[0] })
  const due = await waitFor(
    lab,
    () => Object.keys(lab.model.state().stabilizeAt ?? {}).length > 0 && lab.model.state().stabilizeAt
  )
  // The rounds of the views are due within a second.
  expect(Math.min(...Object.values(due as Record<Id, number>))).toBeGreaterThan(40_000)
})

test('a snapshot keeps the setting, and a running ring refuses to change it', async () => {
  const { lab } = await fixedRing()
  const text = JSON.stringify(await ok(lab, 'snapshot.export', {}))
  expect((await refusal(lab, 'lab.routing', { fixedPeriod: false })).message).toMatch(/only a new ring/)
  expect((await refusal(lab, 'lab.routing', { periodicOnly: false })).message).toMatch(/cannot announce/)
  await ok(lab, 'lab.reset', { confirm: true })
  expect((await refusal(lab, 'lab.routing', { fixedPeriod: true })).code).toBe('conflict')
  await ok(lab, 'snapshot.restore', { text, confirm: true })
  expect(lab.model.settings.fixedPeriod).toBe(true)
})
