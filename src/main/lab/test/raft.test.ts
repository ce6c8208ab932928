/** A Raft group of real nodes, driven by the commands that a window sends. */
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import type { RaftOrder, RaftView } from '../../../shared/model/services/raft'
import { leaderOf } from '../../../shared/model/services/raft-members'
import { TestPeer } from '../../interop/torus/test/test-peer'
import type { Lab } from '../lab'
import { inlineLab, ok, refusal, settled } from './testing'

let lab: Lab
let ids: string[]

beforeAll(async () => {
  lab = inlineLab()
  await ok(lab, 'lab.start', { count: 8 })
  ids = (await settled(lab, 8)).nodes.map(({ id }) => id)
})

afterAll(() => lab.close())

const at = (index: number): string => ids[index] as string
const order = async (node: string, raft: RaftOrder) => (await ok(lab, 'node.order', { node, order: { raft } })).answer
const why = async (node: string, raft: RaftOrder) =>
  (await refusal(lab, 'node.order', { node, order: { raft } })).message
const views = async (): Promise<Map<string, RaftView>> => {
  const { nodes } = await ok(lab, 'lab.state', {})
  return new Map(
    nodes.flatMap(({ id, state, services }) => (state === 'running' && services?.raft ? [[id, services.raft]] : []))
  )
}
const leader = async () => leaderOf((await ok(lab, 'lab.state', {})).nodes)

test('a Raft group of real nodes keeps its settings when its leader crashes, and holds no election while the lab is paused', async () => {
  expect(await order(at(0), { do: 'form', nodes: ids.slice(1, 5) })).toMatchObject({
    note: 'A majority is 3 of 5, so the group survives 2 failures.'
  })
  expect(await leader()).toBe(at(0))
  await order(at(2), { do: 'set', name: 'config/colour', value: 'red' })

  await ok(lab, 'clock.set', { paused: true })
  await ok(lab, 'node.crash', { node: at(0) })
  await expect.poll(async () => (await views()).size).toBe(4)
  expect((await views()).get(at(1))?.term).toBe(1)
  const { nodes } = await ok(lab, 'lab.state', {})
  expect(nodes.find(({ id }) => id === at(0))?.services?.raft?.last).toBeGreaterThan(1)
  await ok(lab, 'clock.set', { paused: false })
  await expect.poll(leader).not.toBeNull()
  expect(await order(at(3), { do: 'get', name: 'config/colour' })).toMatchObject({
    found: [{ name: 'config/colour', value: 'red' }]
  })

  await ok(lab, 'node.restart', { node: at(0) })
  await expect.poll(async () => (await views()).get(at(0))?.role).toBe('follower')
  expect((await ok(lab, 'lab.state', {})).health.services ?? []).toEqual([])
})

test('a crashed Raft member can be removed, even after the lab has forgotten the node', async () => {
  const leads = await leader()
  const [down, unlisted] = [0, 2, 3, 4].map(at).filter((id) => id !== leads) as [string, string]
  const members = async () => new Set((await views()).get(at(1))?.members.map(({ id }) => id))
  const left = (...gone: string[]) => new Set(ids.slice(0, 5).filter((id) => !gone.includes(id)))
  await ok(lab, 'node.crash', { node: down })
  await order(at(1), { do: 'remove', nodes: [down] })
  await expect.poll(members).toEqual(left(down))

  await ok(lab, 'node.crash', { node: unlisted })
  await ok(lab, 'node.forget', { node: unlisted })
  await order(at(1), { do: 'remove', nodes: [unlisted.slice(0, 8)] })
  await expect.poll(members).toEqual(left(down, unlisted))
  expect(await why(at(1), { do: 'remove', nodes: ['nobody'] })).toBe('unknown node: nobody')
  expect(await why(at(1), { do: 'add', nodes: [down] })).toBe(`node is crashed: ${down}`)
})

test('a foreign node cannot be in a Raft group', async () => {
  const peer = await TestPeer.start()
  onTestFinished(() => peer.crash())
  await peer.join((await ok(lab, 'lab.state', {})).nodes.find(({ id }) => id === at(5))?.address ?? '')
  await expect.poll(async () => (await ok(lab, 'lab.state', {})).health.strangers?.length).toBe(1)
  expect(await why(at(5), { do: 'form', nodes: [at(6), peer.self.id] })).toContain('foreign node runs no services')
})

test('a command that fails is answered with a message', async () => {
  expect(await why(at(5), { do: 'get', name: 'config/colour' })).toBe('this node is in no group: form one first')
  expect(await why(at(5), { do: 'form', nodes: [at(6)] })).toBe('a group has 3 to 7 members, not 2')
  expect(await why(at(5), { do: 'form', nodes: [at(6), at(1)] })).toContain('it is in another group')
  await ok(lab, 'node.hang', { node: at(7) })
  expect(await why(at(5), { do: 'form', nodes: [at(6), at(7)] })).toBe(`node is hung: ${at(7)}`)
})
