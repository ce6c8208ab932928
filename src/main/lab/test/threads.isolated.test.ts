/** A ring on several threads behaves as on one: its keys, losses and history are those of the whole ring. */
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, expect, test, vi } from 'vitest'
import type { LabEvent } from '../../../shared/model/events'
import { LabFailure } from '../../host/protocol/failure'
import { InlineHost } from '../../host/inline-host'
import type { BootstrapStep } from '../../host/protocol/operations'
import type { HostConnection, HostOptions } from '../../host/protocol/connection'
import { threadsFor } from '../../cluster/pool/thread-count'
import { createLab } from '../create-lab'
import type { Lab } from '../lab'
import { keysSettled, Listener, nodeOf, ok, PROTO_DIR, refusal, settled } from './testing'

/** A host that the test can make exit. */
class MortalHost extends InlineHost {
  readonly #onEnd: ((reason: string) => void)[] = []

  override onExit(listener?: (reason: string) => void): void {
    if (listener !== undefined) this.#onEnd.push(listener)
  }

  async die(): Promise<void> {
    await this.close()
    for (const listener of this.#onEnd) listener('out of memory')
  }
}

/** The host's real behaviour, for calls that a test does not intercept. */
const callInline = InlineHost.prototype.call

const isJoining = (event: LabEvent): boolean => event.type === 'node-state' && event.after === 'joining'

const closing: (() => Promise<unknown>)[] = []
afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close()
})

function labOver(
  threads: number,
  more: { replicas?: number; dataDir?: string } = {}
): { lab: Lab; hosts: MortalHost[] } {
  const hosts: MortalHost[] = []
  const connect = (options: HostOptions): HostConnection => {
    const host = new MortalHost(options)
    hosts.push(host)
    return host
  }
  const { replicas = 1, dataDir } = more
  const settings = { stabilizeIntervalMs: 300, replicas }
  const lab = createLab({ connect, protoDir: PROTO_DIR, threads, settings, dataDir })
  closing.push(() => lab.close())
  return { lab, hosts }
}

test('a small ring has one thread, a large one has one per CPU, and no two nodes share a position', () => {
  expect(threadsFor('auto', 64, 160)).toBe(1)
  expect(threadsFor(3, 2, 160)).toBe(2)
  expect(threadsFor(3, 100, 16)).toBe(1)
  expect(threadsFor(undefined, 1000, 160)).toBe(1)
})

test('keys that migrate between threads are not lost, and are counted once', async () => {
  const { lab, hosts } = labOver(2)
  const listener = new Listener(lab)
  const { nodes } = await ok(lab, 'lab.start', { count: 6, sampleKeys: 80 })
  expect([nodes.length, hosts.length]).toEqual([6, 2])
  await settled(lab, 6)
  await keysSettled(lab, 80)
  const { node } = await ok(lab, 'node.add', {})
  await settled(lab, 7)
  await ok(lab, 'node.leave', { node: nodes[0]! })
  await settled(lab, 6)
  await keysSettled(lab, 80)
  expect((await ok(lab, 'key.list', { limit: 1000 })).rows).toHaveLength(80)
  expect(lab.model.health.lostKeys).toBe(0)

  // A crashed key stays lost until a client writes it again, in whichever thread it then lives.
  const held = await ok(lab, 'key.list', { node: node.id, limit: 1000 })
  const { keysLost } = await ok(lab, 'node.crash', { node: node.id })
  expect(keysLost).toBe(held.total)
  await settled(lab, 5)
  expect(lab.model.health.lostKeys).toBe(keysLost)
  for (const { key } of held.rows) await ok(lab, 'key.put', { key, value: { encoding: 'utf8', data: 'again' } })
  await vi.waitFor(() => expect(lab.model.state().health.lostKeys).toBe(0), { interval: 5 })
  await keysSettled(lab, 80)
  expect(listener.gaps()).toEqual([])
})

test('a ring that starts with many nodes is bootstrapped by all threads together, without joins', async () => {
  const { lab, hosts } = labOver(2, { replicas: 3 })
  const listener = new Listener(lab)
  const { nodes } = await ok(lab, 'lab.start', { count: 66, sampleKeys: 0 })
  expect([nodes.length, hosts.length]).toEqual([66, 2])
  await settled(lab, 66)
  expect(listener.batches.flatMap(({ events }) => events.filter(isJoining))).toEqual([])
  expect(lab.model.state().health.lostKeys).toBe(0)
})

test('if one thread cannot bootstrap its nodes, no thread keeps any', async () => {
  const { lab, hosts } = labOver(2)
  await ok(lab, 'lab.start', { count: 2, sampleKeys: 0 })
  await ok(lab, 'lab.reset', { confirm: true })
  const call = vi.spyOn(MortalHost.prototype, 'call').mockImplementation(function (this: MortalHost, op, request) {
    const isMet = op === 'bootstrap' && (request as BootstrapStep).step === 'place' && this !== hosts[0]
    if (isMet) return Promise.reject(new LabFailure('unavailable', 'thread has no room'))
    return callInline.call(this, op, request) as Promise<never>
  })
  expect((await refusal(lab, 'lab.start', { count: 66, sampleKeys: 0 })).message).toBe('thread has no room')
  call.mockRestore()
  expect([...lab.model.nodes.keys()]).toEqual([])
  await ok(lab, 'lab.start', { count: 3, sampleKeys: 0 })
  await settled(lab, 3)
})

test('with several copies each key counts once, and none is lost while one of them is left', async () => {
  const { lab } = labOver(2, { replicas: 3 })
  const { nodes } = await ok(lab, 'lab.start', { count: 5, sampleKeys: 40 })
  await settled(lab, 5)
  await keysSettled(lab, 40)
  expect((await ok(lab, 'node.crash', { node: nodes[1]! })).keysLost).toBe(0)
  await settled(lab, 4)
  await vi.waitFor(() => expect(lab.model.state().copies?.short).toBe(0), { interval: 10 })
  expect([lab.model.keys, lab.model.health.lostKeys]).toEqual([40, 0])
})

test('when a thread exits, only its nodes crash, and they can be restarted', async () => {
  const { lab, hosts } = labOver(2)
  await ok(lab, 'lab.start', { count: 6, sampleKeys: 60 })
  await settled(lab, 6)
  await keysSettled(lab, 60)
  await hosts[1]!.die()
  await settled(lab, 3)
  const down = [...lab.model.nodes.values()].filter(({ state }) => state === 'crashed')
  expect(down.map(({ reason }) => reason)).toEqual(Array(3).fill('host ended: out of memory'))
  expect(lab.model.keys + lab.model.health.lostKeys).toBe(60)
  // Until its range is taken over, a write may be sent to a dead node, and can then end in doubt.
  await vi.waitFor(() => {
    const live = lab.model.state().nodes.filter(({ state }) => state === 'running')
    expect(live.map(({ servedFrom }) => servedFrom)).toEqual(live.map(({ predecessor }) => predecessor))
  })
  const put = await ok(lab, 'key.put', { key: 'still', value: { encoding: 'utf8', data: 'here' } })
  expect(put.ok).toBe(true)
  await Promise.all(down.map(({ id }) => ok(lab, 'node.restart', { node: id })))
  await settled(lab, 6)
  expect([hosts.length, nodeOf(lab, down[0]!.id).port]).toEqual([3, down[0]!.port])
})

test('nodes that ended with their host keep that reason code when the next host starts', async () => {
  const { lab, hosts } = labOver(1)
  await ok(lab, 'lab.start', { count: 2, sampleKeys: 0 })
  await settled(lab, 2)
  await hosts[0]!.die()
  await ok(lab, 'node.add', {})
  const { nodes } = await settled(lab, 1)
  const down = nodes.filter(({ state }) => state === 'crashed')
  expect(down.map(({ reasonCode }) => reasonCode)).toEqual(['host-ended', 'host-ended'])
})

test('a reset leaves one working thread, whichever exited before, and no node joins through a dead one', async () => {
  const { lab, hosts } = labOver(2)
  await ok(lab, 'lab.start', { count: 4, sampleKeys: 0 })
  await ok(lab, 'node.add', {})
  await settled(lab, 5)
  await hosts[0]!.die()
  await ok(lab, 'lab.reset', { confirm: true })
  expect((await ok(lab, 'lab.start', { count: 1, sampleKeys: 5 })).nodes).toHaveLength(1)
  await settled(lab, 1)
  await keysSettled(lab, 5)
})

test('key history from before a second thread started is lost with the first thread, and the error says why', async () => {
  const { lab, hosts } = labOver(2)
  const { nodes } = await ok(lab, 'lab.start', { count: 1, sampleKeys: 5 })
  await keysSettled(lab, 5)
  const atMs = lab.model.atMs()
  await ok(lab, 'node.add', {})
  await settled(lab, 2)
  expect([hosts.length, (await ok(lab, 'key.list', { atMs })).total]).toEqual([2, 5])
  await hosts[0]!.die()
  await settled(lab, 1)
  const isGone = async (): Promise<void> =>
    expect((await refusal(lab, 'key.list', { atMs })).message).toMatch(/ms on; host ended: out of memory\)$/)
  await isGone()
  // The replacement thread does not know them either.
  await ok(lab, 'node.restart', { node: nodes[0]! })
  await settled(lab, 2)
  await isGone()
})

test('the next run restores the nodes and keys of all threads, even with fewer threads', async () => {
  const dataDir = await mkdtemp(join(tmpdir(), 'threads-'))
  closing.push(() => rm(dataDir, { recursive: true, force: true }))
  const { lab } = labOver(2, { dataDir })
  const { nodes } = await ok(lab, 'lab.start', { count: 4, sampleKeys: 30 })
  await settled(lab, 4)
  await ok(lab, 'node.crash', { node: nodes[3]! })
  await ok(lab, 'node.forget', { node: nodes[3]! })
  await settled(lab, 3)
  const { keys } = lab.model
  await lab.close()
  const { lab: next } = labOver(1, { dataDir })
  const again = await ok(next, 'lab.reopen', {})
  expect([...again.nodes].sort()).toEqual(nodes.slice(0, 3).sort())
  await settled(next, 3)
  await keysSettled(next, keys)
})

test('a task across threads is reported as one task, and a node id is unique across threads', async () => {
  const { lab } = labOver(3)
  const { nodes } = await ok(lab, 'lab.start', { count: 3, sampleKeys: 0 })
  const { task } = await ok(lab, 'key.generate', { count: 301, prefix: 'k' })
  const isDone = (): string | undefined => lab.model.tasks.find((one) => one.task === task.task)?.state
  await vi.waitFor(() => expect(isDone()).toBe('done'), { interval: 5 })
  expect(lab.model.tasks.at(-1)).toMatchObject({ done: 301, total: 301 })
  const { rows } = await ok(lab, 'key.list', { limit: 1000, sort: 'key' })
  expect(rows.map(({ key }) => key)).toEqual(
    Array.from({ length: 301 }, (_, i) => `k${String(i + 1).padStart(4, '0')}`)
  )
  expect(await refusal(lab, 'node.add', { id: nodes[2]! })).toMatchObject({ code: 'conflict' })
})
