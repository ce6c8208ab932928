/** The parts of a return to the ring that the tests on processes (e2e/restarts) do not reach. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { SPACE_160 } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import { ChordError } from '../../chord/errors'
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
  isFixed = path === undefined,
  replicas
}: { through?: NodeRef; at?: NodeRef; path?: string; isFixed?: boolean; replicas?: number } = {}) {
  const port = at === undefined || !isFixed ? 0 : Number(at.address.split(':')[1])
  const server = await RingServer.bind({ space: SPACE_160, port })
  const self = { id: at?.id ?? hashId(SPACE_160, server.address), address: server.address }
  const saved = path === undefined ? null : { ...(await openOrRecover(path, self.id, { onError: expect.fail })), path }
  const log: string[] = []
  const placement = await placeNode({
    caller: { self, space: SPACE_160, credentials: undefined, network: GRPC_NETWORK },
    join: through === undefined ? [] : [through.address],
    replicas,
    torusToken: undefined,
    saved,
    fixedAddress: isFixed ? self.address : undefined,
    parent: undefined,
    messages: new RestartMessages({}, {}),
    log: (message) => log.push(message)
  })
  const { ring, contacts, rejoin } = placement
  const notices: NodeNotice[] = []
  const options = {
    space: SPACE_160,
    successors: 8,
    stabilizeMs: 100,
    rpcTimeoutMs: 3000,
    replicas: placement.replicas ?? undefined,
    ring,
    rejoin
  }
  const process = new NodeProcess(server, self, { ...options, store: saved?.store }, (one) => notices.push(one))
  onTestFinished(() => process.abandon().then(() => saved?.store.end()))
  const node = {
    ...self,
    ring,
    log,
    replicas: placement.replicas,
    warning: () => rejoin?.warning,
    savedPeers: () => saved?.store.peers,
    hasJoined: () => notices.some((one) => one.event === 'running' && one.joined),
    missing: () => notices.findLast((one) => one.event === 'waiting')?.missing,
    /** Starts a node that may still wait when the test ends. */
    launch: () => void node.start().catch(() => {}),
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

test('only the option of the first node changes the number of copies that a folder has saved', async () => {
  const paths = [newFolder(), newFolder()]
  const first = await started({ path: paths[0], replicas: 3 })
  const second = await started({ path: paths[1], through: first, replicas: 1 })
  await first.stop()
  await second.stop()

  const again = await assemble({ path: paths[0], at: first, replicas: 2 })
  again.launch()
  const last = await assemble({ path: paths[1], at: second, through: again, replicas: 1 })
  expect([again.replicas, last.replicas]).toEqual([2, 3])
})

test('the option of a joining node does not apply to a folder that has saved no number of copies', async () => {
  const first = await started({ replicas: 3 })
  const path = newFolder()
  const id = hashId(SPACE_160, 'earlier')
  const { store } = await openOrRecover(path, id, { onError: expect.fail })
  store.savePeers([{ id: first.id, address: first.address }])
  await store.end()

  const second = await assemble({ path, at: { id, address: '' }, through: first, replicas: 1 })
  expect(second.replicas).toBe(3)
})

test('a node does not join another ring at a former peer’s address, and waits for that peer', async () => {
  const path = newFolder()
  const first = await started({ path })
  const second = await started({ path: newFolder(), through: first })
  await first.stop()
  await second.stop()
  await started({ at: second })

  const again = await assemble({ path, at: first })
  again.launch()
  await expect.poll(again.missing).toEqual([second.address])
  expect(await answerOf(again, 'colour')).toBe('unavailable')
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

  const again = await assemble({ path: paths[0], at: first })
  again.launch()
  const answers = new Set<string>()
  const read = async (): Promise<string[]> => {
    const all = await Promise.all(keys.map((key) => answerOf(again, key)))
    for (const one of all) answers.add(one)
    return [...new Set(all)]
  }
  await expect.poll(again.missing).toEqual([second.address])
  const between = await assemble({ path: paths[1], at: second, through: again })
  between.launch()
  await expect.poll(again.missing).toEqual([third.address])
  const returning = started({ path: paths[2], at: third, through: again })
  await expect.poll(read, { interval: 1 }).toEqual(['saved'])
  await returning
  expect([...answers]).not.toContain('not found')
  await expect.poll(() => answerOf(again, 'never written')).toBe('not found')
})
