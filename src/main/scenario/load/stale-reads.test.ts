import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { judge, type Operation, type Value } from '../../invariants/linearizability'
import { StaleReads } from './stale-reads'

it('calls a read stale if its value was replaced before it started', () => {
  const fresh = new StaleReads()
  const early = fresh.reads('k')
  fresh.writes('k', 'a', 0)(1)
  expect(fresh.reads('k')('a')).toBe(false)
  expect(fresh.reads('k')(null)).toBe(true)
  const during = fresh.writes('k', 'b', 2)
  const meanwhile = fresh.reads('k')
  during(3)
  expect([early('a'), early(null), meanwhile('a'), meanwhile('b')]).toEqual([false, false, false, false])
  expect(fresh.reads('k')('a')).toBe(true)
  // A delete with an unknown outcome may take effect now or later.
  fresh.writes('k', null, 4)
  expect(fresh.reads('k')(null)).toBe(false)
})

it('finds no stale read in a linearizable history', async () => {
  const step = fc.record({
    kind: fc.constantFrom('read' as const, 'write' as const, 'delete' as const),
    client: fc.integer({ min: 0, max: 2 }),
    answer: fc.nat(5),
    isLost: fc.boolean()
  })
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 14 }), (steps) => {
      const fresh = new StaleReads()
      const operations: Operation[] = []
      const written: Value[] = [null]
      const inFlight = new Map<number, (atMs: number) => void>()
      let stale = 0
      for (const [i, { kind, client, answer, isLost }] of steps.entries()) {
        const startMs = i + 1
        inFlight.get(client)?.(startMs - 0.5)
        if (kind === 'read') {
          const isStale = fresh.reads('k')
          inFlight.set(client, (endMs) => {
            const value = written[answer % written.length] ?? null
            operations.push({ kind: 'read', value, startMs, endMs })
            if (isStale(value)) stale++
          })
        } else {
          const value = kind === 'write' ? `v${i}` : null
          written.push(value)
          const acknowledged = fresh.writes('k', value, startMs)
          inFlight.set(client, (endMs) => {
            operations.push({ kind: 'write', value, startMs, endMs: isLost ? Infinity : endMs })
            if (!isLost) acknowledged(endMs)
          })
        }
      }
      for (const end of inFlight.values()) end(steps.length + 1)
      const { violations } = judge(operations.sort((a, b) => a.startMs - b.startMs))
      if (violations.length === 0) expect(stale).toBe(0)
    })
  )
})
