/** Links over shaped sockets: a lost connection, as when the peer's machine is off, is replaced, and a slow one is kept. */
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import type { NodeRef } from '../../../shared/model/types'
import { MAX_VALUE_BYTES } from '../../../shared/ring/limits'
import type { Handler } from '../../chord/ports'
import { GRPC_NETWORK } from '../link/grpc-network'
import { isLoopback } from '../security/address'
import { shapedProxy } from './shaped-proxy'
import { SkippedClock } from './skipped-clock'
import { testNode } from './test-nodes'

vi.mock(import('../security/address'), async (original) => ({
  ...(await original()),
  isLoopback: vi.fn<typeof isLoopback>()
}))

const LONG_MS = 600_000
const VALUE = new Uint8Array(MAX_VALUE_BYTES)

/**
 * Two nodes on a link through a proxy. The caller has dialled or accepted that link. Unless `isLocal`, the nodes take
 * each other's addresses for those of other machines.
 */
async function linked({ isDialled = true, isLocal = false } = {}) {
  vi.mocked(isLoopback).mockReturnValue(isLocal)
  const clock = new SkippedClock()
  clock.isManual = true
  const answer = { node: { id: '9'.repeat(40), address: '127.0.0.1:1' }, life: 'a1' }
  const record = { owner: answer.node, path: [], version: '1', found: true, value: VALUE, expiresAtMs: 0 }
  const handler: Handler = { handle: (method) => (method === 'ping' ? answer : record) as never }
  const proxy = await shapedProxy()
  const network = {
    ...GRPC_NETWORK,
    dial: ((_, ...rest) => GRPC_NETWORK.dial(proxy.address, ...rest)) as typeof GRPC_NETWORK.dial,
    reconnect: vi.fn<() => boolean>(() => GRPC_NETWORK.reconnect?.(proxy.address, undefined) === true)
  }
  const accepting = { ...GRPC_NETWORK, reconnect: network.reconnect }
  const a = await testNode('1'.repeat(40), handler, {
    clock,
    network: isDialled ? network : accepting,
    idleMs: 10 * LONG_MS
  })
  const b = await testNode('9'.repeat(40), handler, isDialled ? {} : { network })
  onTestFinished(() => [a, b].forEach((node) => node.crash()))
  proxy.port = (isDialled ? b : a).server.port
  const lost: NodeRef[] = []
  a.links.onLinkLost((peer) => lost.push(peer))
  const call = (timeoutMs: number) => a.links.call(b.ref, 'ping', {}, timeoutMs)
  if (!isDialled) await b.links.call(a.ref, 'ping', {}, LONG_MS)
  await call(LONG_MS)
  const timeOut = async (ms: number): Promise<void> => {
    const unanswered = call(ms)
    // A timer that fires late extends the deadline, to twice the timeout at most.
    for (let times = 0; times < 3; times++) clock.skip(ms)
    await expect(unanswered).rejects.toMatchObject({ code: 'timeout' })
  }
  return { a, b, lost, clock, call, timeOut, proxy, reconnect: network.reconnect }
}

describe.each([
  ['dialled', true],
  ['accepted', false]
])('a link that the caller has %s', (_, isDialled) => {
  test('is replaced by one on a new connection when it is silent, without alarm', async () => {
    const { a, lost, call, timeOut, proxy } = await linked({ isDialled })
    proxy.lose()
    await timeOut(3000)
    await timeOut(3000)
    expect(a.links.linkCount).toBe(0)
    expect(await call(LONG_MS)).toMatchObject({ life: 'a1' })
    expect(lost).toEqual([])
  })

  /** Starts a large message, and lets calls time out behind it for 18 s while half of it passes. */
  async function slowTransfer(method: 'put' | 'get') {
    const link = await linked({ isDialled })
    const { a, b, proxy, timeOut } = link
    proxy.hold()
    const done = a.links.call(b.ref, method, { key: 'k', value: VALUE, ttlMs: 0, consistency: 'quorum' }, LONG_MS)
    done.catch(() => undefined)
    for (let times = 0; times < 4; times++) {
      await timeOut(1500)
      await proxy.pass(2 * 64 * 1024)
    }
    return { ...link, done }
  }

  test.each(['put', 'get'] as const)('is kept while the value of a %s moves slowly', async (method) => {
    const { proxy, done, reconnect } = await slowTransfer(method)
    expect(reconnect).not.toHaveBeenCalled()
    await Promise.race([done, proxy.pass(Infinity)])
    expect(await done).toMatchObject({ path: [] })
  })

  test('is replaced when it falls silent in the middle of a value', async () => {
    const { proxy, timeOut, reconnect } = await slowTransfer('put')
    proxy.lose()
    for (let times = 0; times < 3; times++) await timeOut(3000)
    expect(reconnect).toHaveBeenCalledOnce()
  })
})

test('a silent link lets its pending calls time out, and does not hold up new ones meanwhile', async () => {
  const { a, clock, call, timeOut, proxy } = await linked()
  proxy.lose()
  const pending = call(20_000)
  await timeOut(100)
  await timeOut(5000)
  expect(await call(LONG_MS)).toMatchObject({ life: 'a1' })
  clock.skip(40_000)
  await expect(pending).rejects.toMatchObject({ code: 'timeout' })
  expect(a.links.linkCount).toBe(1)
})

test('a link is kept if the peer answers between the timeouts', async () => {
  const { call, timeOut, reconnect } = await linked()
  for (let times = 0; times < 20; times++) {
    await timeOut(300)
    await call(LONG_MS)
  }
  expect(reconnect).not.toHaveBeenCalled()
})

test('a silent link to a loopback address is kept, since new connections would only slow a busy process down', async () => {
  const { a, b, timeOut, proxy } = await linked({ isLocal: true })
  proxy.lose()
  await timeOut(3000)
  await timeOut(3000)
  expect(a.links.isLinked(b.ref.id)).toBe(true)
})
