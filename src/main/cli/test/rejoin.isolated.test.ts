/** The parts of a return to the ring that the tests on processes (e2e/restarts) do not reach. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { expect, onTestFinished, test, vi } from 'vitest'
import { SPACE_160 } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import { ChordError } from '../../chord/errors'
import { ChordNode } from '../../chord/node'
import { AntiEntropy } from '../../chord/replication/anti-entropy'
import { Orphans } from '../../chord/replication/orphans'
import { RingClient } from '../../rpc/client/client'
import { GRPC_NETWORK } from '../../rpc/link/grpc-network'
import { RingServer } from '../../rpc/server/server'
import { hashId } from '../../rpc/wire/hash'
import { flag, valued } from '../../startup/options'
import { openOrRecover } from '../../store/recovery'
import { isSkipped } from '../node/missing-peers'
import { placeNode } from '../node/placement'
import { NodeProcess, type NodeNotice } from '../node/process'
import { RestartMessages } from '../node/restart-messages'
import { ran } from './testing'

function newFolder(): string {
  const path = mkdtempSync(join(tmpdir(), 'torus-lab-rejoin-'))
  onTestFinished(() => rmSync(path, { recursive: true, force: true }))
  return path
}

/** Assembles a node as the command does. With `at`, it has that node's id, and its address if `isFixed`. */
async function assemble({
  through,
  at,
  path,
  replicas,
  isFixed = path === undefined
}: { through?: NodeRef; at?: NodeRef; path?: string; replicas?: number; isFixed?: boolean } = {}) {
  const port = at === undefined || !isFixed ? 0 : Number(at.address.split(':')[1])
  const server = await RingServer.bind({ space: SPACE_160, port })
  const self = { id: at?.id ?? hashId(SPACE_160, server.address), address: server.address }
  const saved = path === undefined ? null : { ...(await openOrRecover(path, self.id, { onError: expect.fail })), path }
  const log: string[] = []
  const { ring, contacts, rejoin } = await placeNode({
    caller: { self, space: SPACE_160, credentials: undefined, network: GRPC_NETWORK },
    join: through === undefined ? [] : [through.address],
    torusToken: undefined,
    saved,
    fixedAddress: isFixed ? self.address : undefined,
    parent: undefined,
    messages: new RestartMessages({}, {}),
    log: (message) => log.push(message)
  })
  const notices: NodeNotice[] = []
  const options = {
    space: SPACE_160,
    successors: 8,
    stabilizeMs: 100,
    rpcTimeoutMs: 3000,
    ...(replicas && { replicas }),
    ring,
    rejoin
  }
  const process = new NodeProcess(server, self, { ...options, store: saved?.store }, (one) => notices.push(one))
  onTestFinished(() => process.abandon().then(() => saved?.store.end()))
  const node = {
    ...self,
    ring,
    log,
    warning: () => rejoin?.warning,
    savedPeers: () => saved?.store.peers,
    hasJoined: () => notices.some((one) => one.event === 'running' && one.joined),
    stop: () => process.stop(10_000),
    async start() {
      await process.start(contacts)
      if (saved !== null) saved.store.ringId = ring.id
      return node
    }
  }
  return node
}

const started = async (...args: Parameters<typeof assemble>) => (await assemble(...args)).start()

test('a restarted first node rejoins when a peer calls it, even one that joined through another node', async () => {
  const first = await started()
  const second = await started({ through: first })
  const third = await started({ through: second })
  await second.stop()
  await first.stop()

  const again = await assemble({ at: first })
  const sought = vi.spyOn(again.ring, 'onSought')
  await expect.poll(() => sought.mock.calls[0]).toEqual([{ id: third.id, address: third.address }])
  await again.start()
  expect([again.hasJoined(), again.log]).toEqual([true, []])
})

test('a node with a folder returns from a new port, and does not warn after it was the last to stop', async () => {
  const path = newFolder()
  const first = await started({ path })
  const second = await started({ through: first })
  await first.stop()
  const again = await started({ path, at: first })
  expect(again.hasJoined()).toBe(true)

  await second.stop()
  // The node replaces its predecessor only in its next round.
  await expect.poll(again.savedPeers).toEqual([])
  await again.stop()
  expect((await started({ path, at: first })).log).toEqual([])
})

test('a node does not join another ring at a former peer’s address, and its warning eventually expires', async () => {
  const path = newFolder()
  const first = await started({ path })
  const second = await started({ through: first })
  await first.stop()
  await second.stop()
  const unrelated = await started({ at: second })

  const again = await started({ path, at: first })
  expect(again.hasJoined()).toBe(false)
  expect(again.warning()).toContain(`without its former peers (${second.address})`)
  expect(again.log).toEqual([again.warning()])

  await unrelated.stop()
  const now = performance.now.bind(performance)
  const later = vi.spyOn(performance, 'now').mockImplementation(() => now() + 600_000)
  onTestFinished(() => later.mockRestore())
  await expect.poll(again.warning).toBeUndefined()
})

test('a node reports an id as missing only if it lies between its predecessor and its last successor', () => {
  const beliefs = () => ({ predecessor: 'e0', successors: ['40', '60'], fingers: [], servedFrom: null })
  const node = { self: { id: '20', address: '' }, beliefs, ref: (id: string) => ({ id, address: '' }) }
  const ids = ['00', '20', '30', '40', '50', '60', '80', 'e0', 'f0']
  expect(ids.filter((id) => isSkipped(node, id))).toEqual(['00', '30', '50', 'f0'])
})

test('the command in a warning can be pasted, hides the URL of a collector, and fits in a ping', () => {
  const options = {
    join: valued('', ''),
    data: valued('', ''),
    bits: valued('', '', { default: '160' }),
    otlp: valued('', ''),
    json: flag('')
  }
  const warningWith = (data: string) =>
    new RestartMessages(options, { join: ['a:1'], data, bits: '160', otlp: 'http://u:p@c', json: true }).otherRing({
      id: '00',
      address: '127.0.0.1:2'
    })
  const quoted = process.platform === 'win32' ? `"Ada's $keys"` : String.raw`'Ada'\''s $keys'`
  expect(warningWith("Ada's $keys")).toContain(
    `run: torus-lab node --data ${quoted} --otlp URL --json --join 127.0.0.1:2`
  )
  expect(warningWith('é'.repeat(500))).toMatch(/^[^é]+ run its command with --join 127.0.0.1:2$/)
})

/** What a client gets from a node: the value, `not found`, or the code of the error. */
async function answerOf({ address }: NodeRef, key: string): Promise<string> {
  const client = new RingClient(address)
  return client
    .get(key)
    .then(({ found, value }) => (found ? Buffer.from(value).toString() : 'not found'))
    .catch((cause: unknown) => ChordError.from(cause).code)
    .finally(() => client.close())
}

test('a new node refuses misses with the ring that it joins, until ten minutes after that ring’s restart', async () => {
  const path = newFolder()
  const first = await started({ path })
  const second = await started({ through: first })
  await first.stop()
  await second.stop()
  const again = await started({ path, at: first })

  const now = performance.now.bind(performance)
  let aheadMs = 400_000
  const later = vi.spyOn(performance, 'now').mockImplementation(() => now() + aheadMs)
  onTestFinished(() => later.mockRestore())
  const added = await started({ through: again })
  const answers = () => Promise.all([again, added].map((node) => answerOf(node, 'colour')))
  expect(await answers()).toEqual(['unavailable', 'unavailable'])
  aheadMs = 601_000
  expect(await answers()).toEqual(['not found', 'not found'])
})

test('an import stores its keys with --yes while former peers are missing', async () => {
  const path = newFolder()
  const first = await started({ path })
  const second = await started({ through: first })
  await first.stop()
  await second.stop()
  const again = await started({ path, at: first })
  const file = join(newFolder(), 'keys.csv')
  writeFileSync(file, 'key,value\ncolour,blue\n')
  expect(await ran('import', file, '--at', again.address)).toMatchObject({
    code: 2,
    err: expect.stringMatching(/1 of 1 key may already exist.*--yes/)
  })
  expect(await ran('import', file, '--yes', '--at', again.address)).toMatchObject({ code: 0, out: 'stored 1 key\n' })
  expect(await answerOf(again, 'colour')).toBe('blue')
})

test('no key reads as not found while a returning peer hands in its records, or before a peer of that peer is back', async () => {
  const paths = [newFolder(), newFolder(), newFolder()] as const
  const first = await started({ path: paths[0] })
  const second = await started({ path: paths[1], through: first })
  const keys = Array.from({ length: 20 }, (_, i) => `key-${i}`)
  const client = new RingClient(first.address)
  for (const key of keys) await client.put(key, Buffer.from('saved'))
  client.close()
  await first.stop()
  // The keys end up on a node that the first has never met.
  const third = await started({ path: paths[2], through: second })
  await second.stop()
  await third.stop()

  const again = await started({ path: paths[0], at: first })
  const answers = new Set<string>()
  const read = async (): Promise<string[]> => {
    const all = await Promise.all(keys.map((key) => answerOf(again, key)))
    for (const one of all) answers.add(one)
    return [...new Set(all)]
  }
  await started({ path: paths[1], at: second, through: again })
  await expect.poll(again.warning).toMatch(`(${third.address})`)
  const returning = started({ path: paths[2], at: third, through: again })
  await expect.poll(read, { interval: 1 }).toEqual(['saved'])
  await returning
  expect([...answers]).not.toContain('not found')
  await expect.poll(() => answerOf(again, 'never written')).toBe('not found')
})

test('no key reads as not found while only a new member of its view has it', async () => {
  const [one, other] = [
    { path: newFolder(), replicas: 3 },
    { path: newFolder(), replicas: 3 }
  ]
  const first = await started(one)
  const second = await started({ ...other, through: first })
  // A node's own id is a key that it owns, however the ids fall.
  const keys = [first.address, second.address]
  const client = new RingClient(first.address)
  for (const key of keys) await client.put(key, Buffer.from('saved'))
  client.close()
  await first.stop()
  await second.stop()

  // The returning node joins the views before it has handed in its records, so only anti-entropy finds them.
  const { repair } = AntiEntropy.prototype
  onTestFinished(() => void vi.restoreAllMocks())
  vi.spyOn(Orphans.prototype, 'handOff').mockResolvedValue(false)
  vi.spyOn(AntiEntropy.prototype, 'repair').mockImplementation(async function (this: AntiEntropy, ...args) {
    await pause(1000)
    return repair.apply(this, args)
  })
  const again = await started({ ...one, at: first })
  const returned = await started({ ...other, at: second, through: again })
  const answers = new Set<string>()
  const read = async (): Promise<string[]> => {
    const all = await Promise.all([again, returned].flatMap((node) => keys.map((key) => answerOf(node, key))))
    for (const answer of all) answers.add(answer)
    return [...new Set(all)]
  }
  await expect.poll(read, { interval: 10 }).toEqual(['saved'])
  expect([...answers]).not.toContain('not found')
  for (const node of [again, returned]) await expect.poll(() => answerOf(node, 'never written')).toBe('not found')
})

test.each([1, 3])('no key reads as not found while two restarted rings merge, with %i replicas', async (replicas) => {
  const folders = [newFolder(), newFolder()].map((path) => ({ path, replicas }))
  const first = await started(folders[0])
  const second = await started({ ...folders[1], through: first })
  await first.stop()
  const keys = [first.address, second.address]
  const client = new RingClient(second.address)
  for (const key of keys) await client.put(key, Buffer.from('saved'))
  client.close()
  await second.stop()

  // Many records take this long to reach their coordinators.
  const { differing } = AntiEntropy.prototype
  onTestFinished(() => void vi.restoreAllMocks())
  vi.spyOn(AntiEntropy.prototype, 'differing').mockImplementation(async function (this: AntiEntropy, ...args) {
    await pause(400)
    return differing.apply(this, args)
  })
  const nodes = await Promise.all([first, second].map((at, i) => assemble({ ...folders[i], at, isFixed: true })))
  await Promise.all(nodes.map((node) => node.start()))
  expect(nodes.map((node) => node.hasJoined())).toEqual([false, false])
  const answers = new Set<string>()
  const misses = async (): Promise<string[]> => {
    const before = await Promise.all(nodes.map((node) => answerOf(node, 'never written')))
    for (const node of nodes) for (const key of keys) answers.add(await answerOf(node, key))
    return before
  }
  await expect.poll(misses, { interval: 10 }).toEqual(['not found', 'not found'])
  expect([...answers]).not.toContain('not found')
})

test('a restarted first node does not await a peer that only lost sight of it later', async () => {
  const path = newFolder()
  const first = await started({ path })
  const client = new RingClient(first.address)
  await client.put('key', Buffer.from('saved'))
  client.close()
  await first.stop()
  const again = await started({ path, at: first, isFixed: true })
  const { id, address } = await started({ through: again })
  await expect.poll(again.savedPeers).toHaveLength(1)

  const warnings: (string | undefined)[] = []
  onTestFinished(() => void vi.restoreAllMocks())
  vi.spyOn(ChordNode.prototype, 'mergeWith').mockImplementation(() => void warnings.push(again.warning()))
  // The others call like this after the node was paused.
  again.ring.onSought?.({ id, address })
  await expect.poll(() => warnings.length).toBeGreaterThan(0)
  expect(warnings[0]).toBeUndefined()
})
