/** Observing a node's process: callers without its token are refused, and a broken connection loses no events. */
import { connect, createServer, type Socket } from 'node:net'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { SPACE_160 } from '../../../shared/ring/ids'
import { hashId } from '../../rpc/wire/hash'
import type { HostBatch } from '../../host/protocol/batch'
import { RemoteNode } from '../../cluster/remote/remote-node'
import { Credentials } from '../../rpc/security/credentials'
import { mintToken } from '../../rpc/security/ring-token'
import { RingServer } from '../../rpc/server/server'
import { NodeProcess } from '../node/process'

const SECRET = 'only for observers'
const TOKEN = mintToken(SECRET, 'admin')
const options = { space: SPACE_160, successors: 8, stabilizeMs: 200 }
let node: NodeProcess
let address: string

async function nodeOf(secret?: string): Promise<{ process: NodeProcess; address: string }> {
  const server = await RingServer.bind({ space: SPACE_160, port: 0 })
  const self = { id: hashId(SPACE_160, server.address), address: server.address }
  const observers = secret === undefined ? undefined : Credentials.ofRing(secret)
  const process = new NodeProcess(server, self, { ...options, observers }, () => undefined)
  await process.start([])
  return { process, address: server.address }
}

beforeAll(async () => ({ process: node, address } = await nodeOf(SECRET)))
afterAll(() => node.abandon())

/** A proxy to the node that can be cut. */
async function breakableLine(): Promise<{ address: string; cut(): void; close(): void }> {
  const open = new Set<Socket>()
  const server = createServer((near) => {
    const far = connect(Number(address.split(':')[1]), '127.0.0.1')
    for (const [one, other] of [
      [near, far],
      [far, near]
    ] as const) {
      open.add(one)
      one.on('error', () => undefined).on('close', () => other.destroy())
    }
    near.pipe(far).pipe(near)
  })
  await new Promise<void>((done) => server.listen(0, '127.0.0.1', done))
  const bound = server.address() as { port: number }
  const cut = (): void => open.forEach((socket) => socket.destroy())
  return { address: `127.0.0.1:${bound.port}`, cut, close: () => void server.close(cut) }
}

const put = (line: RemoteNode, key: string) =>
  line.call('request', {
    from: null,
    op: 'put',
    key,
    id: null,
    value: { encoding: 'utf8', data: key },
    ttlMs: 0
  })

test('a broken connection resumes where it stopped, with no gaps or duplicates', async () => {
  const proxy = await breakableLine()
  const batches: HostBatch[] = []
  let missed = 0
  const batch = (one: HostBatch, before: number): void => {
    batches.push(one)
    missed += before
  }
  const line = new RemoteNode({ address: proxy.address, credentials: Credentials.showing(TOKEN), zeroMs: 0, batch })
  const direct = new RemoteNode({ address, credentials: Credentials.showing(TOKEN), zeroMs: 0, batch: () => undefined })
  await Promise.all([line.ready(), direct.ready()])
  await put(line, 'before')
  proxy.cut()
  for (let i = 0; i < 20; i++) await put(direct, `meanwhile-${i}`)
  const written = (): string[] =>
    batches.flatMap(({ events }) => events.flatMap((event) => (event.type === 'record-written' ? event.key : [])))
  await expect.poll(() => written().length).toBe(21)
  expect([new Set(written()).size, missed]).toEqual([21, 0])
  // Its times match ours, because this lab's time zero is the Unix epoch.
  expect(Math.abs((batches.at(-1)?.atMs ?? 0) - Date.now())).toBeLessThan(60_000)
  line.close()
  direct.close()
  proxy.close()
})

test('bad input is named, and a caller with no token or a wrong one receives nothing', async () => {
  const line = new RemoteNode({ address, credentials: Credentials.showing(TOKEN), zeroMs: 0, batch: () => undefined })
  await line.ready()
  await expect(line.call('reset' as 'step', {})).rejects.toThrow('unknown command: reset')
  await expect(line.call('step', 5 as never)).rejects.toThrow('request of step is not a JSON object: 5')
  line.close()

  const batch = (): void => expect.unreachable('an unauthorized observer received a batch')
  const intruder = new RemoteNode({ address, credentials: Credentials.showing('guessed'), zeroMs: 0, batch })
  await expect(intruder.ready()).rejects.toThrow(`token is malformed: ${address}`)
  await expect(intruder.call('step', {})).rejects.toThrow(`token is malformed: ${address}`)
  intruder.close()
  const looker = new RemoteNode({
    address,
    credentials: Credentials.showing(mintToken(SECRET, 'observer')),
    zeroMs: 0,
    batch: () => undefined
  })
  await looker.ready()
  expect((await looker.call('views', {})).nodes).toHaveLength(1)
  await expect(looker.call('step', {})).rejects.toThrow('role may not ask for step: observer')
  await expect(put(looker, 'k')).rejects.toThrow('role may not ask for request: observer')
  looker.close()
  const closed = await nodeOf()
  const unreachable = new RemoteNode({
    address: closed.address,
    credentials: Credentials.showing(TOKEN),
    zeroMs: 0,
    batch
  })
  await expect(unreachable.ready()).rejects.toThrow('node was started without a secret for observers')
  unreachable.close()
  await closed.process.abandon()
})

test('a hung node still answers an observer that may resume it', async () => {
  const line = new RemoteNode({ address, credentials: Credentials.showing(TOKEN), zeroMs: 0, batch: () => undefined })
  await line.ready()
  const [self] = (await line.call('views', {})).nodes
  const { node: hung } = await line.call('hang', { node: self!.id })
  expect(hung.state).toBe('hung')
  expect((await line.call('resume', { node: self!.id })).node.state).toBe('running')
  line.close()
})
