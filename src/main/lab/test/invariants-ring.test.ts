import { afterEach, expect, test } from 'vitest'
import type { Recorded } from '../../../shared/model/events'
import type { PredicateView } from '../../../shared/model/types'
import type { Lab } from '../lab'
import { Listener, ok, settled, virtualLab } from './testing'

let lab: Lab
afterEach(() => lab.close())

const goal = (predicates: readonly PredicateView[]): PredicateView => predicates.find((one) => one.name === 'L0')!

test('after a crash in a running ring, L0 is healing with the affected nodes and the cause, and then holds', async () => {
  // No other node may be suspected, however busy the computer is.
  lab = virtualLab({ successors: 3, rpcTimeoutMs: 10_000 })
  const { nodes } = await ok(lab, 'lab.start', { count: 8, sampleKeys: 0 })
  const before = await settled(lab, 8)
  expect(before.health.regime).toBe('full')
  expect(before.health.predicates.map((one) => one.level)).toEqual(Array.from({ length: 10 }, () => 'holds'))

  const listener = new Listener(lab)
  const victim = nodes[3]!
  await ok(lab, 'node.crash', { node: victim })
  const after = await settled(lab, 7)

  const events = listener.batches.flatMap((batch) => batch.events)
  expect(listener.gaps()).toEqual([])
  const crash = events.find((event) => event.type === 'node-state' && event.node === victim)!
  const ofGoal = (event: Recorded) =>
    (event.type === 'invariant-broken' || event.type === 'invariant-restored') && event.name === 'L0'
  const [broken, restored, ...more] = events.filter(ofGoal)
  expect(more).toEqual([])
  expect(broken).toMatchObject({ type: 'invariant-broken', level: 'healing', cause: crash.seq, since: crash.atMs })
  expect(restored).toMatchObject({ type: 'invariant-restored', since: crash.atMs })
  expect(crash.seq).toBeLessThan(broken!.seq)
  expect(broken!.seq).toBeLessThan(restored!.seq)

  const views = listener.batches.flatMap((batch) => (batch.health === undefined ? [] : [goal(batch.health.predicates)]))
  const healing = views.filter((view) => view.level === 'healing')
  expect(healing[0]).toMatchObject({ seq: crash.seq, sinceMs: crash.atMs })
  // The three nodes before the dead one have it in their lists, and the one after it has it as predecessor.
  const order = [...nodes].sort()
  const at = order.indexOf(victim)
  const around = [-3, -2, -1, 1].map((steps) => order[(at + steps + 8) % 8]!)
  expect([...healing[0]!.nodes].sort()).toEqual(around.sort())
  expect(views.filter((view) => view.level === 'broken')).toEqual([])

  const whole = goal(after.health.predicates)
  expect(whole).toMatchObject({ level: 'holds', nodes: [] })
  const cause = events.find((event) => event.seq === whole.seq)
  expect(cause?.type).toMatch(/^(predecessor|successors)-changed$/)
  expect(after.health.regime).toBe('full')
})
