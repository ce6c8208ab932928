import { expect, test } from 'vitest'
import { MAX_GROUP, MAX_SETTINGS } from '../../../../shared/ring/limits'
import { RaftWorld, type SimNode } from '../../../verify/simulation/raft/world'
import { ChordError } from '../../errors'
import { formed, order, QUIET, submit, view } from '../../test/services/raft/commands'
import type { ClientRequest } from './messages'

test('nodes form a group, and any member serves reads and writes', async () => {
  const world = await formed(5)
  expect(view(world, 0)).toMatchObject({ role: 'leader', term: 1 })
  expect(await order(world, 3, { do: 'set', name: 'config/colour', value: 'red' })).toMatchObject({ found: [] })
  expect(await order(world, 4, { do: 'get', name: 'config/colour' })).toMatchObject({
    found: [{ name: 'config/colour', value: 'red' }]
  })
  await order(world, 1, { do: 'delete', name: 'config/colour' })
  expect(await order(world, 2, { do: 'get', name: 'config/' })).toMatchObject({ found: [] })
})

test('forming a group of four notes that it tolerates no more failures than a group of three', async () => {
  const world = new RaftWorld('even', 4, QUIET)
  const nodes = world.nodes.slice(1).map((one) => one.ref)
  expect(await order(world, 0, { do: 'form', nodes })).toMatchObject({
    note: 'A majority is 3 of 4, so the group survives 1 failure, as would 3 with a smaller majority.'
  })
})

test('a group cannot be formed with a node that is down or in another group', async () => {
  const world = await formed(3, 6)
  const refs = world.nodes.map((one) => one.ref)
  world.crash(world.nodes[5] as SimNode)
  expect(await order(world, 3, { do: 'form', nodes: refs.slice(4) })).toBe(
    '5555 cannot become a member: it does not answer'
  )
  expect(await order(world, 3, { do: 'form', nodes: [refs[4]!, refs[1]!] })).toMatch(/^1111 cannot .* in another group/)
  expect(await order(world, 3, { do: 'form', nodes: [refs[4]!] })).toBe('a group has 3 to 7 members, not 2')
  expect(view(world, 3)).toBeNull()
})

test('the others elect a new leader when theirs crashes, and it returns as a follower', async () => {
  const world = await formed(5)
  await order(world, 0, { do: 'set', name: 'config/x', value: '1' })
  world.crash(world.nodes[0] as SimNode)
  expect(await world.clock.run(3_000, () => world.leader() !== undefined)).toBe(true)
  expect(await order(world, 1, { do: 'get', name: 'config/x' })).toMatchObject({ found: [{ value: '1' }] })
  world.start(world.nodes[0] as SimNode)
  await world.clock.run(1_000)
  expect(view(world, 0)).toMatchObject({ role: 'follower', term: view(world, 1)?.term, commit: view(world, 1)?.commit })
})

test('a set without a majority fails in time, and says that it may still take effect', async () => {
  const world = await formed(3)
  world.apart = new Set([world.nodes[0]!.ref.id])
  expect(await order(world, 0, { do: 'set', name: 'config/x', value: '1' }, 900)).toBe(
    'no majority of the 3 members stored it within 720 ms: it may still take effect'
  )
  await world.clock.run(2_000)
  expect(await order(world, 0, { do: 'set', name: 'config/x', value: '2' }, 900)).toBe(
    'this member has reached no leader for 900 ms: nothing was done'
  )
})

test('a service expires unless renewed, and not early after a leader change; a setting stays', async () => {
  const world = await formed(3)
  await order(world, 0, { do: 'set', name: 'service/web', value: 'n1', ttlMs: 5_000 })
  await order(world, 0, { do: 'set', name: 'config/x', value: '1' })
  await world.clock.run(4_000)
  await order(world, 1, { do: 'time-out' })
  await world.clock.run(900)
  expect(view(world, 1)?.role).toBe('leader')
  expect(await order(world, 2, { do: 'get', name: 'service/' })).toMatchObject({ found: [{ value: 'n1' }] })
  await world.clock.run(4_000)
  expect(await order(world, 2, { do: 'get', name: 'service/' })).toMatchObject({ found: [] })
  expect(await order(world, 2, { do: 'get', name: 'config/x' })).toMatchObject({ found: [{ value: '1' }] })
})

test('members are added and removed, including the leader, and a removed member knows it', async () => {
  const world = await formed(3, 5)
  const refs = world.nodes.map((one) => one.ref)
  await order(world, 2, { do: 'add', nodes: refs.slice(3) })
  expect(view(world, 4)).toMatchObject({ role: 'follower', members: { length: 5 } })
  await order(world, 2, { do: 'remove', nodes: [refs[0]!, refs[1]!] })
  expect(await world.clock.run(3_000, () => world.leader() !== undefined)).toBe(true)
  expect([0, 1, 2, 3, 4].map((at) => view(world, at)?.members.length)).toEqual([undefined, undefined, 3, 3, 3])
  expect(await order(world, 2, { do: 'remove', nodes: [refs[0]!] })).toBe('0000 is not a member of this group')
})

test.each([0, 2])('removed member %i refuses requests for that reason, while another node leads', async (at) => {
  const world = await formed(4)
  await order(world, 1, { do: 'remove', nodes: [world.nodes[at]!.ref] })
  await world.clock.run(3_000)
  await order(world, 3, { do: 'time-out' })
  await world.clock.run(1_000)
  expect(view(world, 3)?.role).toBe('leader')
  expect(await order(world, at, { do: 'set', name: 'config/x', value: '1' })).toBe(
    'this node is not a member of the group: send the request to a member'
  )
})

test('a member that was removed while it was down learns of that when it returns', async () => {
  const world = await formed(3)
  await world.clock.run(500, () => view(world, 2)?.role === 'follower')
  const node = world.nodes[2] as SimNode
  world.crash(node)
  await order(world, 0, { do: 'remove', nodes: [node.ref] })
  world.start(node)
  expect(view(world, 2)).toMatchObject({ members: { length: 3 } })
  await world.clock.run(3_000)
  expect(view(world, 2)).toBeNull()
  expect(view(world, 0)).toMatchObject({ role: 'leader', term: 1 })
})

test('a member that returns with a wiped disk is not in the group until it is added again', async () => {
  const world = await formed(3)
  const node = world.nodes[2] as SimNode
  world.crash(node)
  world.wipe(node)
  world.start(node)
  await world.clock.run(2_000)
  expect(view(world, 2)).toBeNull()
  await order(world, 0, { do: 'add', nodes: [node.ref] })
  await world.clock.run(500)
  expect(view(world, 2)).toMatchObject({ role: 'follower', members: { length: 3 } })
})

test('a set whose entry was lost with the log is not retried, because that could undo later writes', async () => {
  const world = await formed(3)
  const before = view(world, 0)?.last ?? 0
  const answer = submit(world, 0, { do: 'set', name: 'config/x', value: 'old' })
  await world.clock.run(100, () => [1, 2].some((at) => (view(world, at)?.last ?? 0) > before))
  // The entry is on a majority, and the old leader never learns of that.
  world.apart = new Set([world.nodes[0]!.ref.id])
  await world.clock.run(3_000, () => [1, 2].some((at) => view(world, at)?.role === 'leader'))
  const leader = view(world, 1)?.role === 'leader' ? 1 : 2
  await order(world, leader, { do: 'set', name: 'config/x', value: 'new' })
  await order(world, leader, { do: 'compact' })
  world.apart = new Set()
  await world.clock.run(5_000, () => answer.is !== null)
  expect(await order(world, leader, { do: 'get', name: 'config/x' })).toMatchObject({ found: [{ value: 'new' }] })
  expect(answer.is).toContain('it may still take effect')
})

/** Creates one request. Each call of the returned function delivers it to a node. */
function repeatable(world: RaftWorld, clientRequest: ClientRequest): (at: number) => Promise<unknown> {
  const request = {
    group: view(world, 0)?.group ?? '',
    clientRequest,
    operation: 'one',
    since: view(world, 0)?.commit ?? 0
  }
  return async (at) => {
    let answer: unknown = null
    void Promise.resolve(world.nodes[at]?.service?.answers.raftAsk(request, 1_000)).then(
      (is) => (answer = is),
      (cause) => (answer = ChordError.from(cause).message)
    )
    await world.clock.run(2_000, () => answer !== null)
    return answer
  }
}

test.each([
  ['add', 'remove', 3],
  ['remove', 'add', 4]
] as const)('a late copy of "%s" does not undo the "%s" that came after it', async (kind, opposite, size) => {
  const world = await formed(size, 4)
  const nodes = [(world.nodes[3] as SimNode).ref]
  const comes = repeatable(world, { kind, nodes })
  const first = await comes(0)
  expect(first).toMatchObject({ found: [] })
  expect(await comes(0)).toEqual(first)
  await order(world, 0, { do: opposite, nodes })
  await order(world, 0, { do: 'compact' })
  expect(await comes(0)).toEqual(first)
  expect(view(world, 0)?.members).toHaveLength(size)
})

test('a duplicated request is applied once, even after compaction and a leader change', async () => {
  const world = await formed(3)
  const comes = repeatable(world, { kind: 'set', name: 'config/x', value: 'old', ttlMs: 0 })
  const first = await comes(0)
  await order(world, 0, { do: 'set', name: 'config/x', value: 'new' })
  expect(await comes(0)).toEqual(first)
  await order(world, 1, { do: 'compact' })
  await order(world, 1, { do: 'time-out' })
  await world.clock.run(1_000, () => view(world, 1)?.role === 'leader')
  expect(await comes(1)).toEqual(first)
  expect(await order(world, 2, { do: 'get', name: 'config/x' })).toMatchObject({ found: [{ value: 'new' }] })

  // The deduplication history is bounded, so the outcome of older requests is unknown.
  const sets = Array.from({ length: 550 }, (_, i) => submit(world, 1, { do: 'set', name: 'config/x', value: `${i}` }))
  await world.clock.run(5_000, () => sets.every(({ is }) => is !== null))
  await order(world, 1, { do: 'compact' })
  expect(await comes(1)).toBe('the request is too old to tell whether it was applied')
  expect(await order(world, 2, { do: 'get', name: 'config/x' })).toMatchObject({ found: [{ value: '549' }] })
})

test('a member that was away for a long time accepts commands as soon as it returns', async () => {
  const world = await formed(3, 3, 80)
  const node = world.nodes[2] as SimNode
  world.crash(node)
  const sets = Array.from({ length: 1_000 }, (_, i) => submit(world, 0, { do: 'set', name: 'config/x', value: `${i}` }))
  await world.clock.run(5_000, () => sets.every(({ is }) => is !== null))
  // A new leader does not know what the member lacks, so the member learns of the leader long before it has the log.
  await order(world, 1, { do: 'time-out' })
  await world.clock.run(2_000, () => world.leader() === world.nodes[1])
  world.start(node)
  expect(await order(world, 2, { do: 'set', name: 'config/x', value: 'new' })).toMatchObject({ found: [] })
})

test('a member resumes from saved state whose entries have no request ids', async () => {
  const world = await formed(3)
  await order(world, 0, { do: 'set', name: 'config/x', value: '1' })
  for (const node of world.nodes) {
    world.crash(node)
    const unnamed = (name: string, value: unknown): unknown => (name.startsWith('operation') ? undefined : value)
    node.disk.saved = JSON.parse(JSON.stringify(node.disk.saved, unnamed))
    world.start(node)
  }
  await world.clock.run(3_000, () => world.leader() !== undefined)
  await order(world, 0, { do: 'compact' })
  expect(await order(world, 1, { do: 'get', name: 'config/x' })).toMatchObject({ found: [{ value: '1' }] })
})

test('a new member that crashes before it has the log gets no vote', async () => {
  const world = await formed(3, 4)
  const newcomer = world.nodes[3] as SimNode
  const answer = submit(world, 0, { do: 'add', nodes: [newcomer.ref] }, 2_000)
  await world.clock.run(100, () => view(world, 0)?.members.length === 4)
  world.crash(newcomer)
  await world.clock.run(3_000, () => answer.is !== null)
  expect(answer.is).toMatch(/^3333 has no vote yet/)
  expect(view(world, 0)?.members.at(-1)).toEqual({ id: '3333', isLearner: true })
  world.start(newcomer)
  await order(world, 0, { do: 'add', nodes: [newcomer.ref] })
  expect(view(world, 0)?.members.at(-1)).toEqual({ id: '3333', isLearner: false })
})

test('members can join another group once theirs is defunct, but not between two leaders', async () => {
  const world = await formed(3, 5)
  const refs = world.nodes.map((one) => one.ref)
  await order(world, 0, { do: 'set', name: 'config/x', value: '1' })
  for (const node of world.nodes.slice(0, 3)) {
    world.crash(node)
    world.start(node)
  }
  expect(await order(world, 3, { do: 'form', nodes: refs.slice(1, 3) })).toMatch(/in another group/)
  await world.clock.run(3_000, () => world.leader() !== undefined)
  expect(await order(world, 0, { do: 'get', name: 'config/x' })).toMatchObject({ found: [{ value: '1' }] })

  for (const node of world.nodes.slice(0, 2)) world.crash(node)
  await world.clock.run(15_000)
  expect(await order(world, 3, { do: 'form', nodes: [refs[2]!, refs[4]!] })).toMatchObject({ found: [] })
})

test('a group that has no leader because the lab is paused is not defunct', async () => {
  const world = await formed(3, 4)
  const members = world.nodes.slice(0, 3)
  for (const node of members) world.crash(node)
  await world.clock.run(1_000)
  world.isPaused = true
  for (const node of members) world.start(node)
  await world.clock.run(15_000)
  const nodes = members.slice(1).map((one) => one.ref)
  expect(await order(world, 3, { do: 'form', nodes })).toMatch(/in another group/)
})

test('a node that a command lists twice becomes one voter', async () => {
  const world = await formed(3, 4)
  const { ref } = world.nodes[3] as SimNode
  await order(world, 0, { do: 'add', nodes: [ref, ref] })
  expect(view(world, 0)?.members.slice(3)).toEqual([{ id: ref.id, isLearner: false }])
})

test('the only voter shows an entry as committed when its disk has it, and not before', async () => {
  const world = new RaftWorld('alone', 3, { ...QUIET, writeMs: 50 })
  const nodes = world.nodes.slice(1).map((one) => one.ref)
  await order(world, 0, { do: 'form', nodes })
  await order(world, 0, { do: 'remove', nodes })
  const commit = view(world, 0)?.commit ?? 0
  submit(world, 0, { do: 'set', name: 'config/x', value: '1' })
  await world.clock.run(10)
  expect(view(world, 0)).toMatchObject({ commit, last: commit + 1 })
  await world.clock.run(50)
  expect(view(world, 0)).toMatchObject({ commit: commit + 1 })
})

test('a failed attempt to form a group preserves the logs of an existing group that lacks a majority', async () => {
  const world = await formed(3, 5)
  const [first, second, third, creator, gone] = world.nodes as [SimNode, SimNode, SimNode, SimNode, SimNode]
  await order(world, 0, { do: 'set', name: 'config/x', value: '1' })
  for (const node of [first, third, gone]) world.crash(node)
  await world.clock.run(15_000)
  expect(await order(world, world.nodes.indexOf(creator), { do: 'form', nodes: [second.ref, gone.ref] })).toMatch(
    /^4444 cannot become a member/
  )
  world.start(first)
  expect(await order(world, 0, { do: 'get', name: 'config/x' })).toMatchObject({ found: [{ value: '1' }] })
})

test('a member that returns at another address is reached there once it is added again', async () => {
  const world = await formed(3)
  const moved = world.nodes[2] as SimNode
  world.crash(moved)
  moved.ref = { ...moved.ref, address: 'elsewhere' }
  world.start(moved)
  expect(await order(world, 0, { do: 'add', nodes: [moved.ref] })).toMatchObject({ found: [] })
})

test('concurrent commands do not exceed the limits on members and names', async () => {
  const world = await formed(6, 8)
  const adds = world.nodes.slice(6).map(({ ref }) => submit(world, 0, { do: 'add', nodes: [ref] }))
  await world.clock.run(6_000, () => adds.every(({ is }) => is !== null))
  expect(view(world, 0)?.members).toHaveLength(MAX_GROUP)
  const names = Array.from({ length: MAX_SETTINGS + 1 }, (_, i) => `config/${i}`)
  const sets = names.map((name) => submit(world, 0, { do: 'set', name, value: '' }))
  await world.clock.run(6_000, () => sets.every(({ is }) => is !== null))
  expect(sets.map(({ is }) => is).filter((is) => typeof is === 'string')).toEqual([
    expect.stringContaining('names already')
  ])
})

test('an add that is interrupted reports that it may still take effect', async () => {
  const world = await formed(3, 4)
  const answer = submit(world, 0, { do: 'add', nodes: [(world.nodes[3] as SimNode).ref] })
  await world.clock.run(100, () => view(world, 0)?.members.length === 4)
  world.crash(world.nodes[3] as SimNode)
  await world.clock.run(100)
  world.apart = new Set(['0000'])
  await world.clock.run(6_000, () => answer.is !== null)
  expect(answer.is).toMatch(/it may still take effect$/)
})
