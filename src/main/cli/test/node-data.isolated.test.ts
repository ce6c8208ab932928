/** `torus-lab node --data`: a node that saves its keys and its id. */
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, describe, expect, test, vi } from 'vitest'
import { SPACE_160 } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import { RingClient } from '../../rpc/client/client'
import { RingServer } from '../../rpc/server/server'
import { openOrRecover } from '../../store/recovery'
import { clear, fill, SmallDisks } from '../../store/test/small-disks-testing'
import { NodeProcess, type NodeNotice } from '../node/process'
import { ran } from './testing'
import { TEST_DEADLINE_MS } from '../../util/test/deadline'

const parent = mkdtempSync(join(tmpdir(), 'torus-lab-node-'))
const folder = join(parent, 'data')
const ID = '21'.repeat(20)
afterAll(() => rmSync(parent, { recursive: true, force: true }))
const disks = new SmallDisks()
afterAll(() => disks.end())

/** Starts a node as the command does, but leaves stopping it to the test. */
async function nodeOf(data = folder, id = ID, replicas = 1, contacts: readonly NodeRef[] = []) {
  const complaints: string[] = []
  const { store, node } = await openOrRecover(data, id, { onError: (text) => complaints.push(text) })
  expect(node).toBe(id)
  const server = await RingServer.bind({ space: SPACE_160, port: 0 })
  const notices: NodeNotice[] = []
  const self = { id, address: server.address }
  const options = { space: SPACE_160, successors: 8, stabilizeMs: 200, rpcTimeoutMs: 3000, replicas, store }
  const process = new NodeProcess(server, self, options, (one) => notices.push(one))
  await process.start(contacts)
  return { process, store, self, complaints, notices, at: ['--at', server.address] }
}

test('keys that no node takes over stay on disk, and are there after the next start', async () => {
  const first = await nodeOf()
  expect((await ran('put', ...first.at, 'colour', 'blue')).code).toBe(0)
  expect(await first.process.stop(2000)).toBe(0)
  expect(first.notices.at(-1)).toMatchObject({ event: 'stopped', handedOver: 0, kept: 1, lost: 0 })

  const second = await nodeOf()
  expect((await ran('get', ...second.at, 'colour')).out.trim()).toBe('blue')
  const inUse = await ran('node', '--data', folder)
  expect(inUse).toMatchObject({ code: 2, err: expect.stringContaining(`data folder is in use: ${folder}`) })
  await second.process.stop(2000)
})

test('a folder of another node, and one that holds something else, are refused and left alone', async () => {
  const other = await ran('node', '--data', folder, '--id', 'b2')
  expect(other.code).toBe(2)
  expect(other.err).toContain(`data folder belongs to ${ID}, not to ${'b2'.padStart(40, '0')}: ${folder}`)
  const narrow = await ran('node', '--data', folder, '--bits', '16')
  expect(narrow.err).toContain(`data folder belongs to a node of another ring: ${ID}: ${folder}`)
  expect((await ran('node', '--data', folder, '--bits', '159')).err).toContain(`whose --bits is not 159: ${folder}`)
  writeFileSync(join(parent, 'letter.txt'), 'dear')
  expect((await ran('serve', '--no-open', '--data', join(parent, 'letter.txt'))).err).toContain(
    '--data is not a folder: '
  )
  expect((await ran('node', '--data', parent)).err).toContain(`not a data folder, and not empty: ${parent}`)
  const lab = await ran('serve', '--no-open', '--data', parent)
  expect(lab).toMatchObject({
    code: 2,
    err: expect.stringContaining(`folder holds something else: ${parent}: data and`)
  })
  expect(readdirSync(parent).sort()).toEqual(['data', 'letter.txt'])
})

describe.skipIf(!disks.canBeMade)('on a small disk (skipped where none can be mounted)', () => {
  const KEYS = Array.from({ length: 300 }, (_, i) => `key-${i}`)
  const LARGE = Buffer.alloc(20_000)
  const IDS = ['1', '6', 'b'].map((digit) => digit.repeat(40))
  /** All other nodes, and the clients, connect to the first one. */
  const nodes: Awaited<ReturnType<typeof nodeOf>>[] = []

  const startOne = async (disk: string, id: string, replicas: number): Promise<void> => {
    const contacts = nodes.slice(0, 1).map(({ self }) => self)
    nodes.push(await nodeOf(join(disk, id), id, replicas, contacts))
  }

  /** Crashes the newest node and releases its folder. */
  const endOne = async (): Promise<void> => {
    const last = nodes.pop()
    await last?.process.abandon()
    await last?.store.end()
  }
  const endAll = async (): Promise<void> => {
    while (nodes.length > 0) await endOne()
  }
  afterEach(endAll)

  const withClient = async <T>(work: (client: RingClient) => Promise<T>): Promise<T> => {
    const client = new RingClient(nodes[0]?.self.address ?? '', { timeoutMs: TEST_DEADLINE_MS })
    return work(client).finally(() => client.close())
  }
  /** A ring that has just changed may ask the client to retry. */
  const soon = <T>(work: () => Promise<T>): Promise<T> => vi.waitFor(work, { interval: 50 })
  /** Sends a request for every key, a few at a time. */
  const each = <T>(request: (client: RingClient, key: string) => Promise<T>): Promise<T[]> =>
    withClient(async (client) => {
      const answers: T[] = []
      for (let i = 0; i < KEYS.length; i += 20)
        answers.push(...(await Promise.all(KEYS.slice(i, i + 20).map((key) => soon(() => request(client, key))))))
      return answers
    })
  const expectAll = async (): Promise<void> => {
    const read = async (client: RingClient, key: string): Promise<void> =>
      expect(Buffer.from((await client.get(key)).value).toString()).toBe(key)
    expect(await each(read)).toHaveLength(KEYS.length)
  }

  test.each([1, 3])('nodes with copies: %i refuse writes while it is full, and lose nothing', async (replicas) => {
    const disk = disks.make('size=4m')
    for (const id of IDS) await startOne(disk, id, replicas)
    await each((client, key) => client.put(key, Buffer.from(key)))

    fill(disk)
    const folders = readdirSync(disk)
    const putLarge = () => withClient((client) => client.put('large', LARGE))
    await expect(putLarge()).rejects.toMatchObject({
      code: 'unavailable',
      message: expect.stringMatching(/disk is refusing writes: .*make room/)
    })
    // A node that stops now restarts once there is space.
    await endOne()
    const refused = await ran('node', '--data', join(disk, IDS[2]!), '--join', nodes[0]!.self.address)
    expect(refused).toMatchObject({ code: 2, err: expect.stringMatching(/stays as it is: .*make room/) })
    expect(readdirSync(disk)).toEqual(folders)

    clear(disk)
    await startOne(disk, IDS[2]!, replicas)
    await soon(putLarge)
    await endAll()
    for (const id of IDS) await startOne(disk, id, replicas)
    await expectAll()
    expect(nodes.flatMap(({ complaints }) => complaints)).toEqual([])
    expect(readdirSync(disk).sort()).toEqual(IDS)
  })
})
