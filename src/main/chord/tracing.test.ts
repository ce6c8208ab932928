import { expect, test } from 'vitest'
import { Tracing } from './tracing'

test("a call belongs to its activity's trace, and is the parent of the callee's work", () => {
  const [caller, callee] = [new Tracing(), new Tracing()]
  const request = caller.begin('request')
  const call = caller.call(request)
  expect(call).toMatchObject({ trace: request.trace, parent: 0, hop: 0 })
  const inner = callee.serve(call, 'other', () => callee.call(callee.current))
  expect(inner).toMatchObject({ trace: request.trace, parent: call.rpc, hop: 1 })
  expect(callee.current).toBeNull()
})

test("a trace caused by another refers to that one's last call", () => {
  const tracing = new Tracing()
  const round = tracing.begin('maintenance')
  round.last = 77
  const handoff = tracing.within(round, () => tracing.begin('hand-off'))
  expect(handoff.parent).toBe(77)
  expect(handoff.trace).not.toBe(round.trace)
})

test('a request without a trace starts one, and no tick inherits the activity of another', async () => {
  const tracing = new Tracing()
  const saved = await tracing.serve(undefined, 'request', async () => {
    const by = tracing.current
    await Promise.resolve()
    return { by, after: tracing.current }
  })
  expect(saved.by?.kind).toBe('request')
  expect(saved.after).toBeNull()
})

test('Lamport stamps grow along messages and between events', () => {
  const [a, b] = [new Tracing(), new Tracing()]
  for (let i = 0; i < 5; i++) b.tick()
  const call = a.call(null)
  const received = b.receive(call.lamportSent)
  expect(received).toBe(6)
  call.answered({ arrivedMs: 1, queueMs: 0, handlerMs: 2, lamport: b.tick() })
  expect(call.lamportReceived).toBe(8)
  expect(a.stamp({ type: 'x' }).lamport).toBe(9)
})

test('an event records its cause', () => {
  const tracing = new Tracing()
  const event = tracing.serve({ trace: 5, kind: 2, rpc: 9, hop: 0, lamportSent: 3 }, 'other', () => tracing.stamp({}))
  expect(event.by).toEqual({ trace: 5, kind: 'maintenance', rpc: 9 })
  expect(tracing.stamp({}).by).toBeUndefined()
})
