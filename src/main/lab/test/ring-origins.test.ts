/** Loads, forks, Raft groups and clocks give true results on a ring, however that ring came to be. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, describe, expect, test } from 'vitest'
import type { Request } from '../../../shared/api/contract'
import { foldBatch } from '../../../shared/model/lab-state'
import { unjudgedWords, type WorkloadView } from '../../../shared/model/load'
import type { RaftOrder } from '../../../shared/model/services/raft'
import { currentGroups } from '../../../shared/model/services/raft-members'
import type { LabState } from '../../../shared/model/types'
import { InlineHost } from '../../host/inline-host'
import { REAL_TIME, sleep } from '../../util/timers'
import { createLab, type CreateLabOptions } from '../create-lab'
import type { Lab } from '../lab'
import { nodeOf, ok, PROTO_DIR, refusal, settled, virtualLab, waitFor } from './testing'

const NODES = 6
const labs: Lab[] = []
const folders: string[] = []

const closeLabs = () => Promise.all(labs.splice(0).map((lab) => lab.close()))

afterEach(async () => {
  await closeLabs()
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true, force: true })
})

function tracked(lab: Lab): Lab {
  labs.push(lab)
  return lab
}

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'torus-lab-origins-'))
  folders.push(folder)
  return folder
}

const inMemory = (): Lab => tracked(virtualLab({ replicas: 3 }))
const onDisk = (dataDir: string, more: Partial<CreateLabOptions> = {}): Lab =>
  tracked(
    createLab({ connect: (options) => new InlineHost(options), protoDir: PROTO_DIR, dataDir, replicas: 3, ...more })
  )
const idsOf = ({ nodes }: LabState): string[] => nodes.map(({ id }) => id)
const raft = async (lab: Lab, node: string, order: RaftOrder) =>
  (await ok(lab, 'node.order', { node, order: { raft: order } })).answer

async function started(lab: Lab): Promise<Lab> {
  await ok(lab, 'lab.start', { count: NODES, sampleKeys: 20 })
  await settled(lab, NODES)
  return lab
}

async function reopened(folder: string, more: Partial<CreateLabOptions> = {}): Promise<Lab> {
  await closeLabs()
  const lab = onDisk(folder, more)
  await ok(lab, 'lab.reopen', {})
  return lab
}

async function startLoad(lab: Lab, request: Request<'load.start'> = {}): Promise<void> {
  await ok(lab, 'load.start', { keys: 20, ratePerSecond: 500, forMs: 600_000, ...request })
}

async function finishLoad(lab: Lab): Promise<WorkloadView> {
  await waitFor(lab, () => expect(lab.model.workload?.answered).toBeGreaterThan(100))
  const { workload } = await ok(lab, 'load.stop', {})
  expect(unjudgedWords(workload)).toBeNull()
  return workload
}

async function wrongReadsOf(lab: Lab, request: Request<'load.start'> = {}): Promise<number | undefined> {
  await startLoad(lab, request)
  return (await finishLoad(lab)).verdict?.wrongReads
}

async function formGroup(lab: Lab, [first = '', ...nodes]: string[]): Promise<void> {
  await raft(lab, first, { do: 'form', nodes })
  await waitFor(lab, () => {
    for (const id of nodes) expect(nodeOf(lab, id).services?.raft?.members).toHaveLength(nodes.length + 1)
  })
}

/** A ring after a load, with a Raft group on its first three nodes, and a clock that follows a skewed one. */
async function used(lab: Lab): Promise<Lab> {
  const ids = idsOf((await started(lab)).model.state())
  const [source = '', follower = ''] = ids
  await wrongReadsOf(lab)
  await formGroup(lab, ids.slice(0, 3))
  await raft(lab, source, { do: 'set', name: 'config/colour', value: 'old' })
  await ok(lab, 'fault.set', { faults: [{ kind: 'clock', nodes: source, offsetMs: 2000 }] })
  await ok(lab, 'node.order', { node: follower, order: { time: { do: 'follow', nodes: [source] } } })
  return lab
}

async function afterLesson(lab: Lab): Promise<Lab> {
  await ok(await used(lab), 'lab.reset', { confirm: true, aside: true })
  await started(lab)
  await ok(lab, 'lab.reopen', {})
  return lab
}

const ORIGINS: Record<string, () => Promise<Lab>> = {
  fresh: () => started(inMemory()),
  'reopened from a folder': async () => {
    const folder = newFolder()
    await used(onDisk(folder))
    return reopened(folder)
  },
  'restored from a snapshot': async () => {
    const text = JSON.stringify(await ok(await used(inMemory()), 'snapshot.export', {}))
    await closeLabs()
    const lab = inMemory()
    await ok(lab, 'snapshot.restore', { text, confirm: true })
    return lab
  },
  'started from a moment': async () => {
    const lab = await used(inMemory())
    await ok(lab, 'fork.restore', { atMs: lab.model.state().atMs, confirm: true })
    return lab
  },
  'back after a lesson': () => afterLesson(inMemory()),
  'back in its folder after a lesson': () => afterLesson(onDisk(newFolder())),
  'started after a reset': async () => {
    const lab = await used(inMemory())
    await ok(lab, 'lab.reset', { confirm: true })
    return started(lab)
  }
}

test.each(Object.entries(ORIGINS))('experiments give true results on a ring that is %s', async (_, make) => {
  const lab = await make()
  const ids = idsOf(await settled(lab, NODES))
  const [, , , x = '', y = '', z = ''] = ids

  expect(await wrongReadsOf(lab), 'wrong reads').toBe(0)

  const { total: keys } = await ok(lab, 'key.list', {})
  await waitFor(lab, () => expect(lab.model.keys).toBe(keys))
  const { same } = await ok(lab, 'fork.run', { atMs: lab.model.atMs(), forMs: 3000, seed: 1 })
  const end = same.batches.reduce(foldBatch, same.state)
  expect([idsOf(end), end.health.live, end.keys, end.health.lostKeys]).toEqual([ids, NODES, keys, 0])

  await formGroup(lab, [x, y, z])
  await raft(lab, y, { do: 'set', name: 'config/colour', value: 'new' })
  expect((await raft(lab, z, { do: 'get', name: 'config/' })).found).toEqual([{ name: 'config/colour', value: 'new' }])

  await ok(lab, 'node.order', { node: x, order: { time: { do: 'follow', nodes: [y] } } })
  await waitFor(lab, () => {
    for (const { services } of lab.model.live()) expect(services?.time?.withinMs).not.toBeNull()
    expect(nodeOf(lab, x).services?.time?.does).toBe('follow')
    lab.model.flush(true)
    expect(lab.model.health.services ?? []).toEqual([])
  })
})

describe('a load', () => {
  const loadKeys = async (lab: Lab): Promise<string[]> =>
    (await ok(lab, 'key.list', { search: 'load:' })).rows.map(({ key }) => key)
  const WRITES = { keys: 1, mix: { get: 50, put: 50, delete: 0 } }

  test('is numbered from 1, and leaves existing keys as they are', async () => {
    const lab = await started(inMemory())
    await ok(lab, 'key.put', { key: 'load:2:0', value: { encoding: 'utf8', data: 'mine' } })
    expect([await wrongReadsOf(lab, WRITES), await wrongReadsOf(lab, WRITES)]).toEqual([0, 0])
    expect(await loadKeys(lab)).toEqual(['load:1:0', 'load:2:0', 'load:3:0'])
    expect((await ok(lab, 'key.get', { key: 'load:2:0' })).value?.data).toBe('mine')
  })

  test('avoids the keys in the folder of a node that is down', async () => {
    const lab = await started(onDisk(newFolder(), { replicas: 1 }))
    const { owner } = await ok(lab, 'key.lookup', { key: 'load:1:0' })
    await ok(lab, 'key.put', { key: 'load:1:0', value: { encoding: 'utf8', data: 'mine' } })
    await ok(lab, 'node.crash', { node: owner!, confirm: true })
    await settled(lab, NODES - 1)
    await wrongReadsOf(lab, WRITES)
    expect(await loadKeys(lab)).toEqual([expect.stringMatching(/^load:\d{13}:0$/)])
  })

  test.each([0, 1, 2, 5])('lets a node restart %i ms after it has started', async (delayMs) => {
    const lab = await started(onDisk(newFolder()))
    const [node = ''] = idsOf(lab.model.state())
    await ok(lab, 'node.crash', { node })
    await settled(lab, NODES - 1)
    const restart = sleep(REAL_TIME, delayMs).then(() => ok(lab, 'node.restart', { node }))
    const [, reply] = await Promise.all([startLoad(lab), restart])
    expect(reply.node.state).toBe('running')
  })

  test.each([0, 20])('avoids a setting of its Raft group that is %i entries old', async (age) => {
    const lab = await started(inMemory())
    const ids = idsOf(lab.model.state())
    const [leader = ''] = ids
    await formGroup(lab, ids.slice(0, 3))
    await raft(lab, leader, { do: 'set', name: 'config/load:1:0', value: 'mine' })
    for (let i = 0; i < age; i++) await raft(lab, leader, { do: 'set', name: 'config/other', value: `${i}` })
    expect(await wrongReadsOf(lab, { asks: 'group', keys: 1, mix: { get: 90, put: 10, delete: 0 } })).toBe(0)
    expect((await raft(lab, leader, { do: 'get', name: 'config/load:1:0' })).found).toMatchObject([{ value: 'mine' }])
  })

  test('still finds the wrong reads of consistency one among existing keys', async () => {
    const lab = await used(inMemory())
    await ok(lab, 'fault.set', { faults: [{ kind: 'delay', from: null, to: null, ms: 20, jitterMs: 20 }] })
    expect(await wrongReadsOf(lab, { keys: 2, consistency: 'one' })).toBeGreaterThan(0)
  })

  test.each(['keys', 'group'] as const)('on the %s of a fresh ring is not delayed, so seeds repeat', async (target) => {
    const lab = await started(inMemory())
    await formGroup(lab, idsOf(lab.model.state()).slice(0, 3))
    const beforeMs = lab.model.atMs()
    const { atMs } = await ok(lab, 'lab.alive', {})
    const { workload } = await ok(lab, 'load.start', { asks: target, forMs: 1 })
    expect(workload.startedAtMs - atMs).toBeCloseTo(atMs - beforeMs, 1)
  })

  test('starts only once when two requests arrive together', async () => {
    const lab = await started(inMemory())
    const results = await Promise.allSettled([startLoad(lab), startLoad(lab)])
    expect(results.map(({ status }) => status)).toEqual(['fulfilled', 'rejected'])
  })
})

describe('a Raft group whose voters were down when the lab stopped', () => {
  const groupsIn = (lab: Lab) => currentGroups(lab.model.state().nodes).map(({ voters }) => [...voters].sort())

  /** Forms two groups, and crashes some voters of the first. */
  async function crashVoters(folder: string, count: number, more: Partial<CreateLabOptions> = {}): Promise<string[]> {
    const lab = await started(onDisk(folder, more))
    const ids = idsOf(lab.model.state())
    await formGroup(lab, ids.slice(0, 3))
    await formGroup(lab, ids.slice(3))
    await raft(lab, ids[0]!, { do: 'set', name: 'config/colour', value: 'red' })
    for (const node of ids.slice(0, count)) await ok(lab, 'node.crash', { node, confirm: true })
    return ids
  }

  test.each([
    [2, {}],
    [3, { passphrase: 'a passphrase for the test' }]
  ])('still counts if %i of them have their logs on disk', async (count, more) => {
    const folder = newFolder()
    const ids = await crashVoters(folder, count, more)
    const lab = await reopened(folder, more)
    await waitFor(lab, () => expect(groupsIn(lab).sort()).toEqual([ids.slice(0, 3), ids.slice(3)]))

    for (const node of ids.slice(0, count - 1)) await ok(lab, 'node.restart', { node })
    await waitFor(lab, async () => {
      expect((await raft(lab, ids[0]!, { do: 'get', name: 'config/colour' })).found).toMatchObject([{ value: 'red' }])
    })
    expect((await refusal(lab, 'load.start', { asks: 'group' })).message).toContain('there are 2 Raft groups')
  })

  test('does not count once their folders are gone', async () => {
    const folder = newFolder()
    const ids = await crashVoters(folder, 2)
    await closeLabs()
    for (const id of ids.slice(0, 2)) rmSync(join(folder, 'nodes', id), { recursive: true })
    const lab = await reopened(folder)
    await settled(lab, NODES - 2)
    expect(groupsIn(lab)).toEqual([ids.slice(3)])
  })
})
