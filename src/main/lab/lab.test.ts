import { steadyDelay } from '../../shared/model/fault'
import { afterEach, expect, test, vi } from 'vitest'
import type { Lab } from './lab'
import type { NodeView } from '../../shared/model/types'
import { inlineLab, keysSettled, Listener, nodeOf, ok, settled, waitFor } from './test/testing'

// A busy computer may be slow; nothing here depends on timing.
let lab: Lab
afterEach(() => lab.close())

async function ringOf(count: number, sampleKeys: number): Promise<string[]> {
  lab = inlineLab()
  const { nodes } = await ok(lab, 'lab.start', { count, sampleKeys })
  await settled(lab, count)
  return nodes
}

async function allKeys(): Promise<string[]> {
  return (await ok(lab, 'key.list', { limit: 1000 })).rows.map((row) => row.key)
}

/** Every listed key is found from some node, by a real get. */
async function expectAllFound(from: string): Promise<void> {
  for (const key of await allKeys()) {
    const { value } = await ok(lab, 'key.get', { key, from })
    expect(value, key).not.toBeNull()
  }
}

test('a lab starts 8 nodes as an ideal ring, with each sample key at its owner', async () => {
  const nodes = await ringOf(8, 50)
  expect(new Set(nodes).size).toBe(8)
  const state = lab.model.state()
  expect(state.health.sentence).toBe('8 nodes · ring ideal · 50 keys')
  expect(state.keys).toBe(50)
  expect(state.density.reduce((sum, n) => sum + n)).toBe(50)
  expect(state.nodes.reduce((sum, node) => sum + node.keys, 0)).toBe(50)
  const { rows } = await ok(lab, 'key.list', { limit: 1000 })
  for (const row of rows) expect(row.holders).toEqual([row.owner])
  await expectAllFound(nodes[5]!)
})

test('a join moves exactly the keys of its range, and the ledger counts them', async () => {
  await ringOf(8, 80)
  const listener = new Listener(lab)
  const { node } = await ok(lab, 'node.add', {})
  const state = await settled(lab, 9)
  await keysSettled(lab, 80)
  expect(state.nodes).toHaveLength(9)

  // The sender drops its copies once the joining node has confirmed.
  const { rows } = await vi.waitFor(async () => {
    const page = await ok(lab, 'key.list', { limit: 1000 })
    for (const row of page.rows) expect(row.holders).toEqual([row.owner])
    return page
  })
  const taken = rows.filter((row) => row.owner === node.id).length
  const transfer = lab.model.state().transfers.find((one) => one.to === node.id)!
  expect(transfer).toMatchObject({
    cause: 'join',
    state: 'done',
    moved: taken,
    total: taken,
    ringKeys: 80,
    ringNodes: 9
  })
  expect(nodeOf(lab, node.id).keys).toBe(taken)
  expect(listener.gaps()).toEqual([])
  await expectAllFound(node.id)
})

test('a leaving node hands off all its keys first, and none is lost', async () => {
  const nodes = await ringOf(8, 80)
  const leaver = nodes[3]!
  const held = nodeOf(lab, leaver).keys
  const { node, keysHandedOver } = await ok(lab, 'node.leave', { node: leaver })
  expect({ state: node.state, keysHandedOver }).toEqual({ state: 'left', keysHandedOver: held })
  await settled(lab, 7)
  await keysSettled(lab, 80)
  expect(lab.model.health.lostKeys).toBe(0)
  await expectAllFound(nodes[0]!)
})

test('a crash loses exactly the keys that only that node held, and the node restarts empty and rejoins', async () => {
  const nodes = await ringOf(8, 80)
  const victim = [...lab.model.nodes.values()].sort((a, b) => b.keys - a.keys)[0]!
  const doomed = (await ok(lab, 'key.list', { node: victim.id, limit: 1000 })).rows.map((row) => row.key)
  const { keysLost, node } = await ok(lab, 'node.crash', { node: victim.id.slice(0, 8) })
  expect(keysLost).toBe(victim.keys)
  expect(keysLost).toBe(doomed.length)
  expect(node.state).toBe('crashed')
  const healed = await settled(lab, 7)
  expect(healed.keys).toBe(80 - keysLost)
  expect(healed.health).toMatchObject({ level: 'lost', lostKeys: keysLost })
  expect(healed.health.sentence).toBe(`${keysLost} keys lost: all copies crashed`)
  expect(lab.model.record.page(Infinity, 2000).events).toContainEqual(
    expect.objectContaining({ type: 'keys-lost', node: victim.id, cause: 'crashed', keys: keysLost })
  )
  const losses = await ok(lab, 'losses.list', { limit: 1000 })
  expect(losses.rows.map((row) => row.key).sort()).toEqual(doomed.sort())
  expect(losses.rows[0]).toMatchObject({ node: victim.id, cause: 'crashed' })
  expect(await allKeys()).toHaveLength(80 - keysLost)
  await expectAllFound(nodes.find((id) => id !== victim.id)!)

  const again = await ok(lab, 'node.restart', { node: String(victim.port) })
  expect(again.node).toMatchObject({ id: victim.id, port: victim.port, keys: 0 })
  await settled(lab, 8)
  await expectAllFound(victim.id)

  // A lost key that is written again no longer counts as lost.
  await ok(lab, 'key.put', { key: doomed[0]!, value: { encoding: 'utf8', data: 'again' } })
  await keysSettled(lab, 81 - keysLost)
  expect(lab.model.health.lostKeys).toBe(keysLost - 1)
})

test('a leave that cannot hand off its keys reports that and keeps the node, unless the loss is confirmed', async () => {
  await ringOf(2, 40)
  const [{ id: first }, { id: second }] = lab.model.live().sort((a, b) => b.keys - a.keys) as [NodeView, NodeView]
  const held = nodeOf(lab, first).keys
  await ok(lab, 'fault.set', { faults: [steadyDelay(null, null, 60_000)] })
  const stayed = await ok(lab, 'node.leave', { node: first })
  expect(stayed).toMatchObject({ node: { state: 'running' }, unfinished: { keys: held, reason: expect.any(String) } })
  expect(nodeOf(lab, first)).toMatchObject({ state: 'running', keys: held })
  await ok(lab, 'fault.clear', {})
  await settled(lab, 2)
  await keysSettled(lab, 40)
  const gone = await ok(lab, 'node.leave', { node: first })
  expect(gone).toMatchObject({ node: { state: 'left' }, keysHandedOver: nodeOf(lab, second).keys - (40 - held) })
  expect(gone.unfinished).toBeUndefined()
  await keysSettled(lab, 40)
  // The last node has no peer to hand off to, so confirming accepts the loss.
  expect(await ok(lab, 'node.leave', { node: second, confirm: true })).toMatchObject({ node: { state: 'left' } })
  expect(lab.model.health).toMatchObject({ lostKeys: 40, lostBy: { left: 40 } })
})

test('the health summary lists an acknowledged loss last, and a new loss first', async () => {
  await ringOf(5, 60)
  const victims = [...lab.model.nodes.values()].sort((a, b) => b.keys - a.keys)
  const first = await ok(lab, 'node.crash', { node: victims[0]!.id })
  await settled(lab, 4)
  const { events } = lab.model.record.page(Infinity, 2000)
  const reported = events.filter((event) => event.type === 'health-changed').pop()
  const cause = events.find((event) => event.type === 'keys-lost')!
  expect(reported).toMatchObject({ level: 'lost', nodes: [victims[0]!.id], cause: cause.seq })
  expect(await ok(lab, 'losses.acknowledge', {})).toEqual({ lostKeys: first.keysLost })
  await waitFor(lab, () => expect(lab.model.state().health.ownerless).toBeUndefined())
  const left = 60 - first.keysLost
  expect(lab.model.health).toMatchObject({
    level: 'ideal',
    lostKeys: first.keysLost,
    lostBy: { crashed: first.keysLost },
    sentence: `4 nodes · ring ideal · ${left} keys · ${first.keysLost} lost`
  })
  const second = await ok(lab, 'node.crash', { node: victims[1]!.id })
  await settled(lab, 3)
  expect(lab.model.health.sentence).toBe(`${first.keysLost + second.keysLost} keys lost: all copies crashed`)
})

test('a hung node is shown as hung, and serves all keys again once resumed', async () => {
  const nodes = await ringOf(5, 20)
  await ok(lab, 'node.hang', { node: nodes[2]! })
  expect(nodeOf(lab, nodes[2]!).state).toBe('hung')
  expect((await ok(lab, 'node.resume', { node: nodes[2]! })).node.state).toBe('running')
  await settled(lab, 5)
  await expectAllFound(nodes[2]!)
})

test('put, get, delete and lookup report their path', async () => {
  const nodes = await ringOf(8, 0)
  const put = await ok(lab, 'key.put', { from: nodes[1]!, key: 'naïve', value: { encoding: 'base64', data: '/wA=' } })
  expect(put).toMatchObject({
    op: 'put',
    ok: true,
    result: 'stored',
    origin: nodes[1],
    owner: lab.model.truth.ownerOf(put.target)
  })
  const got = await ok(lab, 'key.get', { from: nodes[2]!, key: 'naïve' })
  expect(got.value).toEqual({ encoding: 'base64', data: '/wA=', size: 2, expiresAt: null })
  const lookup = await ok(lab, 'key.lookup', { from: nodes[3]!, key: 'naïve' })
  expect(lookup).toMatchObject({
    owner: put.owner,
    target: put.target,
    predecessor: lab.model.truth.predecessorOf(put.owner!)
  })
  await keysSettled(lab, 1)
  await ok(lab, 'key.delete', { key: 'naïve' })
  expect(await ok(lab, 'key.get', { key: 'naïve' })).toMatchObject({ value: null, ok: true, result: 'not found' })
  await keysSettled(lab, 0)
})

test('a node can be added at a chosen id, and the last node can crash and restart', async () => {
  lab = inlineLab()
  const first = await ok(lab, 'node.add', { id: 'f'.repeat(40) })
  expect(first.node).toMatchObject({ id: 'f'.repeat(40), state: 'running' })
  const second = await ok(lab, 'node.add', { id: '8' })
  expect(second.node.id).toBe('8'.padStart(40, '0'))
  await settled(lab, 2)
  await ok(lab, 'key.put', { key: 'a', value: { encoding: 'utf8', data: '1' } })
  await ok(lab, 'node.leave', { node: '8'.padStart(40, '0') })
  await settled(lab, 1)
  expect(await ok(lab, 'node.crash', { node: 'ffff', confirm: true })).toMatchObject({ keysLost: 1 })
  expect(lab.model.health).toMatchObject({ level: 'none', sentence: 'No nodes running' })
  await ok(lab, 'node.restart', { node: 'ffff' })
  await settled(lab, 1)
})

test('stepping runs one round on every node while the clock is paused', async () => {
  const nodes = await ringOf(5, 0)
  expect(await ok(lab, 'clock.set', { paused: true })).toEqual({ rate: 1, paused: true })
  const victim = nodes[2]!
  await ok(lab, 'node.crash', { node: victim })
  expect(lab.model.health.behind.length).toBeGreaterThan(0)
  for (let round = 0; round < 8 && lab.model.state().health.broken.length > 0; round++)
    expect(await ok(lab, 'clock.step', {})).toEqual({ nodes: 4 })
  expect(lab.model.state().health.broken).toEqual([])
  expect(lab.model.clock.paused).toBe(true)
})

test('key.generate runs as a cancellable task, and continues the numbering of existing keys', async () => {
  await ringOf(5, 10)
  const { task } = await ok(lab, 'key.generate', { count: 300 })
  expect(task).toMatchObject({ title: 'Generate 300 keys', total: 300, state: 'running' })
  await keysSettled(lab, 310)
  expect((await ok(lab, 'key.list', { search: 'USER:03', limit: 1000 })).rows.map((row) => row.key)).toEqual(
    Array.from({ length: 11 }, (_, i) => `user:0${300 + i}`)
  )
  const long = await ok(lab, 'key.generate', { count: 100_000, prefix: 'bulk:' })
  await ok(lab, 'task.cancel', { task: long.task.task })
  const ended = lab.model.state().tasks.find((one) => one.task === long.task.task)!
  expect(ended.state).toBe('cancelled')
  expect(ended.done).toBeLessThan(100_000)
})

test('reset clears everything and sends a new state', async () => {
  await ringOf(5, 10)
  const listener = new Listener(lab)
  await ok(lab, 'lab.reset', { confirm: true })
  expect(lab.model.state()).toMatchObject({ nodes: [], keys: 0, transfers: [], health: { level: 'none' } })
  expect(listener.updates.filter((update) => update.kind === 'state')).toHaveLength(2)
  expect(listener.gaps()).toEqual([])
  await ok(lab, 'lab.start', { count: 3, sampleKeys: 5 })
  await settled(lab, 3)
  expect(listener.gaps()).toEqual([])
})
