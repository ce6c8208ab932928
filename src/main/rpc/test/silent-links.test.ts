/** A link whose connection delivers nothing any more, as when the peer's machine is lost. */
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import type { NodeRef } from '../../../shared/model'
import { SkippedClock } from './skipped-clock'
import { pingHandler, type TestNode, testNode } from './test-nodes'

const LONG_MS = 20_000

/** Two linked nodes, and a relay in front of the second. `lose` drops all further bytes of the open connections. */
async function relayed() {
  const clock = new SkippedClock()
  clock.isManual = true
  const a: TestNode = await testNode(
    '1'.repeat(40),
    pingHandler(() => a.ref),
    { clock }
  )
  const b: TestNode = await testNode(
    '9'.repeat(40),
    pingHandler(() => b.ref)
  )
  const lost: NodeRef[] = []
  a.links.onLinkLost((peer) => lost.push(peer))
  const sockets: Socket[] = []
  const relay = createServer((inbound) => {
    const outbound = connect(b.server.port, '127.0.0.1')
    inbound.pipe(outbound).pipe(inbound)
    for (const socket of [inbound, outbound]) sockets.push(socket.on('error', () => undefined))
  })
  await new Promise<void>((resolve) => relay.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => {
    for (const node of [a, b]) node.crash()
    relay.close()
    for (const socket of sockets) socket.destroy()
  })
  const to = { id: b.ref.id, address: `127.0.0.1:${(relay.address() as AddressInfo).port}` }
  const call = (timeoutMs: number) => a.links.call(to, 'ping', {}, timeoutMs)
  await call(LONG_MS)
  const timeOut = async (ms: number): Promise<void> => {
    const unanswered = call(ms)
    // A timer that fires late extends the deadline, to twice the timeout at most.
    for (let times = 0; times < 3; times++) clock.skip(ms)
    await expect(unanswered).rejects.toMatchObject({ code: 'timeout' })
  }
  const lose = (): void => sockets.forEach((socket) => socket.unpipe())
  return { a, b, lost, clock, call, timeOut, lose, connections: () => sockets.length / 2 }
}

test('a silent link is replaced by one on a new connection, without alarm', async () => {
  const { a, b, lost, call, timeOut, lose } = await relayed()
  lose()
  await timeOut(3000)
  await timeOut(3000)
  expect(a.links.linkCount).toBe(0)
  expect(await call(LONG_MS)).toMatchObject({ node: b.ref })
  expect(lost).toEqual([])
})

test('a silent link lets its pending calls time out, and does not hold up new ones meanwhile', async () => {
  const { a, b, clock, call, timeOut, lose } = await relayed()
  lose()
  const pending = call(LONG_MS)
  await timeOut(100)
  await timeOut(5000)
  expect(await call(LONG_MS)).toMatchObject({ node: b.ref })
  clock.skip(2 * LONG_MS)
  await expect(pending).rejects.toMatchObject({ code: 'timeout' })
  expect(a.links.linkCount).toBe(1)
})

test('a link is kept if the peer answers between the timeouts', async () => {
  const { call, timeOut, connections } = await relayed()
  for (let times = 0; times < 20; times++) {
    await timeOut(300)
    await call(LONG_MS)
  }
  expect(connections()).toBe(1)
})
