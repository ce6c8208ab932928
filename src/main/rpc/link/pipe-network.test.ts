/** Links on the network in memory keep the same contracts as on gRPC. */
import { expect, test } from 'vitest'
import { SPACE_160 } from '../../../shared/ring/ids'
import type { Handler } from '../../chord/ports'
import { faultyHandler, FaultyClock } from '../../faults/faulty-node'
import { faultyTransport } from '../../faults/faulty-transport'
import { FaultTable } from '../../faults/table'
import type { OpenPair } from '../../faults/test/fault-bench'
import { faultContract } from '../../faults/test/fault-contract'
import { transportFaultContract } from '../../faults/test/transport-fault-contract'
import { memoryPlatform, virtualPlatform } from '../../host/platform/memory'
import type { Platform } from '../../host/platform/platform'
import { SystemClock } from '../../host/time/system-clock'
import { VirtualTime } from '../../sim/virtual-time'
import { pingHandler } from '../test/test-nodes'
import { transportContract, type TransportPair } from '../test/transport-contract'
import { LinkTransport } from './link-transport'

const [A, B] = ['1'.repeat(40), '9'.repeat(40)]
const DEAD = { id: 'c'.repeat(40), address: '127.0.0.1:13' }
type Handlers = { a: Handler; b: Handler }

async function nodeOn({ network, timers }: Platform, id: string, handler: Handler) {
  const server = await network.listen({ space: SPACE_160, port: 0 })
  const ref = { id, address: server.address }
  // The contract makes a handler throw on purpose.
  const onError = (): void => undefined
  const transport = new LinkTransport({ self: ref, space: SPACE_160, clock: new SystemClock(timers), network, onError })
  server.serve(handler, transport)
  const crash = (): void => {
    server.crash()
    transport.crash()
  }
  return { ref, server, transport, crash }
}

async function pairOn(platform: Platform, handlers: Handlers, run: TransportPair['run']): Promise<TransportPair> {
  const [a, b] = [await nodeOn(platform, A, handlers.a), await nodeOn(platform, B, handlers.b)]
  const close = async (): Promise<void> => [a, b].forEach((node) => node.crash())
  return { a, b, clock: new SystemClock(platform.timers), dead: DEAD, run, close }
}

transportContract('LinkTransport in memory', (handlers) => pairOn(memoryPlatform(), handlers, (work) => work))

transportContract('LinkTransport on virtual time', (handlers) => {
  const time = new VirtualTime()
  return pairOn(virtualPlatform(time, 1), handlers, (work) => time.run(work))
})

async function faultyPair(handlers: Handlers): Promise<OpenPair> {
  const time = new VirtualTime()
  const platform = virtualPlatform(time, 1)
  const clock = new SystemClock(time)
  const faults = new FaultTable(clock)
  const make = async (id: string, handler: Handler) => {
    const { ref, transport: links } = await nodeOn(platform, id, faultyHandler(handler, id, faults, clock))
    const transport = faultyTransport(links, { self: ref, faults, clock, emit: () => undefined })
    return { ref, transport, clock: new FaultyClock(clock, faults, id) }
  }
  const [a, b] = [await make(A, handlers.a), await make(B, handlers.b)]
  const ping = (timeoutMs: number): Promise<unknown> => a.transport.call(b.ref, 'ping', {}, timeoutMs)
  return { faults, clock, a: { ...a, ping }, b, run: (work) => time.run(work), close: async () => undefined }
}

faultContract('the network in memory', faultyPair)
transportFaultContract('the network in memory', faultyPair)

test('a hung server holds a new link until it resumes, and its port is taken until it crashes', async () => {
  const time = new VirtualTime()
  const platform = virtualPlatform(time, 1)
  const handler = pingHandler(() => DEAD)
  const [a, b] = [await nodeOn(platform, A, handler), await nodeOn(platform, B, handler)]
  b.server.hung = true
  let isAnswered = false
  void a.transport.call(b.ref, 'ping', {}, 5000).then(() => (isAnswered = true))
  expect(await time.until(() => isAnswered, 1000)).toBe(false)
  b.server.hung = false
  expect(await time.until(() => isAnswered, 1000)).toBe(true)

  const listen = () => platform.network.listen({ space: SPACE_160, port: b.server.port })
  await expect(listen()).rejects.toThrow(`port in use: ${b.server.port}`)
  b.crash()
  await listen()
  b.crash()
  await expect(listen()).rejects.toThrow('port in use')
})
