import { expect, test } from 'vitest'
import type { Recorded } from '../../../shared/model/events'
import { type Id, idSpace } from '../../../shared/ring/ids'
import type { HealthView, NodeState, NodeView, PredicateName, PredicateView } from '../../../shared/model/types'
import { type HealthInput, HealthMonitor } from './monitor'
import { type InvariantEvent, stuckAfterPeriods } from './invariants'
import { IdealRing } from '../../invariants/ideal-ring'

const settings = { successors: 2, stabilizeIntervalMs: 1000, bits: 16 }
const RING = ['1000', '3000', '5000', '7000', '9000', 'b000']
const NO_LOSSES = { keys: 0, by: {}, areRecent: false }
/** Without its last node. */
const SMALLER = RING.slice(0, -1)

/** Nodes whose pointers match the ideal ring of `believed`. */
function nodes(ids: Id[], believed: Id[] = ids, states: Record<Id, NodeState> = {}): NodeView[] {
  const truth = new IdealRing(idSpace(settings.bits), settings.successors, believed)
  return ids.map((id) => ({
    id,
    address: '127.0.0.1:1',
    port: 1,
    state: states[id] ?? 'running',
    sinceMs: 0,
    startedAtMs: 0,
    predecessor: truth.predecessorOf(id),
    successors: truth.successorsOf(id),
    fingers: truth.isLive(id) ? truth.fingersOf(id) : [],
    servedFrom: null,
    keys: 0,
    rpcPerSecond: 0
  }))
}

/** An observer with its own event stream, for rings that the test supplies. */
class ReadListener {
  readonly events: (InvariantEvent & { seq: number })[] = []
  health!: HealthView
  readonly #monitor = new HealthMonitor()
  #atMs = 0
  #seq = 0

  check(views: NodeView[], atMs: number, changes: Partial<HealthInput> = {}): HealthView {
    this.#atMs = atMs
    const input = {
      nodes: views,
      settings,
      clock: { rate: 1, paused: false },
      transfers: [],
      keys: 0,
      losses: NO_LOSSES
    }
    const record = (event: InvariantEvent) => this.events.push({ ...event, seq: ++this.#seq }) && this.#seq
    this.health = this.#monitor.check({ ...input, starting: null, atMs, ...changes }, { record })
    return this.health
  }

  /** Checks every half second until `untilMs`. */
  checkUntil(views: NodeView[], untilMs: number, changes: Partial<HealthInput> = {}): void {
    while (this.#atMs < untilMs) this.check(views, Math.min(untilMs, this.#atMs + 500), changes)
  }

  note(event: Partial<Recorded>, atMs: number): number {
    this.#monitor.note([{ ...event, atMs, seq: ++this.#seq } as Recorded])
    return this.#seq
  }

  of(name: PredicateName): PredicateView {
    return this.health.predicates.find((one) => one.name === name)!
  }

  get levels(): Partial<Record<PredicateName, string>> {
    const astray = this.health.predicates.filter((one) => one.level !== 'holds')
    return Object.fromEntries(astray.map((one) => [one.name, one.level]))
  }
}

test('in an Ideal ring all ten invariants hold and are listed in order, and no event is emitted', () => {
  const watch = new ReadListener()
  const { predicates, regime } = watch.check(nodes(RING), 100)
  expect(predicates.map((one) => one.name)).toEqual(['I1', 'I2', 'D1', 'D2', 'D3', 'D4', 'D5', 'D6', 'D7', 'L0'])
  expect(predicates[0]).toEqual({
    ...{ name: 'I1', title: 'OneLiveSuccessor', level: 'holds', sinceMs: 100, seq: null, nodes: [] }
  })
  expect(new Set(predicates.map((one) => one.level))).toEqual(new Set(['holds']))
  expect(regime).toBe('full')
  expect(watch.events).toEqual([])
})

test('after a crash L0 is healing and names the nodes and the cause, then holds from the repairing event', () => {
  const watch = new ReadListener()
  watch.check(nodes(RING), 100)
  const crash = watch.note({ type: 'node-state', node: 'b000', before: 'running', after: 'crashed' }, 180)
  watch.check(nodes(RING, RING, { b000: 'crashed' }), 200)
  expect(watch.levels).toEqual({ L0: 'healing' })
  const astray = ['1000', '7000', '9000']
  expect(watch.of('L0')).toMatchObject({ sinceMs: 180, seq: crash, nodes: astray })
  watch.note({ type: 'rpc' }, 300)
  watch.note({ type: 'successors-changed', node: '7000' }, 400)
  const last = watch.note({ type: 'predecessor-changed', node: '1000' }, 500)
  watch.note({ type: 'fingers-changed', node: '1000' }, 600)
  watch.check(nodes(SMALLER), 700)
  expect(watch.levels).toEqual({})
  expect(watch.of('L0')).toMatchObject({ level: 'holds', sinceMs: 500, seq: last, nodes: [] })
  expect(watch.events).toEqual([
    { type: 'invariant-broken', name: 'L0', level: 'healing', nodes: astray, since: 180, cause: crash, seq: crash + 1 },
    { type: 'invariant-restored', name: 'L0', nodes: astray, since: 180, cause: last, seq: last + 2 }
  ])
})

test('an invariant still violated after 2 (r + log2 n) slow periods is broken until it holds again', () => {
  const watch = new ReadListener()
  watch.check(nodes(RING), 0)
  const stuck = nodes(RING, RING, { b000: 'crashed' })
  const boundMs = stuckAfterPeriods(2, 5) * 1000
  expect(boundMs).toBeCloseTo(8643.9, 1)
  watch.check(stuck, 1000)
  watch.checkUntil(stuck, 1000 + boundMs - 1)
  expect(watch.levels).toEqual({ L0: 'healing' })
  watch.check(stuck, 1000 + boundMs + 1)
  expect(watch.levels).toEqual({ L0: 'broken' })
  const { sinceMs, seq } = watch.of('L0')
  expect({ sinceMs, seq }).toEqual({ sinceMs: 1000 + boundMs + 1, seq: watch.events.at(-1)!.seq })
  expect(watch.events.map((one) => [one.type, 'level' in one && one.level])).toEqual([
    ['invariant-broken', 'healing'],
    ['invariant-broken', 'broken']
  ])
  // Another crash does not restart the grace period of a predicate that is already stuck.
  watch.check(nodes(RING, RING, { b000: 'crashed', '3000': 'crashed' }), 11_000)
  expect(watch.of('L0').level).toBe('broken')
  watch.check(nodes(SMALLER), 12_000)
  expect(watch.events.at(-1)).toMatchObject({ type: 'invariant-restored', name: 'L0', since: 1000 })
})

test('the healing deadline stops with a paused clock, grows with a slow one, and restarts after a change', () => {
  const stuck = nodes(RING, RING, { b000: 'crashed' })
  const paused = new ReadListener()
  paused.check(nodes(RING), 0)
  paused.checkUntil(stuck, 60_000, { clock: { rate: 1, paused: true } })
  expect(paused.levels).toEqual({ L0: 'healing' })
  const slow = new ReadListener()
  slow.check(nodes(RING), 0)
  slow.checkUntil(stuck, 16_000, { clock: { rate: 0.5, paused: false } })
  expect(slow.levels).toEqual({ L0: 'healing' })
  slow.checkUntil(stuck, 19_000, { clock: { rate: 0.5, paused: false } })
  expect(slow.levels).toEqual({ L0: 'broken' })
  const again = new ReadListener()
  again.check(nodes(RING), 0)
  again.checkUntil(stuck, 6000)
  const more = nodes(RING, RING, { b000: 'crashed', '5000': 'crashed' })
  again.checkUntil(more, 14_000)
  expect(again.of('L0').level).toBe('healing')
  again.checkUntil(more, 15_500)
  expect(again.of('L0').level).toBe('broken')
})

test('a violated safety predicate is broken at once in a stable ring, but healing during churn', () => {
  const doubled = nodes(RING).map((node) => (node.id === '3000' ? { ...node, successors: ['5000', '5000'] } : node))
  const rest = new ReadListener()
  rest.check(nodes(RING), 0)
  rest.checkUntil(nodes(RING), 2000)
  rest.check(doubled, 2100)
  expect(rest.levels).toMatchObject({ D1: 'broken', L0: 'healing' })
  expect(rest.of('D1').nodes).toEqual(['3000'])

  const churn = new ReadListener()
  churn.check(nodes(RING), 0)
  churn.checkUntil(nodes(RING), 2000)
  const joining = [...doubled, ...nodes(['d000'], [...RING, 'd000'], { d000: 'joining' })]
  churn.check(joining, 2100)
  expect(churn.levels).toMatchObject({ D1: 'healing', L0: 'healing' })
  // The grace period ends one full slow period after the last change.
  churn.check(doubled, 2500)
  churn.checkUntil(doubled, 3400)
  expect(churn.of('D1').level).toBe('healing')
  churn.check(doubled, 3600)
  expect(churn.of('D1').level).toBe('broken')
})

test('a ring stays in bootstrap until it has been Ideal with r + 1 nodes, though all lists are full', () => {
  const watch = new ReadListener()
  watch.check(nodes(['1000', '3000']), 0)
  expect(watch.health.regime).toBe('bootstrap')
  // Three nodes with lists of two, one of them out of order.
  const growing = nodes(RING.slice(0, 3)).map((node) => ({ ...node, successors: [...node.successors].reverse() }))
  watch.check(growing, 100)
  watch.checkUntil(growing, 3000)
  expect(watch.health.regime).toBe('bootstrap')
  expect(watch.levels).toMatchObject({ D2: 'healing', L0: 'healing' })
  watch.check(nodes(RING.slice(0, 3)), 3100)
  expect(watch.health.regime).toBe('full')
  watch.checkUntil(growing, 5000)
  expect(watch.levels).toMatchObject({ D2: 'broken' })
  watch.check(nodes(['1000', '3000']), 5100)
  expect(watch.health.regime).toBe('bootstrap')
  watch.check([], 5200)
  expect(watch.health.regime).toBe('empty')
  expect(watch.levels).toEqual({})
})
