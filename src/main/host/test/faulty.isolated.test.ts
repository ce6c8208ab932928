import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { steadyDelay } from '../../../shared/model/fault'
import type { NodeEvent } from '../../../shared/model/events'
import type { NodeRef } from '../../../shared/model/types'
import type { ChordError } from '../../chord/errors'
import type { Handler, Transport } from '../../chord/ports'
import { faultyHandler, FaultyClock } from '../../faults/faulty-node'
import { type Counting, LONG_MS, type OpenPair } from '../../faults/test/fault-bench'
import { faultContract } from '../../faults/test/fault-contract'
import { faultyTransport } from '../../faults/faulty-transport'
import type { ActiveFault } from '../../faults/rules'
import { FaultTable } from '../../faults/table'
import { transportFaultContract } from '../../faults/test/transport-fault-contract'
import { SystemClock } from '../time/system-clock'
import { deadNode, testNode } from '../../rpc/test/test-nodes'
import type { TestNode } from '../../rpc/test/test-nodes'
import { transportContract } from '../../rpc/test/transport-contract'

const A: NodeRef = { id: '1'.repeat(40), address: '127.0.0.1:11' }
const B: NodeRef = { id: '9'.repeat(40), address: '127.0.0.1:12' }
const C: NodeRef = { id: 'c'.repeat(40), address: '127.0.0.1:13' }

/** A working network that logs its calls. */
function plain(calls: string[], clock: SystemClock): Transport {
  return {
    call(to, method, _request, timeoutMs) {
      calls.push(`${method} ${to.id[0]} ${timeoutMs} at ${clock.now()}`)
      return Promise.resolve({} as never)
    },
    probe: () => Promise.resolve('alive'),
    onLinkLost: () => undefined,
    onLateAnswer: () => undefined,
    isLinked: () => true,
    close: () => Promise.resolve()
  }
}

/** Constant delays, in the form that the fault table takes. */
function delays(...all: [from: string | null, to: string | null, ms: number][]): ActiveFault[] {
  return all.map(([from, to, ms]) => ({ fault: `${from}>${to} ${ms}`, what: steadyDelay(from, to, ms), flap: null }))
}

function cut(from: string, to: string | null): ActiveFault {
  return { fault: `cut ${from}>${to}`, what: { kind: 'cut', from, to }, flap: null }
}

describe('a transport with injected faults', () => {
  let faults: FaultTable
  let events: NodeEvent[]
  let calls: string[]
  let clock: SystemClock
  let transport: Transport

  beforeEach(() => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setImmediate', 'clearImmediate', 'performance'] })
    events = []
    calls = []
    clock = new SystemClock()
    faults = new FaultTable(clock)
    const emit = (event: NodeEvent): unknown => events.push(event)
    transport = faultyTransport(plain(calls, clock), { self: A, faults, clock, emit })
  })
  afterEach(() => {
    vi.useRealTimers()
  })

  /** How a call ends, and when. */
  async function outcome(call: Promise<unknown>): Promise<string> {
    const startedMs = clock.now()
    const ended = call.then(
      () => `ok after ${Math.round(clock.now() - startedMs)}`,
      (cause: ChordError) => `${cause.code} after ${Math.round(clock.now() - startedMs)}`
    )
    await vi.advanceTimersByTimeAsync(0)
    // Include what arrives too late.
    for (let ms = 0; ms < 5000 && vi.getTimerCount() > 0; ms++) await vi.advanceTimersByTimeAsync(1)
    return ended
  }
  const ping = (timeoutMs = 1000): Promise<string> => outcome(transport.call(B, 'ping', {}, timeoutMs))

  test('does nothing while the table is empty', async () => {
    expect(await ping()).toBe('ok after 0')
    expect(events).toEqual([])
  })

  test('adds latency once each way, and reports the call before it leaves', async () => {
    faults.set(delays([A.id, B.id, 30], [B.id, A.id, 50]))
    expect(await ping()).toBe('ok after 80')
    expect(calls).toEqual(['ping 9 970 at 30'])
    expect(events).toEqual([{ type: 'rpc-started', from: A.id, to: B.id, method: 'ping', latencyMs: 30 }])
  })

  test('reports the duration of a late reply, but not of a lost one', async () => {
    const late: number[] = []
    transport.onLateAnswer((_peer, tookMs) => late.push(Math.round(tookMs)))
    faults.set(delays([null, null, 50]))
    expect(await ping(100)).toBe('timeout after 100')
    expect(await ping(40)).toBe('timeout after 40')
    expect(late).toEqual([100, 100])
    faults.set([...delays([null, null, 50]), cut(B.id, A.id)])
    expect(await ping(90)).toBe('timeout after 90')
    expect(late).toHaveLength(2)
  })

  test('counts latency against the deadline, there and back', async () => {
    faults.set(delays([A.id, B.id, 100]))
    expect(await ping(60)).toBe('timeout after 60')
    // The peer is still called, with the timeout that the request specified.
    expect(calls.splice(0)).toEqual(['ping 9 60 at 100'])
    faults.set(delays([A.id, B.id, 100], [B.id, A.id, 100]))
    expect(await ping(150)).toBe('timeout after 150')
    expect(calls.length).toBe(1)
  })

  test('the most specific rule wins, and the newest of two alike', () => {
    const of = (from: NodeRef, to: NodeRef): number =>
      faults.fate({ from: from.id, to: to.id, method: 'ping', isAnswer: false, fields: {} }).delayMs
    const pairs = [[A, B] as const, [A, C] as const, [C, B] as const, [B, C] as const]
    const all = delays([null, null, 1], [null, B.id, 2], [A.id, null, 3], [A.id, B.id, 4])
    faults.set(all)
    expect(pairs.map(([from, to]) => of(from, to))).toEqual([4, 3, 2, 1])
    faults.set([...delays([A.id, null, 9]), ...all.slice(1, 3)])
    expect(pairs.map(([from, to]) => of(from, to))).toEqual([3, 3, 2, 0])
    faults.clear()
    expect(faults.quiet).toBe(true)
  })

  test('calls to and from a hung node get no answer', async () => {
    faults.hang(B.id)
    expect(await ping(40)).toBe('timeout after 40')
    expect(await outcome(transport.call(C, 'ping', {}, 40))).toBe('ok after 0')
    faults.resume(B.id)
    faults.hang(A.id)
    expect(await outcome(transport.call(C, 'ping', {}, 40))).toBe('timeout after 40')
    faults.resume(A.id)
    expect(await ping(40)).toBe('ok after 0')
  })
})

transportContract('LinkTransport with decorators', async (handlers) => {
  const clock = new SystemClock()
  const faults = new FaultTable(clock)
  // Faults elsewhere force the slow path, which must change nothing here.
  faults.set([...delays([C.id, C.id, 5]), { fault: 'slow', what: { kind: 'slow', nodes: C.id, ms: 5 }, flap: null }])
  // The contract makes a handler throw on purpose.
  const options = { clock, onError: () => undefined }
  const a = await testNode(A.id, handlers.a, options)
  const b = await testNode(B.id, handlers.b, options)
  const decorate = (node: TestNode): Transport => {
    const emit = (): void => undefined
    return faultyTransport(node.links, { self: node.ref, faults, clock, emit })
  }
  return {
    a: { ref: a.ref, transport: decorate(a), crash: () => a.crash() },
    b: { ref: b.ref, transport: decorate(b), crash: () => b.crash() },
    clock,
    dead: await deadNode(C.id),
    run: (work) => work,
    close: async () => {
      await Promise.all([a.close(), b.close()])
    }
  }
})

async function pairOfSockets(handlers: { a: Handler; b: Handler }): Promise<OpenPair> {
  const clock = new SystemClock()
  const faults = new FaultTable(clock)
  const nodes: TestNode[] = []
  const make = async (id: string, handler: Handler) => {
    const node = await testNode(id, faultyHandler(handler, id, faults, clock), { clock })
    nodes.push(node)
    const self = node.ref
    const transport = faultyTransport(node.links, { self, faults, clock, emit: () => undefined })
    return { ref: self, transport, clock: new FaultyClock(clock, faults, id) }
  }
  const a = await make(A.id, handlers.a)
  const b = await make(B.id, handlers.b)
  const close = async (): Promise<void> => {
    faults.clear()
    await Promise.all(nodes.map((node) => node.close()))
  }
  const ping = (timeoutMs: number): Promise<unknown> => a.transport.call(b.ref, 'ping', {}, timeoutMs)
  // Connecting may take longer on a busy machine than the suite waits for one message.
  await ping(LONG_MS)
  ;(handlers.b as Counting).seen.length = 0
  return { faults, clock, a: { ...a, ping }, b, run: (work) => work, close }
}

faultContract('a network of real sockets', pairOfSockets)
transportFaultContract('a network of real sockets', pairOfSockets)
