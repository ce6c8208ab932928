import { expect, test } from 'vitest'
import { joinColumns, RpcLog, tracedRpcAt } from './rpc-columns'

const CALL = {
  type: 'rpc',
  rpc: 2 ** 40 + 3,
  trace: 2 ** 40 + 1,
  parent: 2 ** 40 + 2,
  kind: 'hand-off',
  from: 'a',
  to: 'b',
  method: 'handoffBegin',
  startedMs: 5,
  tookMs: 4,
  ok: false,
  error: 'refused'
} as const

test('a call is read back from the columns with all its fields and timings', () => {
  const log = new RpcLog()
  log.add(CALL, 9, { hop: 1, lamportSent: 7, lamportReceived: 12, thereMs: 1.5, queueMs: 0.25, handlerMs: 0.5 })
  const columns = log.take()
  if (columns === undefined) throw new Error('nothing was taken')
  const { type: _, ...call } = CALL
  const timing = { hop: 1, lamportSent: 7, lamportReceived: 12, thereMs: 1.5, queueMs: 0.25, handlerMs: 0.5 }
  expect(tracedRpcAt(columns, 0)).toEqual({ ...call, ...timing, seq: 0 })
})

test('unreported times are null, and joining columns keeps their calls distinct', () => {
  const log = new RpcLog()
  log.add({ ...CALL, from: 'x' }, 9)
  const first = log.take()
  log.add({ ...CALL, rpc: 4, ok: true }, 10)
  const second = log.take()
  const joined = joinColumns([first, second].flatMap((one) => (one === undefined ? [] : [one])))
  expect(tracedRpcAt(joined, 0)).toMatchObject({ from: 'x', thereMs: null, queueMs: null, handlerMs: null, hop: 0 })
  expect(tracedRpcAt(joined, 1)).toMatchObject({ from: 'a', rpc: 4, ok: true, parent: CALL.parent })
})
