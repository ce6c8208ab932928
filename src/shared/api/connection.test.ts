import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import type { ConnectionStatus, Reply } from './contract'
import { createConnection, type WireEvents } from './connection'
import type { Update } from '../model/schemas/stream'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

test('a quiet lab is pinged, and is reported as silent until it answers', async () => {
  const commands: string[] = []
  const statuses: ConnectionStatus[] = []
  let answer: ((reply: Reply) => void) | null = null
  let isStuck = false
  let events = {} as WireEvents
  const connection = createConnection((given) => {
    events = given
    return {
      kind: 'browser',
      send: () => undefined,
      call: (command) => {
        commands.push(command)
        return new Promise((resolve) => {
          answer = resolve
          if (!isStuck) resolve({ ok: true, value: { atMs: 1 } })
        })
      }
    }
  })
  const stop = connection.subscribe(
    () => undefined,
    (status) => statuses.push(status)
  )
  events.status({ state: 'open' })
  await vi.advanceTimersByTimeAsync(1500)
  events.arrived({ t: 'update', n: 1, update: { kind: 'state' } as Update })
  await vi.advanceTimersByTimeAsync(1500)
  expect(commands).toEqual([])
  await vi.advanceTimersByTimeAsync(8000)
  expect([new Set(commands), statuses]).toEqual([new Set(['lab.alive']), [{ state: 'open' }]])
  isStuck = true
  const since = Date.now()
  await vi.advanceTimersByTimeAsync(10_000)
  const silence = statuses.at(-1)
  expect(silence).toMatchObject({ state: 'silent' })
  expect(silence?.state === 'silent' && Math.abs(silence.since - since) <= 2000).toBe(true)
  answer!({ ok: true, value: { atMs: 2 } })
  await vi.advanceTimersByTimeAsync(0)
  expect(statuses.map(({ state }) => state)).toEqual(['open', 'silent', 'open'])
  stop()
  expect(vi.getTimerCount()).toBe(0)
})
