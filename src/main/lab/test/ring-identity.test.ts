/** Labs on one machine keep their rings apart, and a ring keeps its identity for as long as it keeps its data. */
import { cpSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, expect, test } from 'vitest'
import { startRing } from '../../api/start-ring'
import { ringIdAt } from '../../rpc/test/test-nodes'
import { releasedPath } from '../../util/test/released'
import { createLab, type CreateLabOptions } from '../create-lab'
import type { Lab } from '../lab'
import { FailingHost, Listener, nodeOf, ok, PROTO_DIR, refusal, settled, waitFor } from './testing'

const KEYS = Array.from({ length: 20 }, (_, i) => `key-${i}`)
const parent = mkdtempSync(join(tmpdir(), 'torus-lab-identity-'))
const labs: Lab[] = []
afterEach(() => Promise.all(labs.splice(0).map((lab) => lab.close())))
afterAll(() => rmSync(parent, { recursive: true, force: true }))

function labOf(options: Partial<CreateLabOptions> = {}): Lab {
  // A node probes a dead peer once in 16 rounds.
  const settings = { stabilizeIntervalMs: 100 }
  const lab = createLab({ connect: (host) => new FailingHost(host), protoDir: PROTO_DIR, settings, ...options })
  labs.push(lab)
  return lab
}

const putAll = (lab: Lab, data: string) =>
  waitFor(lab, async () => {
    for (const key of KEYS) await ok(lab, 'key.put', { key, value: { encoding: 'utf8', data } })
  })

const expectAll = (lab: Lab, data: string) =>
  waitFor(lab, async () => {
    for (const key of KEYS) expect((await ok(lab, 'key.get', { key })).value?.data).toBe(data)
  })

const otherRingEvents = ({ batches }: Listener) =>
  batches.flatMap(({ events }) => events.filter((event) => event.type === 'other-ring'))

/** The identity that all nodes of a lab share. */
async function identityOf(lab: Lab, nodes: number): Promise<string> {
  const ids = await Promise.all((await settled(lab, nodes)).nodes.map(ringIdAt))
  expect(new Set(ids).size).toBe(1)
  expect(ids[0]).not.toBe('')
  return ids[0] as string
}

/** Crashes and forgets a node of `a`, and adds one to `b` with the same port, and so the same id. */
async function movePort(a: Lab, b: Lab): Promise<{ id: string; address: string }> {
  const { id, port, address } = a.model.state().nodes[0]!
  await ok(a, 'node.crash', { node: id, confirm: true })
  await ok(a, 'node.forget', { node: id, confirm: true })
  expect((await ok(b, 'node.add', { port })).node.id).toBe(id)
  return { id, address }
}

test("a node of another lab on a forgotten node's port does not merge the rings, and is logged once", async () => {
  const [a, b] = [labOf(), labOf()]
  const [logOfA, logOfB] = [new Listener(a), new Listener(b)]
  await ok(a, 'lab.start', { count: 4 })
  await ok(b, 'lab.start', { count: 3 })
  await putAll(a, 'of a')
  await putAll(b, 'of b')
  const { id, address } = await movePort(a, b)
  await waitFor(a, () => expect(otherRingEvents(logOfA)).not.toEqual([]))
  await Promise.all([settled(a, 3), settled(b, 4)])
  await expectAll(a, 'of a')
  await expectAll(b, 'of b')
  expect(otherRingEvents(logOfA)).toMatchObject([{ peer: id, address, isDialled: true }])
  expect(otherRingEvents(logOfB)).toMatchObject([{ node: id, isDialled: false }])
})

test('the last node takes over the whole ring, although the port of its dead peer accepts connections', async () => {
  const [a, b] = [labOf({ replicas: 1 }), labOf({ replicas: 1 })]
  await ok(a, 'lab.start', { count: 2 })
  await ok(b, 'lab.start', { count: 1 })
  const last = (await settled(a, 2)).nodes[1]!.id
  // While it hangs, the node cannot find the port closed.
  await ok(a, 'node.hang', { node: last })
  await movePort(a, b)
  await ok(a, 'node.resume', { node: last })
  await settled(a, 1)
  await putAll(a, 'of a')
  expect(new Set(nodeOf(a, last).successors)).toEqual(new Set([last]))
  expect(b.model.keys).toBe(0)
})

test('threads share one identity, and a reset or a restored snapshot starts a new one', async () => {
  const lab = labOf({ threads: 2 })
  await ok(lab, 'lab.start', { count: 4 })
  const first = await identityOf(lab, 4)
  const text = JSON.stringify(await ok(lab, 'snapshot.export', {}))
  await ok(lab, 'snapshot.restore', { text, confirm: true })
  const restored = await identityOf(lab, 4)
  await ok(lab, 'lab.reset', { confirm: true })
  await ok(lab, 'lab.start', { count: 3 })
  expect(new Set([first, restored, await identityOf(lab, 3)]).size).toBe(3)
})

test.each([1, 2])('a saved ring keeps its identity until it is replaced, on %i threads', async (threads) => {
  const dataDir = join(parent, `data-${threads}`)
  // The folder of a release without identities gets one.
  cpSync(releasedPath('0.3.0/data-of-processes'), dataDir, { recursive: true })
  let lab = labOf({ dataDir, threads })
  const reopened = async (nodes: number): Promise<string> => {
    await lab.close()
    lab = labOf({ dataDir, threads })
    await startRing(lab, { nodes: 0, sampleKeys: 0 })
    return identityOf(lab, nodes)
  }
  const first = await reopened(4)
  expect(await reopened(4)).toBe(first)

  const text = JSON.stringify(await ok(lab, 'snapshot.export', {}))
  await ok(lab, 'snapshot.restore', { text, confirm: true, aside: true })
  expect(await identityOf(lab, 4)).not.toBe(first)
  await ok(lab, 'lab.reopen', {})
  expect(await identityOf(lab, 4)).toBe(first)

  FailingHost.next = ['replace end']
  expect((await refusal(lab, 'snapshot.restore', { text, confirm: true })).message).toContain('previous ring is back')
  expect(await identityOf(lab, 4)).toBe(first)

  await ok(lab, 'snapshot.restore', { text, confirm: true })
  const restored = await identityOf(lab, 4)
  expect(await reopened(4)).toBe(restored)

  await ok(lab, 'lab.reset', { confirm: true })
  await ok(lab, 'lab.start', { count: 2 })
  const fresh = await identityOf(lab, 2)
  expect(await reopened(2)).toBe(fresh)
  expect(new Set([first, restored, fresh]).size).toBe(3)
})
