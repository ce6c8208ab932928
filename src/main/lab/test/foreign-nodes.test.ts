import { afterEach, expect, it } from 'vitest'
import { TestPeer } from '../../interop/torus/test/test-peer'
import type { Lab } from '../lab'
import { inlineLab, ok, settled } from './testing'

const WAIT = { interval: 20 }
let lab: Lab | null = null
let peer: TestPeer | null = null
afterEach(async () => {
  peer?.crash()
  await lab?.close()
})

it('a ring’s health reports a Torus node and includes it until it is gone', async () => {
  lab = inlineLab()
  const { model } = lab
  await ok(lab, 'lab.start', { count: 3, sampleKeys: 0 })
  const { nodes, health } = await settled(lab, 3)
  expect(health.strangers).toBeUndefined()
  peer = await TestPeer.start()
  await peer.join(nodes[0]?.address ?? '')
  const message = '1 foreign node: no guarantees for its keys'
  await expect
    .poll(() => model.state().health, WAIT)
    .toMatchObject({
      level: 'ideal',
      live: 3,
      broken: [],
      strangers: [{ ...peer.self, kind: 'torus', flaws: [] }],
      sentence: expect.stringMatching(new RegExp(`^3 nodes · ring ideal · .*${message}$`))
    })
  expect(model.state().nodes.filter((node) => node.strangers !== undefined).length).toBeGreaterThan(0)
  expect(model.truth.ownerOf(peer.self.id)).toBe(peer.self.id)
  // The lab polls the node itself.
  const { id } = peer.self
  await expect
    .poll(() => model.state().health.strangers?.[0], WAIT)
    .toMatchObject({ predecessor: model.truth.predecessorOf(id), successors: model.truth.successorsOf(id) })
  peer.crash()
  await expect.poll(() => model.state().health, WAIT).toMatchObject({ level: 'ideal', live: 3, broken: [] })
  await expect.poll(() => model.state().health.strangers, WAIT).toBeUndefined()
  expect(model.state().health.sentence).not.toContain('another kind')
})

it('a ring with several copies rejects a Torus node with the reason, and stays ideal', async () => {
  lab = inlineLab({ replicas: 3 })
  const { model } = lab
  await ok(lab, 'lab.start', { count: 3, sampleKeys: 20 })
  const { nodes } = await settled(lab, 3)
  peer = await TestPeer.start()
  const reason = `ring keeps 3 copies of each record, but the node at ${peer.self.address} keeps one copy: start the ring with --replicas 1 to let it in`
  await expect(peer.join(nodes[0]?.address ?? '')).rejects.toThrow(reason)
  await expect
    .poll(async () => ok(lab as Lab, 'events.page', { limit: 500 }), WAIT)
    .toMatchObject({ events: expect.arrayContaining([expect.objectContaining({ type: 'call-refused', reason })]) })
  expect(model.state().health).toMatchObject({ level: 'ideal', live: 3, lostKeys: 0 })
  expect(model.state().health.strangers).toBeUndefined()
  expect(model.state().keys).toBe(20)
})

it('a load avoids the keys of a Torus node, which the lab cannot list', async () => {
  lab = inlineLab()
  const { model } = lab
  await ok(lab, 'lab.start', { count: 1, sampleKeys: 0 })
  const { nodes } = await settled(lab, 1)
  peer = await TestPeer.start()
  await peer.join(nodes[0]?.address ?? '')
  const { id } = peer.self
  await expect.poll(() => model.state().nodes[0], WAIT).toMatchObject({ predecessor: id, servedFrom: id })
  const keys = Array.from({ length: 100 }, (_, i) => `load:1:${i}`)
  for (const key of keys) await ok(lab, 'key.put', { key, value: { encoding: 'utf8', data: 'old' } })
  // Only the Torus node's keys remain.
  for (const { key } of (await ok(lab, 'key.list', { limit: keys.length })).rows) await ok(lab, 'key.delete', { key })
  await ok(lab, 'load.start', { mix: { get: 100, put: 0, delete: 0 }, forMs: 600_000 })
  await expect.poll(() => model.workload?.answered, WAIT).toBeGreaterThan(100)
  expect((await ok(lab, 'load.stop', {})).workload.verdict).toMatchObject({ wrongReads: 0 })
})
