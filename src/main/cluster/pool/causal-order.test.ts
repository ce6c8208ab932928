import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { CausalOrder, type EventClock, type Stamped } from './causal-order'

const event = (text: string, atMs: number, lamport?: number): Stamped => ({
  type: 'error',
  text,
  nodes: [],
  atMs,
  ...(lamport === undefined ? {} : { lamport })
})
const textOf = (one: object): string => (one as { text: string }).text
const order = (errorMs: number): CausalOrder => new CausalOrder(() => ({ errorMs }))

test('events within the clock error are ordered by Lamport timestamp, all others by time', () => {
  const events = [event('effect', 10, 7), event('cause', 12, 3), event('long after', 40, 1)]
  const { ripe } = order(2).take(events, Infinity)
  expect(ripe.map(textOf)).toEqual(['cause', 'effect', 'long after'])
  // Sorting by time gives the same order.
  expect(ripe.map(({ atMs }) => atMs)).toEqual([12, 12, 40])
  expect(
    order(0.5)
      .take([event('earlier', 10, 7), event('later', 12, 3)], Infinity)
      .ripe.map(textOf)
  ).toEqual(['earlier', 'later'])
})

test('an event waits until everything that may have caused it has been reported', () => {
  const one = order(5)
  const first = one.take([event('effect', 10, 7)], 12)
  expect([first.ripe, first.rest.map(textOf)]).toEqual([[], ['effect']])
  expect(one.take([...first.rest, event('cause', 13, 3)], 30).ripe.map(textOf)).toEqual(['cause', 'effect'])
})

const MACHINES = 4
const ofEach = (least: number, most: number): fc.Arbitrary<number[]> =>
  fc.array(fc.double({ min: least, max: most, noNaN: true }), { minLength: MACHINES, maxLength: MACHINES })
/** An event on a machine, some time after the last step, which another machine may learn of. */
const step = fc.record({
  machine: fc.nat(MACHINES - 1),
  afterMs: fc.double({ min: 0, max: 3, noNaN: true }),
  to: fc.option(fc.nat(MACHINES - 1)),
  isLookedAt: fc.boolean()
})

test('no effect comes before its cause, whatever the clocks say within their error', async () => {
  const holds = fc.property(fc.array(step, { maxLength: 40 }), ofEach(0, 20), ofEach(-1, 1), (steps, errors, off) => {
    const machines = errors.map((errorMs) => ({ clock: { errorMs }, lamport: 0, known: new Set<string>() }))
    const clocks = new Map<object, EventClock>()
    const causal = new CausalOrder((one) => clocks.get(one) ?? { errorMs: 0 })
    const causes = new Map<string, ReadonlySet<string>>()
    const given: Stamped[] = []
    let waiting: Stamped[] = []
    const poll = (upToMs: number): void => {
      const { ripe, rest } = causal.take(waiting, upToMs)
      given.push(...ripe)
      waiting = rest
    }
    let nowMs = 100
    steps.forEach(({ machine, afterMs, to, isLookedAt: isPolled }, i) => {
      // All machines have reported up to here; some have reported more.
      const syncedMs = nowMs
      nowMs += afterMs
      const self = machines[machine]!
      const one = event(`${i}`, nowMs + off[machine]! * errors[machine]!, ++self.lamport)
      causes.set(`${i}`, new Set(self.known))
      self.known.add(`${i}`)
      clocks.set(one, self.clock)
      waiting.push(one)
      const peer = machines[to ?? machine]!
      peer.lamport = Math.max(peer.lamport, self.lamport) + 1
      for (const known of self.known) peer.known.add(known)
      if (isPolled) poll(syncedMs)
    })
    poll(Infinity)
    expect(given).toHaveLength(steps.length)
    const positions = new Map(given.map((one, place) => [textOf(one), place]))
    for (const [text, before] of causes)
      for (const cause of before) {
        const [a, b] = [positions.get(cause)!, positions.get(text)!]
        expect([cause, a < b, given[a]!.atMs <= given[b]!.atMs]).toEqual([cause, true, true])
      }
  })
  await fc.assert(holds, { numRuns: 500 })
})
