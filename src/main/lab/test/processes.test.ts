/** Nodes in separate processes alongside the lab's: the ring survives kill -9 and SIGSTOP, and no process is leaked. */
import { type ChildProcess, spawn } from 'node:child_process'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import type { OpenedRecording } from '../../../shared/recording/types'
import { ChordNode } from '../../chord/node'
import { InlineHost } from '../../host/inline-host'
import { REAL_TIME, sleep } from '../../util/timers'
import { createLab } from '../create-lab'
import type { Lab } from '../lab'
import { keysSettled, Listener, nodeOf, ok, PROTO_DIR, refusal, settled } from './testing'
import { buildCli } from '../../cli/test/built-cli'

let outDir: string
let lab: Lab

beforeAll(async () => {
  outDir = await buildCli()
})
const commands: ChildProcess[] = []
afterEach(async () => {
  for (const command of commands.splice(0)) command.kill('SIGKILL')
  await lab.close()
})
afterAll(() => rm(outDir, { recursive: true, force: true }))

function processLab(
  args = [join(outDir, 'cli.cjs')],
  threads = 1,
  replicas = 3,
  dataDir?: string,
  passphrase?: string
): Lab {
  const program = { command: process.execPath, args }
  return createLab({
    connect: (options) => new InlineHost(options),
    program,
    protoDir: PROTO_DIR,
    threads,
    replicas,
    dataDir,
    passphrase
  })
}

const isAlive = (pid: number): boolean => {
  try {
    return process.kill(pid, 0)
  } catch {
    return false
  }
}

test('exports have every key while the first process is added', async () => {
  lab = processLab()
  await ok(lab, 'lab.start', { count: 3, sampleKeys: 30 })
  await settled(lab, 3)
  // Maintenance would cause a batch, which would hide a missing one.
  await ok(lab, 'clock.set', { paused: true })
  await vi.waitFor(async () => {
    const { seq } = lab.model.state()
    await sleep(REAL_TIME, 300)
    expect(lab.model.state().seq).toBe(seq)
  })
  const added = ok(lab, 'node.add', { process: true })
  const counts = new Set<number>()
  while (lab.model.nodes.size === 3) {
    counts.add((await ok(lab, 'snapshot.export', {})).keys.length)
    await sleep(REAL_TIME, 0)
  }
  await ok(lab, 'clock.set', { paused: false })
  await added
  expect([...counts]).toEqual([30])
})

test('a process cannot be paused on Windows, and the refusal gives that reason', async () => {
  lab = processLab()
  await ok(lab, 'lab.start', { count: 1, sampleKeys: 0 })
  const { node } = await ok(lab, 'node.add', { process: true })
  const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('win32')
  const refused = await refusal(lab, 'node.hang', { node: node.id }).finally(() => platform.mockRestore())
  expect(JSON.stringify(refused)).toContain('process cannot be paused on Windows')
})

test('a node in its own process sends no change announcements in a periodic-only ring, even while it joins', async () => {
  lab = processLab()
  const handle = vi.spyOn(ChordNode.prototype, 'handle')
  const announcements = () => handle.mock.calls.filter(([method]) => method === 'changed' || method === 'nudge')
  onTestFinished(() => handle.mockRestore())
  await ok(lab, 'lab.reset', { confirm: true, periodicOnly: true })
  await ok(lab, 'lab.start', { count: 2 })
  const { node } = await ok(lab, 'node.add', { process: true })
  await settled(lab, 3)
  expect(handle.mock.calls.map(([method]) => method)).toContain('notify')
  expect(announcements()).toEqual([])
  await ok(lab, 'node.leave', { node: node.id })
  await ok(lab, 'lab.routing', { periodicOnly: false })
  await ok(lab, 'node.add', { process: true })
  await expect.poll(announcements).not.toEqual([])
})

test('a node in its own process can join, take keys, be paused, be killed, restart and leave', async () => {
  lab = processLab()
  const listener = new Listener(lab)
  await ok(lab, 'lab.start', { count: 3, sampleKeys: 60 })
  const { node } = await ok(lab, 'node.add', { id: '8'.repeat(40), process: true })
  const { id } = node
  const pid = node.process?.pid ?? 0
  expect([node.state, isAlive(pid), pid === process.pid]).toEqual(['running', true, false])
  await settled(lab, 4)
  await keysSettled(lab, 60)
  expect(lab.model.health.lostKeys).toBe(0)
  // Its keys are in the list with those of the others, and so are its calls.
  await vi.waitFor(async () => {
    const listed = await ok(lab, 'key.list', { limit: 1000 })
    expect([listed.total, listed.rows.length]).toEqual([60, 60])
    expect(listed.rows.map(({ holders }) => holders.length)).toEqual(listed.rows.map(() => 3))
    const { keys, copies = 0 } = nodeOf(lab, id)
    expect(listed.rows.filter(({ holders }) => holders.includes(id))).toHaveLength(keys + copies)
  })
  expect((await ok(lab, 'key.list', { limit: 5 })).total).toBe(60)
  expect((await ok(lab, 'node.stake', { act: 'crash', nodes: [id] })).keys).toBe(0)
  const detail = await ok(lab, 'node.detail', { node: id })
  expect(detail.process).toMatchObject({ pid })
  expect(detail.process?.rssBytes).toBeGreaterThan(1e6)
  expect(detail.recentRpcs.length).toBeGreaterThan(0)
  // So are they in a file.
  const { text } = await ok(lab, 'record.export', { format: 'snapshot' })
  const { record } = await ok(lab, 'snapshot.read', { text })
  const { of, toMs: atMs } = record as OpenedRecording
  const holders = async (query: { of?: string }) => {
    const { rows } = await ok(lab, 'key.list', { limit: 1000, atMs, ...query })
    return rows.map((row) => [row.key, ...[...row.holders].sort()])
  }
  expect(await holders({ of })).toEqual(await holders({}))

  await ok(lab, 'node.hang', { node: id })
  expect(nodeOf(lab, id).state).toBe('hung')
  await settled(lab, 3)
  await ok(lab, 'node.resume', { node: id })
  await settled(lab, 4)

  // Killed from outside: the lab still notices.
  process.kill(pid, 'SIGKILL')
  await vi.waitFor(() => expect(nodeOf(lab, id).state).toBe('crashed'), { interval: 5 })
  expect(nodeOf(lab, id).reason).toBe('process ended: SIGKILL')
  await settled(lab, 3)
  // Others have copies.
  await keysSettled(lab, 60)
  expect(lab.model.health.lostKeys).toBe(0)
  // A change made while its process starts applies to it too, and it starts only once.
  const [back, again] = await Promise.all([
    ok(lab, 'node.restart', { node: id }),
    refusal(lab, 'node.restart', { node: id }),
    ok(lab, 'settings.set', { replicas: 2 })
  ])
  expect(again.code).toBe('conflict')
  await expect.poll(() => new Set(nodeOf(lab, id).views?.map(({ members }) => members.length))).toEqual(new Set([2]))
  expect([back.node.id, back.node.port, back.node.process?.pid === pid]).toEqual([id, node.port, false])
  await settled(lab, 4)
  await ok(lab, 'node.leave', { node: id })
  expect(nodeOf(lab, id).state).toBe('left')
  await settled(lab, 3)
  await ok(lab, 'node.forget', { node: id })
  expect(lab.model.nodes.size).toBe(3)
  expect(listener.gaps()).toEqual([])
})

test('with one copy, a node process’s keys count as unreachable when it hangs and as lost when it crashes', async () => {
  lab = processLab(undefined, 2, 1)
  const listener = new Listener(lab)
  await ok(lab, 'lab.start', { count: 4, ids: ['1', '2', '3', '4'].map((id) => id.repeat(40)), sampleKeys: 60 })
  const { id: node } = (await ok(lab, 'node.add', { id: 'f'.repeat(40), process: true })).node
  await settled(lab, 5)
  // Generated keys are new ones, wherever they begin.
  for (const count of [61, 62, 63, 64]) {
    await ok(lab, 'key.generate', { count: 1, ...(count % 2 === 0 ? { from: node } : {}) })
    await keysSettled(lab, count)
  }
  // Longer than one chunk of the connection between the lab and the process.
  const value = { encoding: 'utf8', data: 'v'.repeat(1_048_576) } as const
  await ok(lab, 'key.put', { key: 'large', value })
  await keysSettled(lab, 65)
  await ok(lab, 'node.hang', { node })
  const held = (await ok(lab, 'key.list', { node })).rows.map(({ key }) => key)
  expect(held).toContain('large')
  await expect.poll(() => lab.model.health.lostBy).toEqual({ hung: held.length })
  expect((await ok(lab, 'snapshot.export', {})).keys).toHaveLength(65)
  expect((await ok(lab, 'node.crash', { node })).keysLost).toBe(held.length)
  await ok(lab, 'node.forget', { node })
  expect((await ok(lab, 'losses.list', {})).rows.map(({ key }) => key).sort()).toEqual(held)
  await keysSettled(lab, 65 - held.length)
  expect([lab.model.nodes.size, listener.gaps()]).toEqual([4, []])
})

test('the keys of a process are in the data folder when it is killed, and when its lab ends', async () => {
  const open = () => processLab(undefined, 1, 1, join(outDir, 'data'), 'a passphrase')
  const total = async () => (await ok(lab, 'key.list', {})).total
  lab = open()
  const { id } = (await ok(lab, 'node.add', { process: true })).node
  await ok(lab, 'key.generate', { count: 20 })
  await vi.waitFor(() => expect(lab.model.tasks.at(-1)?.state).toBe('done'))
  await ok(lab, 'node.crash', { node: id, confirm: true })
  expect(nodeOf(lab, id).kept).toBe(20)
  await ok(lab, 'node.restart', { node: id })
  expect(await total()).toBe(20)
  // No other node could take the keys over, and the lab kills its processes without notice.
  await lab.close()
  lab = open()
  expect(await ok(lab, 'lab.reopen', {})).toEqual({ nodes: [id], down: 0 })
  expect(await total()).toBe(20)
})

test('reopening a data folder reports the keys that only a crashed node process holds', async () => {
  const open = () => processLab(undefined, 1, 1, join(outDir, 'crashed'))
  lab = open()
  await ok(lab, 'lab.start', { count: 1, ids: ['0'.repeat(40)], sampleKeys: 20 })
  const { id } = (await ok(lab, 'node.add', { id: 'f'.repeat(40), process: true })).node
  // The first node drops its copies some time after it stops owning them.
  const holders = async () => (await ok(lab, 'key.list', {})).rows.flatMap((row) => row.holders)
  await expect.poll(holders).toEqual(Array(20).fill(id))
  await ok(lab, 'node.crash', { node: id, confirm: true })
  await lab.close()
  lab = open()
  expect((await ok(lab, 'lab.reopen', {})).troubles).toEqual([
    'node ffff is down: no running node has 20 keys of its folder; restart it'
  ])
  await ok(lab, 'node.restart', { node: id })
  await keysSettled(lab, 20)
})

test('a ring of only node processes serves requests, and all exit with the lab, even a paused one', async () => {
  lab = processLab()
  // All at once: one of them begins the ring.
  const nodes = await Promise.all([1, 2, 3].map(async () => (await ok(lab, 'node.add', { process: true })).node))
  await settled(lab, 3)
  const put = await ok(lab, 'key.put', { key: 'k', value: { encoding: 'utf8', data: 'v' } })
  expect(put.ok).toBe(true)
  expect(await ok(lab, 'key.get', { key: 'k' })).toMatchObject({ value: { data: 'v' } })
  const [first] = nodes
  await ok(lab, 'node.hang', { node: first!.id })
  const pids = nodes.map((node) => node.process?.pid ?? 0)
  await lab.close()
  expect(pids.filter(isAlive)).toEqual([])
})

test('node processes exit when their parent command is killed or stopped, even a paused one', async () => {
  lab = processLab()
  const ring = async (): Promise<{ command: ChildProcess; pids: number[] }> => {
    const command = spawn(process.execPath, [join(outDir, 'cli.cjs'), 'ring', '3', '--json'], { stdio: 'pipe' })
    commands.push(command)
    const pids: number[] = []
    for await (const line of createInterface(command.stdout)) {
      const reported = JSON.parse(line) as { event: string; pid: number }
      if (reported.event === 'running') pids.push(reported.pid)
      if (reported.event === 'ring') break
    }
    expect([pids.length, pids.every(isAlive)]).toEqual([3, true])
    return { command, pids }
  }
  const gone = (pids: number[]) => vi.waitFor(() => expect(pids.filter(isAlive)).toEqual([]))
  const killed = await ring()
  process.kill(killed.pids[1]!, 'SIGSTOP')
  killed.command.kill('SIGKILL')
  await gone(killed.pids)
  const stopped = await ring()
  const code = new Promise((resolve) => stopped.command.on('exit', resolve))
  stopped.command.kill('SIGTERM')
  expect(await code).toBe(0)
  await gone(stopped.pids)
})

test('a process that fails to start reports its last lines of output, and is not listed', async () => {
  lab = processLab(['-e', 'console.error("no such luck"); process.exit(3)', '--'])
  expect(await refusal(lab, 'node.add', { process: true })).toEqual({
    code: 'unavailable',
    message: 'process ended: exit code 3: no such luck'
  })
  expect(lab.model.nodes.size).toBe(0)
})
