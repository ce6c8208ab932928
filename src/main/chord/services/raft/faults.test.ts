/** A Raft group under cut links, slow links, repeated elections and bad commands. */
import { expect, test } from 'vitest'
import type { RaftWorld } from '../../../verify/simulation/raft/world'
import { formed, order, submit, view } from '../../test/services/raft/commands'

test.each([2, 3, 4])('member %i is elected if only it reaches a majority', async (at) => {
  const world = await formed(5)
  await world.clock.run(500)
  const hub = world.nodes[at]
  for (const node of world.nodes.slice(0, 2)) world.crash(node)
  world.isCut = (from, to) => from !== hub && to !== hub
  expect(await world.clock.run(3_000, () => world.leader() === hub)).toBe(true)
})

/** A group of three that holds 100 kB, and a fourth node behind a slow link. */
async function withSlowNode(bytesPerSecond: number, isCompacted: boolean): Promise<RaftWorld> {
  const world = await formed(3, 4)
  for (let i = 0; i < 100; i++) await order(world, 0, { do: 'set', name: `config/${i}`, value: `${i}`.padEnd(1_000) })
  if (isCompacted) await order(world, 0, { do: 'compact' })
  world.nodes[3]!.link = { bytesPerSecond, freeAtMs: 0 }
  return world
}

test.each([
  ['snapshot', 40_000, 4_000],
  ['log', 40_000, 4_000],
  ['snapshot', 2_000, 90_000],
  ['log', 2_000, 90_000]
])('a learner gets a %s of 100 kB at %i B/s within %i ms', async (what, bytesPerSecond, withinMs) => {
  const world = await withSlowNode(bytesPerSecond, what === 'snapshot')
  expect(await order(world, 0, { do: 'add', nodes: [world.nodes[3]!.ref] }, withinMs / 0.8)).toMatchObject({
    voters: { length: 4 }
  })
  await world.clock.run(2_000)
  await order(world, 3, { do: 'compact' })
  await order(world, 0, { do: 'compact' })
  expect(world.nodes[3]!.disk.saved?.log).toEqual(world.nodes[0]!.disk.saved?.log)
})

test('a snapshot transfer survives lost chunks, a compaction and a crash of the learner', async () => {
  const world = await withSlowNode(40_000, true)
  const learner = world.nodes[3]!
  const answer = submit(world, 0, { do: 'add', nodes: [learner.ref] }, 60_000)
  await world.clock.run(1_000)
  world.crash(learner)
  world.start(learner)
  await world.clock.run(1_000)
  await order(world, 0, { do: 'set', name: 'config/0', value: 'new' })
  await order(world, 0, { do: 'compact' })
  world.isCut = (from, to) => (from === learner || to === learner) && world.random.chance(0.2)
  await world.clock.run(60_000, () => answer.is !== null)
  world.isCut = () => false
  await world.clock.run(2_000)
  for (const at of [0, 3]) await order(world, at, { do: 'compact' })
  expect(learner.disk.saved?.log).toEqual(world.nodes[0]!.disk.saved?.log)
})

test('a removal that names a non-member removes no member', async () => {
  const world = await formed(4, 5)
  const refs = world.nodes.map((one) => one.ref)
  const before = view(world, 0)
  expect(await order(world, 0, { do: 'remove', nodes: [refs[1]!, refs[4]!] })).toBe(
    '4444 is not a member of this group'
  )
  expect(view(world, 0)).toEqual(before)
  expect(await order(world, 0, { do: 'remove', nodes: [refs[1]!, refs[1]!] })).toMatchObject({ voters: { length: 3 } })
})

test('a removal that would leave only a learner removes no member', async () => {
  const world = await formed(3, 4)
  const refs = world.nodes.map((one) => one.ref)
  const answer = submit(world, 0, { do: 'add', nodes: [refs[3]!] }, 1_000)
  await world.clock.run(100, () => view(world, 0)?.members.length === 4)
  world.crash(world.nodes[3]!)
  await world.clock.run(2_000, () => answer.is !== null)
  expect(await order(world, 0, { do: 'remove', nodes: refs.slice(0, 3) })).toMatch(/^only learners would remain/)
  expect(view(world, 0)?.members).toHaveLength(4)
})

test('a member that is down is removed first, so that the majority lasts', async () => {
  const world = await formed(3)
  world.crash(world.nodes[2]!)
  await world.clock.run(500)
  const nodes = world.nodes.slice(1).map((one) => one.ref)
  expect(await order(world, 0, { do: 'remove', nodes })).toMatchObject({ voters: ['0000'] })
})

test.each(['service/web', 'config/x'])('elections do not renew %s', async (name) => {
  const world = await formed(3)
  await order(world, 0, { do: 'set', name, value: 'n1', ttlMs: 4_000 })
  const values = []
  for (let round = 1; round <= 3; round++) {
    await world.clock.run(1_400)
    await order(world, round % 3, { do: 'time-out' })
    await world.clock.run(100)
    values.push(await order(world, 0, { do: 'get', name }))
  }
  expect(values).toMatchObject([{ found: [{ value: 'n1' }] }, { found: [{ value: 'n1' }] }, { found: [] }])
})

test('a leader that keeps restarting does not renew a service', async () => {
  const world = await formed(3)
  await order(world, 0, { do: 'set', name: 'service/web', value: 'n1', ttlMs: 4_000 })
  for (let round = 0; round < 3; round++) {
    world.crash(world.nodes[0]!)
    world.start(world.nodes[0]!)
    await order(world, 0, { do: 'time-out' })
    await world.clock.run(2_000)
  }
  expect(await order(world, 0, { do: 'get', name: 'service/' })).toMatchObject({ found: [] })
})
