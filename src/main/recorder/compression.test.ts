import { expect, test } from 'vitest'
import { RpcLog, tracedRpcAt } from '../../shared/recording/rpc-columns'
import { columnsFromBytes, columnsToBytes } from './compression'

function encodedWith(nanBits: number): Buffer {
  const log = new RpcLog()
  const call = { type: 'rpc', from: 'a', to: 'b', method: 'ping', startedMs: 5, tookMs: 4, ok: true } as const
  log.add(call, 9, { hop: 0, lamportSent: 0, lamportReceived: 0, thereMs: 1.5, queueMs: 0, handlerMs: 0 })
  const columns = log.take()!
  new Uint32Array(columns.queueMs.buffer)[0] = nanBits
  return columnsToBytes(columns)
}

test.each([0x7fff_ffff, 0xffc0_0000])('an unreported time is encoded alike, whatever bits its NaN has (%i)', (bits) => {
  const bytes = encodedWith(bits)
  expect(bytes).toEqual(encodedWith(0x7fc0_0000))
  expect(tracedRpcAt(columnsFromBytes(bytes), 0)).toMatchObject({ thereMs: 1.5, queueMs: null, handlerMs: 0 })
})
