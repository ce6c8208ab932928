import { expect, test } from 'vitest'
import { immediates } from './immediates'

/** A channel that delivers all pending messages in one round trip, as WebKit's does. */
function slowChannel() {
  let [pending, sent] = [0, 0]
  let tick = () => {}
  const timers = immediates((listener) => {
    tick = listener
    return () => void (pending++, sent++)
  })
  const drain = () => {
    let trips = 0
    for (; pending > 0; trips++) for (let left = pending; left > 0; left--, pending--) tick()
    return { trips, sent }
  }
  return { ...timers, drain }
}

test('tasks run in order, except cleared ones', () => {
  const { setImmediate, clearImmediate, drain } = slowChannel()
  const ran: string[] = []
  setImmediate(() => (ran.push('a'), setImmediate(() => ran.push('d'))))
  clearImmediate(setImmediate(() => ran.push('b')))
  setImmediate(() => ran.push('c'))
  drain()
  expect(ran).toEqual(['a', 'c', 'd'])
})

test('a chain of tasks needs few round trips, and wastes few messages', () => {
  const { setImmediate, drain } = slowChannel()
  let left = 1000
  const next = () => void (--left > 0 && setImmediate(next))
  setImmediate(next)
  const { trips, sent } = drain()
  expect(left).toBe(0)
  expect(trips).toBeLessThan(30)
  expect(sent).toBeLessThan(1100)
})
