/** A link whose connection delivers nothing any more, as when the peer's machine is lost. */
import { expect, onTestFinished, test } from 'vitest'
import type { NodeRef } from '../../../shared/model/types'
import { GRPC_NETWORK } from '../link/grpc-network'
import type { Network } from '../link/network'
import { SkippedClock } from './skipped-clock'
import { pingHandler, type TestNode, testNode } from './test-nodes'

const LONG_MS = 20_000

/**
 * Two linked nodes. `lose` drops all further replies on the current connection. Unless `isLoopback`, the network
 * replaces that connection on request, as it does for another machine.
 */
async function linked(isLoopback = false) {
  const clock = new SkippedClock()
  clock.isManual = true
  const connections = [{ isLost: false }]
  const network: Network = {
    ...GRPC_NETWORK,
    ...(!isLoopback && { reconnect: () => connections.unshift({ isLost: false }) > 0 }),
    dial(address, listener, options) {
      const [connection] = connections
      const message = (bytes: Buffer): void => (connection?.isLost ? undefined : listener.message(bytes))
      return GRPC_NETWORK.dial(address, { ...listener, message }, options)
    }
  }
  const a: TestNode = await testNode(
    '1'.repeat(40),
    pingHandler(() => a.ref),
    { clock, network }
  )
  const b: TestNode = await testNode(
    '9'.repeat(40),
    pingHandler(() => b.ref)
  )
  onTestFinished(() => [a, b].forEach((node) => node.crash()))
  const lost: NodeRef[] = []
  a.links.onLinkLost((peer) => lost.push(peer))
  const call = (timeoutMs: number) => a.links.call(b.ref, 'ping', {}, timeoutMs)
  await call(LONG_MS)
  const timeOut = async (ms: number): Promise<void> => {
    const unanswered = call(ms)
    // A timer that fires late extends the deadline, to twice the timeout at most.
    for (let times = 0; times < 3; times++) clock.skip(ms)
    await expect(unanswered).rejects.toMatchObject({ code: 'timeout' })
  }
  const lose = (): void => connections.forEach((one) => (one.isLost = true))
  return { a, b, lost, clock, call, timeOut, lose, connections: () => connections.length }
}

test('a silent link is replaced by one on a new connection, without alarm', async () => {
  const { a, b, lost, call, timeOut, lose } = await linked()
  lose()
  await timeOut(3000)
  await timeOut(3000)
  expect(a.links.linkCount).toBe(0)
  expect(await call(LONG_MS)).toMatchObject({ node: b.ref })
  expect(lost).toEqual([])
})

test('a silent link lets its pending calls time out, and does not hold up new ones meanwhile', async () => {
  const { a, b, clock, call, timeOut, lose } = await linked()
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
  const { call, timeOut, connections } = await linked()
  for (let times = 0; times < 20; times++) {
    await timeOut(300)
    await call(LONG_MS)
  }
  expect(connections()).toBe(1)
})

test('a silent link to a loopback address is kept, since new connections would only slow a busy process down', async () => {
  const { a, b, timeOut, lose } = await linked(true)
  lose()
  await timeOut(3000)
  await timeOut(3000)
  expect(a.links.isLinked(b.ref.id)).toBe(true)
})
