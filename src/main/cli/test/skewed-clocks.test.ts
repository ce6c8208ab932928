/** Two hosts whose clocks are seconds apart, one behind a slow link. The lab must still show causes before effects. */
import { rm, writeFile } from 'node:fs/promises'
import { connect, createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import type { Recorded } from '../../../shared/model/events'
import { createLab } from '../../lab/create-lab'
import { Listener, nodeOf, ok, PROTO_DIR, settled } from '../../lab/test/testing'
import { InlineHost } from '../../host/inline-host'
import { NodeChild } from '../../cluster/remote/child-process'
import { mintToken } from '../../rpc/security/ring-token'
import { buildCli } from './built-cli'

const SECRET = 'of-two-machines'
/** The delay of messages from the first host. Messages to it are not delayed. */
const LATE_MS = 60

let outDir: string
beforeAll(async () => {
  outDir = await buildCli()
})
afterAll(() => rm(outDir, { recursive: true, force: true }))
const closing: (() => unknown)[] = []
afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close()
})

/** A node in a process whose clocks are ahead of ours. */
async function nodeAhead(aheadMs: number, ...args: string[]): Promise<string> {
  const skew = join(outDir, `ahead${aheadMs}.cjs`)
  // Our monotonic clock has left the system's if the machine has slept, or its clock was set, since we started.
  const offsetMs = aheadMs + Math.round(performance.timeOrigin + performance.now() - Date.now())
  await writeFile(
    skew,
    `const now = Date.now; Date.now = () => now() + ${offsetMs};
     const value = performance.timeOrigin + ${offsetMs}; Object.defineProperty(performance, 'timeOrigin', { value })`
  )
  const program = { command: process.execPath, args: ['--require', skew, join(outDir, 'cli.cjs')] }
  const child = new NodeChild(program, ['--replicas', '2', ...args], SECRET)
  closing.push(async () => {
    child.kill()
    await child.ended
  })
  await child.running
  return (await child.listening).address
}

/** A proxy that delays only replies, so that the clock offset cannot be measured correctly. */
async function lopsidedLine(address: string): Promise<string> {
  const open = new Set<Socket>()
  const server = createServer((near) => {
    const far = connect(Number(address.split(':')[1]), '127.0.0.1')
    for (const socket of [near, far]) open.add(socket.on('error', () => undefined))
    near.on('close', () => far.destroy()).pipe(far)
    far.on('close', () => near.destroy())
    far.on('data', (bytes) => setTimeout(() => near.writable && near.write(bytes), LATE_MS))
  })
  await new Promise<void>((done) => server.listen(0, '127.0.0.1', done))
  closing.push(() => {
    for (const socket of open) socket.destroy()
    server.close()
  })
  return `127.0.0.1:${(server.address() as { port: number }).port}`
}

test('no effect is shown before its cause, though one clock is ahead, one behind, and one link slow', async () => {
  const first = await nodeAhead(7000)
  const second = await nodeAhead(-4000, '--join', first)
  const program = { command: process.execPath, args: [] }
  const lab = createLab({ connect: (options) => new InlineHost(options), program, protoDir: PROTO_DIR })
  closing.push(() => lab.close())
  const listener = new Listener(lab)
  const token = mintToken(SECRET, 'admin')
  const { nodes } = await ok(lab, 'ring.attach', { address: await lopsidedLine(first), token })
  await settled(lab, 2)
  // Wait until both nodes are members of each range; an earlier write would only be copied to the second one later.
  const members = () => nodes.flatMap((id) => (nodeOf(lab, id).views ?? []).map((view) => view.members.length))
  await expect.poll(members).toEqual([2, 2])
  const offsets = await Promise.all(nodes.map(async (node) => (await ok(lab, 'node.detail', { node })).process?.clock))
  const ahead = (address: string): number =>
    offsets[nodes.findIndex((id) => nodeOf(lab, id).address === address)]!.aheadMs
  expect(Math.abs(ahead(second) + 4000)).toBeLessThan(1000)

  // Each write is applied by one node and then by the other.
  for (let i = 0; i < 40; i++)
    await ok(lab, 'key.put', { key: `k${i}`, value: { encoding: 'utf8', data: 'v' }, from: nodes[i % 2] })
  const written = (): Recorded[] =>
    listener.batches.flatMap(({ events }) => events.filter(({ type }) => type === 'record-written'))
  await expect.poll(() => written().length).toBeGreaterThanOrEqual(80)

  for (let i = 0; i < 40; i++) {
    const events = written().filter((event) => event.type === 'record-written' && event.key === `k${i}`)
    expect(events).toMatchObject([{ cause: 'put' }, { cause: 'copy' }])
  }
  const times = written().map(({ atMs }) => atMs)
  expect(times).toEqual([...times].sort((a, b) => a - b))
  expect(listener.gaps()).toEqual([])
})
