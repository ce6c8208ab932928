import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import type { LabConnection } from '../../../shared/api/contract'
import type { Update } from '../../../shared/model/schemas/stream'
import { PACE_MS, throttledConnection } from './throttled'

let emit: (update: Update) => void
let close: () => void
const connection: LabConnection = {
  kind: 'browser',
  resync: () => {},
  call: () => Promise.resolve({ ok: true, value: {} } as never),
  subscribe(onUpdate, onStatus) {
    emit = onUpdate
    close = () => onStatus({ state: 'closed', reason: 'gone', final: false })
    return () => (emit = () => {})
  }
}
const update = (seq: number) => ({ kind: 'batch', firstSeq: seq, lastSeq: seq }) as unknown as Update
let received: unknown[]
let paced: LabConnection
let stop: () => void

beforeEach(() => {
  vi.useFakeTimers()
  received = []
  paced = throttledConnection(connection)
  stop = paced.subscribe(
    (one) => received.push(one.kind === 'batch' ? one.lastSeq : one),
    ({ state }) => received.push(state)
  )
})
afterEach(() => {
  stop()
  vi.useRealTimers()
})

it('delivers the updates of one tick immediately and in order, and later ones soon after', () => {
  emit(update(1))
  emit(update(2))
  expect(received).toEqual([])
  vi.advanceTimersByTime(0)
  expect(received).toEqual([1, 2])
  emit(update(3))
  vi.advanceTimersByTime(PACE_MS - 1)
  emit(update(4))
  expect(received).toEqual([1, 2])
  vi.advanceTimersByTime(1)
  expect(received).toEqual([1, 2, 3, 4])
  vi.advanceTimersByTime(PACE_MS)
  emit(update(5))
  vi.advanceTimersByTime(0)
  expect(received).toEqual([1, 2, 3, 4, 5])
})

it('delivers pending updates before a reply and before the connection closes', async () => {
  const answer = paced.call('lab.state', {})
  emit(update(1))
  await answer
  expect(received).toEqual([1])
  emit(update(2))
  close()
  expect(received).toEqual([1, 2, 'closed'])
  vi.advanceTimersByTime(0)
  expect(received).toHaveLength(3)
})

it('delivers nothing after unsubscribing', () => {
  emit(update(1))
  stop()
  vi.advanceTimersByTime(0)
  expect(received).toEqual([])
})
