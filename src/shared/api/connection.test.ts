import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import type { ConnectionStatus, Reply } from './contract'
import { createConnection, type WireEvents } from './connection'
import type { Update } from './stream'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

test('a lab that is quiet is asked whether it is there, and one that does not answer is silent until it does', async () => {
  const asked: string[] = []
  const told: ConnectionStatus[] = []
  let answer: ((reply: Reply) => void) | null = null
  let isStuck = false
  let events = {} as WireEvents
  const door = createConnection((given) => {
    events = given
    return {
      kind: 'browser',
      send: () => undefined,
      call: (command) => {
        asked.push(command)
        return new Promise((resolve) => {
          answer = resolve
          if (!isStuck) resolve({ ok: true, value: { atMs: 1 } })
        })
      }
    }
  })
  const stop = door.subscribe(
    () => undefined,
    (status) => told.push(status)
  )
  events.status({ state: 'open' })
  await vi.advanceTimersByTimeAsync(1500)
  events.arrived({ t: 'update', n: 1, update: { kind: 'state' } as Update })
  await vi.advanceTimersByTimeAsync(1500)
  expect(asked).toEqual([])
  await vi.advanceTimersByTimeAsync(8000)
  expect([new Set(asked), told]).toEqual([new Set(['lab.alive']), [{ state: 'open' }]])
  isStuck = true
  const since = Date.now()
  await vi.advanceTimersByTimeAsync(10_000)
  const silence = told.at(-1)
  expect(silence).toMatchObject({ state: 'silent' })
  expect(silence?.state === 'silent' && Math.abs(silence.since - since) <= 2000).toBe(true)
  answer!({ ok: true, value: { atMs: 2 } })
  await vi.advanceTimersByTimeAsync(0)
  expect(told.map(({ state }) => state)).toEqual(['open', 'silent', 'open'])
  stop()
  expect(vi.getTimerCount()).toBe(0)
})
