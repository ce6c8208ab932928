import { expect, test } from 'vitest'
import { find } from '../chord/routing/lookup'
import type { Transport } from '../chord/ports'
import { Tracing } from '../chord/tracing'
import { SimClock } from '../sim/clock'
import { faultyTransport } from './faulty-transport'
import { DeadlineSuspension } from './deadline-suspension'
import { FaultTable } from './table'

const [A, B, C] = ['a', 'b', 'c'].map((id) => ({ id, address: id })) as [Named, Named, Named]
type Named = { id: string; address: string }

test('the deadlines of a trace are suspended while any of its messages is held, anywhere', async () => {
  const clock = new SimClock()
  const still = new DeadlineSuspension(() => clock.now())
  still.begin(1)
  await clock.run(100)
  still.begin(1)
  still.end(1)
  await clock.run(100)
  expect([still.heldMs(1), still.heldMs(2)]).toEqual([200, 0])
  still.end(1)
  await clock.run(100)
  expect(still.heldMs(1)).toBe(200)
})

test('a caller keeps waiting while a nested call of its request is held, and no longer', async () => {
  const clock = new SimClock()
  const faults = new FaultTable(clock)
  faults.set([{ fault: 'f', flap: null, what: HOLD }])
  let answer = (): void => {}
  const inner = {
    call: () => new Promise((resolve) => (answer = () => resolve({}))),
    onLinkLost: () => undefined,
    onLateAnswer: () => undefined
  } as unknown as Transport
  const transport = faultyTransport(inner, { self: A, faults, clock, emit: () => undefined })
  const tracing = new Tracing()
  const request = tracing.begin('request')
  const startCall = async (): Promise<() => string> => {
    let outcome = 'waits'
    transport.call(B, 'read', {} as never, 300, tracing.call(request)).then(
      () => (outcome = 'ok'),
      (cause: Error) => (outcome = cause.message)
    )
    await clock.run(100)
    return () => outcome
  }
  const first = await startCall()
  const message = { from: 'b', to: 'c', method: 'confirm', isAnswer: false, fields: {}, call: tracing.call(request) }
  void faults.heldMessages.hold(message, true)
  await clock.run(8000)
  expect(first()).toBe('waits')
  faults.heldMessages.releaseAll()
  answer()
  await clock.run(1)
  expect(first()).toBe('ok')
  const second = await startCall()
  await clock.run(250)
  expect(second()).toMatch('no answer in time')
})

const HOLD = { kind: 'hold', from: null, to: null, method: 'confirm', what: 'requests', freeze: true } as const

test('a lookup continues after one of its messages was held for longer than its timeout', async () => {
  const clock = new SimClock()
  const tracing = new Tracing()
  const by = tracing.begin('request')
  const still = new DeadlineSuspension(() => clock.now())
  const peers = {
    tracing,
    timeoutMs: 300,
    heldMs: () => still.heldMs(by.trace),
    learn: () => undefined,
    isDown: () => false,
    call: async (id: string) => {
      still.begin(by.trace)
      await new Promise<void>((resolve) => clock.deadline(4000, resolve))
      still.end(by.trace)
      return id === 'b'
        ? { kind: 'closer', nodes: [C], exponents: [1] }
        : { kind: 'owner', owner: A, predecessor: 'c', via: 'owner' }
    }
  }
  const deps = { self: A, peers, clock, ring: { isMember: false }, met: () => undefined, routes: () => [] }
  const found = tracing.within(by, () => find(deps as never, 'd', [], B, 5000))
  await clock.run(9000)
  expect((await found).path.map(({ to }) => to)).toEqual(['b', 'c'])
})
